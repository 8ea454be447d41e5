package io.pika.node;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.rpc.TableSize;
import io.pika.core.topology.Topology;
import io.pika.node.store.Store;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Keys and bytes of the tables of which this node leads slots. Counting reads the disk, so with each heartbeat it goes on for a
 * moment only: a few tables are counted anew every few seconds, ten thousand within minutes. While nothing is written, what is known is
 * told again only when the manager may be another one, or may have missed some. Used by one thread, which keeps the lease and so waits for no slot.
 */
final class TableSizes {
  private static final long ROUND_NANOS = 5_000_000_000L;
  /** With each heartbeat: a node with many tables counts for long, and that has to cost next to nothing. */
  private static final long MOMENT_NANOS = 2_000_000L;
  private static final int MOST_AT_ONCE = 500;

  private final Store store;
  private final Topology topology;
  private final LongSupplier stream;
  private final LongSupplier nanoTime;
  private final Map<Integer, TableSize> known = new ConcurrentHashMap<>();
  private final Set<Integer> counted = new HashSet<>();
  private long keys;
  private Iterator<Table> round = Collections.emptyIterator();
  private boolean begun;
  private boolean inRound;
  private long begunNanos;
  /** Of the round: tables are counted anew. */
  private boolean anew;

  /** Where the log and the topology were when the last round that counted began. */
  private long countedPosition = -1;
  private long countedVersion = -1;
  /** Of all files then: compactions change sizes without a write. */
  private long countedBytes;
  /** By which the last round began to be told. */
  private long toldBy;

  /** @param stream changes when what was told so far may not be known any more */
  TableSizes(Store store, Topology topology, LongSupplier stream, LongSupplier nanoTime) {
    this.stream = stream;
    this.store = store;
    this.topology = topology;
    this.nanoTime = nanoTime;
  }

  /** In all slots that the node leads, as they were counted last. */
  long keys() {
    return keys;
  }

  /** By table; any thread. */
  Map<Integer, TableSize> known() {
    return known;
  }

  /** Counts some more tables, and gives those. */
  List<TableSize> next(int self) {
    long now = nanoTime.getAsLong();
    if (!inRound && (!begun || now - begunNanos > ROUND_NANOS)) {
      beginRound(now);
    }
    List<TableSize> sizes = new ArrayList<>();
    while (round.hasNext() && sizes.size() < MOST_AT_ONCE && nanoTime.getAsLong() - now < MOMENT_NANOS) {
      Table table = round.next();
      if (table.ranges().stream().anyMatch(range -> range.leader() == self)) {
        TableSize last = known.get(table.id());
        TableSize size = anew || last == null ? count(table, self) : last;
        known.put(table.id(), size);
        keys += size.getKeys() - (last == null ? 0 : last.getKeys());
        counted.add(table.id());
        sizes.add(size);
      }
    }
    if (inRound && !round.hasNext()) {
      inRound = false;
      forgetOthers();
    }
    return sizes;
  }

  /** Unless there is nothing to tell. */
  private void beginRound(long now) {
    begun = true;
    begunNanos = now;
    anew = hasChanged();
    inRound = anew || toldBy != stream.getAsLong();
    if (inRound) {
      toldBy = stream.getAsLong();
      round = topology.tables().iterator();
      counted.clear();
    }
  }

  /** Tables that were dropped, or are led elsewhere by now. */
  private void forgetOthers() {
    if (known.keySet().retainAll(counted)) {
      keys = known.values().stream().mapToLong(TableSize::getKeys).sum();
    }
  }

  private boolean hasChanged() {
    long bytes = store.diskBytes();
    long position = store.log().endPosition();
    long version = topology.version();
    if (position == countedPosition && version == countedVersion && bytes == countedBytes) {
      return false;
    }
    countedPosition = position;
    countedVersion = version;
    countedBytes = bytes;
    return true;
  }

  private TableSize count(Table table, int self) {
    long count = 0;
    long bytes = 0;
    for (SlotRange range : table.ranges()) {
      if (range.leader() == self) {
        count += store.keysAbout(table.id(), range.from(), range.to());
        bytes += store.fileBytes(table.id(), range.from(), range.to());
      }
    }
    return TableSize.newBuilder().setTable(table.id()).setKeys(count).setBytes(bytes).build();
  }
}
