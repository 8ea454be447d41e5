package io.pika.manager.state.table;

import io.pika.core.model.AttachmentKind;
import io.pika.core.model.ComputeLayout;
import io.pika.core.model.ComputeSize;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.Limits;
import io.pika.core.model.ReadConsistency;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenancy;
import io.pika.core.model.Tenant;
import io.pika.core.model.ViewNames;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A table as the manager keeps it.
 *
 * @param passwordHash empty: no password
 * @param replication what was asked for; what there is stands in the ranges
 * @param ranges empty until the table is placed; nodes hear of it only then
 * @param changedVersion topology version of the last change of the table itself that nodes must know
 * @param attached topology version of the last change of its attachments, by kind; none: there never was one
 * @param earlier empty, but while its replicas or acks change
 * @param coming slots that are about to be added: see {@link Table#isClosed}
 * @param serverless null for a classic table
 */
public record TableRecord(int id, String name, int slots, TableState state, boolean blocked,
    String passwordHash, CrossSlot crossSlot, Replication replication, List<SlotRange> ranges,
    long createdAtMs, long changedVersion, Map<AttachmentKind, Long> attached,
    List<PreviousConfiguration> earlier,
    int coming, @Nullable Serverless serverless, TableDetails details) {
  /** A classic table. */
  public TableRecord(int id, String name, int slots, TableState state, boolean blocked, String passwordHash,
      CrossSlot crossSlot, Replication replication, List<SlotRange> ranges, long createdAtMs,
      long changedVersion, Map<AttachmentKind, Long> attached, List<PreviousConfiguration> earlier,
      int coming) {
    this(id, name, slots, state, blocked, passwordHash, crossSlot, replication, ranges, createdAtMs,
        changedVersion, attached, earlier, coming, null, TableDetails.NONE);
  }

  /** A table that gets no more slots now. */
  public TableRecord(int id, String name, int slots, TableState state, boolean blocked, String passwordHash,
      CrossSlot crossSlot, Replication replication, List<SlotRange> ranges, long createdAtMs,
      long changedVersion, Map<AttachmentKind, Long> attached, List<PreviousConfiguration> earlier) {
    this(id, name, slots, state, blocked, passwordHash, crossSlot, replication, ranges, createdAtMs,
        changedVersion, attached, earlier, 0);
  }

  public TableRecord {
    ranges = List.copyOf(ranges);
    earlier = List.copyOf(earlier);
    attached = Collections.unmodifiableMap(new TreeMap<>(attached));
  }

  public boolean isPlaced() { return !ranges.isEmpty(); }

  public boolean isServerless() { return serverless != null; }

  /** For callers that know the table to be serverless. */
  public Serverless asServerless() {
    return Objects.requireNonNull(serverless, "not a serverless table");
  }

  /** Empty for a classic table. */
  public ComputeLayout layout() {
    return serverless == null ? ComputeLayout.EMPTY : serverless.layout();
  }

  /** The compute nodes of all roles, writers first. */
  public List<Integer> computeNodes() {
    return serverless == null ? List.of() : serverless.layout().nodes(ranges);
  }

  /** Whether a compute node has any role in this table. */
  public boolean hasCompute(int node) {
    return computeNodes().contains(node);
  }

  /** The range of a current writer. */
  public Optional<SlotRange> rangeOf(int computeNode) {
    return SlotRange.ledBy(serverless == null ? List.of() : ranges, computeNode);
  }

  /** The writer of slot 0; {@link SlotRange#NO_LEADER} for a classic or suspended table. */
  public int computeNode() {
    return isServerless() ? ranges.getFirst().leader() : SlotRange.NO_LEADER;
  }

  /** The epoch of a serverless table's newest writer. */
  public long epoch() {
    return SlotRange.maxEpoch(ranges);
  }

  /** The ranges that are stored on data nodes: none of a serverless table. */
  public List<SlotRange> dataRanges() {
    return isServerless() ? List.of() : ranges;
  }

  /** Whether some of its slots have several replicas, and matter. */
  public boolean isReplicated() {
    return state != TableState.DROPPING && ranges.stream().anyMatch(SlotRange::isReplicated);
  }

  /** As nodes know it; only of a placed one. */
  public Table table() {
    return new Table(id, name, slots, state, blocked, passwordHash, crossSlot, replication.acks(), ranges,
        coming, serverless, details.tenancy(), keyRanges(), details.readConsistency());
  }

  public int tenant() {
    return details.tenancy().tenant();
  }

  /** Equal for the tables that count as one tenant on compute nodes: the tenant's id, or the negated id of a table of the default tenant. */
  public int computeOwner() {
    return tenant() == Tenant.DEFAULT_ID ? -id : tenant();
  }

  /** The number that SELECT takes within the tenant. */
  public int database() {
    return details.tenancy().databaseOf(id);
  }

  public Limits limits() {
    return details.tenancy().limits();
  }

  /** See {@link Tenancy#holderOf}. */
  public int holder() {
    return details.tenancy().holderOf(id);
  }

  public TableRecord with(Tenancy changed, long version) {
    return withState(state, version).with(details.with(changed));
  }

  public TableRecord withName(String newName, long version) {
    return new TableRecord(id, newName, slots, state, blocked, passwordHash, crossSlot, replication, ranges,
        createdAtMs,
        version, attached, earlier, coming, serverless, details);
  }

  public TableRecord withState(TableState newState, long version) {
    return new TableRecord(id, name, slots, newState, blocked, passwordHash, crossSlot, replication, ranges,
        createdAtMs,
        version, attached, earlier, coming, serverless, details);
  }

  public TableRecord withBlocked(boolean nowBlocked, long version) {
    return new TableRecord(id, name, slots, state, nowBlocked, passwordHash, crossSlot, replication, ranges,
        createdAtMs,
        version, attached, earlier, coming, serverless, details);
  }

  public TableRecord withPasswordHash(String newHash, long version) {
    return new TableRecord(id, name, slots, state, blocked, newHash, crossSlot, replication, ranges,
        createdAtMs, version, attached, earlier, coming, serverless, details);
  }

  public TableRecord withCrossSlot(CrossSlot now, long version) {
    return new TableRecord(id, name, slots, state, blocked, passwordHash, now, replication, ranges,
        createdAtMs, version, attached, earlier, coming, serverless, details);
  }

  public TableRecord withRanges(List<SlotRange> newRanges, long version) {
    return new TableRecord(id, name, slots, state, blocked, passwordHash, crossSlot, replication, newRanges,
        createdAtMs,
        version, attached, earlier, coming, serverless, details);
  }

  /** @param before by what leaders answer until they know of this */
  public TableRecord withReplication(Replication wanted, List<PreviousConfiguration> before, long version) {
    return new TableRecord(id, name, slots, state, blocked, passwordHash, crossSlot, wanted, ranges,
        createdAtMs,
        version, attached, before, coming, serverless, details);
  }

  public TableRecord reshaped(List<SlotRange> newRanges, List<PreviousConfiguration> before, long version) {
    return new TableRecord(id, name, slots, state, blocked, passwordHash, crossSlot, replication, newRanges,
        createdAtMs, version, attached, before, coming, serverless, details);
  }

  public TableRecord with(Serverless changed, long version) {
    return new TableRecord(id, name, slots, state, blocked, passwordHash, crossSlot, replication, ranges,
        createdAtMs, version, attached, earlier, coming, changed, details);
  }

  public TableRecord with(TableDetails changed) {
    return new TableRecord(id, name, slots, state, blocked, passwordHash, crossSlot, replication, ranges,
        createdAtMs, changedVersion, attached, earlier, coming, serverless, changed);
  }

  /** Null for a hash table. */
  public @Nullable KeyRanges keyRanges() {
    return details.keyRanges();
  }

  public TableRecord withKeyRanges(KeyRanges changed, long version) {
    return withRanges(ranges, version).with(details.with(changed));
  }

  public TableRecord withComing(int more, long version) {
    return new TableRecord(id, name, slots, state, blocked, passwordHash, crossSlot, replication, ranges,
        createdAtMs, version, attached, earlier, more, serverless, details);
  }

  public TableRecord withMoreSlots(int more, List<SlotRange> newRanges, long version) {
    return new TableRecord(id, name, slots + more, state, blocked, passwordHash, crossSlot, replication,
        newRanges, createdAtMs, version, attached, earlier, 0, serverless, details);
  }

  /** All leaders go by what is written here. */
  public TableRecord settled() {
    return new TableRecord(id, name, slots, state, blocked, passwordHash, crossSlot, replication, ranges,
        createdAtMs,
        changedVersion, attached, List.of(), coming, serverless, details);
  }

  public TableRecord withAttached(AttachmentKind kind, long version) {
    TreeMap<AttachmentKind, Long> after = new TreeMap<>(attached);
    after.put(kind, version);
    return new TableRecord(id, name, slots, state, blocked, passwordHash, crossSlot, replication, ranges,
        createdAtMs,
        changedVersion, after, earlier, coming, serverless, details);
  }

  /**
   * Another number whenever somebody has changed what people set, and the same when slots move or leaders change. Made from the
   * settings: a counter would be one more field of a hundred thousand records.
   */
  public long settingsVersion() {
    String settings = name + '\n' + blocked + '\n' + passwordHash + '\n' + crossSlot.name() + '\n'
        + replication.replicas() + '\n' + replication.acks().followers() + '\n'
        + replication.acks().majority()
        + (serverless == null ? "" : "\n" + serverless.suspendAfterMs() + "\n" + serverless.retentionMs());
    if (details.readConsistency() != ReadConsistency.STRONG) {
      settings += "\n" + details.readConsistency();
    }
    if (serverless != null && !serverless.scaling().max().equals(ComputeSize.DEFAULT)) {
      settings += "\n" + serverless.scaling().min() + serverless.scaling().max();
    }
    if (details.compute().setting() != ComputeClass.DEDICATED) {
      settings += "\n" + details.compute().setting();
    }
    return SettingsVersion.of(limits().equals(Limits.NONE) ? settings : settings + limits().byName());
  }

  /** Whether the descriptor in the object store is missing or outdated. */
  public boolean needsDescriptor() {
    return isServerless() && state == TableState.READY && details.unpublishedVersion() != 0;
  }

  /** A hidden branch for PKASOF. */
  public boolean isView() { return ViewNames.isView(name); }

  /** Of the last change; 0: there never was one. */
  public long attachedVersion(AttachmentKind kind) {
    return attached.getOrDefault(kind, 0L);
  }

  @Override
  public String toString() {
    return "table " + name + " (id " + id + ", " + slots + " slots, " + state + ")";
  }
}
