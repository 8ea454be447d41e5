package io.pika.manager.control;

import io.pika.core.model.Attachment;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.AttachmentsEntry;
import io.pika.core.rpc.TableEntry;
import io.pika.core.rpc.TenantEntry;
import io.pika.core.rpc.TopologyUpdate;
import io.pika.core.topology.ServerlessCodec;
import io.pika.core.topology.TenantCodec;
import io.pika.core.topology.TopologyCodec;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.AttachmentKey;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * The topology of one term as nodes get it: the whole of it, and its newest changes, each encoded once for all
 * nodes. Bounded: who asks for more than is kept gets a snapshot, in chunks that are encoded as they are sent.
 * Thread-safe.
 */
public final class TopologyFeed {
  private static final int KEPT_CHANGES = 4096;
  /** The heap that the objects of a message take beside its encoded size: per entry, and per slot range. */
  private static final long ENTRY_BYTES = 512;
  private static final long RANGE_BYTES = 128;
  private static final int CHUNK_BYTES = 256 << 10;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final TreeMap<Integer, TableRecord> tables = new TreeMap<>();
  private final TreeMap<Integer, NodeInfo> nodes = new TreeMap<>();
  private final TreeMap<AttachmentKey, Attachment> attachments = new TreeMap<>();
  private final TreeMap<Integer, TenantRecord> tenants = new TreeMap<>();
  private final ComputeScopes scopes = new ComputeScopes();
  private final ArrayDeque<Kept> ring = new ArrayDeque<>();
  private final long maxRingBytes;
  private ClusterConfig config;
  private long ringBytes;
  private long version;
  private long era;
  private boolean closed;

  /** @param before the version that this change follows */
  private record Kept(long before, TopologyUpdate update, long heapBytes) {}

  /** What a node is sent next. */
  public sealed interface Next {
    /** Every change after the version asked for, in order. */
    record Changes(List<TopologyUpdate> updates) implements Next {}

    /** Everything; the last update is complete. Encoded while it is iterated over, once. */
    record Snapshot(Iterator<TopologyUpdate> chunks, long version) implements Next {}

    /** Nothing came within the time. */
    record Nothing() implements Next {}

    /** The term is over. */
    record Over() implements Next {}
  }

  public TopologyFeed(ClusterState state) {
    state.tables().values().stream().filter(TableRecord::isPlaced)
        .forEach(table -> tables.put(table.id(), table));
    state.nodes().forEach(node -> nodes.put(node.id(), node.info()));
    tables.values().forEach(table -> scopes.replace(null, table));
    attachments.putAll(state.attachments());
    state.tenants().values().forEach(tenant -> tenants.put(tenant.id(), tenant));
    maxRingBytes = state.budget().changeLogBytes();
    config = state.config();
    version = state.counters().topologyVersion();
    era = state.cluster().eras().of(version);
  }

  public long version() {
    lock.lock();
    try {
      return version;
    } finally {
      lock.unlock();
    }
  }

  /** A table, its attachments and its tenant at one topology version. */
  public record TableSnapshot(long version, TableRecord table, Map<AttachmentKey, Attachment> attachments,
      TenantRecord tenant) {}

  /** Unlike a read of the state, this never sees half of a transaction. Empty unless the table is placed. */
  public Optional<TableSnapshot> table(int id) {
    lock.lock();
    try {
      Map<AttachmentKey, Attachment> own = new TreeMap<>();
      addAttachments(id, own);
      TableRecord known = tables.get(id);
      if (known != null && known.holder() != id) {
        addAttachments(known.holder(), own);
      }
      return Optional.ofNullable(tables.get(id)).map(table -> new TableSnapshot(version, table, own,
          tenants.getOrDefault(table.tenant(), TenantRecord.DEFAULT)));
    } finally {
      lock.unlock();
    }
  }

