package io.pika.node;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.protobuf.ByteString;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.Table;
import io.pika.core.rpc.SlotLoad;
import io.pika.core.rpc.SlotLoadAnswer;
import io.pika.core.rpc.SlotLoadOrder;
import io.pika.core.topology.Topology;
import io.pika.node.store.SlotSampler;
import io.pika.node.store.SlotStatistics;
import io.pika.node.store.Store;
import io.pika.node.store.api.KeyspaceCounters;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Tells the manager the size and load of the slots that this node leads. Measures only when asked. One thread. */
final class SlotLoads {
  private static final Duration MIN_WINDOW = Duration.ofSeconds(1);
  private static final int MAX_SLOTS = 100_000;

  private final int self;
  private final Topology topology;
  private final Store store;
  private final SlotStatistics statistics;
  private final SlotSampler sampler;
  private final Cache<Term, Reading> readings = Caffeine.newBuilder().maximumSize(MAX_SLOTS)
      .executor(Runnable::run).build();

  /** A split, merge or move starts a new epoch, and with it a new measurement. */
  private record Term(int table, int slot, long epoch) {}

  /** The rate is negative until there are two readings. */
  private record Reading(long nanos, long lookups, long records, long opsPerSecond, long bytesPerKey) {}

  SlotLoads(int self, Topology topology, Store store) {
    this.self = self;
    this.topology = topology;
    this.store = store;
    this.statistics = new SlotStatistics(store);
    this.sampler = new SlotSampler(store);
  }

  SlotLoadAnswer answer(SlotLoadOrder order) {
    SlotLoadAnswer.Builder answer = SlotLoadAnswer.newBuilder();
    Table table = topology.table(order.getTable());
    if (table == null || table.isServerless()) {
      return answer.build();
    }
    KeyRanges ranges = table.keyRanges();
    for (int slot : table.liveSlots()) {
      if (table.range(slot).leader() != self) {
        continue;
      }
      if (!order.hasSplitSlot()) {
        answer.addSlots(load(table, slot));
      } else if (ranges != null && slot == order.getSplitSlot()) {
        answer.setSplitKey(
            ByteString
                .copyFrom(sampler.splitKey(table.id(), slot, ranges.span(ranges.indexOfSlot(slot))).array()));
      }
    }
    return answer.build();
  }

  private SlotLoad load(Table table, int slot) {
    Term term = new Term(table.id(), slot, table.range(slot).epoch());
    Reading reading = readings.getIfPresent(term);
    if (reading == null || System.nanoTime() - reading.nanos >= MIN_WINDOW.toNanos()) {
      reading = read(table, slot, reading);
      readings.put(term, reading);
    }
    long keys = store.keysAbout(table.id(), slot, slot);
    // The cached reading may be from when the range was still empty.
    long bytesPerKey = table.keyRanges() != null && keys > 0 && reading.bytesPerKey == 0
        ? sampler.bytesPerKey(table.id(), slot, ThreadLocalRandom.current())
        : reading.bytesPerKey;
    return SlotLoad.newBuilder().setSlot(slot).setEpoch(term.epoch).setKeys(keys)
        .setBytes(
            table.keyRanges() == null ? store.fileBytes(table.id(), slot, slot) : keys * bytesPerKey)
        .setOpsPerSecond(reading.opsPerSecond).build();
  }

  private Reading read(Table table, int slot, @Nullable Reading last) {
    long nanos = System.nanoTime();
    KeyspaceCounters counters = statistics.lookups(table.id(), slot, slot);
    long lookups = counters.hits() + counters.misses();
    long records = store.made(table.id(), slot).records();
    long bytesPerKey = last == null ? 0 : last.bytesPerKey;
    if (table.keyRanges() != null && (last == null || records != last.records)) {
      bytesPerKey = sampler.bytesPerKey(table.id(), slot, ThreadLocalRandom.current());
    }
    // CONFIG RESETSTAT sets the lookups back.
    long rate = last == null
        ? -1
        : Math.round(
            (Math.max(0, lookups - last.lookups) + records - last.records) * 1e9 / (nanos - last.nanos));
    return new Reading(nanos, lookups, records, rate, bytesPerKey);
  }
}
