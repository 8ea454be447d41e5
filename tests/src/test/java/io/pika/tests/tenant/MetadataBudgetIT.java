package io.pika.tests.tenant;

import static io.pika.tests.tenant.TenantCluster.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.journal.DirectoryDisk;
import io.pika.core.meta.EmbeddedMetadataStore;
import io.pika.core.meta.MetadataStore;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.Soak;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tenants take all the metadata that they can, and the manager has to start with it. */
class MetadataBudgetIT {
  @RegisterExtension static final TenantCluster SMALL_HEAP = new TenantCluster();
  @RegisterExtension static final TenantCluster DEFAULT_HEAP = new TenantCluster(
      () -> ServerlessCluster.prepare(TenantCluster.layout().managerHeapMb(256)).withDedicatedCompute());

  @Test
  void functionLibrariesAreRefusedBeforeTheyFillTheHeap() throws Exception {
    ServerlessCluster cluster = SMALL_HEAP.get();
    restartFilled(SMALL_HEAP, MetadataFiller::fillLibraries);
    assertThatALargeTenantIsRefused(cluster, "metadata-nearly-full");
    assertThatTheBystanderIsServed(cluster);
  }

  @Test
  @Soak
  void withEveryBoundFilledADefaultManagerRestartsAndServesABystander() throws Exception {
    ServerlessCluster cluster = DEFAULT_HEAP.get();
    restartFilled(DEFAULT_HEAP, filler -> {
      filler.fillHistory();
      filler.fillLibraries();
      filler.fillReserve();
    });
    assertThatALargeTenantIsRefused(cluster, "metadata-full");

    cluster.processes().manager().kill();
    cluster.gateway().kill();
    cluster.processes().manager().start();
    cluster.gateway().start();
    cluster.awaitHealthyWal();
    long limit = metric(cluster, "pika_metadata_limit_bytes");
    assertThat(metric(cluster, "pika_metadata_used_bytes")).isBetween(limit * 9 / 10, limit);
    assertThatTheBystanderIsServed(cluster);
    cluster.dropTable("large0%2Ft0");
  }

  /** Leaves the bystander with a suspended table, and the gateway behind by everything that was added. */
  private static void restartFilled(TenantCluster tenants, Consumer<MetadataFiller> fill) throws Exception {
    ServerlessCluster cluster = tenants.get();
    Member manager = cluster.processes().manager();
    tenants.createTenant("bystander");
    cluster.awaitJob(createTable(cluster, "bystander/shop"));
    call(tenants.connect("bystander/shop"), "SET k v");
    cluster.suspend("bystander%2Fshop");
    long heapBytes = 2 * metric(cluster, "pika_metadata_limit_bytes");
    manager.terminate();
    try (MetadataStore store = EmbeddedMetadataStore.open(DirectoryDisk.at(manager.dir()),
        EmbeddedMetadataStore.Bounds.DEFAULT, System::nanoTime)) {
      MetadataFiller filler = new MetadataFiller(store, heapBytes, "bystander/shop");
      fill.accept(filler);
      filler.commit();
    }
    manager.start();
  }

  private static void assertThatALargeTenantIsRefused(ServerlessCluster cluster, String alert)
      throws IOException {
    try (RespConnection large = logIn(cluster, "large0/t0", "large0")) {
      assertThat(large.call("AUTH", "large0/t0", "wrong").text()).startsWith("WRONGPASS");
      assertThat(large.call("FUNCTION", "LOAD", MetadataFiller.library("more", 10_000)).text())
          .contains("metadata budget", "delete tables");
    }
    cluster.awaitHealthyWal();
    assertThat(createTable(cluster, "large0/more").body().toString()).contains("metadata_budget_exceeded");
    ServerlessCluster.await("the alert is raised",
        () -> cluster.api().get("/alerts").good().toString().contains('"' + alert + '"'));
  }

  private static void assertThatTheBystanderIsServed(ServerlessCluster cluster) throws IOException {
    createTable(cluster, "bystander/new").good();
    try (RespConnection small = logIn(cluster, "bystander/new", "bystander")) {
      assertThat(small.call("FUNCTION", "LOAD", MetadataFiller.library("one", 100)).text()).isEqualTo("one");
      assertThat(call(small, "ACL SETUSER ann on >secret ~* +@all", "FCALL one 0").number()).isEqualTo(1);
      assertThat(call(small, "SELECT shop", "GET k").text()).isEqualTo("v");
      assertThat(small.call("SCRIPT", "LOAD", "return 1").isError()).isFalse();
      assertThat(cluster.gateway().says("/metrics")).containsPattern("pika_scripts_loaded_bytes\\S* [1-9]")
          .containsPattern("pika_scripts_loaded_limit_bytes\\S* [1-9]");
    }
  }

  /** One attempt: a login waits for the gateway's topology by itself. */
  private static RespConnection logIn(ServerlessCluster cluster, String login, String tenant)
      throws IOException {
    RespConnection client = cluster.gateway().connect();
    client.timeout(ServerlessCluster.TIMEOUT);
    call(client, "AUTH " + login + " " + TenantCluster.password(tenant));
    return client;
  }

  private static AdminApi.Answer createTable(ServerlessCluster cluster, String name) {
    return cluster.api().post("/tables", Map.of("name", name, "serverless", true));
  }

  private static long metric(ServerlessCluster cluster, String name)
      throws IOException, InterruptedException {
    HttpRequest request = HttpRequest
        .newBuilder(
            URI.create("http://127.0.0.1:" + cluster.processes().manager().setting("port") + "/metrics"))
        .header("Authorization", "Bearer " + cluster.processes().adminToken()).build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      return (long) http.send(request, HttpResponse.BodyHandlers.ofString()).body().lines()
          .filter(line -> line.startsWith(name + " "))
          .mapToDouble(line -> Double.parseDouble(line.substring(name.length()))).findFirst().orElseThrow();
    }
  }
}
