package io.pika.tests.tenant;

import static io.pika.tests.tenant.TenantCluster.call;
import static io.pika.tests.tenant.TenantCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Metering and quotas with two gateways. */
class QuotaIT {
  @RegisterExtension static final TenantCluster TENANTS = new TenantCluster(() -> {
    ServerlessCluster cluster = ServerlessCluster
        .prepare(TenantCluster.layout().node("gateway-2", "gateway")).withDedicatedCompute();
    cluster.processes().manager().set("usage-interval", "1s");
    cluster.processes().manager().set("baseline-request-units", "1");
    cluster.processes().manager().set("max-table-size", "1mb");
    return cluster;
  });

  private final ServerlessCluster cluster = TENANTS.get();
  private final Member secondGateway = cluster.processes().node("gateway-2");

  private void createTable(String name, Map<String, ?> options) {
    Map<String, Object> body = new HashMap<>(options);
    body.put("name", name);
    cluster.awaitJob(cluster.api().post("/tables", body));
  }

  private void createClassic(String tenant, Map<String, ?> limits) {
    TENANTS.createTenant(tenant, Map.of("limits", limits));
    createTable(tenant + "/shop", Map.of("slots", 1, "replicas", 1));
  }

  private JsonNode usage(String tenant) {
    return cluster.api().get("/usage?tenant=" + tenant).body().path("total");
  }

  private void awaitUnits(String tenant, long units) {
    eventually(() -> assertThat(usage(tenant).path("requestUnits").asLong(-1)).isEqualTo(units));
  }

  /** 10 times 4 + 2 request units, and 10 times 5 + 1,509 bytes of egress. */
  private static void workload(RespConnection client) throws IOException {
    for (int i = 0; i < 10; i++) {
      call(client, "SET k " + "v".repeat(1500), "GET k", "PING", "RPOP queue");
    }
  }

  @Test
  void aKnownWorkloadIsCountedOnceWhicheverProcessIsKilled() throws IOException {
    long startedMs = System.currentTimeMillis();
    TENANTS.createTenant("acme");
    createTable("acme/shop", Map.of("serverless", true));
    RespConnection client = TENANTS.connect("acme/shop");
    RespConnection other = TENANTS.connect(secondGateway, "acme/shop");
    workload(client);
    workload(other);
    awaitUnits("acme", 120);

    workload(client);
    cluster.processes().manager().kill();
    workload(client);
    cluster.processes().manager().start();
    awaitUnits("acme", 240);

    workload(client);
    cluster.compute("acme%2Fshop").orElseThrow().kill();
    assertThat(call(client, "EXISTS k").number()).isEqualTo(1);
    awaitUnits("acme", 301);
    assertThat(usage("acme").path("egressBytes").asLong()).isEqualTo(5 * 15_140 + 4);

    // Only the last unit can be lost.
    call(other, "EXISTS k");
    secondGateway.kill();
    secondGateway.start();
    workload(TENANTS.connect(secondGateway, "acme/shop"));
    eventually(() -> assertThat(usage("acme").path("requestUnits").asLong(-1)).isBetween(361L, 362L));
    assertThat(usage("acme").path("computeSeconds").asDouble()).isPositive()
        .isLessThan((System.currentTimeMillis() - startedMs) / 1000.0);
    cluster.suspend("acme%2Fshop");
  }

