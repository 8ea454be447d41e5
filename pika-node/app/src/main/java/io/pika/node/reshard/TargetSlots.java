package io.pika.node.reshard;

import io.pika.node.load.LoadStep;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.PartForm;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.ReplyReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.ToIntFunction;

/**
 * Batches {@link LoadStep}s by slot and sends them in the background. A slot has one request in flight, which keeps its steps in order. A
 * failed request throws a {@link RefusalException} from a later call. For one thread.
 */
final class TargetSlots {
  static final int MAX_KEYS = 4096;

  private static final int REQUEST_BYTES = 256 << 10;
  private static final int MAX_BUFFERED_BYTES = 8 << 20;
  private static final int MAX_IN_FLIGHT = 16;
  /** Of an argument, beside its bytes. */
  private static final int ARGUMENT_BYTES = 16;

  /** Sends a request to the leader of a key's slot, and blocks until its reply. Thread-safe. */
  interface Leaders {
    Reply call(byte[] key, Request request);
  }

  private static final class Slot {
    List<byte[]> arguments = new ArrayList<>();
    long bytes;
    int keys;
    /** Any key that hashes to this slot. */
    byte[] address = {};
    long storedKeys;
    byte[] checkpoint = {};
  }

  private record Sent(Slot slot, CompletableFuture<Reply> reply) {}

  private final Leaders leaders;
  private final ToIntFunction<byte[]> slotOf;
  private final byte[] attempt;
  private final List<Slot> slots = new ArrayList<>();
  private final Deque<Sent> inFlight = new ArrayDeque<>();
  private final List<byte[]> unopened = new ArrayList<>();
  private long bufferedBytes;
  private long sentBytes;
  private int maxKeys = MAX_KEYS;

  TargetSlots(int count, ToIntFunction<byte[]> slotOf, long attempt, Leaders leaders) {
    this.leaders = leaders;
    this.slotOf = slotOf;
    this.attempt = Numbers.format(attempt);
    for (int slot = 0; slot < count; slot++) {
      slots.add(new Slot());
    }
    for (long number = 0, missing = count; missing > 0; number++) {
      byte[] key = Numbers.format(number);
      Slot slot = slots.get(slotOf.applyAsInt(key));
      missing -= slot.address.length == 0 ? 1 : 0;
      slot.address = key;
    }
  }

  int count() {
    return slots.size();
  }

  int slotOf(byte[] key) {
    return slotOf.applyAsInt(key);
  }

  /** Bounds the keys of one request, because each can add many index rows to its record. */
  void limitKeys(int keys) {
    maxKeys = keys;
  }

  void add(int number, LoadStep step, byte[]... arguments) {
    Slot slot = slots.get(number);
    slot.arguments.add(step.encode());
    Collections.addAll(slot.arguments, arguments);
    long bytes = ARGUMENT_BYTES;
    for (byte[] argument : arguments) {
      bytes += ARGUMENT_BYTES + argument.length;
    }
    slot.bytes += bytes;
    slot.keys += step.namesKey() ? 1 : 0;
    bufferedBytes += bytes;
  }

  void addToAll(LoadStep step, byte[]... arguments) {
    for (int slot = 0; slot < slots.size(); slot++) {
      add(slot, step, arguments);
      sendIfFull(slot);
    }
  }

  /** Returns whether it has sent the slot's steps. An open collection must then be opened again. */
  boolean sendIfFull(int number) {
    Slot slot = slots.get(number);
    if (bufferedBytes > MAX_BUFFERED_BYTES) {
      slots.forEach(this::send);
    } else if (slot.bytes >= REQUEST_BYTES || slot.keys >= maxKeys) {
      send(slot);
    }
    return slot.arguments.isEmpty();
  }

  private void send(Slot slot) {
    if (slot.arguments.isEmpty()) {
      return;
    }
    while (inFlight.size() >= MAX_IN_FLIGHT || inFlight.stream().anyMatch(sent -> sent.slot == slot)) {
      receive();
    }
    slot.arguments.addFirst(attempt);
    Request request = PartForm.LOAD.request(slot.arguments);
    inFlight.add(new Sent(slot, CompletableFuture.supplyAsync(() -> leaders.call(slot.address, request),
        task -> Thread.ofVirtual().name("reshard-load").start(task))));
    bufferedBytes -= slot.bytes;
    sentBytes += slot.bytes;
    boolean large = slot.bytes > MAX_BUFFERED_BYTES;
    slot.arguments = new ArrayList<>();
    slot.bytes = 0;
    slot.keys = 0;
    while (large && !inFlight.isEmpty()) {
      receive();
    }
  }

  private void receive() {
    Sent sent = inFlight.remove();
    Reply reply;
    try {
      reply = ReplyReader.open(sent.reply.join());
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
    }
    if (!(reply instanceof Reply.Array(List<Reply> items))) {
      throw new RefusalException(reply instanceof Reply.Err error ? error : ReplyReader.NONSENSE);
    }
    List<Reply> opened = items.stream().map(ReplyReader::open).toList();
    sent.slot.storedKeys = ((Reply.Int) opened.getFirst()).value();
    sent.slot.checkpoint = ((Reply.Bulk) opened.get(1)).bytes();
    opened.stream().skip(2).forEach(key -> unopened.add(((Reply.Bulk) key).bytes()));
  }

  /** Returns when all steps are committed, with the keys that could not be patched since the last call. */
  List<byte[]> drain() {
    slots.forEach(this::send);
    while (!inFlight.isEmpty()) {
      receive();
    }
    List<byte[]> keys = List.copyOf(unopened);
    unopened.clear();
    return keys;
  }

  /** Fences all earlier attempts, and returns their checkpoint. */
  byte[] claim() {
    addToAll(LoadStep.CLAIM);
    drain();
    return slots.getFirst().checkpoint;
  }

  /** As of the replies so far. */
  long storedKeys() {
    return slots.stream().mapToLong(slot -> slot.storedKeys).sum();
  }

  long sentBytes() {
    return sentBytes;
  }
}