  private void addAttachments(int holder, Map<AttachmentKey, Attachment> found) {
    // A stream would first count the attachments of all later tables.
    for (Map.Entry<AttachmentKey, Attachment> each : attachments
        .tailMap(AttachmentKey.first(holder, AttachmentKind.USER)).entrySet()) {
      if (each.getKey().table() != holder) {
        break;
      }
      found.put(each.getKey(), each.getValue());
    }
  }

  /** The attachments of a tenant's shared databases, whether it uses them yet or not. */
  public Map<AttachmentKey, Attachment> attachmentsOfTenant(int tenant) {
    lock.lock();
    try {
      Map<AttachmentKey, Attachment> found = new TreeMap<>();
      addAttachments(Tenant.serverScope(tenant), found);
      return found;
    } finally {
      lock.unlock();
    }
  }

  /** Shows changes that are durable, and that the state has; those that no node needs are left out. */
  void publish(List<Change> changes, ClusterState state) {
    TopologyUpdate.Builder update = TopologyUpdate.newBuilder().setComplete(true)
        .setVersion(state.counters().topologyVersion());
    lock.lock();
    try {
      Pieces pieces = new Pieces();
      changes.forEach(change -> apply(change, state, update, pieces));
      pieces.of.values().forEach(piece -> update
          .addAttachments(piece.setVersion(version(piece.getTable(), piece.getKind()))));
      if (update.getVersion() == version) {
        return;
      }
      era = state.cluster().eras().of(update.getVersion());
      TopologyUpdate built = update.setEra(era).build();
      Kept kept = new Kept(version, built, heapBytes(built));
      version = update.getVersion();
      ring.addLast(kept);
      ringBytes += kept.heapBytes();
      while (ring.size() > KEPT_CHANGES || ringBytes > maxRingBytes && ring.size() > 1) {
        ringBytes -= ring.removeFirst().heapBytes();
      }
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private static long heapBytes(TopologyUpdate update) {
    long entries = update.getTablesCount() + update.getTenantsCount() + update.getNodesCount();
    for (AttachmentsEntry set : update.getAttachmentsList()) {
      entries += 1 + set.getPutsCount() + set.getRemovedCount();
    }
    long ranges = update.getTablesList().stream().mapToLong(TableEntry::getRangesCount).sum();
    return update.getSerializedSize() + entries * ENTRY_BYTES + ranges * RANGE_BYTES;
  }

  private void apply(Change change, ClusterState state, TopologyUpdate.Builder update, Pieces pieces) {
    switch (change) {
      case Change.TablePut put -> {
        TableRecord table = state.table(put.table().id());
        if (table != null && table.isPlaced()) {
          TableRecord before = tables.put(table.id(), table);
          scopes.replace(before, table);
          if (before == null || !before.table().equals(table.table())) {
            update.addTables(TopologyCodec.encode(table.table()));
          }
        }
      }
      case Change.TableGone gone -> {
        scopes.replace(tables.get(gone.id()), null);
        if (tables.remove(gone.id()) != null) {
          update.addRemovedTables(gone.id());
        }
      }
      case Change.AttachmentPut put -> {
        attachments.put(put.key(), put.attachment());
        pieces.of(put.key()).addPuts(TopologyCodec.encode(put.attachment()));
      }
      case Change.AttachmentGone gone -> {
        attachments.remove(gone.key());
        pieces.of(gone.key()).addRemoved(gone.key().name());
      }
      case Change.NodePut put -> {
        NodeRecord node = put.node();
        nodes.put(node.id(), node.info());
        update.addNodes(TopologyCodec.encode(node.info()));
      }
      case Change.NodeGone gone -> {
        nodes.remove(gone.id());
        update.addRemovedNodes(gone.id());
      }
      case Change.OfTenant about -> applyTenant(about, update);
      case Change.ConfigPut put -> {
        config = put.config();
        update.setConfig(ServerlessCodec.encode(config));
      }
      case Change.JobPut put -> {
      }
      case Change.JobGone gone -> {
      }
      case Change.TokenPut put -> {
      }
      case Change.TokenGone gone -> {
      }
      case Change.OfAccess about -> {
      }
      case Change.ClusterPut put -> {
      }
      case Change.CountersPut put -> {
      }
    }
  }

  private void applyTenant(Change.OfTenant change, TopologyUpdate.Builder update) {
    if (change instanceof Change.TenantPut(TenantRecord tenant)) {
      TenantRecord before = tenants.put(tenant.id(), tenant);
      if (before == null || !before.tenant().equals(tenant.tenant())) {
        update.addTenants(TenantCodec.encode(tenant.tenant()));
      }
    } else {
      tenants.remove(change.id());
      update.addRemovedTenants(change.id());
    }
  }

  /** Waits for changes after a version. A version that this manager never had gets a snapshot, too. */
  public Next after(long known, long timeoutMs) throws InterruptedException {
    return after(known, timeoutMs, this::snapshot);
  }

  /** The same with the caller's kind of snapshot. */
  public Next after(long known, long timeoutMs, Supplier<Next.Snapshot> snapshot)
      throws InterruptedException {
    lock.lock();
    try {
      long left = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
      while (known == version && known != 0 && !closed && left > 0) {
        left = changed.awaitNanos(left);
      }
      if (closed) {
        return new Next.Over();
      }
      if (known == version && known != 0) {
        return new Next.Nothing();
      }
      boolean kept = known != 0 && known < version && !ring.isEmpty() && ring.getFirst().before() <= known;
      return kept ? new Next.Changes(since(known)) : snapshot.get();
    } finally {
      lock.unlock();
    }
  }

  /** Ends every wait for good. */
  void close() {
    lock.lock();
    try {
      closed = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private List<TopologyUpdate> since(long known) {
    List<TopologyUpdate> updates = new ArrayList<>();
    for (Iterator<Kept> newest = ring.descendingIterator(); newest.hasNext();) {
      Kept kept = newest.next();
      if (kept.update().getVersion() <= known) {
        break;
      }
      updates.addFirst(kept.update());
    }
    return updates;
  }

  /** Runs several reads without a change between them. A wait in {@link #after} lets changes in. */
  public <T> T consistently(Read<T> read) throws InterruptedException {
    lock.lock();
    try {
      return read.run();
    } finally {
      lock.unlock();
    }
  }

  public interface Read<T> {
    T run() throws InterruptedException;
  }

  /** All nodes, and the compute node's tables with their tenants. A dedicated node also gets its tenant's other serverless tables. */
  public Next.Snapshot snapshotOfCompute(int node) {
    lock.lock();
    try {
      List<Integer> assigned = scopes.ofNode(node);
      List<TenantRecord> owner = assigned.stream().map(id -> table(id).orElseThrow().tenant()).distinct()
          .filter(tenant -> tenant.id() != Tenant.DEFAULT_ID).toList();
      List<TableRecord> visible = new ArrayList<>();
      NavigableMap<AttachmentKey, Attachment> attached = new TreeMap<>();
      NodeInfo info = nodes.get(node);
      for (int id : owner.isEmpty() || (info != null && info.profile().shared())
          ? assigned
          : scopes.ofTenant(owner.getFirst().id())) {
        TableSnapshot table = table(id).orElseThrow();
        visible.add(table.table());
        attached.putAll(table.attachments());
      }
      owner.forEach(tenant -> addAttachments(Tenant.serverScope(tenant.id()), attached));
      return new Next.Snapshot(
          new Chunks(version, era, config, List.copyOf(nodes.values()), visible, attached, owner), version);
    } finally {
      lock.unlock();
    }
  }

  private Next.Snapshot snapshot() {
    return new Next.Snapshot(
        new Chunks(version, era, config, List.copyOf(nodes.values()), List.copyOf(tables.values()),
            attachments, List.copyOf(tenants.values())),
        version);
  }

  private long version(int table, String kind) {
    TenantRecord tenant = Tenant.isServerScope(table) ? tenants.get(Tenant.ofServerScope(table)) : null;
    if (tenant != null) {
      return AttachmentKind.of(kind).map(tenant.attached()::get).orElse(0L);
    }
    TableRecord record = tables.get(table);
    return record == null ? 0 : AttachmentKind.of(kind).map(record::attachedVersion).orElse(0L);
  }

  /** What one change does to attachments, one piece for each set. */
  private static final class Pieces {
    private final Map<AttachmentKey, AttachmentsEntry.Builder> of = new TreeMap<>();

    AttachmentsEntry.Builder of(AttachmentKey key) {
      return of.computeIfAbsent(new AttachmentKey(key.table(), key.kind(), ""),
          set -> AttachmentsEntry.newBuilder().setTable(set.table()).setKind(set.kind().word()));
    }
  }

  /** Nodes first, then each table with what is attached to it; the last chunk is complete, also when there is nothing. */
  private static final class Chunks implements Iterator<TopologyUpdate> {
    private final long version;
    private final long era;
    private final ClusterConfig config;
    private final List<NodeInfo> nodes;
    private final List<TableRecord> tables;
    /** Parallel lists in key order. Each stream has its own, and a copy of the map would take five times as much. */
    private final List<AttachmentKey> keys;
    private final List<Attachment> attachments;
    private final ArrayDeque<AttachmentsEntry> attached = new ArrayDeque<>();
    private final Iterator<TenantRecord> tenants;
    private int next;
    private boolean begun;
    private boolean ended;

    Chunks(long version, long era, ClusterConfig config, List<NodeInfo> nodes, List<TableRecord> tables,
        NavigableMap<AttachmentKey, Attachment> attachments, List<TenantRecord> tenants) {
      this.tenants = tenants.iterator();
      this.keys = List.copyOf(attachments.keySet());
      this.attachments = List.copyOf(attachments.values());
      this.version = version;
      this.era = era;
      this.config = config;
      this.nodes = nodes;
      this.tables = tables;
    }

    @Override
    public boolean hasNext() {
      return !ended;
    }

    @Override
    public TopologyUpdate next() {
      TopologyUpdate.Builder update = TopologyUpdate.newBuilder().setVersion(version).setEra(era)
          .setSnapshot(true);
      if (!begun) {
        nodes.forEach(node -> update.addNodes(TopologyCodec.encode(node)));
        begun = true;
      }
      int bytes = 0;
      while (bytes < CHUNK_BYTES && tenants.hasNext()) {
        TenantRecord tenant = tenants.next();
        tenant.attached().forEach((kind, since) -> addPieces(Tenant.serverScope(tenant.id()), kind, since));
        TenantEntry entry = TenantCodec.encode(tenant.tenant());
        bytes += entry.getSerializedSize();
        update.addTenants(entry);
      }
      while (bytes < CHUNK_BYTES && (!attached.isEmpty() || next < tables.size())) {
        if (!attached.isEmpty()) {
          AttachmentsEntry piece = attached.remove();
          bytes += piece.getSerializedSize();
          update.addAttachments(piece);
          continue;
        }
        TableRecord table = tables.get(next++);
        TableEntry entry = TopologyCodec.encode(table.table());
        bytes += entry.getSerializedSize();
        update.addTables(entry);
        table.attached().forEach((kind, since) -> addPieces(table.id(), kind, since));
      }
      ended = !tenants.hasNext() && attached.isEmpty() && next == tables.size();
      if (ended && !config.equals(ClusterConfig.CLASSIC)) {
        update.setConfig(ServerlessCodec.encode(config));
      }
      return update.setComplete(ended).build();
    }

    /** One attachment a piece; first an empty one, for a set that has nothing but a version. */
    private void addPieces(int table, AttachmentKind kind, long since) {
      AttachmentsEntry none = AttachmentsEntry.newBuilder().setTable(table).setKind(kind.word())
          .setVersion(since).build();
      attached.add(none);
      int first = -Collections.binarySearch(keys, AttachmentKey.first(table, kind)) - 1;
      for (int i = first; i < keys.size() && keys.get(i).isOf(table, kind); i++) {
        attached.add(none.toBuilder().addPuts(TopologyCodec.encode(attachments.get(i))).build());
      }
    }
  }
}
