package io.pika.tests.bench.run;

import io.pika.tests.bench.load.Distribution;
import io.pika.tests.bench.load.Extent;
import io.pika.tests.bench.load.Load;
import io.pika.tests.bench.load.Pace;
import io.pika.tests.bench.load.Template;
import io.pika.tests.bench.load.TemplateRequests;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Saturates a server with pipelined reads and writes of the keys that move, until it is closed. */
final class Flood implements AutoCloseable {
  private static final int PIPELINE = 16;
  private static final List<String> COMMANDS = List.of("GET key:{key}", "SET key:{key} {value}");
  private static final Duration TURN = Duration.ofMillis(500);

  private final FutureTask<Integer> sender;
  private volatile boolean stopped;

  Flood(MovePlan plan, int port) {
    sender = new FutureTask<>(() -> plan.floodConnections() == 0 ? 0 : send(plan, port));
    Thread.ofPlatform().name("flood").start(sender);
  }

  /** Returns the number of turns. */
  private int send(MovePlan plan, int port) throws IOException {
    int turn = 0;
    try (Load load = Load.open(port, plan.floodConnections())) {
      for (; !stopped; turn++) {
        Template command = Template.of(COMMANDS.get(turn % COMMANDS.size()), plan.valueBytes());
        load.run(
            new TemplateRequests(command, Distribution.UNIFORM.draw(plan.keys(), 1, turn),
                plan.floodConnections(), PIPELINE),
            Pace.CLOSED, Extent.of(TURN), () -> 0);
      }
    }
    return turn;
  }

  @Override
  public void close() throws IOException, InterruptedException {
    stopped = true;
    try {
      sender.get();
    } catch (ExecutionException failure) {
      throw new IOException("the saturating load failed: " + failure.getCause(), failure);
    }
  }
}
