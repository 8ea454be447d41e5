package io.pika.node.server.admin;

import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.node.server.stats.Statistics;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * What Prometheus reads of single tables. A label for each of ten thousand tables would be its end, so there are those in which clients
 * of this node have done the most since its start, and after them the largest.
 */
public final class TableMetrics implements MultiCollector {
  private static final int MOST_TABLES = 100;

  private final Statistics statistics;
  private final Topology topology;
  private final Supplier<Map<Integer, Facts>> facts;

  /**
   * Of the slots of a table that this node leads.
   *
   * @param aloneRecords that no other replica has, and should have by now
   * @param aloneBytes of these records
   * @param aloneMs age of the oldest of them
   */
  public record Facts(long keys, long bytes, long aloneRecords, long aloneBytes, long aloneMs) {
    static final Facts NONE = new Facts(0, 0, 0, 0, 0);
  }

  TableMetrics(Statistics statistics, Topology topology, Supplier<Map<Integer, Facts>> facts) {
    this.statistics = statistics;
    this.topology = topology;
    this.facts = facts;
  }

  @Override
  public MetricSnapshots collect() {
    CounterSnapshot.Builder commands = CounterSnapshot.builder().name("pika_table_commands")
        .help("Commands from this node's clients, for its 100 busiest tables");
    CounterSnapshot.Builder crossSlot = CounterSnapshot.builder().name("pika_table_cross_slot_transactions")
        .help("Cross-slot transactions of this node's clients, by table");
    GaugeSnapshot.Builder keys = gauge("pika_table_keys", "Keys in slots that this node leads");
    GaugeSnapshot.Builder bytes = gauge("pika_table_bytes",
        "Approximate disk size of the slots that this node leads, by table");
    GaugeSnapshot.Builder records = gauge("pika_table_alone_records",
        "Records that only the leader has because no follower is in sync, by table");
    GaugeSnapshot.Builder aloneBytes = gauge("pika_table_alone_bytes",
        "Size of the records that only the leader has, by table");
    GaugeSnapshot.Builder seconds = gauge("pika_table_alone_seconds",
        "Age of the oldest record that only the leader has, by table");
    Map<Integer, Long> done = new HashMap<>();
    Map<Integer, Long> transactions = new HashMap<>();
    statistics.forEachTable((table, counters) -> {
      done.put(table, counters.totalCalls());
      transactions.put(table, counters.crossSlotTransactions.sum());
    });
    Map<Integer, Facts> known = facts.get();
    for (int id : shown(done, known)) {
      Table table = topology.table(id);
      if (table != null) {
        Labels label = Labels.of("table", table.name());
        Facts here = known.getOrDefault(id, Facts.NONE);
        commands.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder().labels(label)
            .value(done.getOrDefault(id, 0L)).build());
        crossSlot.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder().labels(label)
            .value(transactions.getOrDefault(id, 0L)).build());
        keys.dataPoint(point(label, here.keys));
        bytes.dataPoint(point(label, here.bytes));
        records.dataPoint(point(label, here.aloneRecords));
        aloneBytes.dataPoint(point(label, here.aloneBytes));
        seconds.dataPoint(point(label, here.aloneMs / 1e3));
      }
    }
    return MetricSnapshots.of(commands.build(), crossSlot.build(), keys.build(), bytes.build(),
        records.build(),
        aloneBytes.build(), seconds.build());
  }

  private static List<Integer> shown(Map<Integer, Long> done, Map<Integer, Facts> known) {
    TreeSet<Integer> all = new TreeSet<>(done.keySet());
    all.addAll(known.keySet());
    return all.stream().sorted(Comparator.comparingLong((Integer id) -> done.getOrDefault(id, 0L))
        .thenComparingLong(id -> known.getOrDefault(id, Facts.NONE).keys).reversed()).limit(MOST_TABLES)
        .toList();
  }

  private static GaugeSnapshot.Builder gauge(String name, String help) {
    return GaugeSnapshot.builder().name(name).help(help);
  }

  private static GaugeSnapshot.GaugeDataPointSnapshot point(Labels label, double value) {
    return GaugeSnapshot.GaugeDataPointSnapshot.builder().labels(label).value(value).build();
  }
}
