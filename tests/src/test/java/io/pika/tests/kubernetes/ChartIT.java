package io.pika.tests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.cli.standalone.StandaloneSettings;
import io.pika.core.settings.ProcessArguments;
import io.pika.manager.ManagerSettings;
import io.pika.node.settings.NodeSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Renders the chart without a cluster, with the options that {@link KubernetesIT} does not run. */
class ChartIT {
  private Tools tools;

  @BeforeEach
  void findHelm(@TempDir Path home) {
    assumeTrue(Tools.find("helm").isPresent(), "helm is not installed");
    tools = new Tools(home);
  }

  @Test
  void programsAcceptTheSettingsOfAProductionRelease() throws Exception {
    Map<String, JsonNode> objects = render("""
        objectStore: {url: "s3://bucket/pika", region: eu-west-1, credentialsSecret: s3}
        manager:
          replicas: 2
          etcdEndpoints: ["http://etcd-0:2379", "http://etcd-1:2379"]
          settings: {gateway-target-commands: 2000000}
        gateway: {tlsSecret: tls, service: {type: LoadBalancer}, settings: {metering: false}}
        compute: {pod: {runtimeClassName: gvisor}}
        data: {replicas: 3}
        """);
    String version = Files.readString(Path.of("../pom.xml")).split("</?version>", -1)[1];
    List<JsonNode> pods = objects.values().stream()
        .flatMap(object -> object.findParents("containers").stream()).toList();
    assertThat(pods).hasSize(6).allSatisfy(pod -> {
      JsonNode container = pod.at("/containers/0");
      String role = container.path("name").asString();
      String[] arguments = container.path("args").valueStream().skip(2)
          .map(argument -> argument.asString().replaceAll("\\$\\(\\w+\\)", "pod")).toArray(String[]::new);
      assertThat(ProcessArguments.parse(arguments,
          role.equals("manager") ? ManagerSettings.SPEC : NodeSettings.SPEC, ""))
          .isInstanceOf(ProcessArguments.Outcome.Run.class);
      assertThat(arguments).filteredOn(argument -> argument.contains("=/secrets/")).isNotEmpty()
          .allMatch(argument -> container.findValuesAsString("mountPath")
              .contains(argument.replaceAll(".*=|/[^/]+$", "")));
      assertThat(container.path("image").asString()).isEqualTo("pika:" + version);
      assertThat(container.has("envFrom")).isEqualTo(role.equals("storage") || role.equals("data"));
      assertThat(pod.path("automountServiceAccountToken").asBoolean()).isEqualTo(role.equals("manager"));
      assertThat(pod.has("runtimeClassName")).isEqualTo(role.equals("compute"));
      assertThat(objects).containsKey("PodDisruptionBudget/pika-" + role);
    });
    assertThat(Objects.requireNonNull(objects.get("NetworkPolicy/pika-gateway")).findValuesAsString("port"))
        .containsExactly("9222");
    JsonNode egress = Objects.requireNonNull(objects.get("NetworkPolicy/pika-compute")).at("/spec/egress");
    assertThat(egress).allMatch(rule -> !rule.path("to").isEmpty() && !rule.path("ports").isEmpty());
    assertThat(egress.findValuesAsString("port")).containsOnly("53", "9301", "19221", "29221");
  }

  @Test
  void computePodsGetNoSecretOfTheOthersAndWalPodsNeedMachinesOfTheirOwn() throws Exception {
    Map<String, JsonNode> objects = render("""
        objectStore: {url: "s3://bucket", caSecret: s3-ca}
        clusterTls: {secret: trusted, computeSecret: untrusted}
        compute: {metricsSecret: scrape}
        gateway: {announce: {host: redis.example.com, port: 443}}
        """);
    JsonNode compute = Objects.requireNonNull(objects.get("PodTemplate/pika-compute"));
    assertThat(compute.findValuesAsString("secretName")).containsOnly("untrusted", "scrape",
        "set-by-the-manager");
    assertThat(compute.findValue("requests").path("ephemeral-storage").asString()).isEqualTo("128Mi");
    assertThat(String.valueOf(objects.get("StatefulSet/pika-wal"))).contains("requiredDuringScheduling",
        "cluster-cert-file");
    assertThat(String.valueOf(objects.get("StatefulSet/pika-storage")))
        .contains("s3-ca-file=/secrets/s3/ca.crt");
    assertThat(String.valueOf(objects.get("Deployment/pika-gateway")))
        .contains("announce-host=redis.example.com", "announce-port=443");
    assertThat(render("{objectStore: {claim: objects}, wal: {allowSameMachine: true}}").toString())
        .doesNotContain("requiredDuringScheduling").contains("wal-allow-same-machine=true");
  }

