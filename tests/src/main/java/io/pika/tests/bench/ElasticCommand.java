package io.pika.tests.bench;

import static io.pika.tests.bench.AimTable.format;
import static io.pika.tests.bench.AimTable.percentiles;

import io.pika.core.model.ReadConsistency;
import io.pika.testkit.process.AdminApi;
import io.pika.tests.bench.run.ElasticTable;
import io.pika.tests.bench.run.ElasticTable.Capacity;
import io.pika.tests.bench.run.ElasticTable.Reads;
import io.pika.tests.bench.run.Median;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.Workplace;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoublePredicate;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "elastic", mixinStandardHelpOptions = true, sortOptions = false, description = "Measure the pause in a move, reads on readers, and how fast capacity follows load.", footer = {
    "", "Examples:", "  ./pika bench elastic", "  ./pika bench elastic --parts move --moves 100"})
final class ElasticCommand extends MeasuringCommand {
  private static final Duration TURN = Duration.ofSeconds(2);
  private static final Duration STEP = Duration.ofSeconds(15);

  /** In the order in which they run. */
  enum Part {
    READERS, MOVE, STEP
  }

  @Option(names = "--parts", paramLabel = "PART", split = ",", defaultValue = "readers,move,step", description = "What to measure. Default: ${DEFAULT-VALUE}.") private List<Part> parts = List
      .of();

  @Option(names = "--moves", paramLabel = "N", defaultValue = "10", description = "Relocations to time; below 100, p99 is the maximum. Default: ${DEFAULT-VALUE}.") private int moves;

  @Option(names = "--readers", paramLabel = "N", defaultValue = "1", description = "Readers of the table. Default: ${DEFAULT-VALUE}.") private int readers;

  @Option(names = "--rounds", paramLabel = "N", defaultValue = "5", description = "Turns of 2 s for each kind of read. Default: ${DEFAULT-VALUE}.") private int rounds;

  @Option(names = "--warm-up", paramLabel = "SECONDS", defaultValue = "12", description = "Unmeasured load before each kind of read, and before the moves. Default: ${DEFAULT-VALUE}.") private int warmUp;

  private final AimTable results;

  ElasticCommand(Surroundings surroundings) {
    super(surroundings);
    results = new AimTable(surroundings.out());
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkRange("--moves", moves, 1, 10_000);
    checkRange("--readers", readers, 1, 8);
    checkRange("--rounds", rounds, 1, 1000);
    checkRange("--warm-up", warmUp, 1, 3600);
    printMachine();
    try (Workplace workplace = Workplace.in(surroundings.root())) {
      surroundings.err().println("starting a serverless cluster");
      PikaServers pika = PikaServers.prepare(surroundings.root(), workplace);
      pika.upServerless(workplace, Map.of());
      AdminApi api = workplace.keep(pika.api());
      results.header();
      for (Part part : EnumSet.copyOf(parts)) {
        try (ElasticTable table = new ElasticTable(pika, api, part.name().toLowerCase(Locale.ROOT))) {
          switch (part) {
            case READERS -> readers(table);
            case MOVE -> move(table);
            case STEP -> step(table.loadStep(STEP));
          }
        }
      }
    }
    return results.exitCode();
  }

  private void readers(ElasticTable table) throws IOException, InterruptedException {
    List<Reads> alone = new ArrayList<>();
    List<Reads> strong = new ArrayList<>();
    List<Reads> eventual = new ArrayList<>();
    table.read(ReadConsistency.STRONG, Duration.ofSeconds(warmUp));
    for (int round = 0; round < rounds; round++) {
      alone.add(table.read(ReadConsistency.STRONG, TURN));
    }
    table.addReaders(readers);
    table.read(ReadConsistency.EVENTUAL, Duration.ofSeconds(warmUp));
    table.read(ReadConsistency.STRONG, Duration.ofSeconds(warmUp));
    for (int round = 0; round < rounds; round++) {
      eventual.add(table.read(ReadConsistency.EVENTUAL, TURN));
      strong.add(table.read(ReadConsistency.STRONG, TURN));
    }
    results.row("strong GET on readers, against eventual", ratio(strong, eventual, Reads::perSecond, "/s"),
        "0.9");
    results.row("strong GET on readers, against the writer alone",
        ratio(strong, alone, Reads::perSecond, "/s"), "");
    results.row("the writer's CPU per strong GET, with readers against without",
        ratio(strong, alone, Reads::writerNanos, " ns"), "below 0.1");
    results.row("strong GET answered by readers",
        format("%.1f %%", 100 * Median.of(strong.stream().mapToDouble(Reads::readerShare))), "");
  }

  private static String ratio(List<Reads> turns, List<Reads> baseline, ToDoubleFunction<Reads> figure,
      String unit) {
    double measured = Median.of(turns.stream().mapToDouble(figure));
    double base = Median.of(baseline.stream().mapToDouble(figure));
    return format("%.2f: %,.0f%s against %,.0f%s", measured / base, measured, unit, base, unit);
  }

  private void move(ElasticTable table) throws IOException, InterruptedException {
    table.stay(Duration.ofSeconds(warmUp));
    results.row("INCR from one client, 2 s without a move", percentiles(table.stay(TURN)), "");
    List<Double> pauses = new ArrayList<>();
    for (int i = 0; i < moves; i++) {
      pauses.add(table.relocate());
    }
    results.row("longest INCR of each move", percentiles(pauses), "p99 50 ms");
  }

  /** Demand is taken from the second half of the step, because throttling can hide some of it at first. */
  private void step(List<Capacity> samples) {
    double demand = Median.of(samples.stream().skip(samples.size() / 2).mapToDouble(Capacity::demand));
    double before = samples.getFirst().units();
    double after = samples.getLast().units();
    results.row(format("load step at %.1f units: grown to cover the demand of %.1f", before, demand),
        reached(samples, units -> units > before && units >= demand), "10 s");
    results.row(format("load step: grown to the final %.1f units", after),
        reached(samples, units -> units > before && units >= after), "");
  }

  private static String reached(List<Capacity> samples, DoublePredicate units) {
    return samples.stream().filter(sample -> units.test(sample.units())).findFirst()
        .map(sample -> format("%.1f s", sample.seconds())).orElse("not within " + STEP.toSeconds() + " s");
  }
}
