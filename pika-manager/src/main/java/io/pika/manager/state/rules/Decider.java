package io.pika.manager.state.rules;

import io.pika.core.model.ClusterConfig;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeRole;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenancy;
import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.access.TokenRecord;
import io.pika.manager.state.cluster.ClusterRecord;
import io.pika.manager.state.cluster.Counters;
import io.pika.manager.state.cluster.Eras;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.AccessRequest;
import io.pika.manager.state.request.ComputeRequest;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.DeploymentRequest;
import io.pika.manager.state.request.Expected;
import io.pika.manager.state.request.IdentityRequest;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.LeadershipRequest;
import io.pika.manager.state.request.PlacementRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.request.TenantRequest;
import io.pika.manager.state.table.Names;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableRecord;
import io.pika.manager.state.text.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Says what a request changes, or why it is refused. Pure: looks at the view and the time it is given. */
public final class Decider {
  private static final int DEFAULT_TABLE_SLOTS = 64;
  private static final int MAX_TOKENS = 1000;

  private Decider() {}

  public static Decision decide(StateView state, Request request, long nowMs) {
    return switch (request) {
      case JobRequest order -> decideOrder(state, order, nowMs);
      case Step step -> JobSteps.decide(state, step, nowMs);
      case Request.RegisterNode register -> Registration.decide(state, register, nowMs);
      case ServerlessRequest change -> ServerlessTables.change(state, change);
      case PlacementRequest.ChangeLayout change -> Layouts.decide(state, change);
      case PlacementRequest.AssignStorage assign -> ServerlessTables.assignStorage(state, assign);
      case PlacementRequest.AdvanceActivation advance -> Activations.advance(state, advance);
      case PlacementRequest.EndActivation end -> Activations.end(state, end);
      case PlacementRequest.RemoveCompute remove -> Activations.removeCompute(state, remove);
      case PlacementRequest.PutWalGroup put -> WalGroups.put(state, put.group());
      case PlacementRequest.RecoverWalGroup recover -> WalGroups.recover(state, recover);
      case PlacementRequest.AbortActivation abort -> WalGroups.abortActivation(state, abort);
      case Request.KeysChanged _ ->
        new Decision.Accepted(List.of(new Change.ConfigPut(state.config().withNextKeyEpoch())), 0);
      case DeploymentRequest change -> new DeploymentChanges(state).decide(change);
      case ComputeRequest change -> ComputeChanges.decide(state, change, nowMs);
      case IdentityRequest change -> IdentityChanges.decide(state, change);
      case Request.FinalizeUpgrade upgrade -> FeatureLevels.finalizeUpgrade(state, upgrade);
      case LeadershipRequest.Depose depose -> Elections.depose(state, depose);
      case LeadershipRequest.Elect elect -> Elections.elect(state, elect);
      case LeadershipRequest.HandOver handOver -> LeadershipTransfers.decide(state, handOver);
      case LeadershipRequest.Vacate vacate -> LeadershipTransfers.vacate(state, vacate);
      case LeadershipRequest.ChangeRaftRanges change -> RaftTables.change(state, change);
      case Request.PrioritizeJob choice -> Moving.prioritize(state, choice);
      case Request.HoldJob hold -> Moving.hold(state, hold, nowMs);
      case Request.UndrainNode undrain -> Moving.undrain(state, undrain);
      case Request.FoundCluster found -> found(state, found, nowMs);
      case Request.CreateDefaultTable create -> createDefault(state, nowMs);
      case Request.CreateToken create -> MemoryAdmission.ofTenant(state, TenantNames.tenantOf(create.name()),
          createToken(state, create, nowMs));
      case Request.RevokeToken revoke -> revokeToken(state, revoke);
      case Request.IfSettings on -> {
        TableRecord table = state.table(on.table());
        yield table != null && !on.expected().allows(table.settingsVersion())
            ? rejected(Expected.changed("the table " + table.name()))
            : decide(state, on.request(), nowMs);
      }
      case Request.Recorded recorded -> Audit.decide(state, recorded, nowMs);
      case Request.Note note -> new Decision.Accepted(List.of(), 0);
      case Request.Barrier _ -> new Decision.Accepted(List.of(), 0);
      case TenantRequest about -> Tenants.decide(state, about, nowMs);
      case AccessRequest about -> AccessChanges.decide(state, about, nowMs);
      case Request.ChangeAttachments change -> AttachmentChanges.decide(state, change);
    };
  }

