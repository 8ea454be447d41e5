package io.pika.core.topology;

import io.pika.core.model.Acks;
import io.pika.core.model.Attachment;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.AttachmentSet;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.EvictionPolicy;
import io.pika.core.model.Limits;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.RaftGroup;
import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as one process knows it: tables, nodes and the version of the newest change it has seen. One
 * thread applies changes, in order; any thread reads. A reader may see some entries of a change before others;
 * every single table is consistent, and a stale one is caught by the epoch that each forwarded request carries.
 */
public final class Topology {
  /** A power of two. */
  static final int AT_HAND = 1024;

  private final ConcurrentHashMap<Integer, Table> tables = new ConcurrentHashMap<>();
  /** Some of them once more, by the lowest bits of their ids: every command asks twice, and the map took up to 5 % of a pipeline's time. Written first. */
  private final AtomicReferenceArray<@Nullable Table> atHand = new AtomicReferenceArray<>(AT_HAND);
  private final ConcurrentHashMap<String, Table> tablesByName = new ConcurrentHashMap<>();
  /** The tables that have another table's id as their scope, by that id. */
  private final ConcurrentHashMap<Integer, Table> restored = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Integer, Table> replicated = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Integer, NodeInfo> nodes = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<AttachedTo, AttachmentSet> attachments = new ConcurrentHashMap<>();
  private final CopyOnWriteArrayList<Listener> listeners = new CopyOnWriteArrayList<>();
  /** Ids of replicated tables whose replies wait for followers. For the thread that applies. */
  private final Set<Integer> withAcks = new HashSet<>();
  private final TenantIndex tenants = new TenantIndex();
  private final RaftLeaders raftLeaders = new RaftLeaders();
  private volatile boolean hasAcks;
  private volatile long version;
  private volatile ClusterConfig config = ClusterConfig.CLASSIC;

  private record AttachedTo(int table, AttachmentKind kind) {}

  /** Told after each change, on the thread that applied it; must not block. */
  public interface Listener {
    void topologyChanged(TopologyChange change);
  }

  public long version() {
    return version;
  }

  public ClusterConfig config() {
    return config;
  }

  public @Nullable Table table(int id) {
    Table near = atHand.get(id & AT_HAND - 1);
    return near != null && near.id() == id ? near : tables.get(id);
  }

  public @Nullable Table table(String name) {
    return tablesByName.get(name);
  }

  public @Nullable Tenant tenant(int id) {
    return id == Tenant.DEFAULT_ID ? Tenant.DEFAULT : tenants.tenant(id);
  }

  public @Nullable Tenant tenant(String name) {
    return name.equals(Tenant.DEFAULT.name()) ? Tenant.DEFAULT : tenants.tenant(name);
  }

  /** Without the default tenant. */
  public Collection<Tenant> tenants() {
    return tenants.all();
  }

  /** The table that {@code SELECT number} means for a tenant. Only the default tenant's tables are found while they are being dropped. */
  public @Nullable Table database(int tenant, int number) {
    Table table = tenant == Tenant.DEFAULT_ID ? inScope(number) : tenants.database(tenant, number);
    return table != null && table.tenant() == tenant ? table : null;
  }

  /** The only table of a scope that is not a shared server's. */
  public @Nullable Table inScope(int scope) {
    Table table = restored.isEmpty() ? null : restored.get(scope);
    table = table == null ? table(scope) : table;
    return table != null && table.scope() == scope ? table : null;
  }

  /** See {@link Table#scope}. An unknown id, which may be a scope already, is returned as it is. */
  public int scope(int id) {
    Table table = table(id);
    return table == null ? id : table.scope();
  }

  /** See {@link Tenancy#holderOf}. An unknown id is returned as it is. */
  public int holder(int id) {
    Table table = table(id);
    return table == null ? id : table.tenancy().holderOf(id);
  }

  /** A table's own setting, or else that of its shared server. */
  public @Nullable Attachment setting(int table, String name) {
    Attachment own = attachments(table, AttachmentKind.SETTING).get(name);
    return own == null ? attachments(holder(table), AttachmentKind.SETTING).get(name) : own;
  }

  public EvictionPolicy evictionPolicy(int table) {
    return EvictionPolicy.stored(setting(table, EvictionPolicy.SETTING));
  }

  /** The size above which a table evicts keys; 0 if it never does. */
  public long evictAtBytes(Table table) {
    Tenant tenant = tenant(table.tenant());
    long bytes = table.tenancy().storageBudget(tenant == null ? Limits.NONE : tenant.limits());
    return bytes > 0 && evictionPolicy(table.id()).evicts() ? bytes : 0;
  }

  /** The tables that have the same scope as this one, which is among them. */
  public List<Table> sameScope(Table table) {
    return table.tenancy().sharesServer()
        ? tablesOf(table.tenant()).stream().filter(other -> other.tenancy().sharesServer()).toList()
        : List.of(table);
  }

  /** The tables that {@link #database} finds, by number. For the default tenant this scans all tables. */
  public List<Table> tablesOf(int tenant) {
    return tenant == Tenant.DEFAULT_ID
        ? tables.values().stream().filter(table -> table.tenant() == tenant)
            .sorted(Comparator.comparingInt(Table::database)).toList()
        : tenants.tablesOf(tenant);
  }

  public @Nullable NodeInfo node(int id) {
    return nodes.get(id);
  }

  public Collection<Table> tables() {
    return Collections.unmodifiableCollection(tables.values());
  }

  /** Those that followers have to do with, mostly few: who looks at them often need not go over all tables. */
  public Collection<Table> replicatedTables() {
    return Collections.unmodifiableCollection(replicated.values());
  }

