package io.pika.tests.bench;

import io.pika.tests.bench.report.Markdown;
import io.pika.tests.bench.report.Report;
import io.pika.tests.bench.run.Comparison;
import io.pika.tests.bench.run.Measurement;
import io.pika.tests.bench.run.RunPlan;
import io.pika.tests.bench.server.Kvrocks;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.Rival;
import io.pika.tests.bench.server.Target;
import io.pika.tests.bench.server.Workplace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Starts the two servers that a plan compares, has it carried out, and ends them. */
final class Duel {
  private final Surroundings surroundings;
  private final RunPlan plan;
  private final int memory;

  /** @param memory of a node, in MB */
  Duel(Surroundings surroundings, RunPlan plan, int memory) {
    this.surroundings = surroundings;
    this.plan = plan;
    this.memory = memory;
  }

  Report beside() throws IOException, InterruptedException {
    Rival rival = plan.against();
    List<String> facts = facts("fsync " + rival.fsync() + " against "
        + (rival == Rival.KVROCKS ? Kvrocks.version() : rival.title()));
    surroundings.err().println("starting a node and " + rival.title());
    try (Workplace workplace = Workplace.in(surroundings.root())) {
      return compare("A node beside " + rival.title(), facts, pika(workplace).target("Pika", 1),
          rival.start(workplace, memory));
    }
  }

  /** This build beside the one in another checkout. */
  Report besideBuild(Path baseline) throws IOException, InterruptedException {
    List<String> facts = facts("baseline " + baseline.getFileName());
    try (Workplace workplace = Workplace.in(surroundings.root())) {
      return compare("Two builds", facts, pika(workplace).target("current", 1),
          pika(baseline, workplace).target("baseline", 1));
    }
  }

  /** The same node twice: through another node, which leads nothing, and directly. */
  Report throughOther() throws IOException, InterruptedException {
    List<String> facts = facts("all slots at node 1; fsync " + plan.against().fsync());
    surroundings.err().println("starting two nodes");
    try (Workplace workplace = Workplace.in(surroundings.root())) {
      PikaServers pika = pika(workplace);
      pika.up(2);
      return compare("Through a node that does not lead the keys", facts, pika.target("through", 2, 1),
          pika.target("direct", 1));
    }
  }

  private PikaServers pika(Workplace workplace) throws IOException, InterruptedException {
    return pika(surroundings.root(), workplace);
  }

  private PikaServers pika(Path checkout, Workplace workplace) throws IOException, InterruptedException {
    return PikaServers.start(checkout, workplace,
        Map.of("fsync", plan.against().fsync(), "memory", memory + "mb"));
  }

  private Report compare(String title, List<String> facts, Target ours, Target theirs)
      throws IOException, InterruptedException {
    try (Comparison comparison = new Comparison(plan, ours, theirs)) {
      List<Measurement> done = new ArrayList<>();
      List<String> failures = new ArrayList<>();
      comparison.run(measurement -> {
        done.add(measurement);
        surroundings.err().print(Markdown.rates(measurement));
        surroundings.err().flush();
      }, (subject, why) -> {
        failures.add(subject.title() + ": " + why);
        surroundings.err().println(failures.getLast());
      });
      return new Report(title, facts, ours.name(), theirs.name(), done, failures,
          ((long) memory << 20) * ours.pids().size());
    }
  }

  private List<String> facts(String servers) throws IOException {
    List<String> facts = new ArrayList<>(Machine.facts());
    facts.add(String.format(Locale.ROOT,
        "%d connections, %,d keys, %s; %d rounds of %.1f s, in turn; %s, memory: %dmb",
        plan.connections(), plan.keys(), plan.distribution().name().toLowerCase(Locale.ROOT), plan.rounds(),
        plan.turn().toMillis() / 1000.0, servers, memory));
    return facts;
  }
}
