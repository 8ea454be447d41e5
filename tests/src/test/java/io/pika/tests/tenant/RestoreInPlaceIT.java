package io.pika.tests.tenant;

import static io.pika.tests.tenant.TenantCluster.call;
import static io.pika.tests.tenant.TenantCluster.eventually;
import static io.pika.tests.tenant.TenantCluster.words;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Restores in place, resets and expiring branches, with two gateways. */
class RestoreInPlaceIT {
  @RegisterExtension static final TenantCluster TENANTS = new TenantCluster(
      () -> ServerlessCluster.prepare(TenantCluster.layout().node("gateway-2", "gateway")));

  private final ServerlessCluster cluster = TENANTS.get();
  private final Member second = cluster.processes().node("gateway-2");

  private RespConnection tenant(String name) throws IOException {
    TENANTS.createTenant(name, Map.of("compute", "shared"));
    return TENANTS.connect(name);
  }

  /** Returns the name of the table that the job has made: of a restore, the replaced state. */
  private String post(String table, String route, Map<String, ?> body) {
    AdminApi.Answer started = cluster.api().post(TestCluster.path(table) + route, body);
    cluster.awaitJob(started);
    return started.body().get("table").asString();
  }

  /** A time after all earlier writes and before all later ones. */
  private static String moment() {
    Pause.millis(5);
    String now = Instant.now().truncatedTo(ChronoUnit.MILLIS).toString();
    Pause.millis(5);
    return now;
  }

  @Test
  void aFlushIsUndoneUnderOpenConnectionsAndTheRestoreCanBeUndone() throws IOException {
    RespConnection client = tenant("acme");
    call(client, "SELECT 3", "SET greeting first");
    String earlier = moment();
    call(client, "SET greeting hello", "RPUSH jobs one", "ACL SETUSER app on >secret ~* &* +@all");
    String sha = client.call("SCRIPT", "LOAD", "return redis.call('get', 'greeting')").text();
    String before = moment();
    call(client, "FLUSHALL", "SET later 1");
    RespConnection watcher = TENANTS.connect(second, "acme/app", "secret");
    RespConnection cache = TENANTS.connect(second, "acme/3");
    RespConnection worker = TENANTS.connect(second, "acme/3");
    RespConnection listener = TENANTS.connect(second, "acme/3");
    call(watcher, "SELECT 3", "WATCH untouched", "MULTI", "SET untouched 1");
    call(cache, "HELLO 3", "CLIENT TRACKING on", "GET greeting");
    call(listener, "SUBSCRIBE news");
    worker.send("BLPOP", "jobs", "0");
    worker.flush();

    String kept = post("acme/db3", "/restore", Map.of("at", before));

    assertThat(call(client, "EVALSHA " + sha + " 0").text()).isEqualTo("hello");
    assertThat(call(client, "EXISTS later").number()).isZero();
    assertThat(call(watcher, "EXEC").isNull()).isTrue();
    assertThat(cache.read().toString()).isEqualTo(">[\"invalidate\", (nil)]");
    assertThat(words(worker.read())).isEqualTo("jobs one");
    assertThat(call(client, "PUBLISH news still").number()).isEqualTo(1);
    assertThat(cluster.processes().table("acme/db3").get("database").asInt()).isEqualTo(3);
    assertThat(cluster.processes().table(kept).get("lineage").get("replaced").asBoolean()).isTrue();
    assertThat(cluster.api().get("/tables/acme%2Fdb3/branches").good().findValuesAsString("name"))
        .containsExactly("acme/db3", kept);

    post("acme/db3", "/restore", Map.of("at", earlier));
    assertThat(call(watcher, "GET greeting").text()).as("from the history of the replaced state")
        .isEqualTo("first");
    post("acme/db3", "/restore", Map.of("from", kept));
    assertThat(words(call(watcher, "KEYS *"))).isEqualTo("later");
  }

  @Test
  void aNamedTableKeepsItsNumberLoginsAndSubscribersWhenItIsRestoredFromABackup() throws IOException {
    cluster.createTable("shop", Map.of("password", "shop-secret"));
    String number = cluster.processes().table("shop").get("database").asString();
    RespConnection client = TENANTS.connect(second, "shop", "shop-secret");
    RespConnection listener = TENANTS.connect(cluster.gateway(), "shop", "shop-secret");
    call(client, "SET k saved");
    post("shop", "/backups", Map.of());
    call(client, "SET k newer", "ACL SETUSER app on >secret ~* +@all");
    call(listener, "SUBSCRIBE news");

    cluster.awaitJob(
        cluster.api().post("/backups/shop/restore", Map.of("replace", "shop", "keepAs", "shop-old")));
    cluster.dropTable("shop-old");

    assertThat(call(client, "SELECT 0", "GET k").text()).isEqualTo("saved");
    assertThat(call(client, "PUBLISH news still").number()).isEqualTo(1);
    assertThat(words(listener.read())).isEqualTo("message news still");
    assertThat(call(TENANTS.open(second), "AUTH shop-secret", "SELECT " + number, "GET k").text())
        .isEqualTo("saved");
    assertThat(call(TENANTS.connect(second, "app@shop", "secret"), "GET k").text()).isEqualTo("saved");
    cluster.dropTable("shop");
  }