  /** The same key again gives the job it gave before. */
  private static Decision decideOrder(StateView state, JobRequest order, long nowMs) {
    Origin origin = order.origin();
    JobRecord known = origin.requestId().isEmpty() ? null : state.jobOfRequest(origin.requestId());
    if (known != null) {
      return known.origin().fingerprint().equals(origin.fingerprint())
          ? new Decision.Accepted(List.of(), known.id())
          : rejected(Refusal.conflict("idempotency_key_reused",
              "this Idempotency-Key was used for another request (job " + known.id() + ")",
              "use a new key for each new request"));
    }
    Refusal busy = Tenants.taskRefusal(state, order);
    if (busy != null) {
      return rejected(busy);
    }
    return switch (order) {
      case JobRequest.CreateTable create ->
        TenantTables.admit(state, create(state, create, nowMs), Tenancy.DEFAULT);
      case JobRequest.CreateServerlessTable create ->
        TenantTables.admit(state, ServerlessTables.create(state, create, nowMs), Tenancy.DEFAULT);
      case JobRequest.CreateRangeTable create ->
        TenantTables.admit(state, RangeTables.create(state, create, nowMs), Tenancy.DEFAULT);
      case JobRequest.RestoreTable restore ->
        TenantTables.admit(state, TaskJobs.restore(state, restore, nowMs), restore.inherited());
      case JobRequest.StartTask start -> TaskJobs.start(state, start, nowMs);
      case JobRequest.TableOrder table -> changeTable(state, table, nowMs);
      case JobRequest.RemoveNode remove -> removeNode(state, remove, nowMs);
      case JobRequest.MoveSlots move -> Moving.order(state, move, nowMs);
      case JobRequest.DrainNode drain -> Moving.drain(state, drain, nowMs);
      case JobRequest.ReplaceNode replace -> Moving.replace(state, replace, nowMs);
      case JobRequest.RestartNode restart -> Restarts.order(state, restart, nowMs);
    };
  }

  private static Decision create(StateView state, JobRequest.CreateTable create, long nowMs) {
    return Names.isQualifiedName(create.name()) && Integer.bitCount(create.slots()) != 1
        ? rejected(invalidSlots(create.slots()))
        : createWithAnySlotCount(state, create, nowMs);
  }

  private static Refusal invalidSlots(int slots) {
    return Refusal.invalid("invalid_slots", "invalid number of slots: " + slots,
        "use a power of two from 1 to " + Table.MAX_SLOTS);
  }

  /** A restored table has the slot count of its source, which is no power of two after a cancelled split. */
  static Decision createWithAnySlotCount(StateView state, JobRequest.CreateTable create, long nowMs) {
    if (!Names.isQualifiedName(create.name())) {
      return rejected(invalidName(create.name()));
    }
    if (create.slots() < 1 || create.slots() > Table.MAX_SLOTS) {
      return rejected(invalidSlots(create.slots()));
    }
    Refusal tooNew = FeatureLevels.refusal(state, create.crossSlot());
    if (tooNew != null) {
      return rejected(tooNew);
    }
    Refusal impossible = refusal(state, create.replication());
    if (impossible != null) {
      return rejected(impossible);
    }
    if (!state.nodes().isEmpty() && state.nodes().stream().noneMatch(node -> node.has(NodeRole.DATA))) {
      return rejected(Refusal.conflict("no_data_nodes", "a classic table needs a node with the data role",
          "start one, or create the table with --serverless"));
    }
    if (state.table(create.name()) != null) {
      return rejected(nameTaken(create.name()));
    }
    boolean isDefault = create.name().equals(Names.DEFAULT_TABLE);
    if (isDefault && state.table(0) != null) {
      return rejected(Refusal.conflict("table_dropping", "the table default is still being dropped",
          "wait until its job is done"));
    }
    return accept(state, isDefault ? 0 : state.counters().nextTable(), create, nowMs);
  }

