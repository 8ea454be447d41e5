package io.pika.node.search.index;

import static java.util.Objects.requireNonNull;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pika.core.bytes.Bytes;
import io.pika.node.search.schema.Catalog;
import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;
import io.pika.node.search.schema.Schema;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.KeyRange;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.WrappedKeySpace;
import io.pika.node.store.collection.DocumentIndexer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Maintains the indexes of all slots of a node. It holds only caches; all state is in the slots. Thread-safe. */
public final class SlotIndexer implements DocumentIndexer {
  private static final byte[] CATALOG_ROW = {'c'};
  private static final int BACKFILL_KEYS = 256;
  /** The analysis of a page, in steps of about a microsecond. */
  private static final int BACKFILL_WORK = 20_000;
  /** The heap of a parsed catalog, relative to its stored size. */
  private static final int PARSED_FACTOR = 32;
  private static final int MAX_REQUESTED_CONVERSIONS = 4096;

  private final Cache<Bytes, Catalog> catalogs = Caffeine.newBuilder().executor(Runnable::run)
      .maximumWeight(Runtime.getRuntime().maxMemory() / 64)
      .<Bytes, Catalog>weigher((bytes, _) -> PARSED_FACTOR * bytes.size()).build();
  private final Centroids.Loader centroids = new Centroids.Loader();
  private final CellCache cells;
  private final LongAdder updates = new LongAdder();
  private final LongAdder conversions = new LongAdder();
  /** A request that is forgotten is repeated by the next query. */
  private final Cache<SlotId, Boolean> requestedConversions = Caffeine.newBuilder().executor(Runnable::run)
      .maximumSize(MAX_REQUESTED_CONVERSIONS).build();

  private record SlotId(int table, int slot) {
    SlotId(KeySpace keys) {
      this(keys.table(), keys.slot());
    }
  }

  public SlotIndexer(CellCache cells) {
    this.cells = cells;
  }

  public CellCache cells() {
    return cells;
  }

  public Centroids.Loader centroids() {
    return centroids;
  }

  /** How often a document was compared with its rows. */
  public long updates() {
    return updates.sum();
  }

  /** How many documents the background conversion has moved into posting blocks. */
  public long conversions() {
    return conversions.sum();
  }

  public Catalog catalog(KeySpace slot) {
    byte[] stored = slot.elements(CATALOG).get(CATALOG_ROW);
    return stored == null
        ? Catalog.NONE
        : catalogs.get(Bytes.of(stored), bytes -> Catalog.decode(bytes.array()));
  }

  @Override
  public boolean hasIndexes(KeySpace slot) {
    return !catalog(slot).indexes().isEmpty();
  }

  @Override
  public void update(KeySpace slot, List<Bytes> keys) {
    for (Catalog.Index index : catalog(slot).indexes()) {
      List<Bytes> covered = keys.stream().filter(key -> index.schema().covers(key.array())).toList();
      IndexRows rows = new IndexRows(slot, index);
      updateWhile(rows, covered, () -> true);
    }
  }

  private static void prefetch(IndexRows rows, List<Bytes> keys) {
    if (rows.slot().retry() != null) {
      CacheMissException.forEach(keys, rows::storedRow);
    }
  }

  /** Returns how many of the keys it has updated. */
  private int updateWhile(IndexRows rows, List<Bytes> keys, BooleanSupplier goesOn) {
    if (keys.isEmpty()) {
      return 0;
    }
    prefetch(rows, keys);
    TextWriter text = TextState.of(rows).map(state -> new TextWriter(rows, state)).orElse(null);
    int done = 0;
    for (; done < keys.size() && goesOn.getAsBoolean(); done++) {
      new DocumentUpdate(rows, centroids, text, keys.get(done)).run();
    }
    if (text != null) {
      text.finish();
    }
    updates.add(done);
    return done;
  }

  @Override
  public long storedBytes(KeySpace slot, SequencedMap<Bytes, Long> documents) {
    return catalog(slot).indexes().stream()
        .mapToLong(index -> new IndexSize(new IndexRows(slot, index)).estimate(documents)).sum();
  }

