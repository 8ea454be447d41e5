package io.pika.manager.rest.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.HistoryProto.Window;
import io.pika.core.rpc.TableTiering;
import io.pika.manager.rest.view.Views;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ShortWindowTest {
  private static final TableTiering UNREPORTED = TableTiering.getDefaultInstance();
  private static final TableTiering CUT = TableTiering.newBuilder().setLimitedByDisk(true).build();

  /** At 100 s, with a retention of 60 s. */
  private static Optional<String> reason(long fromMs, long limitedMs, long createdMs, TableTiering tiering) {
    Window.Builder window = Window.newBuilder().setFromMs(fromMs).setToMs(100_000);
    window.getUploadedBuilder().setHistoryLimitedMs(limitedMs);
    return ShortWindow.of(window.build(), 60_000, createdMs, 0, tiering).map(Views::word);
  }

  @Test
  void aWholeWindowHasNoReasonEvenIfItWasOnceLimited() {
    assertThat(reason(40_000, 30_000, 0, CUT)).isEmpty();
  }

  @Test
  void aShortWindowNamesWhatSetItsStart() {
    assertThat(reason(70_000, 0, 70_000, UNREPORTED)).contains("age");
    assertThat(reason(70_000, 70_000, 50_000, UNREPORTED)).contains("history-limit");
    assertThat(reason(70_000, 70_000, 50_000, CUT)).contains("disk-space");
    assertThat(reason(70_000, 0, 50_000, UNREPORTED)).contains("earlier-retention");
  }
}
