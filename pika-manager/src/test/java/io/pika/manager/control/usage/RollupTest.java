package io.pika.manager.control.usage;

import static io.pika.manager.control.usage.MeteredCluster.DAY_MS;
import static io.pika.manager.control.usage.MeteredCluster.UNBOUNDED;
import static io.pika.manager.control.usage.MeteredCluster.table;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Serverless;
import io.pika.manager.plan.Alert;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RollupTest {
  private static String tableAndDay(HourlyUsage.Row row) {
    return row.table() + " " + row.hour().truncatedTo(ChronoUnit.DAYS);
  }

  private static String tableAndMonth(HourlyUsage.Row row) {
    return row.table() + " " + row.hour().toString().substring(0, 7);
  }

  private static Map<String, Amounts> totals(MeteredCluster cluster, Function<HourlyUsage.Row, String> by)
      throws Exception {
    return cluster.allRows().stream().collect(Collectors.toMap(by, HourlyUsage.Row::used, Amounts::plus));
  }

  private static void assertSameTotals(MeteredCluster cluster, MeteredCluster reference,
      Function<HourlyUsage.Row, String> by) throws Exception {
    Map<String, Amounts> expected = totals(reference, by);
    assertThat(totals(cluster, by)).hasSameSizeAs(expected).allSatisfy((key, used) -> {
      Amounts wanted = expected.getOrDefault(key, Amounts.ZERO);
      assertThat(used.requestUnits()).as(key).isEqualTo(wanted.requestUnits());
      assertThat(used.egressBytes()).as(key).isEqualTo(wanted.egressBytes());
      assertThat(used.storedByteHours()).as(key).isCloseTo(wanted.storedByteHours(), within(1.0));
    });
  }

  @Test
  void withoutAnObjectStoreAnAlertComesFirstAndThenHoursAndDaysBecomeTotals() throws Exception {
    long maxBytes = 34_000;
    for (int level : List.of(FeatureLevel.SERVERLESS, FeatureLevel.SAFEGUARDS)) {
      try (MeteredCluster cluster = new MeteredCluster(level, 20, maxBytes);
          MeteredCluster reference = new MeteredCluster(FeatureLevel.SERVERLESS, 20, UNBOUNDED)) {
        for (int day = 1; day <= 34; day++) {
          cluster.runDay();
          reference.runDay();
          assertThat(cluster.metering.bytes()).isEqualTo(cluster.storedBytes()).isLessThanOrEqualTo(maxBytes);
          switch (day) {
            case 1 -> assertThat(cluster.alerts()).isEmpty();
            case 4 -> {
              assertThat(cluster.alerts()).containsExactly(Alert.Code.USAGE_NEARLY_FULL);
              assertThat(cluster.allRows()).isEqualTo(reference.allRows());
            }
            case 7 -> {
              assertThat(cluster.allRows()).isNotEqualTo(reference.allRows());
              assertSameTotals(cluster, reference, RollupTest::tableAndDay);
            }
            default -> {
            }
          }
        }
        assertSameTotals(cluster, reference, RollupTest::tableAndMonth);
        assertThat(cluster.budget(1)).isPresent().isEqualTo(reference.budget(1));

        cluster.finalizeLevel(FeatureLevel.SAFEGUARDS);
        cluster.archiveAll();
        cluster.advance(0);
        assertThat(cluster.alerts()).isEmpty();
        assertSameTotals(cluster, reference, RollupTest::tableAndMonth);
      }
    }
  }

  @Test
  void anOversizedLedgerOfAnEarlierReleaseStaysWholeForADay() throws Exception {
    try (MeteredCluster cluster = new MeteredCluster(FeatureLevel.SERVERLESS, 20, UNBOUNDED)) {
      IntStream.range(0, 10).forEach(_ -> cluster.runDay());
      long bytes = cluster.storedBytes();
      cluster.restart(30_000);
      cluster.advance(DAY_MS - 1);
      assertThat(cluster.alerts()).containsExactly(Alert.Code.USAGE_NEARLY_FULL);
      assertThat(cluster.storedBytes()).isEqualTo(bytes);
      cluster.advance(1);
      assertThat(cluster.storedBytes()).isLessThanOrEqualTo(30_000);
    }
  }

  @Test
  void shortLivedTablesAreMergedIntoTheirTenantsTotal() throws Exception {
    try (MeteredCluster cluster = new MeteredCluster(FeatureLevel.SERVERLESS, 1, 20_000)) {
      for (int id = 1; id <= 500; id++) {
        cluster.record(cluster.units(table(0).toBuilder().setId(id).build(), 1, cluster.nowMs.get()));
        cluster.advance(60_000);
        assertThat(cluster.storedBytes()).isLessThanOrEqualTo(20_000);
      }
      assertThat(totals(cluster, HourlyUsage.Row::table)).containsKey("(deleted)");
      assertThat(totals(cluster, HourlyUsage.Row::tenant).values()).extracting(Amounts::requestUnits)
          .containsExactly(500L);
    }
  }

  @Test
  void ifEvenTotalsDoNotFitEarlierMonthsGo() throws Exception {
    try (MeteredCluster cluster = new MeteredCluster(FeatureLevel.SERVERLESS, 40, 40_000);
        MeteredCluster reference = new MeteredCluster(FeatureLevel.SERVERLESS, 40, UNBOUNDED)) {
      for (int day = 0; day < 20; day++) {
        cluster.runDay();
        reference.runDay();
        assertThat(cluster.storedBytes()).isLessThanOrEqualTo(40_000);
      }
      Map<String, Amounts> expected = totals(reference, RollupTest::tableAndMonth);
      Map<String, Amounts> kept = totals(cluster, RollupTest::tableAndMonth);
      assertThat(kept).doesNotContainKey("table1 2027-01");
      assertThat(kept.get("table1 2027-02")).isEqualTo(expected.get("table1 2027-02"));
    }
  }

  /** On etcd, every written byte stays until the next compaction. */
  @Test
  void aBusyTableCostsFewBytesPerIntervalAlsoLateInTheDay() throws Exception {
    int tables = 32;
    int intervals = 30;
    try (MeteredCluster cluster = new MeteredCluster(FeatureLevel.SAFEGUARDS, tables, UNBOUNDED)) {
      for (int hour = 0; hour < 23; hour++) {
        cluster.useAllTables();
        cluster.advance(Periods.HOUR_MS);
      }
      IntStream.range(0, tables).forEach(id -> cluster.put(id, Serverless.Phase.ACTIVE));
      cluster.store.writtenBytes.set(0);
      for (int i = 0; i < intervals; i++) {
        cluster.advance(5000);
        cluster.useAllTables();
        cluster.advance(5000);
      }
      assertThat(cluster.store.writtenBytes.get() / intervals / tables).isLessThan(220);

      IntStream.range(0, tables).forEach(id -> cluster.put(id, Serverless.Phase.SUSPENDED));
      cluster.advance(10_000);
      assertThat(cluster.allRows().stream().mapToLong(row -> row.used().computeMs()).sum())
          .isEqualTo(intervals * 10_000L);
    }
  }
}
