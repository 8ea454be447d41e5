package io.pika.tests.bench;

import io.pika.tests.bench.report.LargePage;
import io.pika.tests.bench.run.LargeData;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.Workplace;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "large", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Measure reads of a node whose data is many times its memory, beside a bare loop over its RocksDB files.",
    "The loop has as many threads as read from the disk for the node, and a cache as large as what the node has for data; there is no network"
        + " between it and the files. Both read while the operating system has the files in its page cache (warm), and while it is made to forget them"
        + " four times a second (cold). Needs the space for the data on the disk."}, footer = {"",
            "Examples:",
            "  ./pika bench large", "  ./pika bench large --memory 1024 --times 10 --value 400 --rounds 5"})
final class LargeCommand extends MeasuringCommand {
  private static final long MEGABYTE = 1 << 20;

  @Option(names = "--memory", paramLabel = "MB", defaultValue = "384", description = "What the node is given. Default: ${DEFAULT-VALUE}.") private int memory;

  @Option(names = "--times", paramLabel = "N", defaultValue = "10", description = "So many times as much data. Default: ${DEFAULT-VALUE}.") private int times;

  @Option(names = "--value", paramLabel = "BYTES", defaultValue = "1000", description = "Default: ${DEFAULT-VALUE}.") private int value;

  @Option(names = "--pipeline", paramLabel = "N", defaultValue = "16", description = "Requests that a connection sends before it waits for replies. Default: ${DEFAULT-VALUE}.") private int pipeline;

  @Option(names = "--rounds", paramLabel = "N", defaultValue = "3", description = "Turns of each side. Default: ${DEFAULT-VALUE}.") private int rounds;

  @Option(names = "--duration", paramLabel = "SECONDS", defaultValue = "5", description = "Of a turn. Default: ${DEFAULT-VALUE}.") private int seconds;

  LargeCommand(Surroundings surroundings) {
    super(surroundings);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkRange("--memory", memory, 288, 1 << 20);
    checkRange("--times", times, 1, 1000);
    checkRange("--value", value, 16, 16_384);
    checkRange("--pipeline", pipeline, 1, 1000);
    checkRange("--rounds", rounds, 1, 1000);
    checkRange("--duration", seconds, 1, 3600);
    LargeData plan = new LargeData(memory * MEGABYTE, times, value, pipeline, rounds,
        Duration.ofSeconds(seconds));
    List<String> facts = new ArrayList<>(Machine.facts());
    facts.add(String.format(Locale.ROOT,
        "memory: %dmb, %,d keys with values of %d bytes; 50 connections, P%d; %d rounds of %d s, in turn; the loop has %d threads"
            + " and a cache of %d MB",
        memory, plan.keys(), value, pipeline, rounds, seconds, LargeData.threads(),
        plan.dataBytes() / MEGABYTE));
    try (Workplace workplace = Workplace.in(surroundings.root())) {
      surroundings.err().println("starting a manager and a node");
      PikaServers pika = PikaServers.start(surroundings.root(), workplace, Map.of("memory", memory + "mb"));
      surroundings.out().print(LargePage.of(facts, plan.measure(pika, surroundings.err()::println)));
      surroundings.out().flush();
    }
    return 0;
  }
}
