package io.pika.manager.metadatabackup;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Acks;
import io.pika.core.model.Attachment;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Limits;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenancy;
import io.pika.core.model.Tenant;
import io.pika.core.topology.AttachmentsChange;
import io.pika.core.topology.TopologyChange;
import io.pika.manager.metadata.export.TransferRefused;
import io.pika.manager.metadata.store.StateEntries;
import io.pika.manager.metadata.store.StateStore;
import io.pika.manager.rpc.TopologyCollector.Offer;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.access.TokenRecord;
import io.pika.manager.state.cluster.ClusterRecord;
import io.pika.manager.state.cluster.Counters;
import io.pika.manager.state.cluster.Eras;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.rules.Decider;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CatchUpTest {
  private static final long ERA = 1000;
  private static final long LATER_ERA = 2000;
  private static final long BACKUP_VERSION = 10;
  private static final long VERSION = 20;
  private static final List<Offer> OFFERS = List.of(offer(1, LATER_ERA, VERSION), offer(2, ERA, 12));
  private static final ClusterConfig CONFIG = new ClusterConfig(FeatureLevel.MAX, List.of());

  private final StateEntries backup = new StateEntries(List.of());

  CatchUpTest() {
    backup.apply(
        new Change.ClusterPut(new ClusterRecord("c", 1, true, new Eras(List.of(new Eras.Era(ERA, 0, 1))))));
    backup.apply(new Change.ConfigPut(CONFIG));
    backup.apply(new Change.CountersPut(new Counters(BACKUP_VERSION, 3, 2, 5, 2, 1, 2, 1)));
    backup.apply(new Change.NodePut(new NodeRecord(node(1), "store-1", "", 1, false, false, 7, 1, 1)));
    backup.apply(new Change.TablePut(record(1, "dropped-since", TableState.READY)));
    backup.apply(new Change.TablePut(record(2, "ready-since", TableState.CREATING)));
    backup.apply(new Change.JobPut(
        JobRecord.begun(4, JobKind.RESTORE_BACKUP, 2, "ready-since", 9, JobRecord.Origin.MANAGER, 1)));
    backup.apply(new Change.TenantPut(TenantRecord.created(tenant(1), 1, 1)));
    backup.apply(new Change.TokenPut(new TokenRecord(1, "acme/ci", Role.ADMIN, "hash", 1, 0)));
  }

  @Test
  void tableOfAfterTheBackupIsKeptAndWakesAboveItsLastEpoch() throws Exception {
    Serverless active = new Serverless(1, new Serverless.Storage(1, 3, "c/t/"), 0,
        Serverless.Activation.of(Serverless.Phase.ACTIVE, 5));
    Table table = new Table(7, "acme/db0", 1, TableState.READY, false, "", CrossSlot.ATOMIC, Acks.NONE,
        List.of(new SlotRange(0, 0, 40, 9, List.of(9))), 0, active, new Tenancy(1, 16, Limits.NONE));
    Attachment user = new Attachment("ann", 15, Bytes.of("rules"));
    AttachmentKind kind = AttachmentKind.USER;

    ClusterState state = restore(OFFERS, List.of(table), tenant(1),
        List.of(new AttachmentsChange(7, kind, 15, List.of(user), List.of())));

    TableRecord restored = requireNonNull(state.table("acme/db0"));
    assertThat(restored.asServerless().phase()).isEqualTo(Serverless.Phase.SUSPENDED);
    assertThat(restored.asServerless().storage()).isEqualTo(active.storage());
    assertThat(restored.epoch()).isGreaterThan(41);
    assertThat(restored.needsDescriptor()).isTrue();
    assertThat(restored.attachedVersion(kind)).isEqualTo(15);
    assertThat(state.attachments().values()).containsExactly(user);
    assertThat(state.tables().keySet()).containsExactly(7);
    assertThat(requireNonNull(state.tenant("acme")).sequences().nextDatabase()).isEqualTo(17);
    assertThat(state.tokensOf("acme")).hasSize(1);
  }

  @Test
  void noIdThatTheLostVersionsCouldHaveTakenReturns() throws Exception {
    Counters counters = restore(OFFERS, List.of()).counters();

    long possible = (VERSION - BACKUP_VERSION) * StateStore.MAX_CHANGES;
    assertThat(
        List.of(counters.nextTable(), counters.nextNode(), counters.nextTenant(), counters.nextRaftGroup()))
        .allMatch(next -> next > possible + 3);
  }

  @Test
  void nodesAreRecognizedUnlessTheyKnowMore() throws Exception {
    ClusterState state = restore(OFFERS, List.of());

    Eras eras = state.cluster().eras();
    assertThat(OFFERS).noneMatch(offer -> eras.haveLost(offer.era(), offer.version(), state.counters()));
    assertThat(eras.haveLost(LATER_ERA, VERSION + 1, state.counters())).isTrue();
    assertThat(register(state, 2, "store-2")).isInstanceOf(Decision.Accepted.class);
    assertThat(register(state, 2, "a copy")).isInstanceOf(Decision.Rejected.class);
    assertThat(register(state, 3, "absent during the restore")).isInstanceOf(Decision.Accepted.class);
  }

  @Test
  void jobsFollowTheTablesAndNotTheBackup() throws Exception {
    Table splitting = record(5, "splitting", TableState.READY).withComing(1, 1).table();
    ClusterState state = restore(OFFERS, List.of(record(2, "ready-since", TableState.READY).table(),
        record(3, "half-made", TableState.CREATING).table(),
        record(4, "half-dropped", TableState.DROPPING).table(),
        splitting));

    assertThat(requireNonNull(state.job(4)).status()).isEqualTo(JobStatus.FAILED);
    assertThat(requireNonNull(state.table(2)).state()).isEqualTo(TableState.READY);
    assertThat(requireNonNull(state.table(3)).state()).isEqualTo(TableState.DROPPING);
    assertThat(state.runningJobs()).map(job -> job.kind() + " " + job.subject())
        .containsExactlyInAnyOrder("DROP_TABLE 3", "DROP_TABLE 4", "DOUBLE_SLOTS 5");
  }

  @Test
  void replicatedTableKeepsItsLeaderAndReplicas() throws Exception {
    List<SlotRange> ranges = List.of(new SlotRange(0, 0, 6, 2, List.of(1, 2, 3), List.of(), 18));
    Table table = new Table(1, "copies", 1, TableState.READY, false, "", CrossSlot.REFUSE, Acks.NONE, ranges);

    TableRecord restored = requireNonNull(restore(OFFERS, List.of(table)).table(1));

    assertThat(restored.table()).isEqualTo(table);
    assertThat(restored.replication().replicas()).isEqualTo(3);
  }

  @Test
  void tokensOfADeletedTenantDoNotPassToItsNamesake() throws Exception {
    ClusterState state = restore(OFFERS, List.of(), tenant(2), List.of());

    assertThat(requireNonNull(state.tenant("acme")).id()).isEqualTo(2);
    assertThat(state.tokens()).isEmpty();
  }

  @Test
  void anotherClusterAndAForkedHistoryAreRefused() {
    assertThatThrownBy(() -> restore(List.of(new Offer("other", 1, "store-1", ERA, VERSION)), List.of()))
        .hasMessageContaining("belong to cluster other");
    assertThatThrownBy(() -> restore(List.of(offer(1, ERA, VERSION), offer(2, LATER_ERA, 12)), List.of()))
        .hasMessageContaining("node 2").hasMessageContaining("old copy");
  }

  private ClusterState restore(List<Offer> offers, List<Table> tables) throws TransferRefused {
    return restore(offers, tables, tenant(1), List.of());
  }

  /** Returns what a manager would load. */
  private ClusterState restore(List<Offer> offers, List<Table> tables, Tenant tenant,
      List<AttachmentsChange> attachments) throws TransferRefused {
    TopologyChange topology = new TopologyChange(VERSION, LATER_ERA, true, List.of(node(1), node(2), node(3)),
        tables, List.of(), List.of(), attachments, CONFIG, List.of(tenant), List.of());
    new CatchUp(backup, 1500, topology, offers, 3000).run();
    return new StateEntries(backup.entries()).state();
  }

  private static Decision register(ClusterState state, int node, String store) {
    return Decider.decide(state, new Request.RegisterNode(node(node), "c", store, "", 8), 3000);
  }

  private static Offer offer(int node, long era, long version) {
    return new Offer("c", node, "store-" + node, era, version);
  }

  private static NodeInfo node(int id) {
    return new NodeInfo(id, "127.0.0.1", 9000 + id, 9100 + id, 9200 + id, "");
  }

  private static Tenant tenant(int id) {
    return new Tenant(id, "acme", "hash", Limits.NONE, List.of());
  }

  private static TableRecord record(int id, String name, TableState state) {
    return new TableRecord(id, name, 1, state, false, "", CrossSlot.REFUSE, Replication.NONE,
        List.of(new SlotRange(0, 0, 1, 1, List.of(1))), 1, 1, Map.of(), List.of());
  }
}
