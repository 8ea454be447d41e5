package io.pika.node.server.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.proxy.protocol.Command;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StatsBatchTest {
  private final AtomicLong nanos = new AtomicLong();
  private final Statistics together = new Statistics();
  private final StatsBatch tally = new StatsBatch(together, nanos::get);

  @Test
  void countersAreAsIfEachCommandWereCountedAlone() {
    Statistics alone = new Statistics();
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 5_000; i++) {
      int table = random.nextInt(8) / 7;
      long micros = random.nextInt(8, 30);
      Command[] streak = random.ints(random.nextInt(1, 4), 0, 8)
          .mapToObj(n -> n == 0 ? Command.SET : Command.GET).toArray(Command[]::new);
      tally.ran(table, streak, micros);
      Arrays.stream(streak).forEach(command -> alone.ran(table, command, 1, micros));
    }
    tally.end();
    assertThat(figures(together.node())).isEqualTo(figures(alone.node()));
    assertThat(figures(together.of(1))).isEqualTo(figures(alone.of(1)));
    assertThat(together.commandsInStreaks.sum()).isEqualTo(alone.node().totalCalls());
  }

  @Test
  void theClockIsReadOnceForAllThatLeaveTogether() {
    nanos.set(9_000);
    assertThat(tally.micros(2_000)).isEqualTo(7);
    nanos.set(20_000);
    assertThat(tally.micros(4_000)).isEqualTo(5);
    tally.end();
    assertThat(tally.micros(4_000)).isEqualTo(16);
  }

  private static List<String> figures(Counters counters) {
    List<String> all = new ArrayList<>();
    counters.forEach((command, of) -> all
        .add(command + " " + of.calls + " " + of.micros + " " + Arrays.toString(of.latency.sums())));
    return all;
  }
}
