package io.pika.node.search.leader;

import io.pika.core.bytes.Bytes;
import io.pika.node.engine.scan.RangeExecutor;
import io.pika.node.engine.task.RangeTask;
import io.pika.node.search.index.CellCache;
import io.pika.node.search.index.CellPage;
import io.pika.node.search.index.Centroids;
import io.pika.node.search.index.DocumentRow;
import io.pika.node.search.index.IndexRows;
import io.pika.node.search.index.IndexState;
import io.pika.node.search.index.RowNames;
import io.pika.node.search.index.SlotIndexer;
import io.pika.node.search.index.TextState;
import io.pika.node.search.query.SearchBudget;
import io.pika.node.search.schema.Catalog;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.Schema;
import io.pika.node.store.Batch;
import io.pika.node.store.InternalKeys;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.KeySpace;
import io.pika.proxy.protocol.RefusalException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/** Reads one slot's index page by page. It holds the slot's lock only while it copies a page, so writes go on during a query. */
final class IndexReader {
  static final int PAGE_ROWS = 1024;
  private static final int PAGE_BYTES = 512 << 10;
  private static final int PAGE_KEYS = 256;

  private final Target target;
  private final int slot;
  private final Opened opened;

  /** An index at a version of the catalog, in the slots of a task. */
  record Target(RangeExecutor ranges, SlotIndexer indexer, RangeTask task, long version, long id) {
    <T> T run(int slot, BiFunction<Batch, KeySpace, T> work) {
      return ranges.inSlot(task, slot, work);
    }

    IndexRows rows(KeySpace slot) {
      Catalog catalog = indexer.catalog(slot);
      return new IndexRows(slot, catalog.withId(id).filter(_ -> catalog.version() == version)
          .orElseThrow(() -> new RefusalException(SearchStep.STALE)));
    }
  }

  private record Opened(Schema schema, IndexState state, Optional<TextState> text,
      Optional<Predicate<byte[]>> ownKeys, SearchBudget budget) {}

  /** Turns a row into an item under the lock; null skips it. */
  interface Decoder<T> {
    @Nullable
    T decode(IndexRows index, Bytes key, byte[] value);
  }

  record Page<T>(List<Map.Entry<Bytes, T>> items, int rows, @Nullable Bytes next) {
    byte @Nullable [] nextName() {
      return next == null ? null : next.array();
    }
  }

  IndexReader(Target target, int slot, SearchBudget budget) {
    this.target = target;
    this.slot = slot;
    this.opened = target.run(slot, (batch, keys) -> {
      IndexRows index = target.rows(keys);
      InternalKeys internal = new InternalKeys(batch, keys.table(), slot);
      Optional<TextState> text = TextState.of(index);
      // A query may run where nothing can be written, so it leaves the first step to the expirer.
      if (text.filter(TextState::awaitsConversion).isPresent()) {
        target.indexer.requestConversion(keys);
        internal.wakeExpirer();
      }
      return new Opened(index.schema(), index.state(), text, internal.ownKeysAfterSplit(), budget);
    });
  }

  Schema schema() {
    return opened.schema;
  }

  /** Empty unless the index has posting blocks. */
  Optional<TextState> text() {
    return opened.text;
  }

  /** Whether some postings of this field may be rows of their own. */
  boolean hasPostingRows(Field field) {
    return !TextState.hasBlocks(field) || opened.text.map(text -> text.unconverted() > 0).orElse(true);
  }

  /** The first keys that the expirer has yet to look at. */
  List<Bytes> dueKeys(int limit) {
    return target.run(slot, (batch, keys) -> new InternalKeys(batch, keys.table(), slot).dueKeys(limit))
        .stream().map(Bytes::of).toList();
  }

  /** Its counters include the orphaned keys of a split. */
  IndexState state() {
    return opened.state;
  }

  boolean hasOrphans() {
    return opened.ownKeys.isPresent();
  }

  private boolean isOwn(Bytes key) {
    return opened.ownKeys.isEmpty() || opened.ownKeys.get().test(key.array());
  }

  SearchBudget budget() {
    return opened.budget;
  }

  /** The work may run several times. */
  <T> T locked(Function<IndexRows, T> work) {
    return target.run(slot, (_, keys) -> work.apply(target.rows(keys)));
  }

  /** The approximate index of a field, for one query. */
  record Cells(Field field, Centroids centroids, CellCache.Cells cached, CellPage.Form form) {}

  /** A document's row in a cell. */
  record Member(int cell, Bytes key) {}

  Cells cells(Field field) {
    return locked(index -> new Cells(field, target.indexer.centroids().load(index, field),
        target.indexer.cells().open(index, target.id, target.task.epoch()),
        target.indexer.cells().formFor(field, state().documents())));
  }

  /** Cached rows count as read, so that the cost of a query does not depend on the cache. */
  void scanCell(Cells cells, int cell, Consumer<CellPage> visitor) {
    CellCache.Source source = pages -> readCell(cells, cell, pages);
    Consumer<CellPage> counting = page -> {
      budget().read(page.vectors().size());
      visitor.accept(page);
    };
    if (hasOrphans()) {
      // These pages lack the orphaned keys, so they are not what the cell's rows say.
      source.read(counting);
    } else {
      cells.cached.scan(cells.field, cell, source, counting);
    }
  }

