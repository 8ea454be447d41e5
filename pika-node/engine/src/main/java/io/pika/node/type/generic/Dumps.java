package io.pika.node.type.generic;

import io.pika.core.model.FeatureLevel;
import io.pika.node.bloom.BloomDumps;
import io.pika.node.json.JsonDocument;
import io.pika.node.json.text.JsonLimits;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.type.CollectionKey;
import io.pika.node.type.Direction;
import io.pika.node.type.MemberHash;
import io.pika.node.type.Refusals;
import io.pika.node.type.Slice;
import io.pika.node.type.hash.HashDumps;
import io.pika.node.type.list.ListEnd;
import io.pika.node.type.list.ListSpacing;
import io.pika.node.type.list.OpenList;
import io.pika.node.type.set.Sets;
import io.pika.node.type.stream.StreamDumps;
import io.pika.node.type.string.OpenString;
import io.pika.node.type.zset.MemberRange;
import io.pika.node.type.zset.SortedSet;
import io.pika.node.type.zset.SortedSets;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.rdb.DamagedException;
import io.pika.proxy.rdb.FieldTtls;
import io.pika.proxy.rdb.Items;
import io.pika.proxy.rdb.ListDump;
import io.pika.proxy.rdb.ModuleValue;
import io.pika.proxy.rdb.Payload;
import io.pika.proxy.rdb.RdbReader;
import io.pika.proxy.rdb.RdbType;
import io.pika.proxy.rdb.RdbWriter;
import io.pika.proxy.rdb.SetDump;
import io.pika.proxy.rdb.SortedSetDump;
import io.pika.proxy.rdb.SortedSetDump.Scored;
import io.pika.proxy.rdb.StringDump;
import io.pika.proxy.rdb.TooLongException;
import io.pika.proxy.rdb.UnsupportedPart;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * DUMP and RESTORE of a key of any type. A dump is in memory as a whole, so it is bounded by the length of a value; a
 * restored collection goes element by element to its place, bounded by what it takes in memory until it is logged.
 */
public final class Dumps {
  /** A payload is packed: what it stands for may take so many times the memory of the longest value. */
  private static final int UNPACKED = 2;
  private static final int STRING_PART_BYTES = 1 << 20;
  private static final byte[] NO_VALUE = {};

  private final LongSupplier valueBytesMax;

  /** @param valueBytesMax see {@code Strings} */
  public Dumps(LongSupplier valueBytesMax) {
    this.valueBytesMax = valueBytesMax;
  }

  /** The payload; null: there is no such key. */
  public byte @Nullable [] dump(KeySpace keys, byte[] key) {
    Entry entry = keys.find(key);
    if (entry == null) {
      return null;
    }
    // A string may be from a time when more was allowed.
    boolean string = entry.shownType() == Entry.STRING;
    long bytesMax = string ? Long.MAX_VALUE : valueBytesMax.getAsLong();
    RdbWriter out = new RdbWriter(bytesMax);
    try {
      write(keys, key, entry, out, bytesMax);
      return Payload.of(out);
    } catch (TooLongException e) {
      throw new RefusalException("ERR the dump would be longer than " + bytesMax
          + " bytes (proto-max-bulk-len)");
    }
  }

  /**
   * Writes the value in a payload, in place of whatever the key has.
   *
   * @param expireAtMs Unix time in milliseconds; 0: it stays; one that has passed deletes the key
   */
  public void restore(KeySpace keys, byte[] key, byte[] payload, long expireAtMs) {
    if (!Payload.isIntact(payload)) {
      throw Refusals.DAMAGED_DUMP;
    }
    long bytesMax = UNPACKED * valueBytesMax.getAsLong();
    RdbReader in = Payload.read(payload, bytesMax, bytesMax / UNPACKED);
    try {
      read(keys, key, in.takeType(), in);
      Set<UnsupportedPart> skipped = in.takeSkipped().keySet();
      if (!skipped.isEmpty()) {
        throw new RefusalException("ERR the payload contains " + skipped.iterator().next().description()
            + ", which are not supported");
      }
    } catch (DamagedException e) {
      throw in.unsupportedModule().map(
          name -> new RefusalException("ERR Bad data format: the module type " + name + " is not supported"))
          .orElse(Refusals.BAD_DUMP);
    } catch (TooLongException e) {
      throw new RefusalException("ERR the value would need more than " + bytesMax
          + " bytes of memory, or has a string of more than half that size (see proto-max-bulk-len)");
    }
    if (expireAtMs != 0) {
      keys.expireAt(key, expireAtMs);
    }
  }