  /** A stalled machine spoils a window, so the test waits for an undisturbed one. Unshared buckets would stay at twice the rate. */
  @Test
  void aRateLimitHoldsAcrossTwoGateways() throws Exception {
    createClassic("busy", Map.of("requestUnitsPerSecond", 200));
    LongAdder served = new LongAdder();
    AtomicBoolean stop = new AtomicBoolean();
    List<RespConnection> clients = List.of(TENANTS.connect("busy/shop"), TENANTS.connect("busy/shop"),
        TENANTS.connect(secondGateway, "busy/shop"));
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Long>> floods = clients.stream()
          .map(client -> threads.submit(() -> flood(client, served, stop))).toList();
      try {
        eventually(() -> {
          long startedNanos = System.nanoTime();
          long before = served.sum();
          eventually(() -> assertThat(served.sum()).isGreaterThan(before + 800));
          assertThat((served.sum() - before) * 1e9 / (System.nanoTime() - startedNanos)).isBetween(180.0,
              220.0);
        });
      } finally {
        stop.set(true);
      }
      for (Future<Long> flood : floods) {
        assertThat(flood.get()).as("refusals").isPositive();
      }
    }
    awaitUnits("busy", served.sum());
  }

  private static long flood(RespConnection client, LongAdder served, AtomicBoolean stop) throws IOException {
    long refused = 0;
    while (!stop.get()) {
      client.sendRaw("*2\r\n$3\r\nGET\r\n$1\r\nk\r\n".repeat(1000).getBytes(StandardCharsets.US_ASCII));
      client.flush();
      for (int i = 0; i < 1000; i++) {
        RespValue reply = client.read();
        if (reply.isNull()) {
          served.increment();
        } else {
          assertThat(reply.text()).startsWith("THROTTLED this tenant is over its limit of 200");
          refused++;
        }
      }
    }
    return refused;
  }

  @Test
  void deletingOneLargeKeyLiftsTheStorageQuota() throws IOException {
    TENANTS.createTenant("full");
    createTable("full/shop", Map.of("serverless", true));
    cluster.api().put("/tables/full%2Fshop/limits", Map.of("storedBytes", 100_000)).good();
    RespConnection client = TENANTS.connect("full/shop");
    call(client, "MSET a 1 b 2 c 3", "SET large " + "v".repeat(200_000));
    eventually(() -> assertThat(client.call("SETNX", "a", "2").text()).startsWith("OOM"));
    assertThat(call(client, "GET a").text()).isEqualTo("1");
    call(client, "DEL large");
    eventually(() -> call(client, "SET a 2"));
    assertThat(usage("full").path("storedByteHours").asLong()).isPositive();
    cluster.suspend("full%2Fshop");
  }

  @Test
  void aTableAtTheLargestSizeRefusesGrowthUntilDataIsDeleted() throws IOException {
    TENANTS.createTenant("huge");
    createTable("huge/shop", Map.of("serverless", true));
    RespConnection client = TENANTS.connect("huge/shop");
    call(client, "MSET a 1 b 2 c 3", "SET large " + "v".repeat(1_500_000));
    eventually(() -> assertThat(client.call("SETNX", "a", "2").text()).startsWith("OOM")
        .contains("max-table-size"));
    // The list of alerts follows at the manager's next sample.
    eventually(() -> assertThat(cluster.api().get("/alerts").good().toString()).contains("max-table-size"));
    assertThat(call(client, "GET a").text()).isEqualTo("1");

    call(client, "DEL large");
    eventually(() -> call(client, "SET a 2"));
    eventually(
        () -> assertThat(cluster.api().get("/alerts").good().toString()).doesNotContain("max-table-size"));
    cluster.suspend("huge%2Fshop");
  }

  @Test
  void aClassicTableCountsTowardsItsTenantsStorageQuota() throws IOException {
    createClassic("disk", Map.of("storedBytes", 100_000));
    RespConnection client = TENANTS.connect("disk/shop");
    byte[] noise = new byte[1000];
    Random random = new Random(1);
    StringBuilder write = new StringBuilder("MSET");
    for (int i = 0; i < 300; i++) {
      random.nextBytes(noise);
      write.append(" k").append(i).append(' ').append(HexFormat.of().formatHex(noise));
    }
    call(client, write.toString(), "COMPACT");
    eventually(
        () -> assertThat(client.call("SET", "a", "1").text()).startsWith("OOM").contains("this tenant"));
    call(client, "PKPATTERNMATCHDEL k??*", "COMPACT");
    eventually(() -> call(client, "SET a 1"));
  }

  @Test
  void aConnectionLimitSpansGateways() throws IOException {
    createClassic("single", Map.of("connections", 1));
    RespConnection only = TENANTS.connect("single/shop");
    eventually(() -> {
      try (RespConnection second = secondGateway.connect()) {
        String reply = second.call("AUTH", "single/shop", TenantCluster.password("single")).text();
        if (reply.equals("OK")) {
          // Frees this gateway's own count before the next attempt.
          second.call("RESET");
        }
        assertThat(reply).contains("connection limit is 1");
      }
    });
    only.close();
    eventually(() -> {
      try (RespConnection second = secondGateway.connect()) {
        call(second, "AUTH single/shop " + TenantCluster.password("single"));
      }
    });
  }

  @Test
  void anExhaustedAllowanceThrottlesUntilItIsRaised() throws IOException {
    createClassic("trial", Map.of("monthlyRequestUnits", 100));
    RespConnection client = TENANTS.connect("trial/shop");
    eventually(() -> assertThat(client.call("SET", "k", "v".repeat(500_000)).text()).startsWith("THROTTLED")
        .contains("monthly allowance"));
    eventually(() -> assertThat(cluster.api().get("/alerts").good().toString()).contains("budget-exhausted"));
    cluster.api().put("/tenants/trial", Map.of("limits", Map.of("monthlyRequestUnits", 0))).good();
    eventually(() -> call(client, "SET k v"));
  }
}
