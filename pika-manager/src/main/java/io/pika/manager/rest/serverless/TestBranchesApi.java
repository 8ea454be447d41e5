package io.pika.manager.rest.serverless;

import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.TenantNames;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.branch.BranchTasks;
import io.pika.manager.rest.data.ConnectionApi;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Passwords;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.Endpoint;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/** Gives a test its own branch in one call: with a generated name and password and a TTL, and ready for clients. */
public final class TestBranchesApi {
  private static final String DEFAULT_TTL = "10m";
  private static final String PREFIX = "test-";
  private static final int NAME_DIGITS = 12;
  private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9a-f]{" + NAME_DIGITS + "}");
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration SUSPEND_AFTER = Duration.ofSeconds(30);
  /** Finished tests leave their branches awake, and a tenant can have only 128 active tables. */
  private static final int MAX_ACTIVE = 48;
  private static final int MAX_SUSPENDING = 16;

  private final Passwords passwords;
  private final RandomGenerator random;
  private final LongSupplier nowMs;

  public TestBranchesApi(Passwords passwords, RandomGenerator random, LongSupplier nowMs) {
    this.passwords = passwords;
    this.random = random;
    this.nowMs = nowMs;
  }

  public List<Route> routes() {
    return List
        .of(Route.post("/api/v1/tables/{table}/test-branches", Role.OPERATOR, this::create).forTenants());
  }

  private void create(Call call) throws InterruptedException {
    call.allowQuery();
    JsonFields body = call.optionalBody();
    String ttl = Objects.requireNonNullElse(body.optionalText("ttl"), DEFAULT_TTL);
    body.end();
    long expiresAtMs = InPlace.expiresAtMs(ttl, nowMs.getAsLong());
    if (expiresAtMs == 0) {
      throw ApiError.badRequest("invalid_field", "a test branch must expire", "use a ttl such as 10m");
    }
    TableRecord source = BranchesApi.source(call);
    Endpoint endpoint = ConnectionApi.endpoint(call);
    String name = call.caller().qualifyBeside(source.name(),
        PREFIX + HexFormat.of().toHexDigits(random.nextLong(), NAME_DIGITS));
    Passwords.Generated login = passwords.generate();
    Origin origin = new Origin(call.caller().name(), "", "");
    JobRequest.Creation branch = new JobRequest.CreateServerlessTable(name, source.slots(), login.hash(),
        source.crossSlot(), SUSPEND_AFTER.toMillis(), source.asServerless().retentionMs(),
        call.term().serverless().backends(), origin);
    long job = StateChanges.decide(call,
        BranchTasks.branchOrder(source, branch, 0, origin).with(Map.of(), expiresAtMs));
    makeRoom(call.term(), source.tenant());
    await(call.term(), job);
    call.answer(201, ConnectionApi.credentials(endpoint, TenantNames.tenantOf(name), name, login.password())
        .put("name", call.caller().visibleName(name)).put("expiresAt", Views.time(expiresAtMs)));
  }

  /** Suspends the oldest test branches. A test that still uses one only sees a pause. */
  private static void makeRoom(Term term, int tenant) throws InterruptedException {
    inPhase(term, tenant, Phase.ACTIVE).stream().sorted(Comparator.comparingInt(TableRecord::id).reversed())
        .skip(MAX_ACTIVE).forEach(table -> {
          var _ = term.submit(new ServerlessRequest.SuspendTable(table.id()));
        });
    // A table counts as active until it is suspended.
    boolean _ = term.controller().await(() -> inPhase(term, tenant, Phase.SUSPENDING).size() < MAX_SUSPENDING,
        TIMEOUT);
  }

  private static List<TableRecord> inPhase(Term term, int tenant, Phase phase) {
    return term.state().tablesSharingCompute(tenant).stream()
        .filter(table -> table.asServerless().phase() == phase && isTestBranch(table)).toList();
  }

  public static boolean isTestBranch(TableRecord table) {
    return table.details().lineage() != null && NAME.matcher(TenantNames.localOf(table.name())).matches();
  }

  /** The job's last step waits until the gateways know the branch. */
  private static void await(Term term, long id) throws InterruptedException {
    JobRecord job = term.controller().await(id, TIMEOUT);
    if (job != null && job.status() != JobStatus.DONE) {
      throw job.isRunning()
          ? new ApiError(504, "timeout", "the branch is not ready",
              "see the job list; the branch expires by itself")
          : new ApiError(409, "branch_failed", "the branch could not be created",
              "the job list has the cause");
    }
  }
}
