package io.pika.tests.bench;

import io.pika.tests.bench.apps.Rounds;
import io.pika.tests.bench.apps.Side;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;

/** A command that measures with {@link Rounds}. */
abstract class RoundsCommand extends MeasuringCommand {
  @Option(names = "--rounds", paramLabel = "N", defaultValue = "5", description = "Turns of each side. Default: ${DEFAULT-VALUE}.") private int rounds;

  @Option(names = "--duration", paramLabel = "SECONDS", defaultValue = "1", description = "Length of a turn. Default: ${DEFAULT-VALUE}.") private double seconds;

  @Option(names = "--warm-up", paramLabel = "SECONDS", defaultValue = "30", description = "Longest warm-up of a case. It ends once the JIT compiler is idle. Default: ${DEFAULT-VALUE}.") private int warmUp;

  RoundsCommand(Surroundings surroundings) {
    super(surroundings);
  }

  /** Checks the options and prints the head of the report. */
  final void begin() {
    checkRange("--rounds", rounds, 1, 1000);
    check(seconds >= 0.1 && seconds <= 3600, "--duration must be from 0.1 to 3600");
    checkRange("--warm-up", warmUp, 0, 3600);
    surroundings.out().println("- " + Machine.load());
    surroundings.out().println("- in parentheses: the rate of the first column relative to this one");
  }

  final Rounds table(String title, List<Side> sides) {
    Rounds table = new Rounds(sides,
        new Rounds.Timing(rounds, Duration.ofMillis(Math.round(seconds * 1000)), Duration.ofSeconds(warmUp)),
        surroundings.out());
    table.header(title);
    return table;
  }
}
