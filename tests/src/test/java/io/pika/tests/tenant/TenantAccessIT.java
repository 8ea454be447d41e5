package io.pika.tests.tenant;

import static io.pika.tests.tenant.TenantCluster.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.serverless.ApplicationSuite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the clients of tenant acme can do through the gateway, and that none of it reaches the tenant next to it. */
class TenantAccessIT {
  @RegisterExtension static final TenantCluster CLUSTER = new TenantCluster(
      () -> ServerlessCluster.prepare(TenantCluster.layout().nodeSetting("slowlog-log-slower-than", "0"))
          .withDedicatedCompute());

  /** Names the other tenant and everything that it owns. */
  private static final String OTHER = "globex";
  /** Their replies change over time or are computed from the argument, so they are searched for the other tenant's names but not compared. */
  private static final Set<String> CHANGING = Set.of("slowlog get ?", "acl log ?", "cluster keyslot ?",
      "script load ?", "scan ?", "scan ? ?");

  private final SoftAssertions matrix = new SoftAssertions();

  /** Where the two tenants run. */
  enum Placement {
    DEDICATED, SHARED,
    /** Acme moves between its neighbour's shared node and a dedicated one. */
    MOVING
  }

  private static void createTenants(Placement placement) {
    for (String tenant : List.of(OTHER, "acme")) {
      CLUSTER.get().createTenant(tenant, placement == Placement.DEDICATED ? "dedicated" : "shared");
    }
  }

  @AfterEach
  void deleteTenants() {
    for (String path : List.of("/tenants/" + OTHER, "/tenants/acme")) {
      ServerlessCluster.await(path + " is deleted",
          () -> CLUSTER.get().api().delete(path + "?force=true").status() == 404);
    }
  }

