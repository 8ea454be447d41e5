package io.pika.tests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.pika.testkit.etcd.EtcdCluster;
import io.pika.testkit.process.FreePort;
import io.pika.testkit.tls.TestCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** A real etcd, kube-apiserver with RBAC, and kube-controller-manager on loopback. */
final class ControlPlane implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(3);
  static final String NAMESPACE = "db";

  private final Tools tools;
  private final int port = FreePort.any();
  private final String adminToken = UUID.randomUUID().toString();
  private final List<Process> servers = new ArrayList<>();
  private final EtcdCluster etcd;
  private final KubernetesClient client;

  ControlPlane(Tools tools) throws IOException, InterruptedException {
    this.tools = tools;
    TestCertificate identity = TestCertificate.of("api", tools.home());
    Files.writeString(certificate(), identity.certificate());
    Files.writeString(tools.home().resolve("api.key"), identity.key());
    Files.writeString(tools.home().resolve("tokens.csv"), adminToken + ",admin,1,system:masters\n");
    Files.writeString(tools.kubeconfig(), """
        apiVersion: v1
        kind: Config
        current-context: test
        contexts: [{name: test, context: {cluster: test, user: test, namespace: %s}}]
        clusters: [{name: test, cluster: {server: "%s", certificate-authority: api.pem}}]
        users: [{name: test, user: {token: "%s"}}]
        """.formatted(NAMESPACE, url(), adminToken));
    Config config = Config.empty();
    config.setMasterUrl(url() + "/");
    config.setNamespace(NAMESPACE);
    config.setCaCertFile(certificate().toString());
    config.setOauthToken(adminToken);
    config.setRequestTimeout((int) TIMEOUT.toMillis());
    config.setRequestRetryBackoffLimit(2);
    client = new KubernetesClientBuilder().withConfig(config).build();
    etcd = EtcdCluster.start(tools.home(), 1);
  }

  static boolean isInstalled() {
    return EtcdCluster.program().isPresent() && Stream.of("kube-apiserver", "kube-controller-manager", "helm")
        .allMatch(program -> Tools.find(program).isPresent());
  }

  /** Starts the servers, or starts them again on the same data. */
  void start() throws IOException {
    Process api = tools.start("kube-apiserver", "--etcd-servers=" + etcd.endpoints(),
        "--bind-address=127.0.0.1",
        "--advertise-address=127.0.0.1", "--secure-port=" + port, "--endpoint-reconciler-type=none",
        "--tls-cert-file=api.pem", "--tls-private-key-file=api.key", "--token-auth-file=tokens.csv",
        "--authorization-mode=RBAC", "--service-cluster-ip-range=10.96.0.0/24",
        "--service-account-issuer=" + url(),
        "--service-account-key-file=api.pem", "--service-account-signing-key-file=api.key");
    servers.add(api);
    await().atMost(TIMEOUT).ignoreExceptions()
        .until(() -> !api.isAlive() || "ok".equals(client.raw("/readyz")));
    assertThat(api.isAlive()).as(tools.log("kube-apiserver")).isTrue();
    servers
        .add(tools.start("kube-controller-manager", "--kubeconfig=" + tools.kubeconfig(), "--secure-port=0",
            "--leader-elect=false", "--controllers=statefulset,deployment,replicaset,garbagecollector"));
  }

  void stop() {
    servers.forEach(server -> server.destroyForcibly().onExit().join());
    servers.clear();
  }

  String url() {
    return "https://127.0.0.1:" + port;
  }

  Path certificate() {
    return tools.home().resolve("api.pem");
  }

  KubernetesClient client() {
    return client;
  }

  String tokenOf(String serviceAccount) {
    return JsonMapper.shared().readTree(client.raw(
        "/api/v1/namespaces/" + NAMESPACE + "/serviceaccounts/" + serviceAccount + "/token", "POST",
        "{\"spec\": {}}"))
        .at("/status/token").asString();
  }

  @Override
  public void close() {
    client.close();
    stop();
    etcd.close();
  }
}