  /** Whether replies of any table wait for followers. True before anybody finds such a table. */
  public boolean hasAcks() {
    return hasAcks;
  }

  public Collection<NodeInfo> nodes() {
    return Collections.unmodifiableCollection(nodes.values());
  }

  /** What is attached to a table or a {@link #holder}; the empty set also for one that is not known. */
  public AttachmentSet attachments(int table, AttachmentKind kind) {
    return attachments.getOrDefault(new AttachedTo(table, kind), AttachmentSet.EMPTY);
  }

  /** Everything, as a snapshot tells it. */
  public List<AttachmentsChange> attachments() {
    return attachments.entrySet().stream()
        .map(set -> new AttachmentsChange(set.getKey().table(), set.getKey().kind(), set.getValue().version(),
            List.copyOf(set.getValue().all()), List.of()))
        .toList();
  }

  public void listen(Listener listener) {
    listeners.add(listener);
  }

  /** Applies a change. An older one than what is known already is ignored: streams may repeat themselves. */
  public synchronized void apply(TopologyChange change) {
    if (!change.snapshot() && change.version() <= version) {
      return;
    }
    if (change.snapshot()) {
      Set<Integer> named = change.tables().stream().map(Table::id).collect(Collectors.toSet());
      tables.keySet().stream().filter(id -> !named.contains(id)).forEach(this::remove);
      nodes.keySet().retainAll(change.nodes().stream().map(NodeInfo::id).collect(Collectors.toSet()));
      replaceAttachments(change.attachments());
    }
    change.nodes().forEach(node -> nodes.put(node.id(), node));
    change.removedNodes().forEach(nodes::remove);
    config = Objects.requireNonNullElse(change.config(), change.snapshot() ? ClusterConfig.CLASSIC : config);
    change.removedTables().forEach(this::remove);
    change.removedTenants().forEach(tenant -> detach(Tenant.serverScope(tenant)));
    tenants.apply(change);
    // Before the tables: a table that a client finds has its users.
    if (!change.snapshot()) {
      change.attachments().forEach(this::attach);
    }
    change.tables().forEach(table -> put(raftLeaders.applyTo(table)));
    hasAcks = !withAcks.isEmpty();
    version = change.version();
    listeners.forEach(listener -> listener.topologyChanged(change));
  }

  /** Takes a raft leader's own word. The listeners get the changed tables, at the current version. Any thread. */
  public synchronized void learnRaftLeader(RaftGroup group, long term, int node) {
    List<Table> changed = raftLeaders.learn(group, term, node, replicated.values());
    if (!changed.isEmpty()) {
      changed.forEach(this::put);
      TopologyChange change = new TopologyChange(version, false, List.of(), changed, List.of(), List.of());
      listeners.forEach(listener -> listener.topologyChanged(change));
    }
  }

  /** Unlike {@link #version}, waits for a change in progress, so it covers every table that the caller has seen. */
  public synchronized long completeVersion() {
    return version;
  }

  /** Runs a short action between two changes. */
  public synchronized void whileUnchanged(Runnable action) {
    action.run();
  }

  private void attach(AttachmentsChange change) {
    attachments.merge(new AttachedTo(change.table(), change.kind()), after(AttachmentSet.EMPTY, change),
        (before, alone) -> after(before, change));
  }

  private static AttachmentSet after(AttachmentSet before, AttachmentsChange change) {
    return before.with(change.version(), change.puts(), change.removed());
  }

  /** A set may come in several pieces. No reader misses one that stays. */
  private void replaceAttachments(List<AttachmentsChange> pieces) {
    Map<AttachedTo, AttachmentSet> whole = new HashMap<>();
    for (AttachmentsChange piece : pieces) {
      whole.merge(new AttachedTo(piece.table(), piece.kind()), after(AttachmentSet.EMPTY, piece),
          (before, alone) -> after(before, piece));
    }
    attachments.keySet().retainAll(whole.keySet());
    attachments.putAll(whole);
  }

  /** The new entry is there before the old name goes: a reader never misses a table that exists. */
  private void put(Table table) {
    if (table.isReplicated() && !table.acks().equals(Acks.NONE)) {
      withAcks.add(table.id());
      hasAcks = true;
    } else {
      withAcks.remove(table.id());
    }
    atHand.set(table.id() & AT_HAND - 1, table);
    Table previous = tables.put(table.id(), table);
    tenants.replaceTable(previous, table);
    if (table.tenancy().scope() > 0) {
      restored.put(table.scope(), table);
    }
    if (previous != null && previous.scope() != table.scope()) {
      restored.remove(previous.scope(), previous);
    }
    if (table.isReplicated()) {
      replicated.put(table.id(), table);
    } else {
      replicated.remove(table.id());
    }
    tablesByName.put(table.name(), table);
    if (previous != null && !previous.name().equals(table.name())) {
      tablesByName.remove(previous.name(), previous);
    }
  }

  private void detach(int holder) {
    for (AttachmentKind kind : AttachmentKind.values()) {
      attachments.remove(new AttachedTo(holder, kind));
    }
  }

  /** By value, because a table that was dropped or renamed may have left its name to another one. */
  private void remove(int id) {
    detach(id);
    replicated.remove(id);
    withAcks.remove(id);
    atHand.compareAndSet(id & AT_HAND - 1, tables.get(id), null);
    Table table = tables.remove(id);
    tenants.replaceTable(table, null);
    if (table != null) {
      tablesByName.remove(table.name(), table);
      restored.remove(table.scope(), table);
    }
  }

  /** Whether a node is a compute node that serves many tenants. */
  public boolean isShared(int node) {
    NodeInfo info = nodes.get(node);
    return info != null && info.profile().shared();
  }
}