  @Test
  void aBranchIsResetToItsParentAndExpires() throws IOException {
    RespConnection parent = tenant("tests");
    call(parent, "SET k one");
    post("tests/db0", "/branches", Map.of("name", "ci", "ttl", "1d"));
    RespConnection branch = TENANTS.connect(second, "tests/ci");
    call(branch, "SET k changed");
    call(parent, "SET k two");

    String kept = post("tests/ci", "/reset", Map.of("ttl", "1s"));
    assertThat(call(branch, "GET k").text()).isEqualTo("two");
    eventually(() -> assertThat(cluster.api().get(TestCluster.path(kept)).status()).isEqualTo(404));
    call(parent, "SET k three");
    String discarded = post("tests/ci", "/reset", Map.of("discard", true));
    assertThat(call(branch, "GET k").text()).isEqualTo("three");
    eventually(() -> assertThat(cluster.api().get(TestCluster.path(discarded)).status()).isEqualTo(404));
    assertThat(call(branch, "GET k").text()).isEqualTo("three");
    String expiring = post("tests/ci", "/reset", Map.of());
    assertThat(cluster.processes().table("tests/ci").get("lineage").has("expiresAt")).isTrue();

    assertThat(cluster.api().post("/tables/tests%2Fdb0/reset", Map.of()).body().toString())
        .contains("no_parent");
    assertThat(cluster.api().put("/tables/tests%2Fdb0/ttl", Map.of("ttl", "1s")).body().toString())
        .contains("not_a_branch");
    cluster.api().put("/tables/tests%2Fci/ttl", Map.of("ttl", "1s")).good();
    eventually(() -> assertThat(cluster.api().get("/tables/tests%2Fci").status()).isEqualTo(404));
    eventually(() -> assertThat(cluster.api().get(TestCluster.path(expiring)).status()).isEqualTo(404));
  }

  /** Each restore brings a higher generation. In the last round one gateway is frozen, so the old writer has to be fenced. */
  @Test
  void underLoadNobodyIsDisconnectedOrSeesTheOldDataAfterAnotherHasSeenTheNew() throws Exception {
    RespConnection source = tenant("load");
    call(source, "SET generation 0", "SELECT 1");
    AtomicLong newest = new AtomicLong();
    AtomicBoolean stop = new AtomicBoolean();
    List<Future<Long>> readers = new ArrayList<>();
    int rounds = Sizes.of(3, 30);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        for (int i = 0; i < 6; i++) {
          RespConnection client = TENANTS.connect(i % 2 == 0 ? second : cluster.gateway(), "load");
          int style = i / 2;
          readers.add(threads.submit(() -> read(client, style, newest, stop)));
        }
        for (int round = 1; round <= rounds; round++) {
          call(source, "SET generation " + round);
          restore(round, round == rounds);
          long expected = round;
          eventually(() -> assertThat(newest.get() == expected || readers.stream().anyMatch(Future::isDone))
              .isTrue());
        }
      } finally {
        stop.set(true);
      }
      for (Future<Long> reader : readers) {
        assertThat(reader.get()).isEqualTo(rounds);
      }
    }
  }

  private void restore(int round, boolean withoutSecondGateway) {
    if (withoutSecondGateway) {
      second.process().freeze();
    }
    long old = cluster.processes().table("load/db0").get("id").asLong();
    try {
      cluster.api().post("/tables/load%2Fdb0/restore?wait=0", Map.of("from", "db1", "keepAs", "old" + round))
          .good();
      eventually(
          () -> assertThat(cluster.processes().table("load/db0").get("id").asLong()).isNotEqualTo(old));
    } finally {
      if (withoutSecondGateway) {
        second.process().thaw();
      }
    }
  }

  /** With single commands, pipelines or transactions. Returns the last generation. */
  private static long read(RespConnection client, int style, AtomicLong newest, AtomicBoolean stop)
      throws IOException {
    List<String> commands = switch (style) {
      case 0 -> List.of("GET generation");
      case 1 -> List.of("INCR n", "SET k v", "GET generation", "INCR n", "GET k", "GET generation");
      default -> List.of("MULTI", "INCR n", "GET generation", "EXEC");
    };
    for (boolean last = false; true; last = stop.get()) {
      long seen = newest.get();
      for (String command : commands) {
        client.send(command.split(" ", -1));
      }
      client.flush();
      for (String command : commands) {
        RespValue reply = client.read();
        assertThat(reply.isError()).as("%s: %s", command, reply).isFalse();
        if (style == 2 ? command.equals("EXEC") : command.equals("GET generation")) {
          long generation = Long.parseLong((style == 2 ? reply.items().getLast() : reply).text());
          assertThat(generation).isGreaterThanOrEqualTo(seen);
          seen = generation;
          newest.accumulateAndGet(generation, Math::max);
        }
      }
      if (last) {
        return seen;
      }
      Sizes.thinkTime();
    }
  }
}
