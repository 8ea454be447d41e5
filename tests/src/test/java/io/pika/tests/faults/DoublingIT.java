package io.pika.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.Table;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * A table with three replicas gets twice as many slots, again and again, while clients work: none of them gets an error, none sees more than a
 * moment's wait, and when processes are killed meanwhile nothing that was acknowledged is lost. With {@code -Dpika.full=true} more often,
 * {@code -Dpika.faults=N} for another number of kills.
 */
class DoublingIT {
  private static final String TABLE = "shop";
  private static final int SLOTS = 8;
  private static final int DOUBLINGS = Sizes.of(1, 6);
  private static final int KILLS = Integer.getInteger("pika.faults", Sizes.of(2, 30));
  private static final Duration PATIENCE = Duration.ofSeconds(Sizes.of(60, 300));

  private enum Victim {
    NODE, LEADER_OF_CLOSED_SLOTS, MANAGER, MANAGER_AND_NODE
  }

  private final long seed = Sizes.seed("DoublingIT");
  private final Random random = new Random(seed);
  private TestCluster cluster;
  private int slots = SLOTS;
  private long job;

  @BeforeEach
  void start() {
    cluster = TestCluster.of(3).prepare();
    cluster.manager().set("heartbeat-interval", "500ms");
    cluster.startAll();
    cluster.api().post("/tables", Map.of("name", TABLE, "slots", SLOTS, "replicas", 3, "acks", "majority"))
        .good();
    cluster.awaitTable(TABLE, "");
  }

  @AfterEach
  void end() {
    cluster.close();
  }

  @Test
  void clientsDoNotNoticeThatATableGetsMoreSlots() throws Exception {
    HistoryLoad load = new HistoryLoad(cluster, TABLE, random);
    RoamingWriter writer = new RoamingWriter(cluster.nodes(), 0, TABLE);
    try (load; writer) {
      for (int i = 0; i < DOUBLINGS; i++) {
        load.awaitWork();
        String before = writer.figures();
        long begun = System.nanoTime();
        order();
        awaitDone();
        System.out.printf("%d slots in %d ms; a client meanwhile: %s, before: %s%n", slots,
            TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun), writer.figures(), before);
      }
      load.awaitWork();
    }
    assertThat(load.refusals()).isEmpty();
    writer.endsWithoutError();
    load.check("DoublingIT, seed " + seed);
  }

  @Test
  void nothingIsLostWhenProcessesDieMeanwhile() throws Exception {
    HistoryLoad load = new HistoryLoad(cluster, TABLE, random);
    try (load) {
      order();
      for (int i = 0; i < KILLS; i++) {
        load.awaitWork();
        if (isDone()) {
          order();
        }
        kill(Victim.values()[i % Victim.values().length]);
      }
      awaitDone();
      load.awaitWork();
    } catch (IllegalStateException stuck) {
      throw new IllegalStateException(stuck.getMessage() + "\n" + cluster.logs(), stuck);
    }
    load.check("DoublingIT, " + KILLS + " kills, " + slots + " slots, seed " + seed);
  }

  /** Its nodes lead it without a lease, and by a decision from before they started. */
  @Test
  @Soak
  void aTableWithoutFollowersGetsMoreSlots() {
    cluster.api().post("/tables", Map.of("name", "single", "slots", SLOTS, "replicas", 1)).good();
    cluster.awaitTable("single", "");
    Member restarted = anyNode();
    restarted.kill();
    restarted.start();
    job = cluster.api().post("/tables/single/double", Map.of()).good().get("id").asLong();
    TestCluster.await("a table without followers has twice as many slots", PATIENCE,
        () -> job().get("status").asString().equals("done"));
    assertThat(cluster.table("single").get("slots").asInt()).isEqualTo(2 * SLOTS);
  }

  private void kill(Victim victim) {
    List<Member> victims = switch (victim) {
      case NODE -> List.of(anyNode());
      case LEADER_OF_CLOSED_SLOTS -> List.of(leaderOfClosedSlots());
      case MANAGER -> List.of(cluster.manager());
      case MANAGER_AND_NODE -> List.of(cluster.manager(), anyNode());
    };
    if (victim != Victim.LEADER_OF_CLOSED_SLOTS) {
      pauseUpToMillis(1_000);
    }
    victims.forEach(Member::kill);
    pauseUpToMillis(4_000);
    victims.forEach(Member::start);
  }

  private Member anyNode() {
    return cluster.nodes().get(random.nextInt(cluster.nodes().size()));
  }

  /** Waits for the moment in which nobody is served in some slots, of a few hundredths of a second. */
  private Member leaderOfClosedSlots() {
    while (!job().get("waiting").asString().contains("are paused until then")) {
      if (isDone()) {
        order();
      }
    }
    int closed = Table.origin(cluster.table(TABLE).get("slots").asInt());
    int leader = cluster.table(TABLE).get("ranges").valueStream()
        .filter(range -> range.get("from").asInt() <= closed && closed <= range.get("to").asInt())
        .findFirst().orElseThrow().get("leader").asInt();
    return cluster.nodes().stream().filter(node -> cluster.id(node) == leader).findFirst().orElseThrow();
  }

  private void pauseUpToMillis(int millis) {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(millis)));
  }

  private void order() {
    slots *= 2;
    job = cluster.api().post("/tables/" + TABLE + "/double", Map.of()).good().get("id").asLong();
  }

  private JsonNode job() {
    return cluster.api().get("/jobs/" + job).good();
  }

  private void awaitDone() {
    TestCluster.await("the table has " + slots + " slots", PATIENCE, this::isDone);
    assertThat(cluster.table(TABLE).get("slots").asInt()).isEqualTo(slots);
  }

  private boolean isDone() {
    if (cluster.leader() == null) {
      return false;
    }
    JsonNode now = job();
    assertThat(now.get("status").asString()).as("%s", now).isIn("running", "done");
    return now.get("status").asString().equals("done");
  }
}
