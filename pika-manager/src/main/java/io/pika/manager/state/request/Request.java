package io.pika.manager.state.request;

import io.pika.core.model.AttachmentEdit;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.BalancePolicy;
import io.pika.core.model.ComputeSize;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.Limits;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.RangeChange;
import io.pika.core.model.ReadConsistency;
import io.pika.core.model.Scaling;
import io.pika.core.model.Serverless.Activation;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Tenancy;
import io.pika.core.model.Tenant;
import io.pika.core.model.WalGroup;
import io.pika.core.net.Cidr;
import io.pika.manager.state.ComputePool;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.access.TenantBounds;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobPriority;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.job.Move;
import io.pika.manager.state.job.TaskState;
import io.pika.manager.state.table.ComputeClass;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.PreviousConfiguration;
import io.pika.manager.state.table.Replication;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Something that wants to change the state. */
public sealed interface Request {
  /** Revisions and regions. */
  sealed interface OfDeployment extends Request permits DeploymentRequest {}

  sealed interface OfIdentity extends Request permits IdentityRequest {}

  sealed interface OfCompute extends Request permits ComputeRequest {}

  /** From people: becomes a job. */
  sealed interface Order extends Request {
    Origin origin();
  }

  /** Creates an empty table. */
  sealed interface Creation extends Order {}

  /** What happens to a table that exists. */
  sealed interface TableOrder extends Order {
    int table();
  }

  /** From the planner: takes a job further. Refused without harm when the job is elsewhere by now. */
  sealed interface Step extends Request {
    long job();
  }

  /** @param passwordHash empty: open, for clients on loopback only */
  record CreateTable(String name, int slots, String passwordHash, CrossSlot crossSlot,
      Replication replication, Origin origin) implements Creation {
    /** A table with nothing special about it. */
    public CreateTable(String name, int slots, String passwordHash, Origin origin) {
      this(name, slots, passwordHash, CrossSlot.REFUSE, Replication.NONE, origin);
    }
  }

  /** @param suspendAfterMs 0: never */
  record CreateServerlessTable(String name, int slots, String passwordHash, CrossSlot crossSlot,
      long suspendAfterMs, long retentionMs, Backends backends, Origin origin, Scaling scaling,
      ReadConsistency readConsistency) implements Creation {
    /** With one writer, no readers and strong reads. */
    public CreateServerlessTable(String name, int slots, String passwordHash, CrossSlot crossSlot,
        long suspendAfterMs, long retentionMs, Backends backends, Origin origin) {
      this(name, slots, passwordHash, crossSlot, suspendAfterMs, retentionMs, backends, origin,
          Scaling.DEFAULT, ReadConsistency.STRONG);
    }

    public CreateServerlessTable with(Scaling size, ReadConsistency reads) {
      return new CreateServerlessTable(name, slots, passwordHash, crossSlot, suspendAfterMs, retentionMs,
          backends, origin, size, reads);
    }
  }

  /**
   * Creates a table that stays in state CREATING until the job's task has filled it, and is dropped if the task fails.
   *
   * @param inherited the table's limits, and the database number that it gets if that is free; the tenant follows from its name
   */
  record RestoreTable(JobKind kind, Creation table, Lineage lineage, Map<String, String> values,
      Origin origin,
      Tenancy inherited) implements Order {
    public RestoreTable(JobKind kind, Creation table, Lineage lineage, Map<String, String> values,
        Origin origin) {
      this(kind, table, lineage, values, origin, Tenancy.DEFAULT);
    }

    /** With more arguments for its task, and a time at which the table is dropped unless that is 0. */
    public RestoreTable with(Map<String, String> more, long expiresAtMs) {
      Map<String, String> all = new TreeMap<>(values);
      all.putAll(more);
      return new RestoreTable(kind, table, lineage.expiringAt(expiresAtMs), all, origin, inherited);
    }

    public RestoreTable withLimits(Limits limits) {
      return new RestoreTable(kind, table, lineage, values, origin,
          new Tenancy(inherited.tenant(), inherited.database(), limits));
    }
  }

  /** Starts a job that only runs a task. The table is -1 if it is not in this cluster. */
  record StartTask(JobKind kind, int table, String name, Map<String, String> values, Origin origin)
      implements
        Order {}