  static @Nullable Refusal refusal(StateView state, Replication wanted) {
    Refusal ofRaft = wanted.isRaft() ? RaftTables.refusal(state, wanted) : null;
    if (ofRaft != null) {
      return ofRaft;
    }
    int replicas = wanted.replicas();
    if (replicas < 1 || replicas > Replication.MAX_REPLICAS) {
      return Refusal.invalid("invalid_replicas", "invalid number of replicas: " + replicas,
          "use 1 to " + Replication.MAX_REPLICAS);
    }
    if (wanted.acks().followers() >= replicas) {
      return Refusal.invalid("invalid_acks", "acks " + wanted.acks().followers() + " needs at least "
          + (wanted.acks().followers() + 1) + " replicas, not " + replicas, "lower acks, or add replicas");
    }
    long nodes = state.nodes().stream().filter(NodeRecord::takesSlots).count();
    return replicas == 1 || replicas <= nodes
        ? null
        : Refusal.conflict("too_few_nodes",
            replicas + " replicas need " + replicas + " nodes; the cluster has " + nodes,
            "start more nodes first, or ask for fewer replicas");
  }

  private static Decision.Accepted accept(StateView state, int id, JobRequest.CreateTable create,
      long nowMs) {
    long version = state.nextVersion();
    long jobId = state.counters().nextJob();
    TableRecord table = new TableRecord(id, create.name(), create.slots(), TableState.CREATING, false,
        create.passwordHash(), create.crossSlot(), create.replication(), List.of(), nowMs, version,
        Map.of(), List.of());
    JobRecord job = JobRecord.begun(jobId, JobKind.CREATE_TABLE, id, create.name(), version, create.origin(),
        nowMs);
    Counters counters = state.counters().jobTaken();
    return new Decision.Accepted(
        List.of(new Change.CountersPut(id == 0 ? counters : counters.tableTaken()),
            new Change.TablePut(table),
            new Change.JobPut(job)),
        jobId);
  }