  /** Writes a key as an entry of an RDB file. With a streaming writer, no collection or paged string is held in memory. */
  public static void export(KeySpace keys, byte[] key, Entry entry, RdbWriter out, FieldTtls fieldTtls) {
    out.beginKey(key, entry.expireAtMs());
    if (entry.type() == Entry.PAGED_STRING && entry.head().size() > STRING_PART_BYTES) {
      OpenString string = Objects.requireNonNull(OpenString.find(keys, key));
      StringDump.writeParts(out, string.length(), to -> string.eachPart(STRING_PART_BYTES, to));
    } else if (entry.type() == Entry.HASH && fieldTtls == FieldTtls.DROP) {
      HashDumps.writeWithoutExpiry(keys, key, out, Long.MAX_VALUE);
    } else {
      write(keys, key, entry, out, Long.MAX_VALUE);
    }
  }

  private static void write(KeySpace keys, byte[] key, Entry entry, RdbWriter out, long bytesMax) {
    switch (entry.shownType()) {
      case Entry.STRING -> StringDump.write(out, OpenString.valueOf(keys, entry));
      case Entry.HASH -> HashDumps.write(keys, key, out, bytesMax);
      case Entry.SET -> SetDump.write(out, Sets.size(keys, key), to -> Sets.each(keys, key, to), bytesMax);
      case Entry.ZSET ->
        SortedSetDump.write(out, SortedSets.size(keys, key), members(keys, key, Direction.UP),
            members(keys, key, Direction.DOWN), bytesMax);
      case Entry.LIST -> ListDump.write(out, to -> eachItem(keys, key, to), bytesMax);
      case Entry.JSON -> ModuleValue.json(JsonDocument.textOf(keys, key)).write(out);
      case Entry.BLOOM -> BloomDumps.dump(keys, key).write(out);
      case Entry.STREAM -> StreamDumps.write(keys, key, out, bytesMax);
      default -> throw new IllegalStateException("no type has code " + entry.type());
    }
  }

  private static void eachItem(KeySpace keys, byte[] key, Consumer<byte[]> to) {
    OpenList list = OpenList.find(keys, key, ListSpacing.WIDE);
    if (list != null) {
      try (ElementWalk walk = list.walk(ListEnd.LEFT, 0)) {
        while (walk.next()) {
          to.accept(walk.value());
        }
      }
    }
  }

  private static Items<Scored> members(KeySpace keys, byte[] key, Direction direction) {
    return to -> {
      SortedSet set = SortedSet.find(keys, key);
      if (set != null) {
        set.each(MemberRange.ALL, direction, Slice.WHOLE,
            (member, score) -> to.accept(new Scored(member, score)));
      }
    };
  }

  private static void read(KeySpace keys, byte[] key, RdbType type, RdbReader in) {
    if (type.kind().isModule() && keys.featureLevel() < FeatureLevel.SAFEGUARDS) {
      throw new RefusalException("ERR the type " + type.kind().typeName()
          + " needs feature level 3; upgrade all nodes and run 'pika upgrade finalize'");
    }
    switch (type.kind()) {
      case STRING -> keys.put(key, Entry.string(StringDump.read(in), 0));
      case HASH -> HashDumps.read(keys, key, type, in);
      case SET -> {
        CollectionKey set = CollectionKey.make(keys, key, Entry.SET);
        SetDump.read(type, in, member -> add(set, MemberHash.name(member), NO_VALUE));
        save(set);
      }
      case ZSET -> readSortedSet(keys, key, type, in);
      case LIST -> readList(keys, key, type, in);
      case JSON -> JsonDocument.put(keys, key, readJson(type, in), 0);
      case BLOOM -> BloomDumps.restore(keys, key, ModuleValue.read(type, in));
      case STREAM -> StreamDumps.read(keys, key, type, in);
    }
  }

  private static byte[] readJson(RdbType type, RdbReader in) {
    try {
      return ModuleValue.read(type, in, JsonLimits.MAX_BYTES).item(0, byte[].class);
    } catch (TooLongException e) {
      throw new RefusalException("ERR the JSON document would take " + e.getMessage());
    }
  }

  private static void readList(KeySpace keys, byte[] key, RdbType type, RdbReader in) {
    OpenList list = OpenList.make(keys, key, ListSpacing.WIDE);
    ListDump.read(type, in, item -> list.add(ListEnd.RIGHT, item));
    refuseIf(list.size() == 0);
    list.save();
  }

  private static void readSortedSet(KeySpace keys, byte[] key, RdbType type, RdbReader in) {
    SortedSet set = SortedSet.make(keys, key);
    SortedSetDump.read(type, in, (member, score) -> {
      refuseIf(!Double.isNaN(set.score(member)));
      set.put(member, score, SortedSet.ABSENT);
    });
    refuseIf(set.size() == 0);
    set.save();
  }

  private static void add(CollectionKey collection, byte[] name, byte[] value) {
    refuseIf(collection.elements().get(name) != null);
    collection.elements().put(name, value);
    collection.grow(1);
  }

  private static void save(CollectionKey collection) {
    refuseIf(collection.size() == 0);
    collection.save();
  }

  /** Nothing is in a value twice, and none is empty. */
  private static void refuseIf(boolean damaged) {
    if (damaged) {
      throw Refusals.BAD_DUMP;
    }
  }
}
