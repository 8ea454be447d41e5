package io.pika.manager.state.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.AttachmentEdit;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Limits;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.Tenant;
import io.pika.core.net.Cidr;
import io.pika.manager.monitoring.status.MetadataAlerts;
import io.pika.manager.plan.Alert;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.Draft;
import io.pika.manager.state.MetadataUse;
import io.pika.manager.state.access.AuditRecord;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.AccessRequest;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Expected;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.request.TenantRequest;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What tenants can make the manager keep, with a heap of 64 MB and so a budget of 32 MB. */
final class MemoryAdmissionTest {
  private static final long HEAP = 64L << 20;
  private static final Bytes LARGE = Bytes.of(new byte[250 << 10]);
  private static final Bytes SMALL = Bytes.of(new byte[200]);

  private ClusterState state = new ClusterState(HEAP);
  private long nowMs;

  @BeforeEach
  void found() {
    accept(new Request.FoundCluster("test"));
  }

  private Decision decide(Request request) {
    Draft draft = new Draft(state);
    Decision decision = Decider.decide(draft, request, ++nowMs);
    if (decision instanceof Decision.Accepted accepted) {
      draft.add(accepted.changes());
      MetadataUse.Size drafted = draft.use().total();
      draft.changes().forEach(state::evolve);
      assertThat(state.use().total()).isEqualTo(drafted);
    }
    return decision;
  }

  private long accept(Request request) {
    Decision decision = decide(request);
    assertThat(decision).isInstanceOf(Decision.Accepted.class);
    return ((Decision.Accepted) decision).answer();
  }

  private Refusal repeatUntilRefused(IntFunction<Request> request) {
    for (int i = 0; i < 100_000; i++) {
      if (decide(request.apply(i)) instanceof Decision.Rejected(Refusal refusal)) {
        return refusal;
      }
    }
    throw new AssertionError("nothing was refused");
  }

  private int tenant(String name) {
    return (int) accept(new TenantRequest.CreateTenant(new Tenant(0, name, "", Limits.NONE, List.of()), 0));
  }

  private static Request creation(String table) {
    return new JobRequest.CreateServerlessTable(table, 1, "", CrossSlot.ATOMIC, 0, 0,
        new Request.Backends.Chosen(1, 1), Origin.MANAGER);
  }

  private TableRecord table(String name) {
    return Objects.requireNonNull(state.table(name));
  }

  private Request edit(String name, AttachmentKind kind, AttachmentEdit edit) {
    TableRecord table = table(name);
    return new Request.ChangeAttachments(table.id(), kind, table.attachedVersion(kind), List.of(edit));
  }

  /** One table and one large library after the other. */
  private Refusal fillWithLibraries(String prefix) {
    return repeatUntilRefused(i -> i % 2 == 0
        ? creation(prefix + i)
        : edit(prefix + (i - 1), AttachmentKind.LIBRARY, AttachmentEdit.put("large", LARGE)));
  }

  private Refusal fillWithTenants(int count) {
    return IntStream.range(0, count).mapToObj(i -> {
      tenant("greedy" + i);
      return fillWithLibraries("greedy" + i + "/t");
    }).toList().getLast();
  }

  private List<Alert.Code> alerts() {
    return MetadataAlerts.of(state).stream().map(Alert::code).toList();
  }

  private void assertThatASmallTenantCanStart() {
    tenant("small");
    accept(creation("small/shop"));
    accept(edit("small/shop", AttachmentKind.USER, AttachmentEdit.put("ann", SMALL)));
    accept(edit("small/shop", AttachmentKind.LIBRARY, AttachmentEdit.put("lib", SMALL)));
    accept(new Request.CreateToken("small/ci", Role.VIEWER, "hash", 0));
  }

