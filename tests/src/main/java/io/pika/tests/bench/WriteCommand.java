package io.pika.tests.bench;

import io.pika.tests.bench.report.WritePage;
import io.pika.tests.bench.run.LongWrites;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.Workplace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "write", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Write to a node for minutes: how even it is, what memory it takes, and what goes to the disk.",
    "Beside it a loop writes the same into a RocksDB with its defaults. The report has plots over the time."}, footer = {
        "",
        "Examples:", "  ./pika bench write", "  ./pika bench write --duration 60 --beside 20 --keys 1000000"})
final class WriteCommand extends MeasuringCommand {
  private static final long MEGABYTE = 1 << 20;

  @Option(names = "--keys", paramLabel = "N", defaultValue = "2000000", description = "Default: ${DEFAULT-VALUE}.") private int keys;

  @Option(names = "--value", paramLabel = "BYTES", defaultValue = "100", description = "Default: ${DEFAULT-VALUE}.") private int value;

  @Option(names = "--pipeline", paramLabel = "N", defaultValue = "16", description = "Requests that a connection sends before it waits for replies. Default: ${DEFAULT-VALUE}.") private int pipeline;

  @Option(names = "--memory", paramLabel = "MB", defaultValue = "1536", description = "What the node is given. Default: ${DEFAULT-VALUE}.") private int memory;

  @Option(names = "--duration", paramLabel = "SECONDS", defaultValue = "600", description = "Of the node. Default: ${DEFAULT-VALUE}.") private int seconds;

  @Option(names = "--beside", paramLabel = "SECONDS", defaultValue = "180", description = "Of the RocksDB. Default: ${DEFAULT-VALUE}.") private int besideSeconds;

  WriteCommand(Surroundings surroundings) {
    super(surroundings);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkRange("--keys", keys, 1000, 99_999_999);
    checkRange("--value", value, 16, 16_384);
    checkRange("--pipeline", pipeline, 1, 1000);
    checkRange("--memory", memory, 288, 1 << 20);
    checkRange("--duration", seconds, 2, 36_000);
    checkRange("--beside", besideSeconds, 1, 36_000);
    List<String> facts = new ArrayList<>(Machine.facts());
    facts.add(String.format(Locale.ROOT,
        "memory: %dmb, fsync everysec, %,d keys with values of %d bytes, written at random; 50 connections, P%d, %d s; RocksDB with its"
            + " write-ahead log, never synced, %d threads, %d s",
        memory, keys, value, pipeline, seconds, LongWrites.besideThreads(), besideSeconds));
    LongWrites plan = new LongWrites(keys, value, pipeline, Duration.ofSeconds(seconds),
        Duration.ofSeconds(besideSeconds));
    LongWrites.Findings found;
    try (Workplace workplace = Workplace.in(surroundings.root())) {
      surroundings.err().println("starting a manager and a node");
      PikaServers pika = PikaServers.start(surroundings.root(), workplace, Map.of("memory", memory + "mb"));
      found = plan.measure(pika, workplace.directory("rocksdb"), surroundings.err()::println);
    }
    Path directory = surroundings.reportDirectory();
    String page = WritePage.markdown(facts, found);
    Files.writeString(directory.resolve("report.md"), page);
    Files.writeString(directory.resolve("report.html"), WritePage.html(facts, found, memory * MEGABYTE));
    surroundings.out().print(page);
    surroundings.out().flush();
    surroundings.err().println("the report is in " + directory);
    return 0;
  }
}
