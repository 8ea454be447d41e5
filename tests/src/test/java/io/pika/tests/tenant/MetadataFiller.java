package io.pika.tests.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Compare;
import io.pika.core.meta.MetadataStore;
import io.pika.core.model.AttachmentEdit;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Limits;
import io.pika.core.model.PasswordHash;
import io.pika.core.model.Serverless;
import io.pika.core.model.StoredUser;
import io.pika.core.model.Tenant;
import io.pika.core.net.Cidr;
import io.pika.manager.metadata.store.StateStore;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.Draft;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.AccessRequest;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Expected;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.request.TenantRequest;
import io.pika.manager.state.rules.Decider;
import io.pika.manager.state.table.TableRecord;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Makes tenants' requests against the store of a stopped manager, through the manager's own rules, until they are refused. */
final class MetadataFiller {
  private static final Bytes USER = new StoredUser(true, true, List.of(), List.of()).encode();
  private static final int MAX_BATCH_BYTES = 512 << 10;

  private final StateStore store;
  private final ClusterState state;
  private final Request.Backends backends;
  private Draft draft;
  private long draftBytes;

  /** New tables get the servers of an existing serverless table. */
  MetadataFiller(MetadataStore metadata, long heapBytes, String serverlessTable) {
    store = new StateStore(metadata, new Compare.Absent(Bytes.of("nobody")));
    state = store.load(heapBytes);
    draft = new Draft(state);
    Serverless known = table(serverlessTable).asServerless();
    backends = new Request.Backends.Chosen(known.walGroup(), known.storage().node());
  }

  static String library(String name, int bytes) {
    return "#!lua name=" + name + "\nredis.register_function('" + name + "', function() return 1 end)\n--"
        + "x".repeat(bytes);
  }

  /** Libraries of 250 KiB in tenants large0 to large13, each within its 8 MiB: 110 MiB if nothing were refused. */
  void fillLibraries() {
    for (int i = 0; i < 14; i++) {
      String tenant = "large" + i;
      createTenant(tenant, PasswordHash.hash(TenantCluster.password(tenant), new SecureRandom(), 1000));
      repeatUntilRefused(n -> n % 4 == 0
          ? creation(tenant + "/t" + n / 4)
          : change(tenant + "/t" + n / 4, AttachmentKind.LIBRARY,
              List.of(AttachmentEdit.put("l" + n, Bytes.of(library("l" + n, 250 << 10))))));
    }
    // Small tenants take what is left below the reserve, so that the large ones can add nothing at all.
    for (int i = 0; draft.use().total().heapBytes() < state.budget().limitBytes() * 0.755; i++) {
      createTenant("idle" + i, "");
    }
  }

  /** Adds small tenants with sessions and as many users as they get, until the budget is 92% used. */
  void fillReserve() {
    for (int i = 0; draft.use().total().heapBytes() < state.budget().limitBytes() * 0.92; i++) {
      String tenant = "small" + i;
      createTenant(tenant, "");
      accept(creation(tenant + "/t"));
      int token = (int) accept(new Request.CreateToken(tenant + "/ci", Role.ADMIN, tenant, 0));
      IntStream.range(0, 20)
          .forEach(n -> accept(new AccessRequest.BeginLogin(tenant + "-" + n, "", "", token)));
      repeatUntilRefused(n -> change(tenant + "/t", AttachmentKind.USER,
          IntStream.range(0, 16).mapToObj(user -> AttachmentEdit.put("u" + n + "-" + user, USER)).toList()));
    }
    assertThat(draft.access().logins()).hasSize((int) state.budget().sessions());
  }

  /** Fills the finished jobs, and the audit log with its largest entries. Call it while a tenant can still grow. */
  void fillHistory() {
    int tenant = createTenant("restless", "");
    accept(creation("restless/t"));
    int table = table("restless/t").id();
    Origin origin = new Origin("restless/ci", "", "");
    for (int i = 0; i < 1000; i++) {
      accept(new Step.FinishJob(accept(new JobRequest.SetPassword(table, "hash" + i, origin)), 0));
    }
    for (int i = 0; draft.access().auditBytes() < state.budget().auditBytes() * 0.99; i++) {
      String prefix = "2001:db8:aaaa:bbbb:cccc:dddd:" + (1000 + i % 2) + ":";
      List<Cidr> networks = IntStream.range(1000, 1064).mapToObj(n -> Cidr.parse(prefix + n)).toList();
      accept(
          new Request.Recorded(new TenantRequest.UpdateTenant(tenant, Map.of(), networks, null, Expected.ANY),
              Request.Author.MANAGER));
    }
    repeatUntilRefused(n -> new JobRequest.SetPassword(table, "", origin));
  }

  void commit() {
    List<Change> changes = draft.changes();
    try {
      store.commit(changes);
    } catch (StateStore.Deposed deposed) {
      throw new IllegalStateException("a manager is running", deposed);
    }
    changes.forEach(state::evolve);
    draft = new Draft(state);
    draftBytes = 0;
  }

  private int createTenant(String name, String passwordHash) {
    return (int) accept(
        new TenantRequest.CreateTenant(new Tenant(0, name, passwordHash, Limits.NONE, List.of()), 0));
  }

  private Request creation(String table) {
    return new JobRequest.CreateServerlessTable(table, 1, "", CrossSlot.ATOMIC, 0, 0, backends,
        Origin.MANAGER);
  }

  private TableRecord table(String name) {
    return Objects.requireNonNull(draft.table(name));
  }

  private Request change(String name, AttachmentKind kind, List<AttachmentEdit> edits) {
    TableRecord table = table(name);
    return new Request.ChangeAttachments(table.id(), kind, table.attachedVersion(kind), edits);
  }

  private void repeatUntilRefused(IntFunction<Request> request) {
    int count = 0;
    while (decide(request.apply(count)) instanceof Decision.Accepted) {
      count++;
    }
  }

  private long accept(Request request) {
    Decision decision = decide(request);
    assertThat(decision).isInstanceOf(Decision.Accepted.class);
    return ((Decision.Accepted) decision).answer();
  }

  private Decision decide(Request request) {
    if (draft.size() > StateStore.MAX_CHANGES - 24 || draftBytes > MAX_BATCH_BYTES) {
      commit();
    }
    Decision decision = Decider.decide(draft, request, System.currentTimeMillis());
    if (decision instanceof Decision.Accepted accepted) {
      draft.add(accepted.changes());
      draftBytes += StateStore.bytes(accepted.changes());
    }
    return decision;
  }
}