  /** From a running task. Ignored once its job has left the RUN step. */
  sealed interface OfTask extends Step {}

  record SaveTask(long job, TaskState task) implements OfTask {}

  /** Records what a table's restored data holds: its highest epoch, its key count and the time that it reaches. */
  record DataRestored(long job, long epoch, long keys, long atMs) implements OfTask {}

  record FinishTask(long job, TaskState task) implements OfTask {}

  record FailTask(long job, String error) implements OfTask {}

  /** The servers for a new serverless table, chosen from what nodes report. */
  sealed interface Backends {
    record Chosen(int walGroup, int storageNode) implements Backends {}

    record Missing(Refusal refusal) implements Backends {}
  }

  /** Changes a serverless table in one transaction, without a job. */
  sealed interface OfServerless extends Request {
    int table();
  }

  /**
   * Does nothing unless the table is suspended.
   *
   * @param shortage the cause to name if no node can take it
   */
  record WakeTable(int table, ComputePool pool, String shortage) implements OfServerless {}

  record SuspendTable(int table) implements OfServerless {}

  /** @param suspendAfterMs 0: never */
  record SetSuspendAfter(int table, long suspendAfterMs) implements OfServerless {}

  record SetRetention(int table, long retentionMs) implements OfServerless {}

  /** Ends all branching from before a time, for a storage server that cannot record that in a full object store. */
  record ExpireHistory(int table, long beforeMs) implements OfServerless {}

  /** Sets the bounds of a table's size, and clamps its desired size to them. */
  record SetScaling(int table, ComputeSize min, ComputeSize max) implements OfServerless {}

  /** Sets the desired size, clamped to the bounds. Does nothing unless the table is active. */
  record Resize(int table, ComputeSize desired, String reason) implements OfServerless {}

  /**
   * Asks to move an active table off a node. The planner does it once there is a successor.
   *
   * @param fromNode a writer or reader; 0: every writer
   * @param toNode the preferred successor; 0: any
   */
  record Relocate(int table, int fromNode, int toNode, String reason) implements OfServerless {}

  record SetReadConsistency(int table, ReadConsistency consistency) implements OfServerless {}

  /** The object store has the table's descriptor as of a topology version. */
  record DescriptorPublished(int table, long version) implements OfServerless {}

  /** Another storage server takes a table over. */
  record AssignStorage(int table, int node) implements Request {}

  /**
   * A compute node reports the state that its table has reached. Ignored unless the table is one step before it.
   */
  record AdvanceActivation(int table, long epoch, Activation reached) implements Request {}

  /**
   * Takes a range from the writer of an epoch. If the table is active it fails over, else it is suspended.
   *
   * @param error recorded if the table was still waking; may be empty
   */
  record EndActivation(int table, long epoch, ComputePool pool, String error) implements Request {}

  record ChangeLayout(int table, LayoutStep step) implements Request {}

  /** Removes a compute node that has no table. One with tables is removed with its last activation. */
  record RemoveCompute(int node) implements Request {}

  /** Creates a WAL group or changes its members. */
  record PutWalGroup(WalGroup group) implements Request {}

  /** Has a WAL group continue from one member's log, unless the group has changed. */
  record RecoverWalGroup(WalGroup group, int survivor) implements Request {}

  /** Suspends a table without waiting for its compute nodes. */
  record AbortActivation(int table) implements Request {}

  /**
   * Raises the feature level to the highest that this build supports.
   *
   * @param nodeLevels the highest level that each node process has reported
   * @param oldManagers running managers that do not support the new level
   */
  record FinalizeUpgrade(Map<Voter, Integer> nodeLevels, List<String> oldManagers) implements Request {
    public FinalizeUpgrade {
      nodeLevels = Map.copyOf(nodeLevels);
      oldManagers = List.copyOf(oldManagers);
    }
  }

  record DropTable(int table, Origin origin) implements TableOrder {}

  record RenameTable(int table, String newName, Origin origin) implements TableOrder {}

  record SetPassword(int table, String passwordHash, Origin origin) implements TableOrder {}

  record RemovePassword(int table, Origin origin) implements TableOrder {}

