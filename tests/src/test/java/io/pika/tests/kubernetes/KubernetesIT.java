package io.pika.tests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.pika.testkit.process.JavaProcess;
import io.pika.testkit.wire.RespConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The chart on a real control plane. The manager has only the chart's RBAC rights, and pods run as local processes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@EnabledIf("io.pika.tests.kubernetes.ControlPlane#isInstalled")
class KubernetesIT {
  private InstalledChart chart;
  private KubernetesClient kubernetes;

  @BeforeAll
  void install(@TempDir Path directory) throws Exception {
    chart = new InstalledChart(directory);
    kubernetes = chart.plane.client();
    chart.install();
  }

  @AfterAll
  void stop() {
    chart.close();
  }

  @Test
  @Order(1)
  void sampleTableIsServedByAPodThatIsUsedOnce() throws Exception {
    kubernetes.resourceList(Files.readString(Tools.ETC.resolve("kubernetes/tenant.yaml"))).create();
    chart.awaitReason("Tenant/acme", "SecretNotFound");
    chart.awaitReason("Table/shop", "TenantNotFound");
    chart.putSecret("acme", Map.of("password", "first"));
    assertThat(chart.awaitReason("Table/shop", "Ready").path("database").asInt()).isEqualTo(16);
    chart.eventually(() -> assertThat(chart.call("AUTH acme first", "SELECT 16", "SET greeting hello"))
        .containsOnly("OK"));
    chart.eventually(
        () -> assertThat(chart.status("Table/shop").path("state").asString()).isEqualTo("active"));

    assertThat(chart.get("/tables/acme%2Fshop").at("/serverless/runsOn").asString()).isEqualTo("shared");
    chart.apply("Tenant/acme", "compute: dedicated");
    chart.eventually(() -> assertThat(chart.get("/tables/acme%2Fshop").at("/serverless/runsOn").asString(""))
        .isEqualTo("dedicated"));

    String used = chart.get("/tables/acme%2Fshop").at("/serverless/computeName").asString();
    assertThat(kubernetes.pods().withName(used).require().getSpec().getVolumes())
        .filteredOn(volume -> volume.getEmptyDir() == null)
        .extracting(volume -> volume.getSecret().getSecretName())
        .containsExactly(used);
    assertThat(kubernetes.secrets().withName(used).require().getImmutable()).isTrue();
    chart.api().post("/tables/acme%2Fshop/suspend", Map.of()).good();
    chart.eventually(() -> assertThat(kubernetes.secrets().withName(used).get()).isNull());
    assertThat(chart.podNames("compute")).doesNotContain(used);

    chart.putSecret("acme", Map.of("password", "second"));
    String version = kubernetes.secrets().withName("acme").require().getMetadata().getResourceVersion();
    chart.eventually(() -> assertThat(chart.status("Tenant/acme").path("passwordVersion").asString())
        .endsWith("@" + version));
    chart.eventually(() -> assertThat(chart.call("AUTH acme second", "SELECT 16", "GET greeting").getLast())
        .contains("hello"));
    assertThat(chart.get("/audit").toString()).contains("\"kubernetes\"");
  }

  @Test
  void specChangesAreAppliedAndDriftIsReverted() {
    chart.apply("Table/tuned", "");
    chart.awaitReason("Table/tuned", "Ready");
    chart.apply("Table/tuned",
        "suspendAfter: 120s, retention: 2d, crossSlot: serve, limits: {connections: 7},"
            + " readConsistency: session, scaling: {min: {units: 0.5}, max: {units: 2, readers: 3}}");
    chart.awaitReason("Table/tuned", "Ready");
    JsonNode table = chart.get("/tables/tuned");
    assertThat(
        Stream.of("/serverless/suspendAfter", "/serverless/retention", "/crossSlot", "/limits/connections")
            .map(field -> table.at(field).asString()))
        .containsExactly("2m", "2d", "serve", "7");
    assertThat(table.at("/serverless/readConsistency").asString()).isEqualTo("session");
    chart.api().put("/tables/tuned/scaling", Map.of("max", Map.of("readers", 1))).good();
    chart.eventually(
        () -> assertThat(chart.get("/tables/tuned/scaling").at("/max/readers").asInt()).isEqualTo(3));
    chart.api().put("/tables/tuned/limits", Map.of("connections", 9)).good();
    chart.eventually(
        () -> assertThat(chart.get("/tables/tuned").at("/limits/connections").asInt()).isEqualTo(7));
  }

  @Test
  void invalidSpecsAreRejectedOrExplained() {
    chart.apply("Table/odd", "suspendAfter: soon");
    assertThat(chart.awaitReason("Table/odd", "InvalidField").at("/conditions/0/message").asString())
        .contains("suspendAfter");
    assertThatThrownBy(() -> chart.apply("Table/odd", "name: other"))
        .hasMessageContaining("cannot be changed");
    assertThatThrownBy(() -> chart.apply("Table/odd", "replicas: 3"))
        .hasMessageContaining("need serverless false");
    assertThatThrownBy(() -> chart.apply("Tenant/default", "")).hasMessageContaining("DNS label");
    chart.delete("Table/odd");
  }

