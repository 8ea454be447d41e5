package io.pika.tests.tenant;

import static io.pika.tests.tenant.TenantCluster.call;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.settings.NodeMemory;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import io.pika.tests.bench.server.ProcessFigures;
import io.pika.tests.bench.server.ThreadFigures;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tenants on one shared compute node, beside one that misbehaves. The node has the JVM options and the memory that users get. */
class NeighboursIT {
  @RegisterExtension static final TenantCluster CLUSTER = new TenantCluster(() -> ServerlessCluster
      .prepare(ServerlessCluster.smallLayout().node("compute-3", "compute")
          .nodeSetting("request-timeout", Sizes.of(15, 5) + "s")
          .nodeOptions(Path.of("../etc/jvm/pika-node.options")))
      .withDedicatedCompute()
      .withEncryption());

  private static final List<String> QUIET = List.of("quiet-1", "quiet-2", "quiet-3");
  private static final String NOISY = "noisy";
  private static final Duration ATTACK = Duration.ofSeconds(Sizes.of(6, 40));
  private static final String ENDLESS = "EVAL while(true)do(redis.call)('incr','n')end 0";
  private static final String MEGABYTE = "x".repeat(1 << 20);

  private final ServerlessCluster cluster = CLUSTER.get();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Future<?>> neighbours = new ArrayList<>();
  private final List<RespConnection> attackers = new CopyOnWriteArrayList<>();
  private final AtomicLongArray rounds = new AtomicLongArray(QUIET.size());
  private final Map<String, Integer> refusals = new ConcurrentSkipListMap<>();
  private volatile boolean stopped;

  private interface Attack {
    void run(RespConnection client, int round) throws IOException;
  }

  @BeforeAll
  static void createTenants() {
    Stream.concat(QUIET.stream(), Stream.of(NOISY))
        .forEach(tenant -> CLUSTER.get().createTenant(tenant, "shared"));
  }

  @BeforeEach
  void startNeighbours() throws Exception {
    for (int i = 0; i < QUIET.size(); i++) {
      RespConnection client = CLUSTER.connect(QUIET.get(i));
      int number = i;
      // Ends the isolation of a tenant that had a slow command at a crash.
      cluster.setCompute(QUIET.get(i) + "/db0", "shared");
      call(client, "FLUSHDB");
      cluster.awaitRunsOn(QUIET.get(i) + "/db0", "shared");
      neighbours.add(threads.submit(() -> {
        for (long round = 1; !stopped; round = rounds.incrementAndGet(number) + 1) {
          assertThat(client.call("INCR", "n")).isEqualTo(new RespValue.Int(round));
          assertThat(call(client, "EVAL return(redis.call('get','n')) 0").text())
              .isEqualTo(Long.toString(round));
          assertThat(call(client, "LPUSH list " + round, "LTRIM list 0 9", "LRANGE list 0 -1").items())
              .startsWith(RespValue.bulk(Long.toString(round)));
          Pause.millis(10);
        }
        return number;
      }));
    }
    awaitProgress();
    cluster.setCompute(NOISY + "/db0", "shared");
    call(CLUSTER.connect(NOISY), "FLUSHALL", "SET k v");
    cluster.awaitRunsOn(NOISY + "/db0", "shared");
    // The first login by this name costs a full password hash, which a busy gateway takes many seconds for. The attacks reuse it.
    CLUSTER.connect(NOISY + "/db0");
    assertThat(cluster.compute(NOISY + "/db0")).isEqualTo(cluster.compute(QUIET.getFirst() + "/db0"));
  }

  @AfterEach
  void stop() throws Exception {
    stopped = true;
    for (RespConnection attacker : attackers) {
      attacker.close();
    }
    threads.close();
    System.out.println("neighbours' rounds: " + rounds + "; the noisy tenant was told: " + refusals);
    for (Future<?> neighbour : neighbours) {
      neighbour.get();
    }
  }

  @Test
  void endlessScripts() throws Exception {
    assertHarmless(() -> {
      for (int database = 0; database < 8; database++) {
        attack(database, (client, _) -> note(client.call(ENDLESS.split(" "))));
      }
      attack(8, (client, _) -> note(
          client.call("EVAL", "local t = {} for i = 1, 1e9 do t[i] = string.rep('x', 1000) .. i end", "0")));
      attack(9, (client, _) -> note(
          client.call("EVAL", "for i = 1, 1e9 do redis.call('set', i, string.rep('x', 100000)) end", "0")));
    });
  }

  @Test
  void hugeValues() throws Exception {
    assertHarmless(() -> {
      attack(0, (client, round) -> note(
          client.call("SETRANGE", "range" + round % 4, Integer.toString(1 << (20 + round % 9)), "x")));
      attack(1, (client, round) -> note(client.call("SET", "value", MEGABYTE.repeat(1 << (round % 7)))));
      attack(2, (client, _) -> note(client.call("APPEND", "growing", MEGABYTE)));
      attack(3, (client, _) -> {
        note(client.call("RPUSH", "list", MEGABYTE, MEGABYTE));
        note(client.call("SORT", "list", "ALPHA", "STORE", "sorted"));
      });
      for (int reader = 0; reader < 4; reader++) {
        // It asks for gigabytes, and never reads them.
        attack(4, (client, _) -> {
          client.send("SET", "k", MEGABYTE);
          client.send(Stream.concat(Stream.of("MGET"), Collections.nCopies(2000, "k").stream())
              .toArray(String[]::new));
          client.flush();
          Pause.millis(1000);
        });
      }
    });
  }

