package io.pika.manager.control.usage;

import static io.pika.manager.control.usage.MeteredCluster.DAY_MS;
import static io.pika.manager.control.usage.MeteredCluster.START_MS;
import static io.pika.manager.control.usage.MeteredCluster.UNBOUNDED;
import static io.pika.manager.control.usage.MeteredCluster.table;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.meta.Compare;
import io.pika.core.meta.Entry;
import io.pika.core.meta.Transaction;
import io.pika.core.meta.Write;
import io.pika.core.model.FeatureLevel;
import io.pika.core.rpc.UsageBatch;
import io.pika.core.rpc.UsageDay;
import io.pika.manager.state.Change;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class ArchivedUsageTest {
  /** Three days ago, one table used 10 units. */
  private static MeteredCluster withOneOldRecord() throws IOException {
    MeteredCluster cluster = new MeteredCluster(FeatureLevel.SAFEGUARDS, 1, UNBOUNDED);
    cluster.advance(3 * DAY_MS);
    cluster.record(cluster.units(table(0), 10, START_MS));
    return cluster;
  }

  private static List<Long> units(MeteredCluster cluster) throws Exception {
    return cluster.allRows().stream().map(row -> row.used().requestUnits()).toList();
  }

  @Test
  void theLedgerStaysSmallAndReportsTheSameAsOneThatKeepsEverything() throws Exception {
    long maxBytes = 180_000;
    try (MeteredCluster cluster = new MeteredCluster(FeatureLevel.SAFEGUARDS, 130, maxBytes);
        MeteredCluster reference = new MeteredCluster(FeatureLevel.SERVERLESS, 130, UNBOUNDED)) {
      for (int day = 0; day < 38; day++) {
        cluster.runDay();
        reference.runDay();
        cluster.archiveAll();
        assertThat(cluster.metering.bytes()).isEqualTo(cluster.storedBytes()).isLessThan(maxBytes / 2);
        assertThat(cluster.alerts()).isEmpty();
      }
      cluster.restart(maxBytes);
      assertThat(reference.storedBytes()).isGreaterThan(8 * maxBytes);
      for (HourlyUsage.Query query : List.of(
          new HourlyUsage.Query(null, null, HourlyUsage.Grouping.TENANT, 0, Long.MAX_VALUE),
          new HourlyUsage.Query(null, null, HourlyUsage.Grouping.TABLE, START_MS + 9 * DAY_MS + 1,
              START_MS + 11 * DAY_MS + 1),
          new HourlyUsage.Query(13, null, HourlyUsage.Grouping.TABLE, 0, Long.MAX_VALUE),
          new HourlyUsage.Query(1, 4, HourlyUsage.Grouping.TABLE, 0, Long.MAX_VALUE))) {
        assertThat(cluster.rows(query)).isNotEmpty().isEqualTo(reference.rows(query));
      }
      assertThat(cluster.budget(1)).isPresent().isEqualTo(reference.budget(1));

      assertThat(cluster.objects.objects).hasSize(2 * 35 - 1);
      cluster.objects.requests.set(0);
      assertThat(
          cluster.rows(new HourlyUsage.Query(13, null, HourlyUsage.Grouping.TENANT, 0, Long.MAX_VALUE)))
          .isNotEmpty();
      assertThat(cluster.objects.requests)
          .as("one object a day, and yesterday is still in the metadata store")
          .hasValue(34);
    }
  }

  @Test
  void aDayThatIsTooLargeMovesBeforeItEnds() throws Exception {
    try (MeteredCluster cluster = new MeteredCluster(FeatureLevel.SAFEGUARDS, 30, 26_000);
        MeteredCluster reference = new MeteredCluster(FeatureLevel.SERVERLESS, 30, UNBOUNDED)) {
      for (int hour = 0; hour < 23; hour++) {
        for (MeteredCluster each : List.of(cluster, reference)) {
          each.useAllTables();
          each.advance(Periods.HOUR_MS);
          each.archiveAll();
        }
      }
      assertThat(reference.objects.objects).as("below level 3").isEmpty();
      assertThat(cluster.objects.objects).isNotEmpty();
      assertThat(cluster.allRows()).isEqualTo(reference.allRows());
    }
  }

  @Test
  void aLateBatchCountsOnceAlsoIfItEqualsAnArchivedOne() throws Exception {
    try (MeteredCluster cluster = withOneOldRecord()) {
      cluster.archiveAll();
      UsageBatch late = cluster.units(table(0), 10, START_MS);
      cluster.record(late);
      assertThat(units(cluster)).containsExactly(20L);
      cluster.archiveAll();
      cluster.restart(UNBOUNDED);
      cluster.record(late);
      assertThat(units(cluster)).containsExactly(20L);
      assertThat(cluster.stored()).noneMatch(entry -> UsageRecords.isTableRecord(entry.key()));
    }
  }

  @Test
  void aBatchThatArrivesDuringTheUploadIsKept() throws Exception {
    try (MeteredCluster cluster = withOneOldRecord()) {
      Segment segment = cluster.metering.dueSegments().next().orElseThrow();
      cluster.record(cluster.units(table(0), 1, START_MS));
      assertThat(cluster.metering.archived(segment, "outdated")).isFalse();
      cluster.archiveAll();
      assertThat(units(cluster)).containsExactly(11L);
    }
  }

  @Test
  void aCrashAfterTheUploadNeitherLosesNorRepeatsUsage() throws Exception {
    for (MeteredCluster.Fault fault : List.of(MeteredCluster.Fault.LOST,
        MeteredCluster.Fault.APPLIED_WITHOUT_ANSWER)) {
      try (MeteredCluster cluster = withOneOldRecord()) {
        cluster.store.fault = fault;
        assertThat(cluster.archive.move(cluster.metering)).isFalse();
        cluster.restart(UNBOUNDED);
        assertThat(units(cluster)).containsExactly(10L);
        cluster.archiveAll();
        assertThat(units(cluster)).containsExactly(10L);
        assertThat(cluster.objects.objects).hasSize(1);
      }
    }
  }

  @Test
  void aRecordThatMovesDuringAReportCountsOnce() throws Exception {
    try (MeteredCluster cluster = withOneOldRecord()) {
      Ledger reader = new Ledger(cluster.store, new Compare.Absent(UsageRecords.HEAD));
      cluster.store.afterScan = () -> {
        try {
          cluster.archiveAll();
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      };
      List<UsageDay> records = new ArrayList<>();
      assertThat(reader.scanDay(Periods.day(START_MS), 1, records::add)).isEmpty();
      assertThat(reader.scanDay(Periods.day(START_MS), 1, records::add)).hasSize(1);
      assertThat(records).hasSize(1);
    }
  }

  @Test
  void restoredMetadataIsArchivedAgainBesideAnObjectWithOtherContent() throws Exception {
    try (MeteredCluster cluster = withOneOldRecord()) {
      List<Entry> backup = cluster.stored();
      cluster.archiveAll();
      cluster.objects.objects.replaceAll((_, _) -> new byte[]{1, 2, 3});
      cluster.store.commit(new Transaction(List.of(),
          cluster.stored().stream().<Write>map(entry -> new Write.Delete(entry.key())).toList()));
      cluster.store.commit(new Transaction(List.of(),
          backup.stream().<Write>map(entry -> new Write.Put(entry.key(), entry.value())).toList()));
      cluster.restart(UNBOUNDED);
      cluster.archiveAll();
      assertThat(cluster.objects.objects).hasSize(2);
      assertThat(units(cluster)).containsExactly(10L);
    }
  }

  @Test
  void aReportFailsIfItNeedsAnObjectThatCannotBeRead() throws Exception {
    try (MeteredCluster cluster = withOneOldRecord()) {
      cluster.archiveAll();
      cluster.useAllTables();
      cluster.objects.failFrom = 0;
      assertThatThrownBy(() -> units(cluster)).isInstanceOf(IOException.class);
      assertThat(cluster.rows(new HourlyUsage.Query(1, null, HourlyUsage.Grouping.TABLE,
          cluster.nowMs.get() - DAY_MS, Long.MAX_VALUE))).hasSize(1);
      cluster.objects.failFrom = Integer.MAX_VALUE;
      cluster.objects.objects.replaceAll((_, _) -> new byte[]{1});
      assertThatThrownBy(() -> units(cluster)).hasMessageContaining("is damaged");
      cluster.objects.objects.clear();
      assertThatThrownBy(() -> units(cluster)).hasMessageContaining("is missing");
    }
  }

  @Test
  void archivedUsageOutlivesItsTenantOnlyForTheRetention() throws Exception {
    try (MeteredCluster cluster = withOneOldRecord()) {
      cluster.archiveAll();
      cluster.state.evolve(new Change.TableGone(0));
      cluster.state.evolve(new Change.TenantGone(1));
      cluster.advance(32 * DAY_MS);
      cluster.archiveAll();
      assertThat(cluster.allRows()).extracting(HourlyUsage.Row::tenant).containsExactly("t1");
      cluster.advance(DAY_MS);
      cluster.archiveAll();
      assertThat(cluster.stored()).isEmpty();
      assertThat(cluster.objects.objects).isEmpty();
    }
  }

  @Test
  void theStoredFormatIsStable() throws Exception {
    try (MeteredCluster cluster = withOneOldRecord()) {
      Segment segment = cluster.metering.dueSegments().next().orElseThrow();
      assertThat(cluster.metering.archived(segment, "NAME")).isTrue();
      cluster.record(cluster.units(table(0), 10, cluster.nowMs.get()));
      assertThat(cluster.stored())
          .extracting(entry -> entry.key().utf8() + "=" + HexFormat.of().formatHex(entry.value().array()))
          .contains("pika/1/usage/day/00005166/archive/00000001/00000001/NAME=01",
              "pika/1/usage/day/00005169/table/00000001/00000000/0007a1d8="
                  + "010a0d10011a0974312f7461626c6530120808d8c31e1202080a");

      List<UsageDay> records = new ArrayList<>();
      Segment.decode(HexFormat.of().parseHex(
          "01789c93e4e2156094e22c31d42f494cca493510e2e09870584e8889830b0041ae052a"), records::add);
      assertThat(records).singleElement().satisfies(record -> {
        assertThat(record.getTable()).isEqualTo(table(0));
        assertThat(requireNonNull(record.getHoursMap().get(Periods.hour(START_MS))).getRequestUnits())
            .isEqualTo(10);
      });
      assertThatThrownBy(() -> Segment.decode(new byte[]{2}, records::add))
          .hasMessageContaining("newer manager");
    }
  }
}