  record BlockTable(int table, Origin origin) implements TableOrder {}

  record UnblockTable(int table, Origin origin) implements TableOrder {}

  record SetCrossSlot(int table, CrossSlot crossSlot, Origin origin) implements TableOrder {}

  record SetReplication(int table, Replication replication, Origin origin) implements TableOrder {}

  /** Twice as many slots, while clients use the table. */
  record DoubleSlots(int table, Origin origin) implements TableOrder {}

  /** The table has one slot per range. */
  record CreateRangeTable(CreateTable table, KeyRanges ranges, Origin origin) implements Order {}

  record ChangeRanges(int table, RangeChange change, Origin origin) implements TableOrder {}

  record SetBalancing(int table, BalancePolicy policy, Origin origin) implements TableOrder {}

  /** Ignored if the table has changed since this version. */
  record AdvanceMerge(long job, long version, RangeChange.Phase next) implements Step {}

  /** Ends a merge or abandons a split, unless the table has changed since this version. */
  record EndRangeChange(long job, long version, String error) implements Step {}

  /**
   * Of what is attached to a table, all or nothing.
   *
   * @param expected the set's version that the edits were made for; anybody's change since is a conflict
   */
  record ChangeAttachments(int table, AttachmentKind kind, long expected,
      List<AttachmentEdit> edits) implements Request {
    public ChangeAttachments {
      edits = List.copyOf(edits);
    }
  }

  /** @param loss whether slots that the node leads may lose their data */
  record RemoveNode(int node, Loss loss, Origin origin) implements Order {}

  /** What a removal may cost. */
  enum Loss {
    REFUSED, ACCEPTED
  }

  /**
   * Slots get other nodes, while clients use them.
   *
   * @param kind MOVE_SLOTS or REBALANCE
   * @param subject what the job is about: a table, or 0
   * @param name of it, for people
   */
  record MoveSlots(JobKind kind, int subject, String name, List<Move> moves, Origin origin) implements Order {
    public MoveSlots {
      moves = List.copyOf(moves);
    }
  }

  /** A node gets nothing any more, and other nodes get what it has. */
  record DrainNode(int node, List<Move> moves, Origin origin) implements Order {
    public DrainNode {
      moves = List.copyOf(moves);
    }
  }

  /** The same, but one node gets all of it, and is in the cluster instead of that node then. */
  record ReplaceNode(int node, int successor, List<Move> moves, Origin origin) implements Order {
    public ReplaceNode {
      moves = List.copyOf(moves);
    }
  }

  /** The process of a node ends and is started again, while others lead what they have copies of. */
  record RestartNode(int node, Origin origin) implements Order {}

  /** A node may get something again. */
  record UndrainNode(int node) implements Request {}

  /** How a job that moves slots goes on. */
  record HoldJob(long job, Hold hold) implements Request {}

  record PrioritizeJob(long job, JobPriority priority) implements Request {}

  /** What an operator says to a job on its way. */
  enum Hold {
    PAUSE, RESUME, CANCEL
  }

  /**
   * A node's first word.
   *
   * @param info with id 0 for a node that has none yet
   * @param process when it was started: another number is another process; 0: it did not say
   */
  record RegisterNode(NodeInfo info, String clusterId, String storeId, String softwareVersion,
      long process, int minLevel, int maxLevel) implements Request {
    /** A node that supports the same feature levels as this build. */
    public RegisterNode(NodeInfo info, String clusterId, String storeId, String softwareVersion,
        long process) {
      this(info, clusterId, storeId, softwareVersion, process, FeatureLevel.MIN, FeatureLevel.MAX);
    }
  }

  /** The lease of a process is over, for sure: it leads no slots with several replicas by what was decided so far. */
  record Depose(int node, long process) implements Request {}

  /** @param elected ascending, of one table */
  record Elect(int table, List<Elected> elected) implements Request {
    public Elect {
      elected = List.copyOf(elected);
    }
  }

  /**
   * A leader for some slots of one range.
   *
   * @param voters whose answers it was chosen by, itself too
   */
  record Elected(int from, int to, long epoch, int leader, List<Voter> voters) {
    public Elected {
      voters = List.copyOf(voters);
    }
  }

