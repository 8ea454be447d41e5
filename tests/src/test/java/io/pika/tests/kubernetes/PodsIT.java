package io.pika.tests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * The image and the chart's production form on real pods, for {@code ./pika soak kubernetes}. Each operation runs under a load on shared and
 * on dedicated compute, and its longest pause goes to target/pods.md.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@EnabledIfSystemProperty(named = "pika.pods", matches = "true")
class PodsIT {
  private static final List<String> TENANTS = List.of("shared", "dedicated");
  private static final int POOL_SIZE = 2;
  private static final String HELM = "helm upgrade --install pika /src/etc/helm/pika -f /src/tests/pods/production.yaml";

  private final List<String> report = new ArrayList<>(
      List.of("| Operation | Took | Longest pause | Errors | Disconnects | Longest gap with a reconnect |",
          "|---|---|---|---|---|---|"));
  private Sandbox sandbox;
  private Process load;
  private Path events;

  private record Event(long atMs, String tenant, String kind, String detail) {}

  private enum Gateways {
    STAY, ARE_REPLACED
  }

  @BeforeAll
  void install(@TempDir Path directory) throws Exception {
    sandbox = new Sandbox(directory);
    sandbox.buildImages(System.getProperty("pika.jars", ""));
    sandbox.run("bash /src/tests/pods/secrets.sh db; %s", HELM);
    awaitRollout();
    sandbox.run(
        "kubectl apply -f /src/tests/pods/tenants.yaml; kubectl wait --for=condition=Ready tenants --all --timeout=5m");
    startLoad("shared", "dedicated");
  }

  @AfterAll
  void stop() throws Exception {
    if (sandbox != null) {
      report.forEach(System.out::println);
      Files.write(Path.of("target/pods.md"), report);
      Files.writeString(Path.of("target/pods.log"),
          sandbox.run("kubectl get pods -o wide; tail -n 200 /var/log/pods/*/*/*.log || true"));
      stopLoad();
      sandbox.close();
    }
  }

  @Test
  @Order(1)
  void productionFormUsesWhatItIsGiven() throws Exception {
    assertThat(api("/tables/shared%2Fdb0")).contains("\"runsOn\":\"shared\"");
    assertThat(api("/tables/dedicated%2Fdb0")).contains("\"runsOn\":\"dedicated\"");
    assertThat(api("/alerts")).doesNotContain("\"error\"", "wal-same-machine");
    assertThat(sandbox.run("ls minio/pika/data")).isNotEmpty();
    final String metrics = "curl -s -H 'Authorization: Bearer %s' http://$(kubectl get pod %s -o jsonpath={.status.podIP}):8221/metrics";
    assertThat(sandbox.run(metrics, "token-for-compute-pods", computePod("shared"))).contains("pika_compute");
    assertThat(sandbox.run(metrics, "token-for-compute-pods", "pika-wal-0")).doesNotContain("pika_wal");
    assertThat(sandbox.run(
        "printf 'AUTH shared %s\\r\\nCLUSTER NODES\\r\\nQUIT\\r\\n' | openssl s_client -quiet -CAfile ca.crt -connect %s:6379 || true",
        PodClients.PASSWORD, service())).contains(" pika.db.svc:6379@");
  }

  @Test
  @Order(2)
  void deletedComputePodsAreReplaced() throws Exception {
    for (String tenant : TENANTS) {
      String pod = computePod(tenant);
      underLoad("Delete the " + tenant + " compute pod", Gateways.STAY,
          () -> sandbox.run("kubectl delete pod %s", pod));
      awaitRollout();
    }
  }

  @Test
  @Order(3)
  void upgradeToANewImage() throws Exception {
    underLoad("helm upgrade", Gateways.ARE_REPLACED, () -> {
      sandbox.run("%s --set image.tag=second", HELM);
      return awaitRollout();
    });
    assertThat(sandbox.run(
        "kubectl get pods -l 'app.kubernetes.io/component!=compute' -o jsonpath={..spec.containers[0].image}")
        .split(" "))
        .containsOnly("pika:second");
  }

  /** As in a drain, only the disruption budget holds back the next pod of a role. */
  @Test
  @Order(4)
  void eachPodIsEvictedInTurn() throws Exception {
    for (String role : List.of("wal", "storage", "manager", "compute", "gateway")) {
      List<String> pods = sandbox.run("kubectl get pods -l app.kubernetes.io/component=%s -o name", role)
          .lines().toList();
      underLoad("Evict each " + role + " pod", role.equals("gateway") ? Gateways.ARE_REPLACED : Gateways.STAY,
          () -> {
            for (String pod : pods) {
              sandbox.run("bash /src/tests/pods/evict.sh %s", pod.substring("pod/".length()));
            }
            return awaitRollout();
          });
    }
  }

