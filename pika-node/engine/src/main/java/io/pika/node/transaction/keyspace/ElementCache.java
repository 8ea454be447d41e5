package io.pika.node.transaction.keyspace;

import io.pika.node.store.api.KeyRange.Order;
import io.pika.node.store.api.SlotEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The stored elements that one transaction has read. Its locks keep them valid, so they can be evicted and read again. */
final class ElementCache {
  private static final int FIRST_PAGE_ROWS = 64;
  private static final int MAX_PAGE_ROWS = 1024;
  /** After this many lookups in a collection, each one also reads the elements that follow. */
  private static final int POINT_READS = 8;

  private final TransactionMemory.Account memory;
  private final List<Stored> collections = new ArrayList<>();
  private long bytesSinceEviction;

  ElementCache(TransactionMemory.Account memory) {
    this.memory = memory;
  }

  /** @param size the approximate number of elements */
  Stored open(SlotReads leader, CollectionRef ref, long size) {
    Stored stored = new Stored(leader, ref, size);
    collections.add(stored);
    return stored;
  }

  /** A collection as its slot has it. */
  final class Stored {
    private final SlotReads leader;
    private final CollectionRef ref;
    private final long size;
    private final NavigableMap<byte[], byte[]> rows = new TreeMap<>(NameRange::compare);
    /** Where a name that is not in {@link #rows} does not exist. */
    private final NameRanges known = new NameRanges();
    private @Nullable ElementPage newest;
    private long heapBytes;
    private int misses;
    private int openCursors;

    private Stored(SlotReads leader, CollectionRef ref, long size) {
      this.leader = leader;
      this.ref = ref;
      this.size = size;
    }

    CollectionRef ref() {
      return ref;
    }

    long size() {
      return size;
    }

    boolean isCached(NameRange range) {
      return known.encloses(range);
    }

    byte @Nullable [] get(byte[] name) {
      if (known.containing(name) == null) {
        fetch(++misses <= POINT_READS ? NameRange.only(name) : NameRange.of(name, null), Order.UP,
            FIRST_PAGE_ROWS);
      }
      return rows.get(name);
    }

    byte @Nullable [] random(NameRange range, RandomGenerator random) {
      return leader.randomElement(ref, range, random.nextLong());
    }

    Cursor cursor() {
      openCursors++;
      return new Cursor();
    }

    private void fetch(NameRange range, Order order, int maxRows) {
      add(leader.elements(ref, new ElementPage.Query(range, order, 1, maxRows)));
    }

    void add(ElementPage page) {
      if (bytesSinceEviction > memory.limitBytes() / 8) {
        collections.forEach(Stored::evict);
        bytesSinceEviction = 0;
      }
      bytesSinceEviction += page.heapBytes();
      keep(page);
    }

    private void keep(ElementPage page) {
      long bytes = page.heapBytes();
      memory.reserve(bytes);
      heapBytes += bytes;
      newest = page;
      known.add(page.range());
      page.rows().forEach(row -> rows.put(row.key(), row.value()));
    }

    /** An open cursor keeps its page. Otherwise a merge of many collections could fetch a page for every step. */
    private void evict() {
      ElementPage current = newest;
      memory.release(heapBytes);
      heapBytes = 0;
      newest = null;
      rows.clear();
      known.clear();
      if (current != null && openCursors > 0) {
        keep(current);
      }
    }

    /** The reads of one walk, whose pages grow. */
    final class Cursor {
      private int pageRows = FIRST_PAGE_ROWS;

      @Nullable
      SlotEntry first(NameRange range, Order order) {
        NameRange rest = range;
        while (!rest.isEmpty()) {
          NameRange cached = known.atStartOf(rest, order);
          if (cached == null) {
            fetch(rest, order, pageRows);
            pageRows = Math.min(4 * pageRows, MAX_PAGE_ROWS);
            continue;
          }
          SlotEntry row = rest.first(rows, order);
          if (row != null && cached.contains(row.key())) {
            return row;
          }
          rest = rest.after(cached, order);
        }
        return null;
      }

      void close() {
        openCursors--;
      }
    }
  }
}