  /** A process that has said its position. */
  record Voter(int node, long process) {}

  /**
   * The leader of slots has let go of them, and another replica has all that they had.
   *
   * @param epoch that the heir leads at
   */
  record HandOver(int table, List<SlotSpan> slots, long epoch, Voter leader, Voter heir) implements Request {
    public HandOver {
      slots = List.copyOf(slots);
    }
  }

  /** Neighbouring slots; both ends belong to them. */
  record SlotSpan(int from, int to) {}

  /** The leader of slots has let go of them, and nobody knows for whom: a leader is elected. */
  record Vacate(int table, List<SlotSpan> slots, long epoch, Voter leader) implements Request {
    public Vacate {
      slots = List.copyOf(slots);
    }
  }

  /** The next step for ranges of a raft table: a new leader, or progress in a move. */
  record ChangeRaftRanges(int table, List<Reshaped> changes) implements Request {}

  record FoundCluster(String clusterId, ComputeClass defaultCompute) implements Request {
    public FoundCluster(String clusterId) {
      this(clusterId, ComputeClass.DEDICATED);
    }
  }

  record CreateDefaultTable() implements Request {}

  record CreateToken(String name, Role role, String sha256, long expiresAtMs) implements Request {}

  record RevokeToken(int token) implements Request {}

  /** Changes a tenant, or the limits of a table. */
  sealed interface OfTenant extends Request {}

  /** The id in the settings is ignored. A recovery gives the original creation time; otherwise it is 0. A null class is the default. */
  record CreateTenant(Tenant settings, long createdAtMs, @Nullable ComputeClass compute) implements OfTenant {
    public CreateTenant(Tenant settings, long createdAtMs) {
      this(settings, createdAtMs, null);
    }
  }

  /** Changes the limits that are named as in {@link Limits#byName}. A null allow list or class stays as it is. */
  record UpdateTenant(int tenant, Map<String, Long> limits, @Nullable List<Cidr> allowList,
      @Nullable ComputeClass compute, @Nullable TenantBounds bounds, Expected expected) implements OfTenant {
    public UpdateTenant(int tenant, Map<String, Long> limits, @Nullable List<Cidr> allowList,
        @Nullable ComputeClass compute, Expected expected) {
      this(tenant, limits, allowList, compute, null, expected);
    }
  }

  /** An empty hash removes the password. */
  record SetTenantPassword(int tenant, String passwordHash, Expected expected) implements OfTenant {}

  /** Marks the tenant as deleting. If it has tables, their loss must be accepted. */
  record DeleteTenant(int tenant, Loss loss, Expected expected) implements OfTenant {}

  /** The next step of a deletion or an update that one transaction cannot hold. */
  record AdvanceTenant(int tenant) implements OfTenant {}

  /** Ends a deletion. Does nothing while the tenant owns a table, token or account. */
  record RemoveTenant(int tenant) implements OfTenant {}

  /** Answers with the id of the table that has this number, and creates it if there is none. */
  record CreateDatabase(int tenant, int database, Backends backends) implements OfTenant {}

  record SetTableLimits(int table, Map<String, Long> limits) implements OfTenant {}

  /** About people who log in. */
  sealed interface OfAccess extends Request {}

  /** @param passwordHash null: the one that it has */
  record PutAccount(String name, Role role, @Nullable String passwordHash,
      Expected expected) implements OfAccess {}

  /**
   * By somebody for themselves.
   *
   * @param hashBefore of the password that they gave as their present one
   * @param login the one that stays
   */
  record SetAccountPassword(String name, String hashBefore, String passwordHash,
      String login) implements OfAccess {}

  record RemoveAccount(String name, Expected expected) implements OfAccess {}

  /**
   * With an account or with a token; see {@code LoginRecord}.
   *
   * @param passwordHash that the password was compared with
   */
  record BeginLogin(String id, String account, String passwordHash, int token) implements OfAccess {}

  /** It is in use. */
  record KeepLogin(String id) implements OfAccess {}

  record EndLogin(String id) implements OfAccess {}

  /** All that there are of an account. */
  record EndLogins(String account) implements OfAccess {}

  /** Something that a person or a program asks for; the audit log tells of it if it changes anything. */
  record Recorded(Request request, Author author) implements Request {}

