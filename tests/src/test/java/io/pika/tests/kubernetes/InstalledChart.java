package io.pika.tests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A Helm release with one pod of each role, in a namespace that enforces the restricted Pod Security Standard. */
final class InstalledChart implements AutoCloseable {
  static final String MANAGER = "pika-manager-0";

  final Tools tools;
  final ControlPlane plane;
  final ProcessKubelet kubelet;
  private @Nullable AdminApi api;

  InstalledChart(Path directory) throws IOException, InterruptedException {
    tools = new Tools(directory);
    plane = new ControlPlane(tools);
    kubelet = new ProcessKubelet(plane, directory);
  }

  void install() throws IOException, InterruptedException {
    plane.start();
    plane.client().resource(new NamespaceBuilder().withNewMetadata().withName(ControlPlane.NAMESPACE)
        .addToLabels("pod-security.kubernetes.io/enforce", "restricted").endMetadata().build()).create();
    putSecret("pika-cluster",
        Map.of("secret", UUID.randomUUID().toString(), "metrics-token", "a-token-for-metrics"));
    putSecret("keys", Map.of("master-key",
        Base64.getEncoder().encodeToString("k".repeat(32).getBytes(StandardCharsets.UTF_8))));
    Files.writeString(tools.home().resolve("values.yaml"), """
        objectStore: {claim: objects}
        manager:
          masterKeySecret: keys
          settings:
            kubernetes-url: %s
            wal-mode: block
            wal-groups: 1
            compute-timeout: 6s
            gateway-target-connections: 20
            gateway-scale-down-delay: 1s
        gateway: {minReplicas: 1, maxReplicas: 2, settings: {wake-timeout: 3m, request-timeout: 1m}}
        compute: {poolSize: 1, settings: {request-timeout: 1m}}
        wal: {replicas: 1}
        storage: {replicas: 1}
        data: {replicas: 1}
        """.formatted(plane.url()));
    assertThat(tools.helm("install", "pika", Tools.CHART, "--values=values.yaml"))
        .doesNotContain("PodSecurity");
    kubelet.start(MANAGER, "pika-wal-0", "pika-storage-0", "pika-data-0");
    Path token = kubelet.claim("data-" + MANAGER).resolve("manager/admin.token");
    eventually(() -> assertThat(token).exists());
    api = new AdminApi(URI.create("http://" + kubelet.address(MANAGER) + ":" + kubelet.port(9300)),
        Files.readString(token).strip());
    eventually(() -> assertThat(get("/nodes").path("nodes")).hasSize(5));
  }

  AdminApi api() {
    return Objects.requireNonNull(api);
  }

  JsonNode get(String path) {
    return api().get(path).good();
  }

  void putSecret(String name, Map<String, String> data) {
    plane.client()
        .resource(
            new SecretBuilder().withNewMetadata().withName(name).endMetadata().withStringData(data).build())
        .serverSideApply();
  }

  List<Pod> pods(String role) {
    return plane.client().pods().withLabel("app.kubernetes.io/component", role).list().getItems();
  }

  List<String> podNames(String role) {
    return pods(role).stream().map(pod -> pod.getMetadata().getName()).toList();
  }

  RespConnection connect(String gatewayPod) throws IOException {
    return RespConnection.open(kubelet.address(gatewayPod), kubelet.port(9221), ControlPlane.TIMEOUT);
  }

  /** Sends commands through a gateway and returns their replies. */
  List<String> call(String... commands) throws IOException {
    String host = get("/serverless").at("/gateways/0/name").asString();
    try (RespConnection client = connect(host)) {
      List<String> replies = new ArrayList<>();
      for (String command : commands) {
        replies.add(client.call(command.split(" ")).toString());
      }
      return replies;
    }
  }

  /** The custom resource with a name such as {@code Table/shop}. */
  Resource<GenericKubernetesResource> resource(String name) {
    String[] parts = name.split("/", 2);
    return plane.client()
        .genericKubernetesResources(new ResourceDefinitionContext.Builder().withGroup("pika.io")
            .withVersion("v1alpha1").withKind(parts[0]).withNamespaced(true).build())
        .withName(parts[1]);
  }

  void apply(String name, String spec) {
    String[] parts = name.split("/", 2);
    plane.client().resource("""
        apiVersion: pika.io/v1alpha1
        kind: %s
        metadata: {name: "%s"}
        spec: {%s}
        """.formatted(parts[0], parts[1], spec)).forceConflicts().serverSideApply();
  }

  /** Waits until the Ready condition has this reason for the current spec, and returns the status. */
  JsonNode awaitReason(String name, String reason) {
    eventually(() -> {
      JsonNode status = status(name);
      assertThat(status.at("/conditions/0/reason").asString()).as("%s: %s", name, status).isEqualTo(reason);
      assertThat(status.path("observedGeneration").asLong())
          .isEqualTo(resource(name).require().getMetadata().getGeneration());
    });
    return status(name);
  }

  JsonNode status(String name) {
    return JsonMapper.shared().valueToTree(resource(name).require().getAdditionalProperties()).path("status");
  }

  void delete(String name) {
    resource(name).delete();
    eventually(() -> assertThat(resource(name).get()).isNull());
  }

  void eventually(ThrowingRunnable assertion) {
    try {
      await().atMost(ControlPlane.TIMEOUT).ignoreExceptions().untilAsserted(assertion);
    } catch (ConditionTimeoutException timeout) {
      throw new AssertionError(timeout.getMessage() + "\n" + kubelet.logs(), timeout);
    }
  }

  @Override
  public void close() {
    if (api != null) {
      api.close();
    }
    kubelet.close();
    plane.close();
  }
}