  private void readCell(Cells cells, int cell, Consumer<CellPage> visitor) {
    Field field = cells.field;
    byte[] prefix = RowNames.members(field, cell);
    for (byte[] next = prefix; next != null;) {
      byte[] from = next;
      Page<byte[]> page = locked(index -> readPage(index, index.rows().walk(from, RowNames.end(prefix)),
          CellPage.maxRows(field), (_, _, value) -> value));
      visitor.accept(new CellPage(field, page.items, cells.form));
      next = page.nextName();
    }
  }

  /** Visits the quantized vectors of those that are still in their cells. */
  void members(Field field, List<Member> members, BiConsumer<Member, byte[]> visitor) {
    readEach(members,
        (index, member) -> Optional
            .ofNullable(index.rows().get(RowNames.member(field, member.cell, member.key))),
        stored -> stored.length, visitor);
  }

  long scan(byte[] prefix, long limit, BiConsumer<Bytes, byte[]> visitor) {
    return scan(prefix, RowNames.end(prefix), limit, (_, _, value) -> value, visitor);
  }

  /** Visits rows by their documents' keys. Returns how many it has read, at most the limit. */
  <T> long scan(byte[] from, byte[] to, long limit, Decoder<T> decoder, BiConsumer<Bytes, T> visitor) {
    long read = 0;
    for (byte[] next = from; next != null && read < limit && Arrays.compareUnsigned(next, to) < 0;) {
      Page<T> page = page(next, to, (int) Math.min(PAGE_ROWS, limit - read), decoder);
      page.items.forEach(item -> visitor.accept(item.getKey(), item.getValue()));
      read += page.rows;
      next = page.nextName();
    }
    return read;
  }

  <T> Page<T> page(byte[] from, byte[] to, int maxRows, Decoder<T> decoder) {
    Page<T> page = locked(index -> readPage(index, index.rows().walk(from, to), maxRows, decoder));
    budget().read(page.rows);
    return page;
  }

  private <T> Page<T> readPage(IndexRows index, ElementWalk walk, int maxRows, Decoder<T> decoder) {
    List<Map.Entry<Bytes, T>> items = new ArrayList<>();
    int rows = 0;
    try (walk) {
      for (long bytes = 0; walk.next(); rows++) {
        if (rows == maxRows || bytes >= PAGE_BYTES) {
          return new Page<>(items, rows, Bytes.of(walk.name()));
        }
        Bytes key = RowNames.keyOf(walk.name());
        byte[] value = walk.value();
        bytes += (long) key.size() + value.length;
        T item = isOwn(key) ? decoder.decode(index, key, value) : null;
        if (item != null) {
          items.add(Map.entry(key, item));
        }
      }
    }
    return new Page<>(items, rows, null);
  }

  void allDocuments(BiConsumer<Bytes, DocumentRow> visitor) {
    scan(RowNames.documents(), RowNames.end(RowNames.documents()), Long.MAX_VALUE, IndexRows::document,
        visitor);
  }

  void documents(List<Bytes> keys, BiConsumer<Bytes, DocumentRow> visitor) {
    lookUp(keys, (index, key) -> Optional.ofNullable(index.document(key)), DocumentRow::bytes, visitor);
  }

  /** Visits the keys of those documents that still have these numbers. */
  void keys(DocumentNumbers numbers, Consumer<Bytes> visitor) {
    numbers.stream().gather(Gatherers.windowFixed(PAGE_KEYS))
        .forEach(page -> readEach(page,
            (index, number) -> Optional.ofNullable(index.rows().get(RowNames.keyOfNumber(number))),
            key -> key.length, (_, key) -> visitor.accept(Bytes.of(key))));
  }

  /** Reads something for each key, in order. The cache misses of a page are fetched together. */
  <T> void lookUp(List<Bytes> keys, BiFunction<IndexRows, Bytes, Optional<T>> read, ToLongFunction<T> size,
      BiConsumer<Bytes, T> visitor) {
    readEach(keys, (index, key) -> isOwn(key) ? read.apply(index, key) : Optional.empty(), size, visitor);
  }

  private <K, T> void readEach(List<K> keys, BiFunction<IndexRows, K, Optional<T>> read,
      ToLongFunction<T> size, BiConsumer<K, T> visitor) {
    for (int done = 0; done < keys.size();) {
      List<K> wanted = keys.subList(done, Math.min(keys.size(), done + PAGE_KEYS));
      List<Optional<T>> found = locked(index -> {
        List<Optional<T>> page = new ArrayList<>();
        long[] bytes = {0};
        CacheMissException.forEach(wanted, key -> {
          if (bytes[0] < PAGE_BYTES) {
            page.add(read.apply(index, key));
            page.getLast().ifPresent(item -> bytes[0] += size.applyAsLong(item));
          }
        });
        return page;
      });
      budget().read(found.size());
      for (Optional<T> item : found) {
        K key = keys.get(done++);
        item.ifPresent(value -> visitor.accept(key, value));
      }
    }
  }
}