  @Test
  @Order(5)
  void standaloneFormKeepsItsDataOnItsVolume() throws Exception {
    stopLoad();
    sandbox.run(
        """
            helm uninstall pika --wait
            bash /src/tests/pods/secrets.sh one
            helm install pika /src/etc/helm/pika --wait --timeout 5m --set standalone.enabled=true,image.tag=first,gateway.tlsSecret=clients
            kubectl exec pika-standalone-0 -- pika tenant create shared --password %s""",
        PodClients.PASSWORD);
    assertThat(sandbox.run("kubectl get pods -o name")).isEqualTo("pod/pika-standalone-0");
    startLoad("shared");
    sandbox.run("kubectl delete pod pika-standalone-0");
    awaitProgress("shared");
    assertThat(eventsSince(0)).anyMatch(event -> event.kind.equals("disconnected"))
        .noneMatch(event -> event.kind.equals("wrong"));
  }

  private void underLoad(String name, Gateways gateways, Callable<?> operation) throws Exception {
    long startMs = System.currentTimeMillis();
    operation.call();
    long tookMs = System.currentTimeMillis() - startMs;
    TENANTS.forEach(this::awaitProgress);
    List<Event> seen = eventsSince(startMs);
    report.add(String.format(Locale.ROOT, "| %s | %d s | %.1f s | %d | %d | %.1f s |", name, tookMs / 1000,
        longestSeconds(seen, "pause"),
        ofKind(seen, "error").size(), ofKind(seen, "disconnected").size(),
        longestSeconds(seen, "reconnect")));
    System.out.println(report.getLast());
    Files.writeString(Path.of("target/pods-" + name.replace(' ', '-') + ".log"),
        sandbox.run("tail -n 300 /var/log/pods/*/*/*.log || true"));
    assertThat(ofKind(seen, "wrong")).as(name).isEmpty();
    assertThat(ofKind(seen, "error")).as(name).isEmpty();
    if (gateways == Gateways.STAY) {
      assertThat(ofKind(seen, "disconnected")).as(name).isEmpty();
    }
  }

  private static double longestSeconds(List<Event> all, String kind) {
    return ofKind(all, kind).stream().mapToLong(event -> Long.parseLong(event.detail)).max().orElse(0)
        / 1000.0;
  }

  private static List<Event> ofKind(List<Event> all, String kind) {
    return all.stream().filter(event -> event.kind.equals(kind)).toList();
  }

  private void startLoad(String... tenants) throws Exception {
    events = Path.of("target/pods-clients-" + tenants.length + ".log");
    List<String> arguments = new ArrayList<>(List.of(service(), sandbox.work().resolve("ca.crt").toString()));
    arguments.addAll(List.of(tenants));
    load = sandbox.startJava(PodClients.class, events, arguments.toArray(String[]::new));
    List.of(tenants).forEach(this::awaitProgress);
  }

  private void stopLoad() {
    if (load != null) {
      load.destroyForcibly().onExit().join();
    }
  }

  /** Some seconds of successful writes, so that late effects of an operation count for it. */
  private void awaitProgress(String tenant) {
    long nowMs = System.currentTimeMillis();
    Awaitility.await("writes of " + tenant).atMost(Sandbox.TIMEOUT)
        .until(() -> ofKind(eventsSince(nowMs), "progress").stream()
            .filter(event -> event.tenant.equals(tenant)).map(Event::detail).distinct().count() > 3);
  }

  private List<Event> eventsSince(long startMs) throws IOException {
    String text = Files.readString(events);
    return text.substring(0, text.lastIndexOf('\n') + 1).lines().map(line -> line.split(" ", 4))
        .map(words -> new Event(Long.parseLong(words[0]), words[1], words[2], words[3]))
        .filter(event -> event.atMs >= startMs).toList();
  }

  /** Until every role is ready and the pool is full. */
  private String awaitRollout() throws Exception {
    sandbox.run(
        "for each in $(kubectl get statefulsets,deployments -o name); do kubectl rollout status $each; done");
    Awaitility.await("the idle compute pods").atMost(Sandbox.TIMEOUT).pollDelay(Duration.ofSeconds(1))
        .until(() -> api("/serverless").split("\"state\":\"idle\"").length > POOL_SIZE);
    return sandbox.run("kubectl get pods");
  }

  private String service() throws Exception {
    return sandbox.run("kubectl get service pika -o jsonpath={.spec.clusterIP}");
  }

  private String computePod(String tenant) throws Exception {
    return api("/tables/" + tenant + "%2Fdb0").replaceFirst("(?s).*\"computeName\":\"([^\"]+)\".*", "$1");
  }

  private String api(String path) throws Exception {
    return sandbox.run("bash /src/tests/pods/api.sh %s", path);
  }
}
