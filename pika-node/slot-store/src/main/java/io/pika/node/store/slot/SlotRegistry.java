package io.pika.node.store.slot;

import io.pika.node.log.LogRecord;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.api.TableGoneException;
import io.pika.node.store.cache.RangeCache;
import io.pika.node.store.cache.RowCache;
import io.pika.node.store.cache.SlotBloomFilter;
import io.pika.node.store.cache.SlotRangeCache;
import io.pika.node.store.cache.SlotRowCache;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.engine.EngineReader;
import io.pika.node.store.engine.RemoteReader;
import io.pika.node.store.format.Layout;
import io.pika.node.store.format.Layout.SlotHeader;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.memory.Slabs;
import io.pika.node.store.memtable.Memtable;
import io.pika.node.store.transaction.TransactionKeys;
import io.pika.node.store.transaction.TransactionSlots;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The slots that are in memory, and the caches they share. A slot's state is loaded from the engine on first use and
 * stays until its table is dropped or its contents are replaced. Thread-safe; a slot's state needs that slot's lock.
 */
public final class SlotRegistry implements AutoCloseable {
  /** Keeps state ids unique across restarts, at up to a million loaded slots per millisecond. */
  private static final int LIFE_SHIFT = 20;
  /** A due time in the past: the expirer deletes orphaned keys at once. */
  private static final long AT_ONCE = 1;

  private final EngineReader engine;
  private final @Nullable RemoteReader remote;
  private final FetchLimits fetchLimits = new FetchLimits();
  private final IntPredicate isDropping;
  private final RowCache reads;
  private final RangeCache ranges;
  private final SlotBloomFilter.Room storedKeys;
  private final Slabs slabs;
  private final AtomicLong lives;
  private final ConcurrentHashMap<Integer, TableSlots> tables = new ConcurrentHashMap<>();
  private final DueSlots due = new DueSlots();
  private final TransactionSlots transactions = new TransactionSlots();

  /** @param isDropping by table id; the slots of such a table are refused */
  public SlotRegistry(EngineReader engine, StoreOptions options, long nowMs, IntPredicate isDropping) {
    this.engine = engine;
    this.remote = engine instanceof RemoteReader reader ? reader : null;
    this.isDropping = isDropping;
    this.reads = new RowCache(options.readBytes(), options.lentBytes(), tables::containsKey);
    this.ranges = new RangeCache(options.rangeBytes(), tables::containsKey);
    this.storedKeys = new SlotBloomFilter.Room(options.storedKeysBytes());
    this.slabs = new Slabs(options.slabBytes(), options.tierBytes() / 4);
    this.lives = new AtomicLong(nowMs << LIFE_SHIFT);
  }

  /** Loads a slot. Throws {@link TableGoneException} during a full sync, or while its table is being dropped. */
  public SlotState state(int table, int slot) {
    SlotState state = anyState(table, slot);
    if (!state.copied().whole()) {
      throw TableGoneException.inCopy(table, slot);
    }
    return state;
  }

  /** Like {@link #state}, but also returns a slot that is in a full sync. */
  public SlotState anyState(int table, int slot) {
    if (isDropping.test(table)) {
      throw new TableGoneException(table);
    }
    SlotState known = loaded(table, slot);
    if (known != null) {
      return known;
    }
    return tables.computeIfAbsent(table, id -> new TableSlots()).make(slot, id -> load(table, id));
  }

  /** Null: the slot is not in memory. */
  public @Nullable SlotState loaded(int table, int slot) {
    TableSlots slots = tables.get(table);
    return slots == null ? null : slots.find(slot);
  }

  private SlotState load(int table, int slot) {
    return newState(table, slot, header(Layout.prefix(table, slot)));
  }

  private SlotState newState(int table, int slot, @Nullable SlotHeader header) {
    SlotBloomFilter stored = header == null
        ? SlotBloomFilter.ofEmptySlot(storedKeys)
        : SlotBloomFilter.unknown(storedKeys);
    return new SlotState(table, slot, Layout.prefix(table, slot), lives.incrementAndGet(),
        new SlotRowCache(reads, table, stored), new SlotRangeCache(ranges, table), slabs, header);
  }

  /** Under the slot's lock: false if the state was replaced or its table dropped. */
  public boolean isCurrent(SlotState state) {
    TableSlots slots = tables.get(state.table());
    return slots != null && slots.find(state.slot()) == state && !isDropping.test(state.table());
  }

  /** Returns null if the engine has no header for the slot. */
  private @Nullable SlotHeader header(byte[] prefix) {
    byte[] stored = engine.get(Layout.key(prefix, Layout.HEADER_KEY));
    return stored == null ? null : Layout.header(stored);
  }

  /** Reads a header without loading the slot. It is consistent only under the slot's lock. */
  public SlotHeader peek(int table, int slot) {
    SlotState known = loaded(table, slot);
    if (known != null) {
      return known.header();
    }
    SlotHeader stored = isDropping.test(table) ? null : header(Layout.prefix(table, slot));
    return stored == null ? SlotHeader.NONE : stored;
  }

  /** Replaces a discarded state. The caller holds the slot's lock and excludes flushes. */
  public SlotState replace(SlotState before, SlotHeader header) {
    TableSlots slots = tables.computeIfAbsent(before.table(), id -> new TableSlots());
    return slots.make(before.slot(), id -> newState(before.table(), id, header));
  }

