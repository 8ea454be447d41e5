package io.pika.manager.rest;

import io.pika.core.meta.EmbeddedMetadataStore;
import io.pika.core.model.NodeInfo;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.TableReplicas;
import io.pika.manager.control.Leader;
import io.pika.manager.control.NodeReports;
import io.pika.manager.control.ServerlessControl;
import io.pika.manager.control.Term;
import io.pika.manager.control.provision.Provisioner;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.metadata.store.StateStore;
import io.pika.manager.monitoring.history.Recorder;
import io.pika.manager.plan.Planner;
import io.pika.manager.plan.scaling.PoolDemand;
import io.pika.manager.plan.serverless.SharingOptions;
import io.pika.manager.plan.serverless.WalMode;
import io.pika.manager.rest.access.Standby;
import io.pika.manager.rest.cluster.ManagerProcess;
import io.pika.manager.rest.http.Entrance;
import io.pika.manager.rest.http.Tokens;
import io.pika.manager.rest.sso.IdentityProvider;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Request;
import io.pika.testkit.disk.FakeDisk;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A manager's REST server over a fake disk, with one token of each role, and a client for it. */
public final class RestTestServer implements AutoCloseable {
  static final Entrance ANYWHERE = new Entrance("127.0.0.1", 0, null, Entrance.Way.DIRECT);
  static final ManagerProcess SELF = new ManagerProcess("http://test", 0, () -> {});
  public static final JsonMapper JSON = JsonMapper.builder().build();

  public final AtomicLong nowMs = new AtomicLong(1_800_000_000_000L);
  private final EmbeddedMetadataStore store;
  private final Leader leader;
  public final Recorder recorder;
  public final NodeChannels channels = new NodeChannels("", null);
  public final RestServer rest;
  private final HttpClient http = HttpClient.newHttpClient();
  private final SecureRandom random = new SecureRandom();

  public record Answer(int status, JsonNode json, HttpResponse<String> response) {}

  public RestTestServer() throws Exception {
    this(null);
  }

  public RestTestServer(@Nullable IdentityProvider signOn) throws Exception {
    store = EmbeddedMetadataStore.open(new FakeDisk(), EmbeddedMetadataStore.Bounds.DEFAULT,
        System::nanoTime);
    leader = new Leader(store,
        new Leader.Options("test", Duration.ofSeconds(10),
            new NodeReports.Silence(Duration.ofMinutes(5), Duration.ofMinutes(5), Duration.ofMinutes(10)),
            new Planner.Rules(1, Planner.DefaultTable.UNWANTED),
            new ServerlessControl.Options(PoolDemand.Bounds.fixed(2), 16, 1, WalMode.RAFT,
                Duration.ofMinutes(5),
                Duration.ofMinutes(1),
                new Provisioner.None(), SharingOptions.DEDICATED)),
        new Leader.Sources(nowMs::get, System::nanoTime, () -> "cluster-of-the-test"), why -> {
          throw new IllegalStateException(why);
        });
    leader.start();
    Awaitility.await().until(() -> leader.term() != null);
    recorder = new Recorder(new FakeDisk(), leader::term, nowMs::get);
    rest = new RestServer(new RestServer.Options(RestTestServer.ANYWHERE, "test", 2, 1000, SELF, "", signOn),
        leader::term,
        new Standby(leader::rival, () -> StateStore.tokens(store), nowMs::get), recorder, channels, random,
        nowMs::get);
  }

  public Term term() {
    Term term = leader.term();
    if (term == null) {
      throw new IllegalStateException("no term");
    }
    return term;
  }

  public String token(Role role) throws Exception {
    String token = Tokens.random(random);
    term().submit(new Request.CreateToken("of_" + Views.word(role), role, Tokens.hash(token), 0)).get(5,
        TimeUnit.SECONDS);
    return token;
  }

  /** A node that is alive and knows every change up to now. */
  public void node(int number) throws Exception {
    Decision decision = term().submit(new Request.RegisterNode(new NodeInfo(0, "host", 1, 2, 3, ""), "",
        "store" + number, "1", 0)).get(5, TimeUnit.SECONDS);
    term().registered((int) ((Decision.Accepted) decision).answer(), NodeReports.Process.NEW);
    knowsAll(number);
  }

  public void knowsAll(int node, Integer... purged) {
    term().heard(node,
        HeartbeatRequest.newBuilder().setNodeId(node).setStartedAtMs(1).setAppliedVersion(Long.MAX_VALUE)
            .addAllPurgedTables(List.of(purged)).build());
  }

  /** A node that is alive, knows every change up to now, and says how its followers are. */
  public void reports(int node, TableReplicas... replicas) {
    term().heard(node, HeartbeatRequest.newBuilder().setNodeId(node).setStartedAtMs(1)
        .setAppliedVersion(Long.MAX_VALUE).addAllReplicas(List.of(replicas)).build());
  }

  public Answer call(@Nullable String token, String method, String path, String body)
      throws IOException, InterruptedException {
    return call(token, method, path, body, "");
  }

  public Answer call(@Nullable String token, String method, String path, String body, String key)
      throws IOException, InterruptedException {
    Map<String, String> headers = new TreeMap<>();
    if (token != null) {
      headers.put("Authorization", "Bearer " + token);
    }
    if (!key.isEmpty()) {
      headers.put("Idempotency-Key", key);
    }
    return send(headers, method, path, body);
  }

  public Answer send(Map<String, String> headers, String method, String path, String body)
      throws IOException, InterruptedException {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + rest.port() + path))
        .timeout(Duration.ofSeconds(20)).method(method,
            body.isEmpty() ? HttpRequest.BodyPublishers.noBody() : HttpRequest.BodyPublishers.ofString(body));
    headers.forEach(request::header);
    HttpResponse<String> response = http.send(request.build(), info -> isEndless(info)
        ? new NoBody()
        : HttpResponse.BodySubscribers.ofString(StandardCharsets.UTF_8));
    boolean json = response.headers().firstValue("Content-Type").orElse("").startsWith("application/json");
    return new Answer(response.statusCode(), json ? JSON.readTree(response.body()) : JSON.nullNode(),
        response);
  }

  private static boolean isEndless(HttpResponse.ResponseInfo info) {
    return info.headers().firstValue("Content-Type").orElse("").startsWith("text/event-stream");
  }

  /** Hangs up instead of reading. */
  private static final class NoBody implements HttpResponse.BodySubscriber<String> {
    @Override
    public CompletionStage<String> getBody() { return CompletableFuture.completedFuture(""); }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.cancel();
    }

    @Override
    public void onNext(List<ByteBuffer> item) {}

    @Override
    public void onError(Throwable throwable) {}

    @Override
    public void onComplete() {}
  }

  @Override
  public void close() {
    http.close();
    rest.close();
    recorder.close();
    channels.close();
    leader.close();
    store.close();
  }
}
