package io.pika.tests.bench.run;

import io.pika.tests.bench.load.Extent;
import io.pika.tests.bench.load.Load;
import io.pika.tests.bench.load.Pace;
import io.pika.tests.bench.load.SequentialDraw;
import io.pika.tests.bench.load.Template;
import io.pika.tests.bench.load.TemplateRequests;
import io.pika.tests.bench.server.ProcessFigures;
import io.pika.tests.bench.server.Quiet;
import io.pika.tests.bench.server.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/** Fills a server, has everything on it moved to another one while clients go on, and says what they saw. */
public final class Moving {
  private static final int FILL_CONNECTIONS = 8;
  private static final int FILL_BATCH = 64;
  private static final int WARM_UP_PERIODS = 6;
  private static final Duration QUIET = Duration.ofMinutes(10);

  private final MovePlan plan;
  private final Consumer<String> timeline;

  /** The move itself; returns when all is at the other server. */
  public interface Order {
    void carryOut() throws IOException, InterruptedException;
  }

  /**
   * What it took.
   *
   * @param before latency of clients until it began, in nanoseconds
   * @param during while it went on
   * @param after while the source deletes its copy
  * @param cpuSeconds of the servers, from the start of the move to the end of that period
  * @param writtenBytes to their disks in the same time
  * @param stolenCores what the host of a virtual machine took from it, on average in the same time
  * @param errors that clients got; what they try again by themselves is none
   * @param firstError empty: there was none
   */
  public record Findings(String name, double seconds, long bytes, Histogram before, Histogram during,
      Histogram after, double cpuSeconds, long writtenBytes, double stolenCores,
      long errors, String firstError) {
    public Histogram duringAndAfter() {
      Histogram both = during.copy();
      both.add(after);
      return both;
    }

    public double megabytesPerSecond() {
      return bytes / seconds / (1 << 20);
    }
  }

  /** @param timeline receives a line about each second of the load */
  public Moving(MovePlan plan, Consumer<String> timeline) {
    this.plan = plan;
    this.timeline = timeline;
  }

  /** @param server has everything at first */
  public Findings measure(Target server, Order move) throws IOException, InterruptedException {
    try (Load load = Load.open(server.port(), FILL_CONNECTIONS)) {
      Template set = Template.of("SET key:{key} {value}", plan.valueBytes());
      load.run(new TemplateRequests(set, new SequentialDraw(1), FILL_CONNECTIONS, FILL_BATCH), Pace.CLOSED,
          Extent.of(plan.keys()), () -> 0);
    }
    Quiet.await(server, QUIET);
    try (RoamingClients clients = new RoamingClients(plan, server.port(), timeline);
        Flood _ = new Flood(plan, server.port())) {
      // What is compiled and connected at first is nobody's latency.
      Thread.sleep(plan.before().multipliedBy(WARM_UP_PERIODS));
      clients.latency();
      Thread.sleep(plan.before());
      Histogram before = clients.latency();
      ProcessFigures start = server.figures();
      double stolenBefore = ProcessFigures.stolenSeconds();
      long startNs = System.nanoTime();
      timeline.accept("the move begins");
      move.carryOut();
      timeline.accept("the move is done");
      double seconds = (System.nanoTime() - startNs) / 1e9;
      Histogram during = clients.latency();
      Thread.sleep(plan.after());
      ProcessFigures end = server.figures();
      double stolenCores = (ProcessFigures.stolenSeconds() - stolenBefore) * 1e9
          / (System.nanoTime() - startNs);
      return new Findings(server.name(), seconds, (long) plan.keys() * plan.valueBytes(), before, during,
          clients.latency(),
          end.cpuSeconds() - start.cpuSeconds(), end.writtenBytes() - start.writtenBytes(), stolenCores,
          clients.errors(), clients.firstError());
    }
  }
}