  /** The caller holds all slot locks, or is recovering the store. */
  public void removeTable(int table, Consumer<SlotState> discard) {
    TableSlots slots = tables.remove(table);
    if (slots != null) {
      slots.forEach(discard);
    }
    due.forget(table);
    transactions.removeTable(table);
  }

  /** Applies a logged effect to the memtable, under the slot's lock or during recovery. */
  public void apply(SlotState slot, LogRecord.Effect effect) {
    Memtable layer = slot.writable();
    switch (effect) {
      case LogRecord.Put put -> {
        layer.put(HashedKey.of(put.key()), put.value());
        slot.ranges().decoded().changed(put.key());
        if (put.key()[0] == Layout.EXPIRY) {
          due(slot, Layout.dueOf(put.key()));
        } else if (put.key()[0] == Layout.STRAYS) {
          due(slot, AT_ONCE);
        } else if (TransactionKeys.isPrepared(put.key()) || TransactionKeys.isDecision(put.key())) {
          transactions.add(slot.table(), slot.slot());
        }
      }
      case LogRecord.Delete delete -> {
        layer.put(HashedKey.of(delete.key()), Memtable.DELETED);
        slot.ranges().decoded().changed(delete.key());
      }
      case LogRecord.DeleteRange range -> {
        slot.reads().forget(range.from(), range.to());
        layer.deleteRange(range.from(), range.to());
        slot.ranges().decoded().changed(range.from(), range.to());
        slot.requestFlush();
      }
      case LogRecord.DropTable drop -> throw new IllegalStateException("a drop in a record of one slot");
    }
  }

  /** Under the slot's lock: schedules the expirer for the slot. */
  public void due(SlotState slot, long atMs) {
    if (slot.scheduleExpiry(atMs)) {
      due.offer(slot.table(), slot.slot(), atMs);
    }
  }

  /** Schedules the expirer and transaction recovery for keys in the engine. Keys in memtables were scheduled when they were written. */
  public void findDue(int table, int slot) {
    byte[] prefix = Layout.prefix(table, slot);
    // A remote read is left to recovery, which skips one-slot tables.
    if (remote != null || hasTransactionRows(prefix)) {
      transactions.add(table, slot);
    }
    try (EngineIterator index = engine.iterate(prefix, Layout.EXPIRY_FROM, Layout.EXPIRY_TO)) {
      index.seek(Layout.EXPIRY_FROM);
      if (index.valid()) {
        due.offer(table, slot, Layout.dueOf(index.key()));
      }
    }
    if (engine.get(Layout.key(prefix, Layout.STRAYS_KEY)) != null) {
      due.offer(table, slot, AT_ONCE);
    }
  }

  private boolean hasTransactionRows(byte[] prefix) {
    try (EngineIterator rows = engine.iterate(prefix, TransactionKeys.prepared(), TransactionKeys.end())) {
      rows.seek(TransactionKeys.prepared());
      return rows.valid();
    }
  }

  public TransactionSlots transactionSlots() {
    return transactions;
  }

  /**
   * Opens an iterator over a range of a table's slots.
   *
   * @param to inclusive
   */
  public SlotWalk walk(int table, int from, int to) {
    return new SlotWalk(table, from, to, tables.get(table), engine);
  }

  public Set<Integer> tablesWithData() {
    Set<Integer> found = new TreeSet<>();
    tables.forEach((id, slots) -> {
      if (slots.hasRecords()) {
        found.add(id);
      }
    });
    try (EngineIterator all = engine.iterate(Layout.NO_VALUE, Layout.tableFrom(Layout.OWN_TABLE))) {
      all.seek(Layout.NO_VALUE);
      while (all.valid()) {
        int table = Layout.tableOf(all.key());
        found.add(table);
        all.seek(Layout.tableFrom(table + 1));
      }
    }
    return found;
  }

  public boolean hasLoaded(int table) {
    return tables.containsKey(table);
  }

  public int loadedTables() {
    return tables.size();
  }

  /** The numbers of a table's slots that are in memory. */
  public IntStream loadedSlots(int table) {
    IntStream.Builder numbers = IntStream.builder();
    TableSlots slots = tables.get(table);
    if (slots != null) {
      slots.forEach(slot -> numbers.add(slot.slot()));
    }
    return numbers.build();
  }

  public int loadedSlots() {
    return tables.values().stream().mapToInt(TableSlots::count).sum();
  }

  /** Null if the engine is local. */
  public @Nullable RemoteReader remote() {
    return remote;
  }

  public FetchLimits fetchLimits() {
    return fetchLimits;
  }

  /** Under the slot's lock: an unregistered state with the slot's header, for the writes of a dry run. */
  public SlotState overlay(SlotState live) {
    return new SlotState(live.table(), live.slot(), live.prefix(), lives.incrementAndGet(),
        new SlotRowCache(reads, live.table(), SlotBloomFilter.unknown(storedKeys)),
        new SlotRangeCache(ranges, live.table()), Slabs.NONE,
        live.header());
  }

  public DueSlots dueSlots() {
    return due;
  }

  public RowCache rowCache() {
    return reads;
  }

  public RangeCache rangeCache() {
    return ranges;
  }

  public long filterBytes() {
    return storedKeys.takenBytes();
  }

  public Slabs slabs() {
    return slabs;
  }

  @Override
  public void close() {
    reads.close();
  }
}
