package io.pika.node.transaction.keyspace;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What a transaction writes to one slot: its calls of the slot's {@link KeySpace}, in order. Repeating the calls maintains the expiry index,
 * WATCH, client tracking and blocked clients exactly as a single-slot transaction does. Prepared write sets are stored, so the codes never
 * change. {@link Encoder} defines the fields.
 *
 * <pre>
 * | version | count | collection... | count | write... |
 * collection: | id | 0 | if it is new, or | id | 1 | key | is field expiries | with its key before the transaction
 * write:      | code | the components of its record in Write |
 * </pre>
 */
public final class WriteSet {
  private static final int VERSION = 1;
  private static final int PUT = 1;
  private static final int DELETE = 2;
  private static final int DELETE_EMPTIED = 3;
  private static final int RENAME = 4;
  private static final int EXPIRE = 5;
  private static final int CLEAR = 6;
  private static final int ANNOUNCE = 7;
  private static final int PUBLISH = 8;
  private static final int PUT_ELEMENT = 9;
  private static final int ADD_ELEMENT = 10;
  private static final int DELETE_ELEMENT = 11;
  private static final int DELETE_ELEMENTS = 12;

  private final List<Declared> collections;
  private final List<Write> writes;

  /** @param stored null for a new collection */
  record Declared(long id, @Nullable CollectionRef stored) {}

  WriteSet(List<Declared> collections, List<Write> writes) {
    this.collections = collections;
    this.writes = writes;
  }

  /** Applies the writes within one command. The slot must be as the transaction read it, and have the transaction's time. */
  public void applyTo(KeySpace slot) {
    Map<Long, Long> ids = new HashMap<>();
    for (Declared each : collections) {
      ids.put(each.id, each.stored == null ? slot.newCollection() : each.stored.resolve(slot));
    }
    LongUnaryOperator slotId = id -> Objects.requireNonNull(ids.get(id));
    LongFunction<Elements> elements = id -> slot.elements(slotId.applyAsLong(id));
    for (Write write : writes) {
      switch (write) {
        case Write.Put(byte[] key, Entry entry) ->
          slot.put(key, CollectionRef.mapIds(entry, (_, id) -> slotId.applyAsLong(id)));
        case Write.Delete(byte[] key) -> slot.delete(key);
        case Write.DeleteEmptied(byte[] key) -> slot.deleteEmptied(key);
        case Write.Rename(byte[] from, byte[] to) -> {
          slot.rename(from, to);
          // Later writes may use the collection under its new key.
          slot.find(to);
        }
        case Write.Expire(byte[] key, long atMs) -> slot.expireAt(key, atMs);
        case Write.Clear _ -> slot.clear();
        case Write.Announce(char type, String name, byte[] key) -> slot.announce(type, name, key);
        case Write.Publish(boolean toShard, byte[] channel, byte[] content) ->
          slot.publish(toShard, channel, content);
        case Write.PutElement(long id, byte[] name, byte[] value) -> elements.apply(id).put(name, value);
        case Write.AddElement(long id, byte[] name, byte[] value) -> elements.apply(id).add(name, value);
        case Write.DeleteElement(long id, byte[] name) -> elements.apply(id).delete(name);
        case Write.DeleteElements(long id, NameRange range) ->
          elements.apply(id).deleteRange(range.from(), range.toOrNull());
      }
    }
  }

  byte[] encode() {
    Encoder out = new Encoder().number(VERSION).number(collections.size());
    for (Declared each : collections) {
      out.number(each.id).flag(each.stored != null);
      if (each.stored != null) {
        each.stored.write(out);
      }
    }
    out.number(writes.size());
    writes.forEach(write -> encode(write, out));
    return out.toArray();
  }

  private static void encode(Write write, Encoder out) {
    switch (write) {
      case Write.Put(byte[] key, Entry entry) -> out.number(PUT).bytes(key).entry(entry);
      case Write.Delete(byte[] key) -> out.number(DELETE).bytes(key);
      case Write.DeleteEmptied(byte[] key) -> out.number(DELETE_EMPTIED).bytes(key);
      case Write.Rename(byte[] from, byte[] to) -> out.number(RENAME).bytes(from).bytes(to);
      case Write.Expire(byte[] key, long atMs) -> out.number(EXPIRE).bytes(key).number(atMs);
      case Write.Clear _ -> out.number(CLEAR);
      case Write.Announce(char type, String name, byte[] key) ->
        out.number(ANNOUNCE).number(type).bytes(Bytes.of(name).array()).bytes(key);
      case Write.Publish(boolean toShard, byte[] channel, byte[] content) ->
        out.number(PUBLISH).flag(toShard).bytes(channel).bytes(content);
      case Write.PutElement(long id, byte[] name, byte[] value) ->
        out.number(PUT_ELEMENT).number(id).bytes(name).bytes(value);
      case Write.AddElement(long id, byte[] name, byte[] value) ->
        out.number(ADD_ELEMENT).number(id).bytes(name).bytes(value);
      case Write.DeleteElement(long id, byte[] name) -> out.number(DELETE_ELEMENT).number(id).bytes(name);
      case Write.DeleteElements(long id, NameRange range) ->
        out.number(DELETE_ELEMENTS).number(id).range(range);
    }
  }

  /** Throws {@link IllegalArgumentException} if the bytes are malformed or have an unknown version */
  public static WriteSet decode(byte[] bytes) {
    Decoder in = new Decoder(bytes);
    in.expectVersion(VERSION, "a write set");
    Map<Long, Declared> collections = new LinkedHashMap<>();
    for (int left = in.integer(); left > 0; left--) {
      long id = in.number();
      collections.put(id, new Declared(id, in.flag() ? CollectionRef.read(in) : null));
    }
    List<Write> writes = new ArrayList<>();
    for (int left = in.integer(); left > 0; left--) {
      writes.add(decodeWrite(in));
    }
    if (in.hasMore() || !writes.stream().allMatch(write -> usesOnly(write, collections.keySet()))) {
      throw in.malformed();
    }
    return new WriteSet(List.copyOf(collections.values()), writes);
  }

  private static boolean usesOnly(Write write, Set<Long> declared) {
    try {
      return declared.containsAll(write.collections());
    } catch (BufferUnderflowException | IllegalStateException e) {
      throw new IllegalArgumentException("a write set has a malformed collection head", e);
    }
  }

  private static Write decodeWrite(Decoder in) {
    return switch (in.integer()) {
      case PUT -> new Write.Put(in.bytes(), in.entry());
      case DELETE -> new Write.Delete(in.bytes());
      case DELETE_EMPTIED -> new Write.DeleteEmptied(in.bytes());
      case RENAME -> new Write.Rename(in.bytes(), in.bytes());
      case EXPIRE -> new Write.Expire(in.bytes(), in.number());
      case CLEAR -> new Write.Clear();
      case ANNOUNCE -> new Write.Announce((char) in.number(), Bytes.of(in.bytes()).utf8(), in.bytes());
      case PUBLISH -> new Write.Publish(in.flag(), in.bytes(), in.bytes());
      case PUT_ELEMENT -> new Write.PutElement(in.number(), in.bytes(), in.bytes());
      case ADD_ELEMENT -> new Write.AddElement(in.number(), in.bytes(), in.bytes());
      case DELETE_ELEMENT -> new Write.DeleteElement(in.number(), in.bytes());
      case DELETE_ELEMENTS -> new Write.DeleteElements(in.number(), in.range());
      default -> throw in.malformed();
    };
  }
}
