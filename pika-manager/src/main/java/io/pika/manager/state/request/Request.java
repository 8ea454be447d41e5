package io.pika.manager.state.request;

import io.pika.core.model.AttachmentEdit;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.Tenant;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.job.JobPriority;
import io.pika.manager.state.table.ComputeClass;
import java.util.List;
import java.util.Map;

/** Something that wants to change the state. Each subject has a subtype; the records here concern the whole cluster, or wrap another request. */
public sealed interface Request permits JobRequest, Step, ServerlessRequest, TenantRequest, AccessRequest,
    PlacementRequest, LeadershipRequest, DeploymentRequest, IdentityRequest, ComputeRequest,
    Request.FinalizeUpgrade, Request.ChangeAttachments, Request.UndrainNode, Request.HoldJob,
    Request.PrioritizeJob, Request.RegisterNode, Request.FoundCluster, Request.CreateDefaultTable,
    Request.CreateToken, Request.RevokeToken, Request.Recorded, Request.IfSettings, Request.Note,
    Request.Barrier, Request.KeysChanged {
  /** The servers for a new serverless table, chosen from what nodes report. */
  sealed interface Backends {
    record Chosen(int walGroup, int storageNode) implements Backends {}

    record Missing(Refusal refusal) implements Backends {}
  }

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

  /** What a removal may cost. */
  enum Loss {
    REFUSED, ACCEPTED
  }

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

  /** A process that has said its position. */
  record Voter(int node, long process) {}

  record FoundCluster(String clusterId, ComputeClass defaultCompute) implements Request {
    public FoundCluster(String clusterId) {
      this(clusterId, ComputeClass.DEDICATED);
    }
  }

  record CreateDefaultTable() implements Request {}

  record CreateToken(String name, Role role, String sha256, long expiresAtMs) implements Request {}

  record RevokeToken(int token) implements Request {}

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
}
