package io.pika.tests.neighbours;

import io.pika.tests.neighbours.Cell.Goal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Runs all clients of a cell on the caller's thread, because they share the machine's cores with the servers. */
final class Load {
  private static final long TICK_NANOS = Duration.ofMillis(50).toNanos();
  /** More than the commands that read the counter. */
  private static final int MIN_PROGRESS_COMMANDS = 100;

  private final Deployment deployment;
  private final List<Tenant> tenants;
  private final ByteBuffer input = ByteBuffer.allocateDirect(256 << 10);

  record Result(boolean reachedGoal, long millis, String summary) {}

  Load(Deployment deployment, List<Tenant> tenants) {
    this.deployment = deployment;
    this.tenants = tenants;
  }

  Result run(Cell cell, List<Clients> kinds) throws IOException {
    List<HeavyClient> clients = new ArrayList<>();
    List<Tally> tallies = new ArrayList<>();
    long start = System.nanoTime();
    boolean reachedGoal;
    try (Selector selector = Selector.open()) {
      for (Clients kind : kinds) {
        tallies.add(new Tally());
        for (int i = 0; i < Math.max(kind.count(), cell.tenants()); i++) {
          clients.add(new HeavyClient(kind, tenants.get(i % cell.tenants()), i / cell.tenants(),
              tallies.getLast(), selector));
        }
      }
      try {
        reachedGoal = drive(cell, clients, selector);
      } finally {
        for (HeavyClient client : clients) {
          client.close();
        }
      }
    }
    return new Result(reachedGoal, (System.nanoTime() - start) / 1_000_000,
        tallies.stream().map(Tally::toString).collect(Collectors.joining("; feed ")));
  }

  private boolean drive(Cell cell, List<HeavyClient> clients, Selector selector) throws IOException {
    long end = System.nanoTime() + cell.duration().toNanos();
    long deadline = end + Tenant.TIMEOUT.toNanos();
    long commands = cell.goal() == Goal.ANSWERED ? tenants.getFirst().commandsProcessed() : 0;
    long nextTick = System.nanoTime();
    for (long now = nextTick;; now = System.nanoTime()) {
      if (now - end >= 0 && windDown(cell, clients)) {
        return true;
      }
      if (now - deadline >= 0) {
        // Stopped clients leave finite work, whose duration depends on the machine. Only a stall fails it.
        long before = commands;
        commands = cell.goal() == Goal.ANSWERED ? tenants.getFirst().commandsProcessed() : 0;
        if (commands - before < MIN_PROGRESS_COMMANDS) {
          return false;
        }
        deadline = now + Tenant.TIMEOUT.toNanos();
      }
      if (now - nextTick >= 0) {
        nextTick = now + TICK_NANOS;
        deployment.assertRunning();
        for (HeavyClient client : clients) {
          client.tick();
        }
      }
      selector.select(Math.max(1, (nextTick - now) / 1_000_000));
      for (SelectionKey key : selector.selectedKeys()) {
        ((HeavyClient) key.attachment()).ready(input);
      }
      selector.selectedKeys().clear();
    }
  }

  /** Stops the clients that the goal no longer needs, and returns whether it is reached. */
  private static boolean windDown(Cell cell, List<HeavyClient> clients) {
    for (HeavyClient client : clients) {
      // In longer cells, a served client may be the feed of one that is still waiting.
      if (cell.goal() == Goal.ANSWERED || (cell.duration().isZero() && client.isServed())) {
        client.stop();
      }
    }
    return switch (cell.goal()) {
      case NONE -> true;
      case SERVED -> clients.stream().allMatch(HeavyClient::isServed);
      case ANSWERED -> clients.stream().allMatch(HeavyClient::isAnswered);
    };
  }
}
