package io.pika.node.search.command;

import io.pika.core.memory.Charge;
import io.pika.core.memory.Holder;
import io.pika.node.search.aggregate.AggregateResult;
import io.pika.node.search.aggregate.CursorOptions;
import io.pika.node.search.query.Hit;
import io.pika.node.search.query.SearchBudget;
import io.pika.node.search.schema.Catalog;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplySize;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The aggregation results that this node keeps for FT.CURSOR. They are charged to their tenant, and are dropped when they are read, idle for
 * too long or evicted. Thread-safe. Charges are changed outside the lock, because that can run other holders' callbacks.
 */
final class Cursors {
  private static final int MAX_PER_TABLE = 128;
  private static final long MAX_BYTES_PER_TABLE = 2 * SearchBudget.MAX_BYTES;
  /** JavaScript clients read an id as a double. */
  private static final long MAX_ID = 1L << 53;
  private static final long SWEEP_MS = 1000;

  private final PeerTimer timer;
  private final RandomGenerator random;
  private final Map<Long, Cursor> open = new ConcurrentHashMap<>();
  private boolean isSweeping;

  /** What a cursor belongs to. A branch has the index ids of its parent, so the table counts too. */
  record Owner(int table, long index) {}

  Cursors(PeerTimer timer, RandomGenerator random) {
    this.timer = timer;
    this.random = random;
  }

  /** Returns the first page, and keeps the others. */
  Reply open(Owner owner, AggregateResult result, CursorOptions options, Function<Holder, Charge> charges) {
    if (result.rows().size() <= options.count()) {
      return page(result, 0);
    }
    Cursor cursor = new Cursor(owner, result, options, charges);
    // A worker must not wait for memory.
    if (!cursor.charge.tryReserve(cursor.bytes, () -> {}) || !register(cursor)) {
      cursor.charge.close();
      throw new RefusalException(
          "TRYAGAIN too many cursors are open, or they hold too much memory; read or delete some");
    }
    return page(new AggregateResult(result.total(), result.rows().subList(0, options.count())), cursor.id);
  }

  /** Drops the cursors whose index is gone, because nobody can read or delete those. Fetches the catalog only if the table has cursors. */
  void dropOrphans(int table, Supplier<Catalog> catalogs) {
    // Listed first, so that the catalog is not older than any of them.
    List<Cursor> cursors = ofTable(table);
    if (!cursors.isEmpty()) {
      Catalog catalog = catalogs.get();
      cursors.stream().filter(cursor -> catalog.withId(cursor.owner.index).isEmpty()).forEach(Cursor::evict);
    }
  }

  private List<Cursor> ofTable(int table) {
    return open.values().stream().filter(each -> each.owner.table == table).toList();
  }

  private synchronized boolean register(Cursor cursor) {
    List<Cursor> ofTable = ofTable(cursor.owner.table);
    if (ofTable.size() >= MAX_PER_TABLE
        || cursor.bytes + ofTable.stream().mapToLong(each -> each.bytes).sum() > MAX_BYTES_PER_TABLE
        || open.putIfAbsent(cursor.id, cursor) != null) {
      return false;
    }
    if (!isSweeping) {
      isSweeping = true;
      timer.after(SWEEP_MS, this::sweep);
    }
    return true;
  }

  private void sweep() {
    open.values().stream().filter(Cursor::isExpired).forEach(Cursor::evict);
    synchronized (this) {
      isSweeping = !open.isEmpty();
      if (isSweeping) {
        timer.after(SWEEP_MS, this::sweep);
      }
    }
  }

  /** @param count 0 for that of the previous page */
  Reply read(Owner owner, long id, int count) {
    Cursor cursor = find(owner, id, "ERR Cursor not found, id: " + id);
    AggregateResult rows = cursor.take(count);
    long left = cursor.bytes;
    if (left == 0) {
      cursor.evict();
    } else {
      cursor.charge.set(left);
    }
    return page(rows, left == 0 ? 0 : id);
  }

  void delete(Owner owner, long id) {
    find(owner, id, "ERR Cursor does not exist").evict();
  }

  private Cursor find(Owner owner, long id, String ifAbsent) {
    Cursor cursor = open.get(id);
    if (cursor == null || !cursor.owner.equals(owner) || cursor.isExpired()) {
      throw new RefusalException(ifAbsent);
    }
    return cursor;
  }

  private static Reply page(AggregateResult rows, long next) {
    return Reply.array(rows.reply(), Reply.of(next));
  }

  private static long heapBytes(Reply.Map row) {
    return ReplySize.of(row) + Hit.OVERHEAD_BYTES * (1L + row.keysAndValues().size() / 2);
  }

  /** The rows after the first page. */
  private final class Cursor implements Holder {
    private final long id = random.nextLong(1, MAX_ID);
    private final Owner owner;
    private final long total;
    private final long maxIdleMs;
    private final Deque<Reply.Map> rows;
    private final Charge charge;
    private int count;
    /** Of the rows that are left. */
    private volatile long bytes;
    private volatile long usedAtMs = timer.nowMs();

    Cursor(Owner owner, AggregateResult result, CursorOptions options, Function<Holder, Charge> charges) {
      this.owner = owner;
      this.total = result.total();
      this.maxIdleMs = options.maxIdleMs();
      this.count = options.count();
      this.rows = new ArrayDeque<>(result.rows().subList(count, result.rows().size()));
      this.bytes = rows.stream().mapToLong(Cursors::heapBytes).sum();
      this.charge = charges.apply(this);
    }

    synchronized AggregateResult take(int wanted) {
      usedAtMs = timer.nowMs();
      count = wanted == 0 ? count : wanted;
      List<Reply.Map> taken = new ArrayList<>();
      long left = bytes;
      while (taken.size() < count && !rows.isEmpty()) {
        taken.add(rows.removeFirst());
        left -= heapBytes(taken.getLast());
      }
      bytes = left;
      return new AggregateResult(total, taken);
    }

    boolean isExpired() { return stalledMs() > maxIdleMs; }

    @Override
    public long evictableBytes() {
      return open.containsKey(id) ? bytes : 0;
    }

    @Override
    public long stalledMs() {
      return timer.nowMs() - usedAtMs;
    }

    @Override
    public void evict() {
      open.remove(id);
      charge.close();
    }
  }
}