  @Test
  void aValueThatIsTooLargeForTheSharedNodePromotesItsTenant() throws Exception {
    String table = NOISY + "/db0";
    RespConnection client = CLUSTER.connect(NOISY);
    String large = MEGABYTE.repeat(30);
    assertThat(client.call("SET", "large", large).text())
        .startsWith("ERR the request is larger than the 21 MB")
        .endsWith("set the class to auto or dedicated");

    cluster.setCompute(table, "auto");
    cluster.awaitIdleCompute();
    byte[] huge = new byte[100 << 20];
    new Random(1).nextBytes(huge);
    // The gateway remembers the refusal for a moment.
    TenantCluster.eventually(() -> {
      client.send("SET".getBytes(UTF_8), "huge".getBytes(UTF_8), huge);
      client.send("STRLEN", "huge");
      client.flush();
      assertThat(List.of(client.read(), client.read())).containsExactly(RespValue.OK,
          new RespValue.Int(huge.length));
    });
    assertThat(cluster.view(table).get("runsOn").asString()).isEqualTo("dedicated");

    cluster.suspend(table);
    assertThat(client.call("GET", "huge").equals(new RespValue.Bulk(huge))).as("the value reads back")
        .isTrue();
    assertThat(cluster.view(table).get("runsOn").asString()).isEqualTo("shared");

    cluster.awaitIdleCompute();
    call(client, "MULTI", "SET a 1", "SET b 2", "SET c 3");
    client.call("SET", "large", large);
    assertThat(call(client, "EXEC").items()).hasSize(4).containsOnly(RespValue.OK);
    awaitProgress();
  }

  @Test
  void floods() throws Exception {
    String value = "v".repeat(1000);
    assertHarmless(() -> {
      for (int connection = 0; connection < 24; connection++) {
        boolean writes = connection % 2 == 0;
        attack(connection % 6, (client, round) -> {
          for (int i = 0; i < 500; i++) {
            client.send(writes
                ? new String[]{"SET", "k" + round + ":" + i, value}
                : new String[]{"GET", "k" + round + ":" + i});
          }
          client.flush();
          for (int i = 0; i < 500; i++) {
            note(client.read());
          }
        });
      }
    });
  }

  @Test
  void aTenantWhoseScriptRunsAtACrashDoesNotFollowItsNeighbours() throws Exception {
    cluster.awaitIdleCompute();
    Member node = cluster.compute(NOISY + "/db0").orElseThrow();
    attack(0, (client, _) -> note(client.call(ENDLESS.split(" "))));
    ServerlessCluster.await("a script has reached its time limit", () -> !refusals.isEmpty());
    assertThat(refusals.keySet())
        .allMatch(
            text -> text.contains("exceeded the time limit") || text.startsWith("ERR Error running script"));
    cluster.pool().destroy(node);
    awaitProgress();
    cluster.awaitRunsOn(NOISY + "/db0", "dedicated");
    assertThat(cluster.view(NOISY + "/db0").get("promotion").asString()).isEqualTo("crash");
    assertThat(QUIET).map(tenant -> cluster.compute(tenant + "/db0"))
        .doesNotContain(cluster.compute(NOISY + "/db0"));
  }

  @Test
  void tenantsCostNoThread() throws Exception {
    Member node = cluster.compute(QUIET.getFirst() + "/db0").orElseThrow();
    int before = ThreadFigures.of(node.process().pid()).size();
    for (int i = 0; i < 40; i++) {
      String password = cluster.api()
          .post("/tenants", Map.of("name", "small-" + i, "generatePassword", true, "compute", "auto"))
          .good().get("generatedPassword").asString();
      try (RespConnection client = cluster.gateway().connect()) {
        call(client, "AUTH small-" + i + " " + password, "SET k v");
      }
    }
    assertThat(cluster.compute("small-39/db0")).contains(node);
    assertThat(ThreadFigures.of(node.process().pid()).size() - before).isLessThan(20);
  }

  private void assertHarmless(Runnable start) throws Exception {
    Member node = cluster.compute(NOISY + "/db0").orElseThrow();
    long pid = node.process().pid();
    start.run();
    Pause.millis(ATTACK.toMillis());
    awaitProgress();
    assertThat(node.process().pid()).as("the same process").isEqualTo(pid);
    long peak = ProcessFigures.peakRssBytes(List.of(pid));
    System.out.println("peak resident memory: " + (peak >> 20) + " MB of " + node.setting("memory"));
    assertThat(peak).isLessThanOrEqualTo(NodeMemory.SETTING.defaultValue());
  }

  /** Repeats the attack on a database of the noisy tenant, also after the gateway has closed the connection. */
  private void attack(int database, Attack attack) {
    threads.execute(() -> {
      for (int round = 0; !stopped;) {
        try (RespConnection client = cluster.connect(NOISY + "/db0")) {
          attackers.add(client);
          note(client.call("SELECT", Integer.toString(database)));
          while (!stopped) {
            attack.run(client, round++);
          }
        } catch (IOException closed) {
          refusals.merge("closed: " + closed.getClass().getSimpleName(), 1, Integer::sum);
        }
      }
    });
  }

  private void note(RespValue reply) {
    if (reply.isError()) {
      String text = reply.text().replaceAll("\\d+", "N");
      refusals.merge(text.substring(0, Math.min(70, text.length())), 1, Integer::sum);
    }
  }

  private void awaitProgress() throws Exception {
    for (int i = 0; i < QUIET.size(); i++) {
      int number = i;
      long wanted = rounds.get(number) + 3;
      ServerlessCluster.await(QUIET.get(number) + " gets replies",
          () -> rounds.get(number) >= wanted || neighbours.get(number).isDone());
      if (neighbours.get(number).isDone()) {
        neighbours.get(number).get();
      }
    }
  }
}
