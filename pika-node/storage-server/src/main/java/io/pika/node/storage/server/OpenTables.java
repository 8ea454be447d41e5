package io.pika.node.storage.server;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.WalGroup;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads;
import io.pika.node.storage.read.TableReader;
import io.pika.node.storage.read.TailBudget;
import io.pika.node.storage.table.StoredTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The readers of the tables that are in use. A reader opens with the first read and closes soon after a suspend. Thread-safe. */
final class OpenTables {
  /** The first read of a wake may arrive before the topology says that the table is waking. */
  private static final int IDLE_SWEEPS = 2;

  /** A table's reader. Each {@link #acquire} is followed by one {@link #close}. */
  final class Handle implements AutoCloseable {
    final TableReader reader;
    /** When a read last found damage. */
    volatile Instant damagedAt = Instant.EPOCH;
    private final AtomicReference<StoredTable> stored;
    private final AtomicBoolean indexWanted = new AtomicBoolean(true);
    private final int walRecovery;
    private int users;
    private int idleSweeps;

    private Handle(Table table, int walRecovery) {
      this.walRecovery = walRecovery;
      stored = new AtomicReference<>(stored(table));
      reader = new TableReader(table.id(), () -> requireNonNull(stored.get()), context.blocks(), budget);
    }

    /** True for the first caller only. */
    boolean claimIndexWarming() {
      return indexWanted.getAndSet(false);
    }

    @Override
    public void close() {
      synchronized (OpenTables.this) {
        users--;
      }
    }
  }

  private final StorageServer.Options options;
  private final StoredTable.Context context;
  private final TailBudget budget;
  private final Rotation used;
  /** Changed under the monitor. */
  private final Map<Integer, Handle> open = new ConcurrentHashMap<>();
  /** From before a recovery of their WAL group, so their tails may hold lost records. Closed after their last read. */
  private final List<Handle> outdated = new ArrayList<>();

  OpenTables(StorageServer.Options options, StoredTable.Context context) {
    this.options = options;
    this.context = context;
    used = new Rotation(context.blocks().usage().keySet());
    budget = new TailBudget(options.cacheBytes() / 3);
  }

  /** @param minWalRecovery the last recovery of the table's WAL group that the caller knows */
  synchronized Handle acquire(int id, int minWalRecovery) throws StorageException {
    Table table = readable(id);
    if (table == null) {
      throw StorageException
          .unavailable("the storage server on node " + options.self() + " does not know the table");
    }
    int walRecovery = WalGroup.Recovery.of(options.topology().config(), table).number();
    if (walRecovery < minWalRecovery) {
      throw StorageException
          .unavailable("the topology of the storage server on node " + options.self() + " is behind");
    }
    Handle known = open.get(id);
    if (known != null && known.walRecovery != walRecovery) {
      outdated.add(known);
      open.remove(id);
    }
    Handle handle = open.computeIfAbsent(id, absent -> new Handle(table, walRecovery));
    if (!requireNonNull(handle.stored.get()).storage().equals(requireNonNull(table.serverless()).storage())) {
      handle.stored.set(stored(table));
    }
    handle.users++;
    handle.idleSweeps = 0;
    return handle;
  }

  /** The reader that {@link #acquire} would give if it is open and current, or null. It takes no lock, and may be used only for reads that do not wait. */
  @Nullable
  TableReader find(int id, int minWalRecovery) {
    Handle handle = open.get(id);
    Table table = handle == null ? null : readable(id);
    if (handle == null || table == null || handle.walRecovery < minWalRecovery
        || handle.walRecovery != WalGroup.Recovery.of(options.topology().config(), table).number()) {
      return null;
    }
    return requireNonNull(handle.stored.get()).storage().equals(requireNonNull(table.serverless()).storage())
        ? handle.reader
        : null;
  }

  /** A branch that is still being created has no manifest yet, and would look empty. */
  private @Nullable Table readable(int id) {
    Table table = options.topology().table(id);
    return table != null && table.isServerless() && (table.state() == TableState.READY || table.isFilling())
        ? table
        : null;
  }

  private StoredTable stored(Table table) {
    return new StoredTable(context, table,
        options.wal().apply(requireNonNull(table.serverless()).walGroup()));
  }

  void saveHotSet(int id, byte[] hotSet) {
    if (readable(id) != null && hotSet.length <= TableReads.MAX_HOT_SET_BYTES) {
      context.blocks().forTable(id).putLocal(hotSetName(id), hotSet);
    }
  }

  byte[] hotSet(int id) {
    return Objects.requireNonNullElse(context.blocks().getLocal(hotSetName(id)), new byte[0]);
  }

  private static String hotSetName(int id) {
    return "hot-set:" + id;
  }

  /** Frees what suspended and dropped tables have left, and the unused tails of the others. */
  synchronized void sweep() {
    outdated.stream().filter(handle -> handle.users == 0).forEach(handle -> handle.reader.close());
    outdated.removeIf(handle -> handle.users == 0);
    for (int id : List.copyOf(open.keySet())) {
      Handle handle = requireNonNull(open.get(id));
      Table table = readable(id);
      boolean active = table != null
          && requireNonNull(table.serverless()).phase() != Serverless.Phase.SUSPENDED;
      if (!active && handle.users == 0 && ++handle.idleSweeps >= IDLE_SWEEPS) {
        open.remove(id);
        handle.reader.close();
      } else {
        handle.reader.sweep();
      }
    }
    for (int id : used.next()) {
      if (options.topology().table(id) == null) {
        context.blocks().evict(hotSetName(id));
        context.blocks().forgetTable(id);
      }
    }
  }

  long tailBytes() {
    return budget.usedBytes();
  }

  synchronized void close() {
    open.values().forEach(handle -> handle.reader.close());
    open.clear();
    outdated.forEach(handle -> handle.reader.close());
    outdated.clear();
  }
}
