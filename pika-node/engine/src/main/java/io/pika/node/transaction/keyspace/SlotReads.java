package io.pika.node.transaction.keyspace;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyRange;
import io.pika.node.store.api.KeyRange.Order;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.ScanPage;
import io.pika.node.type.generic.AnyKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The reads that a coordinator sends to the leader of a locked slot. {@link Encoder} defines the fields.
 *
 * <pre>
 * request, after | version |               reply
 * | 1 | maxBytes | key... |                | (key | optional entry | count | page...)... |
 * | 2 | collection | page query |          | page |
 * | 3 | collection | range | seed |        | optional name |
 * | 4 | key... |                           | key count | expired key... |
 * | 5 | optional after | limit |           | optional last | looked | (key | type)... |
 * | 6 | seed |                             | optional key |
 * </pre>
 *
 * <p>The reply to 4 repeats those of the request's keys that have expired but are still counted. An older leader repeats none.
 */
public final class SlotReads {
  private static final int VERSION = 1;
  private static final int ENTRIES = 1;
  private static final int ELEMENTS = 2;
  private static final int RANDOM_ELEMENT = 3;
  private static final int KEY_COUNT = 4;
  private static final int KEYS = 5;
  private static final int RANDOM_KEY = 6;

  /** An initial read omits what does not fit, since the transaction may only overwrite it. */
  private static final int INITIAL_BYTES = 256 << 10;
  /** Of all initial reads of a transaction, whose replies arrive before its memory limit applies. */
  private static final int ALL_INITIAL_BYTES = 16 << 20;
  /** A collection up to this size is sent with its entry. */
  private static final int SMALL_SIZE = 32;
  /** Of a larger list or sorted set, each end is. */
  private static final int END_ROWS = 4;

  /** A key's stored state, with the elements that a command is likely to need. */
  @SuppressWarnings("ArrayRecordComponent") // The arrays are shared and never compared.
  record Found(byte[] key, @Nullable Entry entry, List<ElementPage> pages) {}

  /** Like {@link ScanPage}, before filtering. */
  @SuppressWarnings("ArrayRecordComponent") // The arrays are shared and never compared.
  record KeyPage(byte @Nullable [] last, int looked, NavigableMap<Bytes, Byte> types) {}

  /** The number of stored keys, and the given keys that it includes although they have expired. */
  record KeyCount(long keys, List<Bytes> expired) {}

  private final SlotReader reader;
  private final int slot;

  SlotReads(SlotReader reader, int slot) {
    this.reader = reader;
    this.slot = slot;
  }

  /** The read to send with the lock request for one of a transaction's slots. Its reply goes to {@link TableKeySpace#preload}. */
  public static byte[] initial(List<byte[]> keys, int slotCount) {
    Encoder out = request(ENTRIES).number(Math.min(INITIAL_BYTES, ALL_INITIAL_BYTES / slotCount));
    keys.stream().map(Bytes::of).distinct().forEach(key -> out.bytes(key.array()));
    return out.toArray();
  }

  static List<Found> decodeEntries(byte[] reply) {
    List<Found> found = new ArrayList<>();
    Decoder in = new Decoder(reply);
    while (in.hasMore()) {
      byte[] key = in.bytes();
      Entry entry = in.flag() ? in.entry() : null;
      List<ElementPage> pages = new ArrayList<>();
      for (int left = in.integer(); left > 0; left--) {
        pages.add(ElementPage.read(in));
      }
      found.add(new Found(key, entry, pages));
    }
    return found;
  }

  void lock() {
    reader.read(slot, initial(List.of(), 1));
  }

  /** Empty if the value is longer than the limit. */
  List<Found> entry(byte[] key, long maxBytes) {
    return decodeEntries(reader.read(slot, request(ENTRIES).number(maxBytes).bytes(key).toArray()));
  }

  ElementPage elements(CollectionRef collection, ElementPage.Query query) {
    return ElementPage.read(call(query.write(collection.write(request(ELEMENTS)))));
  }

  byte @Nullable [] randomElement(CollectionRef collection, NameRange range, long seed) {
    return call(collection.write(request(RANDOM_ELEMENT)).range(range).number(seed)).optionalBytes();
  }

