package io.pika.manager.control;

import io.pika.core.model.SlotRange;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.TableReplicas;
import io.pika.core.rpc.TableSize;
import io.pika.manager.state.table.TableRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What clients do and how large tables are, put together from what all nodes say. Commands are counted where the client is, keys
 * where the slot is led. Soft, as heartbeats are. Thread-safe.
 */
public final class Activities {
  /** Tables are summed up over the nodes at most so often, however many ask. */
  private static final long SUMMED_NANOS = 300_000_000L;

  private final Map<Integer, Heard> nodes = new ConcurrentHashMap<>();
  private final Map<Integer, Map<Integer, TableSize>> sizes = new ConcurrentHashMap<>();
  /** By node and table; only where there is any. */
  private final Map<Integer, Map<Integer, Alone>> alone = new ConcurrentHashMap<>();
  private final LongSupplier nanoTime;
  private final long silentNanos;
  private volatile Sum sum;

  private record Heard(Activity all, Map<Integer, Activity> tables, long atNanos) {}

  private record Sum(Activity all, Map<Integer, Activity> tables, long atNanos) {}

  /** @param bytes in files, about */
  public record Size(long keys, long bytes) {}

  /**
   * Writes that would be lost with one disk: no other replica is in step.
   *
   * @param ms age of the oldest of them, at most
   */
  public record Alone(long records, long bytes, long ms) {
    public static final Alone NONE = new Alone(0, 0, 0);

    Alone plus(Alone other) {
      return new Alone(records + other.records, bytes + other.bytes, Math.max(ms, other.ms));
    }
  }

  /** @param silentNanos whoever has said nothing for so long does nothing */
  Activities(LongSupplier nanoTime, long silentNanos) {
    this.nanoTime = nanoTime;
    this.silentNanos = silentNanos;
    this.sum = new Sum(Activity.NONE, Map.of(), nanoTime.getAsLong() - SUMMED_NANOS);
  }

  void heard(int node, HeartbeatRequest heartbeat) {
    long intervalMs = heartbeat.getLoad().getIntervalMs();
    Map<Integer, Activity> tables = new HashMap<>();
    heartbeat.getLoad().getTablesList().forEach(
        table -> tables.put(table.getTable(),
            Activity.of(table.getLatencyList(), table.getCrossSlotTransactions(), intervalMs)));
    nodes.put(node, new Heard(Activity.of(heartbeat.getLoad().getLatencyList(), 0, intervalMs), tables,
        nanoTime.getAsLong()));
    alone.put(node, alone(heartbeat));
    if (heartbeat.getSizesCount() > 0) {
      Map<Integer, TableSize> known = sizes.computeIfAbsent(node, id -> new ConcurrentHashMap<>());
      heartbeat.getSizesList().forEach(size -> known.put(size.getTable(), size));
    }
  }

  private static Map<Integer, Alone> alone(HeartbeatRequest heartbeat) {
    return heartbeat.getReplicasList().stream().filter(table -> table.getAloneRecords() > 0)
        .collect(Collectors.toMap(TableReplicas::getTable,
            table -> new Alone(table.getAloneRecords(), table.getAloneBytes(), table.getAloneMs()),
            Alone::plus));
  }

  /** By table; of those of which there are any. */
  public Map<Integer, Alone> alone() {
    Map<Integer, Alone> all = new HashMap<>();
    alone.values().forEach(tables -> tables.forEach((table, here) -> all.merge(table, here, Alone::plus)));
    return all;
  }

  public Alone alone(int table) {
    Alone all = Alone.NONE;
    for (Map<Integer, Alone> tables : alone.values()) {
      all = all.plus(tables.getOrDefault(table, Alone.NONE));
    }
    return all;
  }

  void forget(int node) {
    nodes.remove(node);
    alone.remove(node);
    sizes.remove(node);
  }

  void forgetTable(int table) {
    sizes.values().forEach(known -> known.remove(table));
  }

  public Activity node(int node) {
    Heard heard = nodes.get(node);
    return heard == null || isSilent(heard) ? Activity.NONE : heard.all;
  }

  private boolean isSilent(Heard heard) {
    return nanoTime.getAsLong() - heard.atNanos > silentNanos;
  }

  public Activity table(int table) {
    return tables().getOrDefault(table, Activity.NONE);
  }

  /** Of those in which there is any, as far as nodes tell: each of its busiest ones only. */
  public Map<Integer, Activity> tables() {
    return sum().tables;
  }

  public Activity cluster() {
    return sum().all;
  }

  private Sum sum() {
    Sum known = sum;
    long now = nanoTime.getAsLong();
    if (now - known.atNanos < SUMMED_NANOS) {
      return known;
    }
    Activity all = Activity.NONE;
    Map<Integer, Activity> tables = new HashMap<>();
    for (Heard heard : nodes.values()) {
      if (!isSilent(heard)) {
        all = all.plus(heard.all);
        heard.tables.forEach((table, activity) -> tables.merge(table, activity, Activity::plus));
      }
    }
    Sum fresh = new Sum(all, Map.copyOf(tables), now);
    sum = fresh;
    return fresh;
  }

  /** The metered size of a classic table; empty until all its leaders have counted. Files without keys hold only garbage. */
  OptionalLong storedBytes(TableRecord table) {
    Size size = size(table);
    boolean complete = table.ranges().stream()
        .allMatch(range -> sizes.getOrDefault(range.leader(), Map.of()).containsKey(table.id()));
    return size == null || !complete
        ? OptionalLong.empty()
        : OptionalLong.of(size.keys() == 0 ? 0 : size.bytes());
  }

  /** Null while none of its leaders has counted. */
  public @Nullable Size size(TableRecord table) {
    List<TableSize> counted = table.ranges().stream().map(SlotRange::leader).distinct()
        .map(leader -> sizes.getOrDefault(leader, Map.of()).get(table.id())).filter(Objects::nonNull)
        .toList();
    return counted.isEmpty()
        ? null
        : new Size(counted.stream().mapToLong(TableSize::getKeys).sum(),
            counted.stream().mapToLong(TableSize::getBytes).sum());
  }
}