  @Test
  void onlyTheOwningResourceWithPolicyDeleteDropsATable() {
    chart.apply("Table/kept", "serverless: false, slots: 2, log: binlog");
    int id = chart.awaitReason("Table/kept", "Ready").path("id").asInt();
    chart.apply("Table/rival", "name: kept, serverless: false, adopt: true, deletionPolicy: Delete");
    chart.awaitReason("Table/rival", "AlreadyManaged");
    chart.delete("Table/rival");
    chart.delete("Table/kept");
    chart.apply("Table/kept", "serverless: false, deletionPolicy: Delete");
    chart.awaitReason("Table/kept", "AlreadyExists");
    chart.delete("Table/kept");

    chart.apply("Table/kept", "serverless: false, adopt: true, deletionPolicy: Delete");
    assertThat(chart.awaitReason("Table/kept", "Ready").path("id").asInt()).isEqualTo(id);
    chart.delete("Table/kept");
    assertThat(chart.api().get("/tables/kept").status()).isEqualTo(404);
  }

  @Test
  void replacedTableIsLeftAloneAndKeepsItsTenant() {
    chart.apply("Tenant/brief", "deletionPolicy: Delete");
    chart.apply("Table/lost", "tenant: brief, deletionPolicy: Delete");
    chart.awaitReason("Table/lost", "Ready");
    chart.api().delete("/tables/brief%2Flost").good();
    chart.awaitReason("Table/lost", "Missing");
    chart.api().post("/tables", Map.of("name", "brief/lost", "serverless", true)).good();
    chart.delete("Table/lost");
    chart.resource("Tenant/brief").delete();
    chart.awaitReason("Tenant/brief", "TenantNotEmpty");

    chart.eventually(() -> chart.api().delete("/tables/brief%2Flost").good());
    chart.eventually(() -> assertThat(chart.resource("Tenant/brief").get()).isNull());
    chart.eventually(() -> assertThat(chart.api().get("/tenants/brief").status()).isEqualTo(404));
  }

  @Test
  void revisionRunsItsImageAndAMissingImageIsReported() {
    rollOut("broken", ProcessKubelet.MISSING_IMAGE);
    chart.eventually(
        () -> assertThat(chart.get("/revisions").path("error").asString()).contains("ImagePullBackOff"));
    chart.api().post("/revisions/broken/rollback", Map.of()).good();
    chart.eventually(() -> assertThat(chart.get("/revisions").path("error").asString()).isEmpty());

    rollOut("next", "pika:next");
    chart.eventually(() -> assertThat(chart.get("/revisions").path("revisions"))
        .anyMatch(revision -> revision.path("name").asString().equals("next")
            && revision.path("idleNodes").asInt() > 0));
    assertThat(chart.pods("compute")).extracting(pod -> pod.getSpec().getContainers().getFirst().getImage())
        .contains("pika:next").doesNotContain(ProcessKubelet.MISSING_IMAGE);
  }

  private void rollOut(String revision, String image) {
    chart.api().post("/revisions", Map.of("name", revision, "image", image)).good();
    chart.api().post("/revisions/" + revision + "/rollout", Map.of("percent", 100, "tenantPrefix", "canary"))
        .good();
  }

  @Test
  void gatewaysFollowConnectionsAndAnUpgradeKeepsTheirNumber() throws Exception {
    String first = chart.podNames("gateway").getFirst();
    chart.api().post("/tenants", Map.of("name", "crowd", "password", "crowd")).good();
    chart.eventually(() -> assertThat(chart.call("AUTH crowd crowd")).containsOnly("OK"));
    List<RespConnection> clients = new ArrayList<>();
    while (clients.size() < 25) {
      clients.add(chart.connect(first));
      assertThat(clients.getLast().call("AUTH", "crowd", "crowd")).hasToString("OK");
    }
    chart.eventually(() -> assertThat(chart.get("/serverless").path("gateways")).hasSize(2));
    List<String> both = chart.podNames("gateway");
    chart.tools.helm("upgrade", "pika", Tools.CHART, "--values=values.yaml");
    assertThat(chart.podNames("gateway")).isEqualTo(both);

    try (RespConnection remaining = clients.removeFirst()) {
      for (RespConnection client : clients) {
        client.close();
      }
      chart.eventually(() -> assertThat(chart.get("/serverless").path("gateways")).hasSize(1));
      assertThat(remaining.call("PING")).hasToString("PONG");
    }
  }

  @Test
  @Order(Integer.MAX_VALUE - 1)
  @EnabledIfSystemProperty(named = "pika.full", matches = "true")
  void poolAndResourcesRecoverFromOutages() throws Exception {
    List<String> pool = chart.podNames("compute");
    JavaProcess manager = chart.kubelet.process(InstalledChart.MANAGER);
    kubernetes.pods().withName(InstalledChart.MANAGER).delete();
    manager.awaitExit(ControlPlane.TIMEOUT);
    chart.apply("Table/after-restart", "");
    chart.awaitReason("Table/after-restart", "Ready");
    assertThat(chart.podNames("compute")).containsAll(pool);

    chart.plane.stop();
    chart.eventually(
        () -> assertThat(chart.get("/serverless").at("/pool/error").asString()).contains("API server"));
    chart.api().post("/tables/after-restart/wake", Map.of()).good();
    pool.forEach(pod -> chart.kubelet.process(pod).freeze());
    chart.plane.start();
    chart.apply("Table/after-outage", "");
    chart.awaitReason("Table/after-outage", "Ready");
    chart.eventually(
        () -> assertThat(chart.podNames("compute")).isNotEmpty().doesNotContainAnyElementsOf(pool));
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void uninstallRemovesThePodsAndKeepsTheVolumes() throws Exception {
    chart.tools.helm("uninstall", "pika");
    chart.eventually(() -> assertThat(kubernetes.pods().list().getItems()).isEmpty());
    assertThat(kubernetes.persistentVolumeClaims().list().getItems()).hasSize(4)
        .noneMatch(HasMetadata::isMarkedForDeletion);
  }
}
