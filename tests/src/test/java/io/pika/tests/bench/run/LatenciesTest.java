package io.pika.tests.bench.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LatenciesTest {
  @Test
  void p99LeavesOutTheSlowestHundredth() {
    assertThat(new Latencies(IntStream.range(0, 200).mapToObj(i -> 200.0 - i).toList()).p99()).isEqualTo(198);
  }

  @Test
  void p99OfFewTimesIsTheirMaximum() {
    assertThat(new Latencies(List.of(40.0, 0.5, 1.25)))
        .hasToString("p50 1.25 ms, p99 40 ms, max 40 ms (n = 3)");
  }
}
