package io.pika.tests.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeRole;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The feed and PKASOF through suspends, moves and crashes, on a table with two writers. */
@Soak
class HistoryFaultsIT {
  private static final String TABLE = "acme/db0";

  private final RandomWrites writes = new RandomWrites(new Random(Sizes.seed("HistoryFaultsIT")));
  private final FeedCopy copy = new FeedCopy();
  private ServerlessCluster cluster;

  private interface Work {
    void step(RespConnection client) throws IOException;
  }

  @BeforeEach
  void start() {
    cluster = ServerlessCluster.prepare(ServerlessCluster.layout().node("compute-3", "compute"))
        .withDedicatedCompute()
        .withEncryption().startAll();
    cluster.createTenant("acme", "dedicated");
    cluster.createTable(TABLE, Map.of("slots", 4, "crossSlot", "atomic"));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aCopyAndThePastStayEqualToTheirSources() throws Exception {
    Map<String, Integer> size = Map.of("writers", 2);
    List<Runnable> faults = List.of(() -> cluster.suspendUnderLoad(TABLE),
        () -> cluster.compute(TABLE).orElseThrow().kill(),
        () -> cluster.api().post(TestCluster.path(TABLE) + "/relocate", Map.of()).good(),
        () -> cluster.api().put(TestCluster.path(TABLE) + "/scaling", Map.of("min", size, "max", size))
            .good(),
        () -> cluster.nodes(NodeRole.WAL).forEach(this::crash),
        () -> cluster.compute(TABLE).orElseThrow().kill(), () -> crash(cluster.gateway()),
        () -> crash(cluster.processes().managers().getFirst()));
    for (Runnable fault : faults) {
      underLoad(fault);
      try (RespConnection client = cluster.connect(TABLE)) {
        // Short TTLs may still be running.
        Awaitility.await().atMost(ServerlessCluster.TIMEOUT)
            .untilAsserted(() -> assertThat(copy.contents(client)).isEqualTo(Contents.of(client)));
      }
      HistoryIT.assertPastEqualsBranch(cluster, TABLE,
          copy.seen.get(copy.seen.size() - 1 - writes.random().nextInt(50)).items().get(1).number());
    }
    cluster.suspendAndTrim(TABLE);
    try (RespConnection client = cluster.connect(TABLE)) {
      FeedCopy uploaded = new FeedCopy();
      uploaded.catchUp(client, 10_000);
      copy.catchUp(client, 100);
      assertThat(copy.seen).as("what was delivered live is what the object store has")
          .hasSizeGreaterThan(1000).isEqualTo(uploaded.seen);
    }
  }

  private void crash(Member member) {
    member.kill();
    member.start();
    cluster.awaitHealthyWal();
  }

  private void underLoad(Runnable fault) throws Exception {
    AtomicBoolean running = new AtomicBoolean(true);
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<?>> loads = Stream
          .<Work>of(client -> writes.write(client, 1), client -> copy.poll(client, "BLOCK 200"))
          .<Future<?>>map(work -> threads.submit(() -> repeat(work, running))).toList();
      try {
        writeMore();
        fault.run();
        writeMore();
      } finally {
        running.set(false);
      }
      for (Future<?> load : loads) {
        load.get();
      }
    }
  }

  private void writeMore() throws IOException {
    try (RespConnection client = cluster.connect(TABLE)) {
      writes.write(client, 100);
    }
  }

  private boolean repeat(Work work, AtomicBoolean running) {
    while (running.get()) {
      try (RespConnection client = cluster.connect(TABLE)) {
        while (running.get()) {
          work.step(client);
        }
      } catch (IOException gatewayIsDown) {
        Pause.millis(100);
      }
    }
    return true;
  }
}