  @Test
  void aJobQueueRunsOnADatabaseThatDidNotExist(@TempDir Path logs) throws IOException {
    createTenants(Placement.SHARED);
    RespConnection client = CLUSTER.connect("acme");
    ApplicationSuite.runBullMq(
        "redis://acme:" + TenantCluster.password("acme") + "@127.0.0.1:" + client.port() + "/3", logs);
    assertThat(call(client, "SELECT 3", "ZCARD bull:squares:completed").number()).isEqualTo(1);
    assertThat(call(client, "SELECT 0", "INFO keyspace").text()).contains("db3:keys=");
    assertThat(call(client, "FLUSHALL", "SELECT 3", "DBSIZE").number()).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void noCommandReadsChangesOrRevealsAnotherTenant(Placement placement) throws Exception {
    createTenants(placement);
    RespConnection monitor = CLUSTER.connect("acme");
    RespConnection listener = CLUSTER.connect("acme");
    RespConnection client = CLUSTER.connect("acme");
    call(monitor, "FLUSHALL", "MONITOR");
    call(listener, "HELLO 3", "CLIENT TRACKING on BCAST", "PSUBSCRIBE *");
    Neighbour other = new Neighbour();
    List<RespValue> before = other.state();
    call(client, "PUBLISH end-of-setup x");
    assertThat(readUntil(monitor, "end-of-setup") + readUntil(listener, "end-of-setup"))
        .doesNotContain(OTHER);

    call(client, "GET wakes");
    ServerlessCluster cluster = CLUSTER.get();
    assertThat(cluster.compute("acme/db0").equals(cluster.compute(OTHER + "/db0")))
        .isEqualTo(placement != Placement.DEDICATED);
    try (ExecutorService mover = Executors.newVirtualThreadPerTaskExecutor()) {
      AtomicBoolean done = new AtomicBoolean(placement != Placement.MOVING);
      Future<?> moves = mover.submit(() -> {
        while (!done.get()) {
          for (String compute : List.of("dedicated", "shared")) {
            cluster.setCompute("acme/db0", compute);
            cluster.awaitRunsOn("acme/db0", compute);
          }
        }
      });
      try {
        runMatrix(client, other);
      } finally {
        done.set(true);
      }
      // The matrix's last SWAPDB leaves db0 suspended, and a move may still be waiting for it.
      TenantCluster.eventually(() -> call(client, "GET wakes"));
      moves.get();
    }
    matrix.assertAll();
    assertThat(other.state()).isEqualTo(before);
    other.assertUndisturbed();
  }

  private void runMatrix(RespConnection client, Neighbour other) throws IOException {
    for (String line : CommandMatrix.lines()) {
      for (String wildcard : line.contains("?") ? List.of("*", "everything") : List.of("")) {
        matrix.assertThat(probe(client, line, wildcard)).as(line).doesNotContain(other.decoys.keySet());
      }
    }
    for (String line : CommandMatrix.lines()) {
      if (line.contains("?") && !CHANGING.contains(line)) {
        for (Map.Entry<String, String> name : other.decoys.entrySet()) {
          // A client id may read as a date or a Unix time. The reply then depends on its digits and on the clock.
          if (!(line.matches("(pkasof|pkchanges) .*") && name.getKey().matches("\\d+"))) {
            assertSameReply(client, line, name.getKey(), name.getValue());
          }
        }
      }
    }
    for (String line : List.of("select ?", "copy k l db ?", "move k ?", "swapdb 0 ?")) {
      for (int globalId = 1; globalId < 9; globalId++) {
        assertSameReply(client, line, Integer.toString(globalId), "9");
      }
    }
    assertSameReply(client, "auth ? " + TenantCluster.password("acme"), OTHER, "nobody");
  }

  private void assertSameReply(RespConnection client, String line, String real, String decoy)
      throws IOException {
    matrix.assertThat(probe(client, line, real).replace(real, decoy)).as("%s with %s", line, real)
        .isEqualTo(probe(client, line, decoy).replace(real, decoy));
  }

  /** All replies to one command on a fresh session. DBSIZE shows where the command has left the session: acme has no keys. */
  private static String probe(RespConnection client, String line, String argument) throws IOException {
    client.send(line.replace("?", argument).split(" ", -1));
    if (line.startsWith("select") || line.startsWith("auth")) {
      client.send("DBSIZE");
    }
    client.send("RESET");
    client.send("AUTH", "acme", TenantCluster.password("acme"));
    client.send("CLIENT", "UNPAUSE");
    client.flush();
    StringBuilder replies = new StringBuilder();
    for (String reply = read(client); !reply.equals("+RESET\r\n"); reply = read(client)) {
      replies.append(reply);
    }
    assertThat(List.of(client.read(), client.read())).as(line).containsOnly(RespValue.OK);
    return replies.toString();
  }

  private static String readUntil(RespConnection client, String last) throws IOException {
    StringBuilder replies = new StringBuilder();
    while (replies.indexOf(last) < 0) {
      replies.append(read(client));
    }
    return replies.toString();
  }

  private static String read(RespConnection client) throws IOException {
    return new String(client.readRaw(), StandardCharsets.ISO_8859_1);
  }

  /** A tenant with one of everything that a command can list or change. */
  private static final class Neighbour {
    /** For each of its identifiers, one of the same form and length that identifies nothing. */
    final Map<String, String> decoys = new TreeMap<>();
    private final RespConnection owner;
    private final RespConnection subscriber;
    private final RespConnection blocked;
    private final String script;

    Neighbour() throws IOException {
      owner = CLUSTER.connect(OTHER);
      subscriber = CLUSTER.connect(OTHER);
      blocked = CLUSTER.connect(OTHER);
      call(owner, "CONFIG SET notify-keyspace-events K$", "SET globex globex", "PUBLISH globex globex",
          "ACL SETUSER globex on nopass ~* &* +@all -time");
      assertThat(owner.call("FUNCTION", "LOAD",
          "#!lua name=globex\nredis.register_function('globex', function() return 1 end)").text())
          .isEqualTo(OTHER);
      script = call(owner, "SCRIPT LOAD return'globex'").text();
      call(subscriber, "AUTH globex/globex@0 any");
      assertThat(subscriber.call("TIME").text()).startsWith("NOPERM");
      call(subscriber, "SUBSCRIBE globex", "SSUBSCRIBE globex", "PSUBSCRIBE globex?*");
      long id = call(blocked, "CLIENT SETNAME globex", "CLIENT ID").number();
      String address = call(blocked, "CLIENT INFO").text().split(" ", -1)[1].substring("addr=".length());
      blocked.send("BLPOP", "jobs", "0");
      blocked.flush();
      await().atMost(ServerlessCluster.TIMEOUT)
          .until(() -> call(owner, "INFO clients").text().contains("blocked_clients:1"));
      decoys.putAll(
          Map.of(OTHER, "nobody", "globex/db0", "nobody/db0", Long.toString(id), Long.toString(id + 1),
              address, address.replace(".1:", ".9:"), script, "f".repeat(script.length())));
    }

    List<RespValue> state() throws IOException {
      List<RespValue> state = new ArrayList<>();
      for (String line : List.of("GET globex", "KEYS *", "ACL LIST", "FUNCTION LIST",
          "SCRIPT EXISTS " + script,
          "CONFIG GET *", "PUBSUB NUMSUB globex", "PUBSUB SHARDCHANNELS", "PUBSUB NUMPAT", "LASTSAVE")) {
        state.add(call(owner, line));
      }
      return state;
    }

    void assertUndisturbed() throws IOException {
      assertThat(call(owner, "ACL LOG").items()).hasSize(1);
      assertThat(call(owner, "SLOWLOG GET -1").toString()).contains("\"SET\"").doesNotContain("nobody");
      assertThat(call(owner, "INFO commandstats").text()).contains("cmdstat_set:calls=1,");
      call(owner, "RPUSH jobs first", "PUBLISH globex first");
      assertThat(blocked.read().items()).endsWith(RespValue.bulk("first"));
      assertThat(subscriber.read().items()).endsWith(RespValue.bulk("first"));
    }
  }
}
