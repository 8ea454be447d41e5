package io.pika.cli.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.export.RdbDownload;
import io.pika.cli.transfer.Meter;
import io.pika.cli.transfer.OnRefusal;
import io.pika.cli.transfer.Tally;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TransferProgressTest {
  private final Meter meter = new Meter();
  private final ImportProgress progress = new ImportProgress(new Tally(OnRefusal.STOP), meter);

  @Test
  void aResumedImportEstimatesFromItsOwnSpeed() {
    meter.totalBytes(1000);
    meter.bytes(500);
    assertThat(progress.line(1)).isEqualTo("50 %, 500 B of 1000 B, 0 keys, 0/s");

    meter.bytes(600);
    assertThat(progress.line(11)).isEqualTo("60 %, 600 B of 1000 B, 0 keys, 0/s, 40s left");
  }

  @Test
  void aScanCountsTheKeysOfAllShardsUpToTheirTotals() {
    Meter grown = meter.addPart();
    grown.expectSteps(100);
    meter.addPart().expectSteps(300);

    grown.addSteps(150);

    assertThat(progress.line(1)).isEqualTo("25 %, 0 keys, 0/s");
    assertThat(progress.json(1)).contains("\"percent\":25");
  }

  @Test
  void aPipeHasNoPercentage() {
    meter.bytes(500);

    assertThat(progress.line(1)).isEqualTo("500 B, 0 keys, 0/s");
    assertThat(progress.json(1)).contains("\"percent\":-1");
  }

  @Test
  void anExportShowsItsRate() {
    assertThat(
        ExportCommand.progress(new RdbDownload.Totals(5, 0, 0, 0, 0, 8 << 20, 0), 10, Duration.ofSeconds(4)))
        .endsWith("] 5 of 10 keys, 8.0 MiB, 2.0 MiB/s");
  }
}