  /** Once in the life of a cluster; somebody who dropped the table does not want it back. */
  private static Decision createDefault(StateView state, long nowMs) {
    if (state.cluster().defaultTableMade()) {
      return new Decision.Accepted(List.of(), 0);
    }
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.ClusterPut(state.cluster().withDefaultTable()));
    if (state.table(0) == null && state.table(Names.DEFAULT_TABLE) == null) {
      changes.addAll(accept(state, 0,
          new JobRequest.CreateTable(Names.DEFAULT_TABLE, DEFAULT_TABLE_SLOTS, "",
              CrossSlot.defaultAt(state.config().featureLevel()), Replication.NONE, Origin.MANAGER),
          nowMs)
          .changes());
    }
    return new Decision.Accepted(changes, 0);
  }

  private static Decision changeTable(StateView state, JobRequest.TableOrder order, long nowMs) {
    TableRecord table = state.table(order.table());
    if (table == null || table.state() == TableState.DROPPING) {
      return rejected(Refusal.notFound("table_not_found", "there is no table with id " + order.table(), ""));
    }
    if (table.isServerless()
        && (order instanceof JobRequest.SetReplication || order instanceof JobRequest.DoubleSlots)) {
      return rejected(ServerlessTables.classicOnly(table));
    }
    long version = state.nextVersion();
    return switch (order) {
      case JobRequest.DropTable drop -> drop(state, table, drop, nowMs);
      case JobRequest.RenameTable rename -> rename(state, table, rename, nowMs);
      case JobRequest.SetPassword set -> changed(state, JobKind.SET_PASSWORD,
          table.withPasswordHash(set.passwordHash(), version), set.origin(), nowMs);
      case JobRequest.RemovePassword remove -> changed(state, JobKind.REMOVE_PASSWORD,
          table.withPasswordHash("", version), remove.origin(), nowMs);
      case JobRequest.BlockTable block ->
        changed(state, JobKind.BLOCK_TABLE, table.withBlocked(true, version),
            block.origin(), nowMs);
      case JobRequest.UnblockTable unblock -> changed(state, JobKind.UNBLOCK_TABLE,
          table.withBlocked(false, version), unblock.origin(), nowMs);
      case JobRequest.SetReplication set -> Reshaping.order(state, table, set, nowMs);
      case JobRequest.DoubleSlots twice -> SlotSplits.order(state, table, twice, nowMs);
      case JobRequest.ChangeRanges change -> RangeTables.order(state, table, change, nowMs);
      case JobRequest.SetBalancing set -> RangeTables.setPolicy(state, table, set, nowMs);
      case JobRequest.SetCrossSlot set -> setCrossSlot(state, table, set, nowMs);
    };
  }

  private static Decision setCrossSlot(StateView state, TableRecord table, JobRequest.SetCrossSlot set,
      long nowMs) {
    Refusal refusal = set.crossSlot() == CrossSlot.SERVE && table.keyRanges() != null
        ? RangeTables.noCrossSlot()
        : FeatureLevels.refusal(state, set.crossSlot());
    return refusal != null
        ? rejected(refusal)
        : changed(state, JobKind.SET_CROSS_SLOT, table.withCrossSlot(set.crossSlot(), state.nextVersion()),
            set.origin(), nowMs);
  }

  private static Decision rename(StateView state, TableRecord table, JobRequest.RenameTable rename,
      long nowMs) {
    String name = rename.newName();
    JobRecord creating = state.lifeJob(table.id());
    if (creating != null && Exchanges.isExchange(creating) && table.state() == TableState.CREATING) {
      return rejected(Refusal.conflict("table_not_ready", "table " + table.name() + " is being restored",
          "wait until its job is done"));
    }
    if (!Names.isQualifiedName(name)) {
      return rejected(invalidName(name));
    }
    if (table.id() == 0 || name.equals(Names.DEFAULT_TABLE)) {
      return rejected(
          Refusal.conflict("default_table", "the table default cannot be renamed, and its name is reserved",
              "it is database 0, which clients use until they select a table"));
    }
    Refusal ofTenant = TenantTables.renameRefusal(state, table, name);
    if (ofTenant != null) {
      return rejected(ofTenant);
    }
    TableRecord other = state.table(name);
    if (other != null && other.id() != table.id()) {
      return rejected(nameTaken(name));
    }
    return changed(state, JobKind.RENAME_TABLE, table.withName(name, state.nextVersion()), rename.origin(),
        nowMs);
  }

  static Decision changed(StateView state, JobKind kind, TableRecord after, Origin origin,
      long nowMs) {
    // No node knows of a table that is not placed: there is nothing to wait for.
    long version = after.isPlaced() ? state.nextVersion() : 0;
    JobRecord job = JobRecord.begun(state.counters().nextJob(), kind, after.id(), after.name(),
        version, origin, nowMs);
    return new Decision.Accepted(List.of(new Change.CountersPut(state.counters().jobTaken()),
        new Change.TablePut(after), new Change.JobPut(job)), job.id());
  }

  /**
   * A job that is still creating the table ends here; it has done what it was for if the table is ready, and only some
   * node was not told yet. A table that no node knows of is gone at once.
   */
  static Decision.Accepted drop(StateView state, TableRecord table, JobRequest.DropTable drop, long nowMs) {
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.CountersPut(state.counters().jobTaken()));
    JobRecord creating = state.lifeJob(table.id());
    if (creating != null) {
      changes.add(new Change.JobPut(table.state() == TableState.CREATING
          ? creating.failed("the table was dropped before it was ready", nowMs)
          : creating.done(nowMs)));
    }
    for (JobKind kind : List.of(JobKind.SET_REPLICATION, JobKind.DOUBLE_SLOTS, JobKind.SPLIT_RANGE,
        JobKind.MERGE_RANGES)) {
      JobRecord changing = state.runningJob(table.id(), kind);
      if (changing != null) {
        changes.add(new Change.JobPut(changing.failed("the table was dropped", nowMs)));
      }
    }
    JobRecord job = JobRecord.begun(state.counters().nextJob(), JobKind.DROP_TABLE, table.id(), table.name(),
        state.nextVersion(), drop.origin(), nowMs);
    if (table.isPlaced()) {
      TableRecord dropping = table.withState(TableState.DROPPING, state.nextVersion());
      changes.addAll(table.computeNode() == SlotRange.NO_LEADER
          ? List.of(new Change.TablePut(dropping))
          : Activations.abort(state, dropping, ""));
      changes.addAll(ReplacedStates.unlink(state, table));
      changes.add(new Change.JobPut(job));
    } else {
      changes.add(new Change.TableGone(table.id()));
      changes.addAll(JobSteps.over(state, job.done(nowMs)));
    }
    return new Decision.Accepted(changes, job.id());
  }

  private static Decision removeNode(StateView state, JobRequest.RemoveNode remove, long nowMs) {
    NodeRecord node = state.node(remove.node());
    if (node == null) {
      return rejected(Refusal.notFound("node_not_found", "there is no node " + remove.node(), ""));
    }
    if (node.leaving()) {
      return rejected(Refusal.conflict("node_leaving", "node " + node.id() + " is already being removed",
          "see its job"));
    }
    Refusal ofRaft = RaftTables.removalRefusal(state, node.id());
    if (ofRaft != null) {
      return rejected(ofRaft);
    }
    long slots = state.slotsLed(node.id());
    if (slots > 0 && remove.loss() == Request.Loss.REFUSED) {
      return rejected(Refusal.conflict("node_leads_slots", "node " + node.id() + " leads "
          + Plural.of(slots, "slot") + "; removing it would lose data",
          "restart the node, or wait a few seconds for its followers to take over; if its disk is "
              + "permanently lost, "
              + "remove it with force (--accept-loss): slots with no other replica are recreated empty"));
    }
    long last = Elections.slotsKeptOnlyBy(state, node.id());
    if (last > 0 && remove.loss() == Request.Loss.REFUSED) {
      return rejected(Refusal.conflict("node_has_last_copy", "node " + node.id() + " has the last replica of "
          + Plural.of(last, "slot"),
          "restart it; if its disk is permanently lost, remove it with force (--accept-loss)"));
    }
    JobRecord job = JobRecord.begun(state.counters().nextJob(), JobKind.REMOVE_NODE, node.id(),
        node.info().host() + ":" + node.info().clientPort(), state.nextVersion(), remove.origin(), nowMs);
    return new Decision.Accepted(List.of(new Change.CountersPut(state.counters().jobTaken()),
        new Change.NodePut(node.asLeaving()), new Change.JobPut(job)), job.id());
  }

  private static Decision found(StateView state, Request.FoundCluster found, long nowMs) {
    if (!state.cluster().clusterId().isEmpty()) {
      return new Decision.Accepted(List.of(), 0);
    }
    return new Decision.Accepted(
        List.of(
            new Change.ClusterPut(
                new ClusterRecord(found.clusterId(), nowMs, false, Eras.NONE).with(found.defaultCompute())),
            new Change.ConfigPut(new ClusterConfig(FeatureLevel.MAX, List.of()))),
        0);
  }

  private static Decision createToken(StateView state, Request.CreateToken create, long nowMs) {
    if (!Names.isQualifiedName(create.name())) {
      return rejected(Refusal.invalid("invalid_name", "invalid token name", Names.RULE));
    }
    if (create.expiresAtMs() != 0 && create.expiresAtMs() <= nowMs) {
      return rejected(Refusal.invalid("invalid_expiry", "the token's expiry is in the past", ""));
    }
    int tokens = state.tokensOf(TenantNames.tenantOf(create.name())).size();
    Refusal ofTenant = Tenants.credentialRefusal(state, create.name(), "tokens", tokens);
    if (ofTenant != null) {
      return rejected(ofTenant);
    }
    if (tokens >= MAX_TOKENS) {
      return rejected(new Refusal(Refusal.Kind.UNAVAILABLE, "too_many_tokens",
          "the limit of " + MAX_TOKENS + " tokens is reached", "revoke unused tokens"));
    }
    int id = state.counters().nextToken();
    TokenRecord token = new TokenRecord(id, create.name(), create.role(), create.sha256(), nowMs,
        create.expiresAtMs());
    return new Decision.Accepted(
        List.of(new Change.CountersPut(state.counters().tokenTaken()), new Change.TokenPut(token)), id);
  }

  /** An administrator that never expires stays, else nobody could make tokens any more. */
  private static Decision revokeToken(StateView state, Request.RevokeToken revoke) {
    if (state.token(revoke.token()) == null) {
      return rejected(Refusal.notFound("token_not_found", "there is no token " + revoke.token(), ""));
    }
    boolean anotherStays = state.tokensOf(Tenant.DEFAULT.name()).stream()
        .anyMatch(token -> token.id() != revoke.token()
            && token.role() == Role.ADMIN && token.expiresAtMs() == 0);
    if (!anotherStays) {
      return rejected(
          Refusal.conflict("last_admin", "this is the last admin token that never expires",
              "create another one first"));
    }
    List<Change> changes = new ArrayList<>(List.of(new Change.TokenGone(revoke.token())));
    changes.addAll(AccessChanges.loggedOut(state, login -> login.token() == revoke.token()));
    return new Decision.Accepted(changes, revoke.token());
  }

  static Refusal invalidName(String name) {
    String hint = name.chars().allMatch(Character::isDigit)
        ? Names.RULE + "; SELECT would read a number as a database index"
        : Names.RULE;
    return Refusal.invalid("invalid_name", "invalid table name", hint);
  }

  static Refusal nameTaken(String name) {
    return Refusal.conflict("table_exists", "table " + name + " already exists", "");
  }

  private static Decision rejected(Refusal refusal) {
    return new Decision.Rejected(refusal);
  }
}
