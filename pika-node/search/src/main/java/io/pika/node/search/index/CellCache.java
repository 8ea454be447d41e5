package io.pika.node.search.index;

import static java.util.Objects.requireNonNull;

import io.pika.node.engine.spi.Leadership;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.search.schema.Field;
import io.pika.node.store.api.Elements;
import io.pika.proxy.peer.PeerTimer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The cells of approximate vector indexes that queries have read, for all slots of a node. Thread-safe.
 *
 * <p>Why a query never gets a cell that was outdated when it began:
 * <ol>
 * <li>Cells belong to the {@link Cells} of their index and slot, which a query can only get from the store, as {@link Elements.DecodedRows}.
 * <li>The store forgets that object when a cell's row is written, deleted, rolled back or replicated, or when the slot's state is replaced.
 * <li>The one exception is {@link #write}, which takes the object from the store for one write and removes that cell from it.
 * <li>A cell is entered before its rows are read, and filled only if it has not been removed since.
 * </ol>
 */
public final class CellCache {
  private static final long SWEEP_MS = 1000;
  private static final int MAX_IDLE_SWEEPS = 300;
  /** One cell may take this part of the cache. Equal vectors share a cell, however many they are. */
  private static final int CELL_DIVISOR = 16;
  /** The quantized vectors of one index in one slot may take this part of the cache. */
  private static final int INDEX_DIVISOR = 2;
  /** An account that would evict its own cells keeps one of so many. Replacing them at every miss would only burden the collector. */
  private static final int ADMIT_EVERY = 16;
  private static final int CELL_OVERHEAD_BYTES = 200;

  private final long maxBytes;
  private final PeerTimer timer;
  private final Leadership leadership;
  private final IntUnaryOperator accountOf;
  private final LongAdder loadedRows = new LongAdder();
  /** This and all mutable state below is guarded by the cache's monitor, under which nothing else is called. */
  private final Map<Owner, Cells> byOwner = new HashMap<>();
  private final Map<Integer, Account> accounts = new HashMap<>();
  private long bytes;
  private long contested;
  private boolean isSweepScheduled;

  private record Owner(int table, int slot, long index) {}

  private record CellId(int field, int number) {}

  private static final class Account {
    private final SequencedSet<Cell> leastRecentFirst = new LinkedHashSet<>();
    private long bytes;
  }

  private static final class Cell {
    private final Cells owner;
    private final CellId id;
    /** Null while its rows are being read. */
    private volatile @Nullable List<CellPage> pages;
    private long bytes;

    Cell(Cells owner, CellId id) {
      this.owner = owner;
      this.id = id;
    }
  }

  /** Reads the rows of a cell, each page under the slot's lock. */
  public interface Source {
    void read(Consumer<CellPage> visitor);
  }

  /** @param accountOf by table, whose share of the cache its cells count against */
  public CellCache(long maxBytes, PeerTimer timer, Leadership leadership, IntUnaryOperator accountOf) {
    this.maxBytes = maxBytes;
    this.timer = timer;
    this.leadership = leadership;
    this.accountOf = accountOf;
  }

  public synchronized long bytes() {
    return bytes;
  }

  /** The rows that queries have read from the store because their cell was not cached. */
  public long loadedRows() {
    return loadedRows.sum();
  }

  /** The form for the pages of an index. Quantized vectors need no further reads, so signs are only for one that would crowd the cache. */
  public CellPage.Form formFor(Field field, long documents) {
    int dimensions = field.vector().dimensions();
    return dimensions >= SignCodes.MIN_DIMENSIONS && documents > maxBytes / INDEX_DIVISOR / dimensions
        ? CellPage.Form.SIGNS
        : CellPage.Form.QUANTIZED;
  }

  /** Returns the cells that one query may use. Under the slot's lock. */
  public Cells open(IndexRows index, long id, long epoch) {
    Owner owner = new Owner(index.slot().table(), index.slot().slot(), id);
    Cells cells = index.rows().takeDecoded() instanceof Cells kept && kept.renew(epoch)
        ? kept
        : start(new Cells(owner, accountOf.applyAsInt(owner.table), epoch));
    index.rows().keepDecoded(cells);
    return cells;
  }

  /** Runs a write to the rows of one cell, and keeps the other cells cached. Under the slot's lock. */
  static void write(IndexRows index, Field field, int cell, Runnable write) {
    Elements.DecodedRows kept = index.rows().takeDecoded();
    write.run();
    if (kept instanceof Cells cells) {
      cells.invalidate(new CellId(field.number(), cell));
      index.rows().keepDecoded(cells);
    }
  }

  private Cells start(Cells cells) {
    boolean schedules;
    synchronized (this) {
      Cells outdated = byOwner.get(cells.owner);
      if (outdated != null) {
        outdated.release();
      }
      byOwner.put(cells.owner, cells);
      schedules = !isSweepScheduled;
      isSweepScheduled = true;
    }
    if (schedules) {
      timer.after(SWEEP_MS, this::sweep);
    }
    return cells;
  }

  /** Frees the cells of slots that are no longer served here, and of indexes that nobody queries, such as dropped ones. */
  private void sweep() {
    List<Cells> all;
    synchronized (this) {
      all = List.copyOf(byOwner.values());
    }
    for (Cells cells : all) {
      if (cells.countIdleSweep() > MAX_IDLE_SWEEPS
          || leadership.check(cells.owner.table, cells.owner.slot, cells.epoch) != Verdict.LEADS) {
        cells.release();
      }
    }
    synchronized (this) {
      isSweepScheduled = !byOwner.isEmpty();
      if (!isSweepScheduled) {
        return;
      }
    }
    timer.after(SWEEP_MS, this::sweep);
  }

  /** Keeps a cell unless it was removed while its rows were read. The account that holds the most makes room. */
  private synchronized void fill(Cell cell, List<CellPage> pages, long cellBytes) {
    if (!cell.equals(cell.owner.byId.get(cell.id)) || cell.pages != null) {
      return;
    }
    if (bytes + cellBytes > maxBytes && largest().equals(accounts.get(cell.owner.account))
        && ++contested % ADMIT_EVERY != 0) {
      return;
    }
    while (bytes + cellBytes > maxBytes) {
      remove(largest().leastRecentFirst.getFirst());
    }
    Account account = accounts.computeIfAbsent(cell.owner.account, _ -> new Account());
    account.leastRecentFirst.addLast(cell);
    account.bytes += cellBytes;
    bytes += cellBytes;
    cell.bytes = cellBytes;
    cell.pages = List.copyOf(pages);
  }

  private Account largest() {
    return Collections.max(accounts.values(), Comparator.comparingLong(account -> account.bytes));
  }

  private synchronized void removeUnlessFilled(Cell cell) {
    if (cell.pages == null) {
      remove(cell);
    }
  }

  private void remove(Cell cell) {
    if (cell.owner.byId.remove(cell.id, cell) && cell.pages != null) {
      Account account = requireNonNull(accounts.get(cell.owner.account));
      account.leastRecentFirst.remove(cell);
      account.bytes -= cell.bytes;
      bytes -= cell.bytes;
      if (account.leastRecentFirst.isEmpty()) {
        accounts.remove(cell.owner.account);
      }
    }
  }

  /** The cached cells of one index in one slot. */
  public final class Cells implements Elements.DecodedRows {
    private final Owner owner;
    private final int account;
    private Map<CellId, Cell> byId = new HashMap<>();
    private volatile long epoch;
    private int idleSweeps;

    private Cells(Owner owner, int account, long epoch) {
      this.owner = owner;
      this.account = account;
      this.epoch = epoch;
    }

    @Override
    public boolean dependsOn(byte prefix) {
      return prefix == RowNames.MEMBER;
    }

    /** The cells count against this cache, not against the store's. */
    @Override
    public long bytes() {
      return CELL_OVERHEAD_BYTES;
    }

    /** Visits the pages of a cell. The caller does not hold the slot's lock. */
    public void scan(Field field, int number, Source source, Consumer<CellPage> visitor) {
      Cell cell = enter(new CellId(field.number(), number));
      List<CellPage> cached = cell.pages;
      if (cached != null) {
        cached.forEach(visitor);
        return;
      }
      try {
        load(cell, source, visitor);
      } finally {
        removeUnlessFilled(cell);
      }
    }

    private void load(Cell cell, Source source, Consumer<CellPage> visitor) {
      List<CellPage> pages = new ArrayList<>();
      long[] cellBytes = {CELL_OVERHEAD_BYTES};
      source.read(page -> {
        loadedRows.add(page.vectors().size());
        cellBytes[0] += page.bytes();
        if (cellBytes[0] <= maxBytes / CELL_DIVISOR) {
          pages.add(page);
        }
        visitor.accept(page);
      });
      if (cellBytes[0] <= maxBytes / CELL_DIVISOR) {
        fill(cell, pages, cellBytes[0]);
      }
    }

    private boolean isReleased() { return !equals(byOwner.get(owner)); }

    private Cell enter(CellId id) {
      synchronized (CellCache.this) {
        Cell cell = isReleased() ? new Cell(this, id) : byId.computeIfAbsent(id, _ -> new Cell(this, id));
        if (cell.pages != null) {
          requireNonNull(accounts.get(account)).leastRecentFirst.addLast(cell);
        }
        return cell;
      }
    }

    private void invalidate(CellId id) {
      synchronized (CellCache.this) {
        Cell cell = byId.get(id);
        if (cell != null) {
          remove(cell);
        }
      }
    }

    /** Returns false if it was released. */
    private boolean renew(long newEpoch) {
      synchronized (CellCache.this) {
        epoch = newEpoch;
        idleSweeps = 0;
        return !isReleased();
      }
    }

    private int countIdleSweep() {
      synchronized (CellCache.this) {
        return ++idleSweeps;
      }
    }

    /** The store may refer to this object for much longer, so it keeps not even the map's table. */
    private void release() {
      synchronized (CellCache.this) {
        List.copyOf(byId.values()).forEach(CellCache.this::remove);
        byId = new HashMap<>();
        byOwner.remove(owner, this);
      }
    }
  }
}
