package io.pika.tests.bench.apps;

import io.pika.tests.bench.load.Draw;
import io.pika.tests.bench.load.Extent;
import io.pika.tests.bench.load.Load;
import io.pika.tests.bench.load.Outcome;
import io.pika.tests.bench.load.Pace;
import io.pika.tests.bench.load.SequentialDraw;
import io.pika.tests.bench.load.TemplateRequests;
import io.pika.tests.bench.server.Quiet;
import io.pika.tests.bench.server.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * One of the compared servers.
 *
 * @param login the commands that each connection starts with
 */
public record Side(String name, Target target, int database, List<String> login) {
  private static final Duration MAX_REST = Duration.ofSeconds(5);

  public Side(String name, Target target, int database) {
    this(name, target, database, List.of("SELECT " + database));
  }

  /** For client libraries. */
  String url() {
    String user = login.stream().map(command -> command.split(" ", -1))
        .filter(words -> words[0].equals("AUTH")).map(words -> words[1] + ":" + words[2] + "@").findFirst()
        .orElse("");
    return "redis://" + user + "127.0.0.1:" + target.port() + "/" + database;
  }

  /** Runs the traffic on new connections. Logging in is not part of the outcome. */
  public Outcome run(Traffic traffic, Draw draw, Extent extent) throws IOException {
    try (Load load = Load.open(target.port(), traffic.connections())) {
      for (String command : login) {
        load.onEachConnection(command.split(" ", -1));
      }
      return load
          .run(new TemplateRequests(traffic.batch(), draw, load.connections()), Pace.CLOSED, extent, () -> 0);
    }
  }

  /** Creates an ACL user with command and key rules, and returns this side as that user. */
  Side asAclUser() throws IOException {
    run(Traffic.serial("ACL SETUSER bench on >bench-password ~s:* +@read +@write +@connection"),
        new SequentialDraw(1), Extent.of(1));
    return new Side(name, target, database, List.of("SELECT " + database, "AUTH bench bench-password"));
  }

  /** Waits for flushes and compactions, which would slow down the next side's turn. */
  void rest() throws InterruptedException {
    Quiet.await(target, MAX_REST, 2);
  }
}
