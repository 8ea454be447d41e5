package io.pika.manager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.TenantNames;
import io.pika.core.rpc.BackupProto.Commit;
import io.pika.core.rpc.MeteredTable;
import io.pika.core.rpc.TableTraffic;
import io.pika.core.rpc.UsageBatch;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.backup.BackupJobs;
import io.pika.manager.jobs.branch.BranchTasks;
import io.pika.manager.jobs.branch.DescriptorPublisher;
import io.pika.manager.jobs.branch.ExchangeTasks;
import io.pika.manager.jobs.task.Task;
import io.pika.manager.jobs.task.TaskRunner;
import io.pika.manager.jobs.task.Workers;
import io.pika.manager.jobs.tenant.TenantMaintenance;
import io.pika.manager.rest.RestTestServer.Answer;
import io.pika.manager.rest.http.Tokens;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;

/** A {@link ServerlessFixture} whose jobs run to their end. Paths are below /api/v1, and bodies are JSON with single quotes. */
public final class TenantFixture implements AutoCloseable {
  private static final int GATEWAY = 4;

  public final FakeStorage storage = new FakeStorage();
  public final Map<String, Commit> backups = new ConcurrentHashMap<>();
  private final ServerlessFixture cluster = new ServerlessFixture(storage.address());
  public final RestTestServer server = cluster.server;
  public final Client operator = new Client(server.token(Role.ADMIN));
  private final List<Workers<?>> workers;

  public TenantFixture() throws Exception {
    for (int node = 1; node <= 3; node++) {
      cluster.serverReports(node,
          heartbeat -> heartbeat.addAllPurgedTables(IntStream.range(1, 200).boxed().toList()));
      server.term().attends(node, 1, new FakeBackups(server.term(), node, backups));
    }
    server.term().attends(GATEWAY, 1, new FakeData(server.term(), GATEWAY));
    Map<JobKind, Task> tasks = new EnumMap<>(new BranchTasks(server.channels).byKind());
    tasks.putAll(BackupJobs.tasks());
    Term term = server.term();
    workers = List.of(
        new Workers<>("tasks", () -> term, new TaskRunner(ExchangeTasks.around(tasks))),
        new Workers<>("descriptors", () -> term, new DescriptorPublisher(server.channels)),
        new Workers<>("tenants", () -> term, new TenantMaintenance()));
    workers.forEach(Workers::start);
    settle();
  }

  /** The holder of a token. */
  public final class Client {
    public final String token;

    Client(String token) {
      this.token = token;
    }

    /** A tenant's call advances the clock by a second, which keeps it under the rate limit. */
    public Answer call(String method, String path, String body) throws Exception {
      server.nowMs.addAndGet(equals(operator) ? 0 : 1000);
      return server.call(token, method, "/api/v1" + path, body.replace('\'', '"'));
    }

    /** The call must succeed. Waits for the jobs that it starts. */
    public JsonNode ok(String method, String path, String body) throws Exception {
      Answer answer = call(method, path, body);
      assertThat(answer.status()).as("%s %s: %s", method, path, answer.json()).isBetween(200, 202);
      settle();
      return answer.json();
    }

    public JsonNode get(String path) throws Exception {
      return ok("GET", path, "");
    }

    public void refused(String method, String path, String body, String code) throws Exception {
      JsonNode answer = call(method, path, body).json();
      assertThat(answer.path("code").asString()).as("%s %s %s: %s", method, path, body, answer)
          .isEqualTo(code);
    }
  }

  /** Returns the new tenant's administrator, whose token is the same in every fixture. */
  public Client createTenant(String name) throws Exception {
    operator.ok("POST", "/tenants", "{'name':'" + name + "'}");
    String token = "token-of-" + name;
    assertThat(
        server.term().submit(new Request.CreateToken(name + "/ci", Role.ADMIN, Tokens.hash(token), 0)).join())
        .isInstanceOf(Decision.Accepted.class);
    return new Client(token);
  }

  /** Creates a table with a user, a branch and a backup, and an account and a token of the same qualified name. */
  public void populate(String name) throws Exception {
    String encoded = name.replace("/", "%2F");
    operator.ok("POST", "/tables", "{'name':'" + name + "','serverless':true}");
    operator.ok("PUT", "/tables/" + encoded + "/users/app", "{'rules':['+get'],'anyPassword':true}");
    operator.ok("POST", "/tables/" + encoded + "/branches", "{'name':'" + name + "-branch'}");
    operator.ok("POST", "/tables/" + encoded + "/backups", "");
    operator.ok("PUT", "/accounts/" + encoded, "{'role':'admin','password':'correct horse battery'}");
    server.term().submit(new Request.CreateToken(name, Role.VIEWER, Tokens.hash(name), 0)).join();
  }

  /** Records usage of a tenant's table that exhausts the tenant's allowance and raises an alert. */
  void exhaustAllowance(String name) throws Exception {
    TableRecord table = Objects.requireNonNull(state().table(name));
    operator.ok("PUT", "/tenants/" + TenantNames.tenantOf(name), "{'limits':{'monthlyRequestUnits':10}}");
    UsageBatch batch = UsageBatch.newBuilder().setSequence(table.id())
        .setHour((int) (server.nowMs.get() / 3_600_000))
        .addTraffic(TableTraffic.newBuilder().setRequestUnits(20)
            .setTable(MeteredTable.newBuilder().setId(table.id()).setTenant(table.tenant()).setName(name)))
        .build();
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> server.term().metering().record(batch));
    settle();
  }

  void addCompute() {
    cluster.addCompute();
  }

  public ClusterState state() {
    return server.term().state();
  }

  /** Waits until no background work is left, and updates the timeline. */
  void settle() throws InterruptedException {
    assertThat(server.term().controller()
        .await(() -> state().runningJobs().isEmpty() && state().unfinishedTenants().isEmpty()
            && state().serverless().needingDescriptor().isEmpty(), Duration.ofMinutes(1)))
        .as("%s", state().runningJobs()).isTrue();
    server.term().submit(new Request.Barrier()).join();
    server.recorder.look();
  }

  @Override
  public void close() {
    workers.forEach(Workers::close);
    cluster.close();
    storage.close();
  }
}