  @Test
  void largeTenantsLeaveTheLastQuarterToSmallOnes() {
    Refusal refusal = fillWithTenants(20);
    assertThat(refusal.code()).isEqualTo(MemoryAdmission.CODE);
    assertThat(refusal.message()).contains("tenant greedy19", "nearly used up", "delete tables");
    assertThat(refusal.hint()).contains("-Xmx");
    assertThat(state.use().total().heapBytes()).isBetween(23L << 20, 25L << 20);
    assertThat(alerts()).contains(Alert.Code.METADATA_NEARLY_FULL);
    assertThatASmallTenantCanStart();
  }

  @Test
  void hundredsOfTenantsThatTakeAllTheyCanStillLeaveRoom() {
    fillWithTenants(4);
    for (int i = 0; i < 600; i++) {
      String tenant = "many" + i;
      tenant(tenant);
      assertThat(repeatUntilRefused(n -> creation(tenant + "/t" + n)).code()).isEqualTo(MemoryAdmission.CODE);
    }
    assertThat(alerts()).contains(Alert.Code.METADATA_FULL);
    tenant("small");
    accept(creation("small/shop"));
  }

  @Test
  void tablesOfTheDefaultTenantDoNotUseUpTheReserve() {
    assertThat(fillWithLibraries("t").message()).startsWith("table t");
    assertThatASmallTenantCanStart();
  }

  @Test
  void manyTinyUsersCountAndTheAlertComesBeforeTheRefusal() {
    tenant("acme");
    IntStream.range(0, 40).forEach(i -> accept(creation("acme/t" + i)));
    assertThat(alerts()).isEmpty();
    Refusal refusal = repeatUntilRefused(i -> {
      TableRecord table = table("acme/t" + i / 10);
      return new Request.ChangeAttachments(table.id(), AttachmentKind.USER,
          table.attachedVersion(AttachmentKind.USER),
          IntStream.range(0, 50).mapToObj(n -> AttachmentEdit.put(i + "-" + n, Bytes.of("x"))).toList());
    });
    assertThat(refusal.message()).contains("is " + (8 << 20) + " bytes");
    assertThat(alerts()).containsExactly(Alert.Code.TENANT_METADATA_NEARLY_FULL);
  }

  @Test
  void aStateOverItsBudgetLoadsInAnyOrderAndCanOnlyShrink() {
    fillWithTenants(4);
    ClusterState before = state;
    state = new ClusterState(HEAP / 8);
    before.attachments().forEach((key, value) -> state.evolve(new Change.AttachmentPut(key, value)));
    state.evolve(new Change.ConfigPut(before.config()));
    state.evolve(new Change.CountersPut(before.counters()));
    before.tables().values().forEach(table -> state.evolve(new Change.TablePut(table)));
    before.tenants().values().forEach(tenant -> state.evolve(new Change.TenantPut(tenant)));
    assertThat(state.use().tenants()).isEqualTo(before.use().tenants());

    int tenant = table("greedy0/t0").tenant();
    assertThat(List.of(creation("greedy0/more"), new Request.CreateToken("greedy0/ci", Role.VIEWER, "h", 0),
        new AccessRequest.PutAccount("greedy0/ann", Role.VIEWER, "h", Expected.ANY),
        new TenantRequest.UpdateTenant(tenant, Map.of(), List.of(Cidr.parse("10.0.0.0/8")), null,
            Expected.ANY),
        new TenantRequest.CreateTenant(new Tenant(0, "late", "", Limits.NONE, List.of()), 0)))
        .allSatisfy(request -> assertThat(decide(request)).asString().contains(MemoryAdmission.CODE));
    accept(new Request.CreateToken("operator", Role.ADMIN, "hash", 0));
    accept(new TenantRequest.SetTenantPassword(tenant, "hash", Expected.ANY));
    accept(edit("greedy0/t0", AttachmentKind.LIBRARY, AttachmentEdit.put("large", SMALL)));
    accept(edit("greedy0/t2", AttachmentKind.LIBRARY, AttachmentEdit.remove("large")));
    accept(new JobRequest.DropTable(table("greedy0/t4").id(), Origin.MANAGER));
  }

