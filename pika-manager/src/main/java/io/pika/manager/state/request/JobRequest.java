package io.pika.manager.state.request;

import io.pika.core.model.BalancePolicy;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.Limits;
import io.pika.core.model.RangeChange;
import io.pika.core.model.ReadConsistency;
import io.pika.core.model.Scaling;
import io.pika.core.model.Tenancy;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.job.Move;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.Replication;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** From people: becomes a job. */
public sealed interface JobRequest extends Request {
  Origin origin();

  /** Creates an empty table. */
  sealed interface Creation extends JobRequest {}

  /** What happens to a table that exists. */
  sealed interface TableOrder extends JobRequest {
    int table();
  }

  /**
   * Creates a classic table.
   *
   * @param passwordHash empty: open, for clients on loopback only
   */
  record CreateTable(String name, int slots, String passwordHash, CrossSlot crossSlot,
      Replication replication, Origin origin) implements Creation {
    /** A table with nothing special about it. */
    public CreateTable(String name, int slots, String passwordHash, Origin origin) {
      this(name, slots, passwordHash, CrossSlot.REFUSE, Replication.NONE, origin);
    }
  }

  /**
   * Creates a serverless table.
   *
   * @param suspendAfterMs 0: never
   */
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
      Tenancy inherited) implements JobRequest {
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
        JobRequest {}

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
  record CreateRangeTable(CreateTable table, KeyRanges ranges, Origin origin) implements JobRequest {}

  record ChangeRanges(int table, RangeChange change, Origin origin) implements TableOrder {}

  record SetBalancing(int table, BalancePolicy policy, Origin origin) implements TableOrder {}

  /**
   * Removes a node from the cluster.
   *
   * @param loss whether slots that the node leads may lose their data
   */
  record RemoveNode(int node, Loss loss, Origin origin) implements JobRequest {}

  /**
   * Slots get other nodes, while clients use them.
   *
   * @param kind MOVE_SLOTS or REBALANCE
   * @param subject what the job is about: a table, or 0
   * @param name of it, for people
   */
  record MoveSlots(JobKind kind, int subject, String name, List<Move> moves,
      Origin origin) implements JobRequest {
    public MoveSlots {
      moves = List.copyOf(moves);
    }
  }

  /** A node gets nothing any more, and other nodes get what it has. */
  record DrainNode(int node, List<Move> moves, Origin origin) implements JobRequest {
    public DrainNode {
      moves = List.copyOf(moves);
    }
  }

  /** The same, but one node gets all of it, and is in the cluster instead of that node then. */
  record ReplaceNode(int node, int successor, List<Move> moves, Origin origin) implements JobRequest {
    public ReplaceNode {
      moves = List.copyOf(moves);
    }
  }

  /** The process of a node ends and is started again, while others lead what they have copies of. */
  record RestartNode(int node, Origin origin) implements JobRequest {}
}