  KeyCount keyCount(List<Bytes> absent) {
    Encoder out = request(KEY_COUNT);
    absent.forEach(key -> out.bytes(key.array()));
    Decoder in = call(out);
    KeyCount count = new KeyCount(in.number(), new ArrayList<>());
    while (in.hasMore()) {
      count.expired().add(Bytes.of(in.bytes()));
    }
    return count;
  }

  KeyPage keys(byte @Nullable [] after, int limit) {
    Decoder in = call(request(KEYS).optionalBytes(after).number(limit));
    KeyPage page = new KeyPage(in.optionalBytes(), in.integer(), new TreeMap<>());
    while (in.hasMore()) {
      page.types().put(Bytes.of(in.bytes()), (byte) in.number());
    }
    return page;
  }

  byte @Nullable [] randomKey(long seed) {
    return call(request(RANDOM_KEY).number(seed)).optionalBytes();
  }

  private static Encoder request(int kind) {
    return new Encoder().number(VERSION).number(kind);
  }

  private Decoder call(Encoder request) {
    return new Decoder(reader.read(slot, request.toArray()));
  }

  /**
   * Answers a read at the slot's leader, and changes nothing. Except for an initial read, the key space must have the transaction's time.
   *
   * @throws IllegalArgumentException the request is malformed
   */
  public static byte[] serve(KeySpace keys, byte[] request) {
    Decoder in = new Decoder(request);
    in.expectVersion(VERSION, "a transaction's read");
    Encoder out = new Encoder();
    switch (in.integer()) {
      case ENTRIES -> serveEntries(keys, in, out);
      case ELEMENTS -> {
        Elements elements = keys.elements(CollectionRef.read(in).resolve(keys));
        ElementPage.Query.read(in).run(elements).write(out);
      }
      case RANDOM_ELEMENT -> out.optionalBytes(keys.elements(CollectionRef.read(in).resolve(keys))
          .random(in.bytes(), in.optionalBytes(), new SplittableRandom(in.number())));
      case KEY_COUNT -> serveKeyCount(keys, in, out);
      case KEYS -> serveKeys(keys, in, out);
      case RANDOM_KEY -> out.optionalBytes(keys.randomKey(new SplittableRandom(in.number())));
      default -> throw in.malformed();
    }
    return out.toArray();
  }

  private static void serveEntries(KeySpace keys, Decoder in, Encoder out) {
    long maxBytes = in.number();
    while (in.hasMore() && out.size() < maxBytes) {
      byte[] key = in.bytes();
      Entry entry = keys.find(key);
      if (entry == null) {
        out.bytes(key).flag(false).number(0);
      } else if (entry.value().length <= maxBytes - out.size()) {
        List<ElementPage.Query> queries = prefetch(entry);
        out.bytes(key).flag(true).entry(entry).number(queries.size());
        queries.forEach(query -> query.run(keys.elements(entry.head().id())).write(out));
      }
    }
  }

  private static List<ElementPage.Query> prefetch(Entry entry) {
    if (!entry.hasElements()) {
      return List.of();
    }
    KeyRange ends = AnyKey.ends(entry);
    byte[] last = ends == null ? null : ends.greatest();
    NameRange live = ends == null || last == null
        ? NameRange.ALL
        : new NameRange(ends.least(), NameRange.only(last).to());
    if (entry.head().size() <= SMALL_SIZE) {
      // A sorted set has two rows per member.
      return List.of(new ElementPage.Query(entry.type() == Entry.LIST ? live : NameRange.ALL, Order.UP, 0,
          2 * SMALL_SIZE));
    }
    return ends == null
        ? List.of()
        : List.of(new ElementPage.Query(live, Order.UP, 0, END_ROWS),
            new ElementPage.Query(live, Order.DOWN, 0, END_ROWS));
  }

  private static void serveKeyCount(KeySpace keys, Decoder in, Encoder out) {
    out.number(keys.keys());
    while (in.hasMore()) {
      byte[] key = in.bytes();
      if (keys.hasExpiredEntry(key)) {
        out.bytes(key);
      }
    }
  }

  private static void serveKeys(KeySpace keys, Decoder in, Encoder out) {
    Map<Bytes, Byte> types = new LinkedHashMap<>();
    ScanPage page = keys.scan(in.optionalBytes(), (key, type) -> {
      types.put(Bytes.of(key), type);
      return false;
    }, in.integer());
    out.optionalBytes(page.last()).number(page.looked());
    types.forEach((key, type) -> out.bytes(key.array()).number(type));
  }
}
