package io.pika.node.storage.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.topology.Topology;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UploadPaceTest {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  @Test
  void onlyManySharedTablesWaitLongerAndNeverBeyondTheBound() {
    UploadPace pace = new UploadPace(new UploadIntervals(INTERVAL, INTERVAL), new Topology(),
        UploadPace.Time.SYSTEM);
    IntStream.range(0, 20).forEach(pace::share);
    assertThat(pace.intervalOf(0)).isEqualTo(INTERVAL);
    IntStream.range(20, 60).forEach(pace::share);
    assertThat(pace.intervalOf(0)).isEqualTo(INTERVAL.multipliedBy(3));
    IntStream.range(60, 2000).forEach(pace::share);
    assertThat(pace.intervalOf(0)).isEqualTo(Duration.ofSeconds(90));
    pace.unshare(0);
    assertThat(pace.intervalOf(0)).isEqualTo(INTERVAL);
  }
}