  @Test
  void aDroppedTableCountsUntilItsRecordIsGone() {
    tenant("acme");
    MetadataUse.Size empty = state.use().total();
    accept(creation("acme/shop"));
    accept(edit("acme/shop", AttachmentKind.LIBRARY, AttachmentEdit.put("large", LARGE)));
    long job = accept(new JobRequest.DropTable(table("acme/shop").id(), Origin.MANAGER));
    assertThat(state.use().ofTenant("acme").contentBytes()).isEqualTo(LARGE.size());
    accept(new Step.RemoveTable(job));
    accept(new Step.RemoveTable(job));
    assertThat(state.use().total()).isEqualTo(empty).isEqualTo(state.use().ofTenant("acme"));
  }

  @Test
  void theSmallestNodeLimitsTheBudget() {
    int node = (int) accept(
        new Request.RegisterNode(new NodeInfo(0, "host", 1, 2, 3, ""), "", "store", "1", 0));
    state.noteHeap(node, HEAP / 4);
    assertThat(state.budget().limitBytes()).isEqualTo(HEAP / 8);
    assertThat(fillWithLibraries("t").hint()).contains("smallest node");
    state.evolve(new Change.NodeGone(node));
    assertThat(state.budget().limitBytes()).isEqualTo(HEAP / 2);
  }

  @Test
  void unfinishedJobsAreBoundedButADropPasses() {
    tenant("acme");
    accept(creation("acme/shop"));
    int table = table("acme/shop").id();
    Origin origin = new Origin("acme/ci", "", "");
    assertThat(repeatUntilRefused(i -> new JobRequest.SetPassword(table, "hash" + i, origin)).message())
        .contains("128 unfinished jobs");
    accept(new JobRequest.DropTable(table, origin));
  }

  @Test
  void tablesThatAreDroppedWhileTheyAreCreatedLeaveNoExtraJobs() {
    for (int i = 0; i < 1100; i++) {
      accept(creation("shop"));
      accept(new Step.RemoveTable(accept(new JobRequest.DropTable(table("shop").id(), Origin.MANAGER))));
    }
    assertThat(state.jobs()).hasSize(1000);
  }

  @Test
  void aTenantWithManySessionsEvictsOnlyItsOwn() {
    tenant("quiet");
    int quiet = (int) accept(new Request.CreateToken("quiet/ci", Role.VIEWER, "hash", 0));
    accept(new AccessRequest.BeginLogin("quiet", "", "", quiet));
    for (int i = 0; i < 90; i++) {
      tenant("busy" + i);
      int token = (int) accept(new Request.CreateToken("busy" + i + "/ci", Role.VIEWER, "hash" + i, 0));
      IntStream.range(0, 20)
          .forEach(n -> accept(new AccessRequest.BeginLogin(token + "-" + n, "", "", token)));
    }
    assertThat(state.access().logins()).hasSize((int) state.budget().sessions());
    assertThat(state.access().login("quiet")).isNotNull();
  }

  @Test
  void largeAuditEntriesDoNotGrowTheLogBeyondItsBytes() {
    accept(creation("shop"));
    Request note = new Request.Note("accept-loss", "table shop", AuditRecord.DONE);
    IntStream.range(0, 5000).forEach(_ -> accept(new Request.Recorded(note, Request.Author.MANAGER)));
    for (int i = 0; i < 50; i++) {
      Bytes content = Bytes.of(new byte[i + 1]);
      TableRecord table = table("shop");
      accept(new Request.Recorded(new Request.ChangeAttachments(table.id(), AttachmentKind.USER,
          table.attachedVersion(AttachmentKind.USER), IntStream.range(0, AttachmentEdit.MAX_EDITS)
              .mapToObj(n -> AttachmentEdit.put("user" + n, content)).toList()),
          Request.Author.MANAGER));
      assertThat(state.access().auditBytes()).isBetween(HEAP / 17, HEAP / 16);
    }
    assertThat(state.access().audit(Long.MAX_VALUE)).first().extracting(AuditRecord::id).isEqualTo(5050L);
  }
}