  @Test
  void theHttpApiIsOpenedOnRequestAndUsesTheGatewaysCertificate() throws Exception {
    assertThat(render("objectStore: {claim: objects}").toString()).doesNotContain("9290");
    Map<String, JsonNode> objects = render(
        "{objectStore: {claim: objects}, gateway: {tlsSecret: tls, http: {port: 443}}}");
    assertThat(String.valueOf(objects.get("Deployment/pika-gateway")))
        .contains("http-port=0", "https-port=9290", "announce-http-url=https://pika.default.svc:443");
    assertThat(String.valueOf(objects.get("Service/pika"))).contains("\"port\":443,\"targetPort\":9290");
    assertThat(Objects.requireNonNull(objects.get("NetworkPolicy/pika-gateway")).findValuesAsString("port"))
        .containsExactly("9222", "9290");
  }

  @Test
  void thePlatformMayChooseTheUserTheDnsPortAndTheTrafficPolicy() throws Exception {
    assertThat(render("{objectStore: {claim: objects}, gateway: {service: {type: LoadBalancer}}}").toString())
        .contains("\"runAsUser\":10001", "\"fsGroup\":10001", "\"externalTrafficPolicy\":\"Local\"");
    Map<String, JsonNode> objects = render("""
        objectStore: {claim: objects}
        fixedUser: false
        networkPolicy: {dnsPorts: [5353]}
        gateway: {service: {type: LoadBalancer, externalTrafficPolicy: Cluster}}
        """);
    assertThat(objects.toString()).doesNotContain("10001").contains("\"runAsNonRoot\":true",
        "\"externalTrafficPolicy\":\"Cluster\"");
    assertThat(Objects.requireNonNull(objects.get("NetworkPolicy/pika-compute")).at("/spec/egress/1")
        .findValuesAsString("port"))
        .containsExactly("5353", "5353");
  }

  @Test
  void theStandaloneFormIsOnePod() throws Exception {
    List<JsonNode> containers = render("standalone: {enabled: true}").values().stream()
        .flatMap(object -> object.findValues("containers").stream()).toList();
    assertThat(containers).hasSize(1);
    String[] arguments = containers.getFirst().at("/0/args").valueStream().skip(2).map(JsonNode::asString)
        .toArray(String[]::new);
    assertThat(ProcessArguments.parse(arguments, StandaloneSettings.SPEC, ""))
        .isInstanceOf(ProcessArguments.Outcome.Run.class);
  }

  @Test
  void valuesThatCannotWorkAreRefused() {
    assertThatThrownBy(() -> render("{}")).hasMessageContaining("objectStore.url");
    Map.of("manager: {replicas: 2}", "etcdEndpoints", "wal: {replicas: 2}", "at least 3",
        "gateway: {maxReplicas: 1}",
        "gateway.minReplicas", "compute: {poolsize: 3}", "poolsize", "clusterTls: {secret: one}",
        "computeSecret").forEach(
            (values, message) -> assertThatThrownBy(() -> render("objectStore: {claim: objects}\n" + values))
                .hasMessageContaining(message));
  }

  private Map<String, JsonNode> render(String values) throws Exception {
    Files.writeString(tools.home().resolve("values.yaml"), values);
    String manifest = tools.helm("template", "pika", Tools.CHART, "--values=values.yaml");
    Map<String, JsonNode> objects = new TreeMap<>();
    for (Object document : new Load(LoadSettings.builder().build()).loadAllFromString(manifest)) {
      JsonNode object = JsonMapper.shared().valueToTree(document);
      objects.put(object.path("kind").asString() + "/" + object.at("/metadata/name").asString(), object);
    }
    return objects;
  }
}