  /** Stores another catalog: drops the rows of indexes that are gone, and starts the backfill of new or altered ones. */
  public void adopt(KeySpace slot, Catalog next) {
    Catalog before = catalog(slot);
    slot.elements(CATALOG).put(CATALOG_ROW, next.encode());
    before.indexes().stream().filter(index -> next.withId(index.id()).isEmpty())
        .forEach(index -> slot.elements(index.number()).deleteRange(Elements.FROM_START, null));
    for (Catalog.Index index : next.indexes()) {
      boolean scans = before.withId(index.id())
          .map(old -> !old.schema().words().equals(index.schema().words()))
          .orElse(!index.schema().options().contains(Schema.SKIP_INITIAL_SCAN));
      if (scans && slot.keys() > 0) {
        saveCursor(new IndexRows(slot, index), 0, Bytes.EMPTY);
      }
    }
  }

  /** Asks for the conversion of a slot's indexes to posting blocks. The caller then wakes the expirer for that slot. */
  public void requestConversion(KeySpace slot) {
    requestedConversions.put(new SlotId(slot), true);
  }

  @Override
  public boolean isBackfillRequested(KeySpace slot) {
    return requestedConversions.getIfPresent(new SlotId(slot)) != null;
  }

  @Override
  public boolean backfill(KeySpace slot) {
    List<IndexRows> unfinished = catalog(slot).indexes().stream().map(index -> new IndexRows(slot, index))
        .filter(SlotIndexer::hasBackgroundWork).toList();
    List<IndexRows> incomplete = unfinished.stream().filter(rows -> rows.keysToBackfill() > 0).toList();
    // A backfill comes first, because results are incomplete until it ends.
    if (!incomplete.isEmpty()) {
      backfillPage(incomplete.getLast());
    } else if (!unfinished.isEmpty()) {
      convertPage(unfinished.getFirst());
    }
    boolean hasMore = unfinished.stream().anyMatch(SlotIndexer::hasBackgroundWork);
    requestedConversions.invalidate(new SlotId(slot));
    return hasMore;
  }

  private static boolean hasBackgroundWork(IndexRows index) {
    return index.keysToBackfill() > 0
        || TextState.of(index).filter(text -> text.unconverted() > 0).isPresent();
  }

  private void convertPage(IndexRows index) {
    TextWriter text = new TextWriter(index, TextState.of(index).orElseThrow());
    int converted = text.convertPage();
    text.finish();
    conversions.add(converted);
  }

  private void backfillPage(IndexRows index) {
    RowReader cursor = new RowReader(requireNonNull(index.rows().get(RowNames.backfill())));
    long visited = cursor.number();
    List<Bytes> keys = new ArrayList<>();
    Bytes next = firstCovered(index.schema(), cursor.bytes());
    for (int walks = 0; next != null && keys.size() < BACKFILL_KEYS
        && walks < index.schema().prefixes().size(); walks++) {
      byte[] stop = index.slot().walk(new KeyRange(next.array(), null, KeyRange.Order.UP),
          BACKFILL_KEYS - keys.size(),
          (key, _) -> index.schema().covers(key) && keys.add(Bytes.of(key)));
      next = stop == null ? null : firstCovered(index.schema(), stop);
    }
    CountedWork slot = new CountedWork(index.slot());
    int done = updateWhile(new IndexRows(slot, index.schema(), index.rows()), keys,
        () -> slot.spent < BACKFILL_WORK);
    saveCursor(index, visited + done, done < keys.size() ? keys.get(done) : next);
  }

  private static final class CountedWork extends WrappedKeySpace {
    private long spent;

    CountedWork(KeySpace slot) {
      super(slot);
    }

    @Override
    public void work(int steps) {
      spent += steps;
      keys.work(steps);
    }
  }

  /** The first possible key of the index at or after this one. */
  private static @Nullable Bytes firstCovered(Schema schema, byte[] from) {
    return schema.covers(from)
        ? Bytes.of(from)
        : schema.prefixes().stream().filter(prefix -> prefix.compareTo(Bytes.of(from)) > 0)
            .min(Comparator.naturalOrder()).orElse(null);
  }

  private static void saveCursor(IndexRows index, long visited, @Nullable Bytes next) {
    if (next == null) {
      index.rows().delete(RowNames.backfill());
    } else {
      index.rows().put(RowNames.backfill(), new RowWriter().number(visited).bytes(next.array()).toArray());
    }
  }
}
