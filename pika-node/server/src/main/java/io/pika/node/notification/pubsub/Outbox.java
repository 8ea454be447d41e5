package io.pika.node.notification.pubsub;

import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Messages for the subscribers of all other nodes that nobody waits for, such as keyspace notifications: there may be more of them than
 * commands. While a request with some is under way, others gather for the next one. Bounded: a message for which there is no room is
 * dropped and counted. Any thread; messages stay in order.
 */
final class Outbox {
  private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);
  private static final long MAX_WAITING_BYTES = 16 << 20;
  /** Of one request, unless its only message is longer. */
  private static final int MAX_REQUEST_BYTES = 256 << 10;
  /** Memory of a message beside its bytes, about. */
  private static final int MESSAGE_BYTES = 64;

  private final byte[] command;
  private final Sender sender;
  private final LongAdder dropped;
  /** Channels and contents in turn. Guarded by itself, like what is counted of it. */
  private final ArrayDeque<byte[]> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private boolean underWay;
  /** One thread sends at a time; who comes meanwhile leaves it another turn. */
  private final AtomicInteger turns = new AtomicInteger();

  /** As {@link OtherNodes#ask}, of one table. */
  interface Sender {
    void send(Request request, Consumer<List<Reply>> whenAll);
  }

  /** @param command that the other nodes take the messages with */
  Outbox(byte[] command, Sender sender, LongAdder dropped) {
    this.command = command;
    this.sender = sender;
    this.dropped = dropped;
  }

  void add(byte[] channel, byte[] content) {
    synchronized (waiting) {
      if (waitingBytes >= MAX_WAITING_BYTES) {
        dropped.increment();
        return;
      }
      waiting.add(channel);
      waiting.add(content);
      waitingBytes += bytes(channel, content);
    }
    goOn();
  }

  boolean isEmpty() {
    synchronized (waiting) {
      return !underWay && waiting.isEmpty();
    }
  }

  /** How many a request to other nodes has; one that is about something else counts as one. */
  static int messages(Request request) {
    return Math.max(1, (request.size() - 1) / 2);
  }

  private static int bytes(byte[] channel, byte[] content) {
    return MESSAGE_BYTES + channel.length + content.length;
  }

  private void goOn() {
    if (turns.getAndIncrement() != 0) {
      return;
    }
    int taken = 1;
    do {
      Request next = next();
      if (next != null) {
        send(next);
      }
      taken = turns.addAndGet(-taken);
    } while (taken != 0);
  }

  private void send(Request request) {
    try {
      sender.send(request, this::answered);
    } catch (RuntimeException failed) {
      LOG.error("Cannot forward pub/sub messages to other nodes", failed);
      answered(List.of());
    } finally {
      request.release();
    }
  }

  private @Nullable Request next() {
    List<byte[]> arguments = new ArrayList<>();
    synchronized (waiting) {
      if (underWay || waiting.isEmpty()) {
        return null;
      }
      underWay = true;
      arguments.add(command);
      for (int bytes = 0; !waiting.isEmpty() && bytes < MAX_REQUEST_BYTES;) {
        byte[] channel = waiting.remove();
        byte[] content = waiting.remove();
        arguments.add(channel);
        arguments.add(content);
        bytes += bytes(channel, content);
        waitingBytes -= bytes(channel, content);
      }
    }
    return Request.of(arguments.toArray(byte[][]::new));
  }

  private void answered(List<Reply> replies) {
    replies.forEach(Reply::release);
    synchronized (waiting) {
      underWay = false;
    }
    goOn();
  }
}
