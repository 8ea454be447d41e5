package io.pika.manager.control.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReportMemoryTest {
  private static HourlyUsage.Query ofTenant(int tenant) {
    return new HourlyUsage.Query(tenant, null, HourlyUsage.Grouping.TABLE, 0, 1);
  }

  @Test
  void aTenantsOpenReportsHoldUpNeitherOtherTenantsNorBilling() throws Exception {
    ReportMemory memory = new ReportMemory();
    ReportMemory.Builder small = _ -> Optional.of(new UsageReport());
    ReportMemory.Builder large = maxBytes -> Optional.of(new UsageReport())
        .filter(_ -> maxBytes == ReportMemory.LARGE_BYTES);
    for (int round = 0; round < 20; round++) {
      List<Optional<UsageReport>> open = List.of(memory.run(ofTenant(1), large),
          memory.run(ofTenant(1), small),
          memory.run(ofTenant(2), small),
          memory.run(new HourlyUsage.Query(null, null, HourlyUsage.Grouping.TABLE, 0, 1), large));
      assertThat(open).allMatch(Optional::isPresent);
      open.forEach(report -> report.orElseThrow().close());
    }
  }

  @Test
  void theLargestReportTakesHalfOfItsMemoryAndKeepsItsValues() {
    UsageReport report = new UsageReport();
    Amounts used = new Amounts(1_000_000, 3_600_000, 1e12 / 7, 1L << 30, 0, 3_600_000, 40, 12);
    for (int row = 0; row < HourlyUsage.MAX_ROWS; row++) {
      report.add(row % 40, new UsageReport.Label("acme", "table" + row / 40), used);
    }
    assertThat(report.bytes()).isLessThan(ReportMemory.LARGE_BYTES / 2);
    List<Amounts> read = new ArrayList<>();
    report.forEach(row -> read.add(row.used()));
    assertThat(read).hasSize(HourlyUsage.MAX_ROWS).allMatch(used::equals);
  }
}