  /**
   * Refused when the table's settings are others by now.
   *
   * @param expected see {@code TableRecord.settingsVersion}
   */
  record IfSettings(int table, Expected expected, Request request) implements Request {}

  /**
   * Who asks.
   *
   * @param by the account, or "token" and its name; empty: nobody knows
   * @param from the address
   */
  record Author(String by, String from, int tenant) {
    /** The manager by itself. */
    public static final Author MANAGER = new Author("manager", "");

    /** An author who is not confined to a tenant. */
    public Author(String by, String from) {
      this(by, from, Tenant.DEFAULT_ID);
    }
  }

  /** What changes nothing here, and is to be known nevertheless. */
  record Note(String action, String subject, String outcome) implements Request {}

  /** Changes nothing. When it is answered, the state shows all of every earlier transaction. */
  record Barrier() implements Request {}

  /** Raises the key epoch; the first time, this turns encryption on. */
  record KeysChanged() implements Request {}

  record PlaceTable(long job, List<SlotRange> ranges) implements Step {
    public PlaceTable {
      ranges = List.copyOf(ranges);
    }
  }

  record MakeReady(long job) implements Step {}

  record RemoveTable(long job) implements Step {}

  record FinishJob(long job) implements Step {}

  /** @param moves at most a few dozen, so that they fit into one transaction */
  record ReplaceRanges(long job, List<Placed> moves, int cursor) implements Step {
    public ReplaceRanges {
      moves = List.copyOf(moves);
    }
  }

  /** New ranges of a table. @param before as the planner found them */
  record Placed(int table, List<SlotRange> before, List<SlotRange> ranges) {
    public Placed {
      before = List.copyOf(before);
      ranges = List.copyOf(ranges);
    }
  }

  record ForgetNode(long job) implements Step {}

  /** Other replicas for whole ranges, each as the planner found it. */
  record Reshape(long job, int table, List<Reshaped> changes) implements Step {
    public Reshape {
      changes = List.copyOf(changes);
    }
  }

  /** @param after the same slots and leader, with other replicas or learners */
  record Reshaped(SlotRange before, SlotRange after) {
    /** Whether all replicas stay that count or may have counted, and those that count go on counting. */
    public boolean takesNothingAway(List<PreviousConfiguration> earlier) {
      return PreviousConfiguration.counting(after).containsAll(PreviousConfiguration.counting(before))
          && before.learners().stream()
              .filter(node -> !after.replicas().contains(node))
              .noneMatch(node -> earlier.stream().anyMatch(each -> each.counting().contains(node)));
    }
  }

  /** All leaders go by the table as it was at a version, and enough followers have what was acknowledged before. */
  record SettleReplicas(long job, int table, long version) implements Step {}

  /** There are as many replicas as asked for. */
  record EndReshape(long job) implements Step {}

  /** A node that is removed has no replicas any more. */
  record EndEvacuation(long job) implements Step {}

  /** A node that was restarted is back, and has everything that it had. */
  record NodeIsBack(long job) implements Step {}

  /** The moves so far are over, and there are others to make. */
  record MoreMoves(long job, List<Move> moves) implements Step {
    public MoreMoves {
      moves = List.copyOf(moves);
    }
  }

  /**
   * Slots that are about to give half of their keys to new ones.
   *
   * @param range as the planner found it
   * @param process of its leader
   * @param lacking members of a raft group that have not made the new slots
   */
  record Cut(SlotRange range, long process, List<Integer> lacking) {}

  /** All replicas of these slots have their twins but for the last moments: nobody is served there until those are added. */
  record CloseSlots(long job, List<Cut> origins) implements Step {
    public CloseSlots {
      origins = List.copyOf(origins);
    }
  }

  /** All replicas of closed slots have their twins for good. */
  record AddSlots(long job, List<Cut> origins) implements Step {
    public AddSlots {
      origins = List.copyOf(origins);
    }
  }

  /** There are as many as asked for, or no more are wanted. */
  record EndDoubling(long job) implements Step {}

  /** @param leftOver what was not moved and why, in words for people; empty: all was */
  record EndMoves(long job, String leftOver) implements Step {}
}
