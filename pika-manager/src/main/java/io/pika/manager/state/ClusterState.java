package io.pika.manager.state;

import io.pika.core.model.Attachment;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.BalancePolicy;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.NodeRole;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.access.TokenRecord;
import io.pika.manager.state.cluster.ClusterRecord;
import io.pika.manager.state.cluster.Counters;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.table.AttachmentKey;
import io.pika.manager.state.table.TableRecord;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Everything durable, in memory, with its indexes. One thread evolves it; any thread reads it, and may see some
 * changes of a transaction before others. Changed in place: a hundred thousand tables are not copied for one.
 */
public final class ClusterState implements StateView {
  static final int KEPT_FINISHED_JOBS = 1000;
  /** A drop ends the job that creates its table without evicting one, so later jobs have to catch up. */
  private static final int EVICTED_JOBS_AT_ONCE = 4;
  private static final int INTERNED_PLACEMENTS = 4096;

  private final ConcurrentSkipListMap<Integer, TableRecord> tables = new ConcurrentSkipListMap<>();
  private final ConcurrentSkipListMap<String, TableRecord> tablesByName = new ConcurrentSkipListMap<>();
  private final ConcurrentSkipListMap<AttachmentKey, Attachment> attachments = new ConcurrentSkipListMap<>();
  private final MetadataUse use = new MetadataUse(null);
  private final long heapBytes;
  /** By node id. Not durable: every heartbeat repeats it. */
  private final ConcurrentHashMap<Integer, Long> nodeHeapBytes = new ConcurrentHashMap<>();
  private final ConcurrentSkipListMap<Integer, NodeRecord> nodes = new ConcurrentSkipListMap<>();
  private final ConcurrentHashMap<String, NodeRecord> nodesByStore = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Integer, Long> slotsLed = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Integer, Long> replicasHeld = new ConcurrentHashMap<>();
  private final ConcurrentSkipListSet<Integer> replicated = new ConcurrentSkipListSet<>();
  private final ConcurrentSkipListSet<TableVersion> versions = new ConcurrentSkipListSet<>(
      Comparator.comparingLong(TableVersion::version).thenComparingInt(TableVersion::table));
  private final ConcurrentSkipListSet<Integer> backedUp = new ConcurrentSkipListSet<>();
  private final ConcurrentSkipListSet<Integer> balanced = new ConcurrentSkipListSet<>();
  private final ConcurrentSkipListMap<Long, JobRecord> jobs = new ConcurrentSkipListMap<>();
  private final ConcurrentSkipListMap<Long, JobRecord> runningJobs = new ConcurrentSkipListMap<>();
  private final ConcurrentSkipListSet<Long> finishedJobs = new ConcurrentSkipListSet<>();
  private final ConcurrentHashMap<String, JobRecord> jobsByRequest = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Integer, JobRecord> lifeJobs = new ConcurrentHashMap<>();
  private final ConcurrentSkipListMap<Integer, TokenRecord> tokens = new ConcurrentSkipListMap<>();
  private final ConcurrentHashMap<String, TokenRecord> tokensByHash = new ConcurrentHashMap<>();
  /** Most tables are placed alike: equal placements are kept once. Used by the evolving thread only. */
  private final Map<List<SlotRange>, List<SlotRange>> placements = new HashMap<>();
  private final AccessState access = new AccessState();
  private final TenantState tenants = new TenantState();
  private final ServerlessIndex serverless = new ServerlessIndex();
  private volatile ClusterConfig config = ClusterConfig.CLASSIC;
  private volatile ClusterRecord cluster = ClusterRecord.NONE;
  private volatile Counters counters = Counters.FIRST;

  private record TableVersion(long version, int table) {}

  public ClusterState() {
    this(MemoryBudget.DEFAULT.managerHeapBytes());
  }

  /** The manager's heap sets the {@link MemoryBudget}. */
  public ClusterState(long heapBytes) {
    this.heapBytes = heapBytes;
  }

  public void evolve(Change change) {
    use.count(this, change);
    switch (change) {
      case Change.TablePut put -> put(put.table());
      case Change.TableGone gone -> removeTable(gone.id());
      case Change.AttachmentPut put -> attachments.put(put.key(), put.attachment());
      case Change.AttachmentGone gone -> attachments.remove(gone.key());
      case Change.NodePut put -> {
        nodes.put(put.node().id(), put.node());
        nodesByStore.put(put.node().storeId(), put.node());
      }
      case Change.NodeGone gone -> {
        NodeRecord node = nodes.remove(gone.id());
        nodeHeapBytes.remove(gone.id());
        if (node != null) {
          nodesByStore.remove(node.storeId());
        }
      }
      case Change.JobPut put -> put(put.job());
      case Change.JobGone gone -> removeJob(gone.id());
      case Change.TokenPut put -> {
        tokens.put(put.token().id(), put.token());
        tenants.addToken(put.token());
        tokensByHash.put(put.token().sha256(), put.token());
      }
      case Change.TokenGone gone -> {
        TokenRecord token = tokens.remove(gone.id());
        if (token != null) {
          tokensByHash.remove(token.sha256());
          tenants.removeToken(token);
        }
      }
      case Change.OfTenant about -> tenants.evolve(about);
      case Change.OfAccess about -> access.evolve(about);
      case Change.ClusterPut put -> cluster = put.cluster();
      case Change.ConfigPut put -> config = put.config();
      case Change.CountersPut put -> counters = put.counters();
    }
  }

  private void put(TableRecord changed) {
    TableRecord table = new TableRecord(changed.id(), changed.name(), changed.slots(), changed.state(),
        changed.blocked(), changed.passwordHash(), changed.crossSlot(), changed.replication(),
        interned(changed.ranges()),
        changed.createdAtMs(),
        changed.changedVersion(), changed.attached(), changed.earlier(), changed.coming(),
        changed.serverless(), changed.details());
    TableRecord before = tables.put(table.id(), table);
    serverless.update(before, table);
    tenants.addTable(table);
    if (versions.add(new TableVersion(table.changedVersion(), table.id())) && before != null) {
      versions.remove(new TableVersion(before.changedVersion(), before.id()));
    }
    if (table.attachedVersion(AttachmentKind.BACKUP) != 0) {
      backedUp.add(table.id());
    }
    if (table.state() != TableState.DROPPING) {
      tablesByName.put(table.name(), table);
    }
    if (before != null) {
      if (table.state() == TableState.DROPPING || !before.name().equals(table.name())) {
        tablesByName.remove(before.name(), before);
      }
      count(before.dataRanges(), -1);
    }
    count(table.dataRanges(), 1);
    if (table.keyRanges() == null && table.details().balance().equals(BalancePolicy.OFF)) {
      balanced.remove(table.id());
    } else {
      balanced.add(table.id());
    }
    if (table.isReplicated()) {
      replicated.add(table.id());
    } else {
      replicated.remove(table.id());
    }
  }

  private void removeTable(int id) {
    replicated.remove(id);
    backedUp.remove(id);
    balanced.remove(id);
    TableRecord before = tables.remove(id);
    serverless.update(before, null);
    if (before != null) {
      tenants.removeTable(before);
      versions.remove(new TableVersion(before.changedVersion(), id));
      tablesByName.remove(before.name(), before);
      count(before.dataRanges(), -1);
    }
  }

  private void count(List<SlotRange> ranges, int sign) {
    for (SlotRange range : ranges) {
      slotsLed.merge(range.leader(), (long) sign * range.slots(), Long::sum);
      if (range.isReplicated()) {
        range.replicas()
            .forEach(replica -> replicasHeld.merge(replica, (long) sign * range.slots(), Long::sum));
      }
    }
  }

  private List<SlotRange> interned(List<SlotRange> ranges) {
    if (placements.size() > INTERNED_PLACEMENTS) {
      placements.clear();
    }
    List<SlotRange> known = placements.putIfAbsent(ranges, ranges);
    return known == null ? ranges : known;
  }

  private void put(JobRecord job) {
    jobs.put(job.id(), job);
    if (!job.origin().requestId().isEmpty()) {
      jobsByRequest.put(job.origin().requestId(), job);
    }
    boolean life = job.kind().createsOrDropsTable();
    if (job.isRunning()) {
      runningJobs.put(job.id(), job);
      if (life) {
        lifeJobs.put(job.subject(), job);
      }
      return;
    }
    runningJobs.remove(job.id());
    finishedJobs.add(job.id());
    if (life) {
      lifeJobs.computeIfPresent(job.subject(), (table, known) -> known.id() == job.id() ? null : known);
    }
  }

  private void removeJob(long id) {
    JobRecord job = jobs.remove(id);
    runningJobs.remove(id);
    finishedJobs.remove(id);
    if (job != null) {
      jobsByRequest.remove(job.origin().requestId(), job);
    }
  }

  @Override
  public ClusterRecord cluster() {
    return cluster;
  }

  @Override
  public Counters counters() {
    return counters;
  }

  @Override
  public ClusterConfig config() {
    return config;
  }

  @Override
  public ServerlessIndex serverless() {
    return serverless;
  }

  @Override
  public List<TableRecord> tablesOfCompute(int node) {
    return serverless.tablesOfCompute(node);
  }

  @Override
  public @Nullable TableRecord tableOfCompute(int node) {
    return serverless.firstOfCompute(node);
  }

  @Override
  public int tenantsOfCompute(int node) {
    return serverless.ownersOfCompute(node).size();
  }

  @Override
  public List<TableRecord> tablesSharingCompute(int tenant) {
    return serverless.tablesSharingCompute(tenant);
  }

  @Override
  public @Nullable TableRecord table(int id) {
    return tables.get(id);
  }

  @Override
  public @Nullable TableRecord table(String name) {
    return tablesByName.get(name);
  }

  @Override
  public Map<AttachmentKey, Attachment> attachments(int table, AttachmentKind kind) {
    return attachments.tailMap(AttachmentKey.first(table, kind)).entrySet().stream()
        .takeWhile(each -> each.getKey().isOf(table, kind)).collect(Collectors.toMap(Map.Entry::getKey,
            Map.Entry::getValue, (one, other) -> other, TreeMap::new));
  }

  /** All, in order. */
  public NavigableMap<AttachmentKey, Attachment> attachments() {
    return Collections.unmodifiableNavigableMap(attachments);
  }

  @Override
  public @Nullable Attachment attachment(AttachmentKey key) {
    return attachments.get(key);
  }

  @Override
  public MetadataUse use() {
    return use;
  }

  @Override
  public MemoryBudget budget() {
    return new MemoryBudget(heapBytes, nodeHeapBytes.entrySet().stream()
        .filter(node -> nodes.containsKey(node.getKey())).mapToLong(Map.Entry::getValue).min()
        .orElse(Long.MAX_VALUE));
  }

  /** Earlier releases report 0. A compute node holds only one tenant's topology, and is not trusted. Any thread. */
  public void noteHeap(int id, long bytes) {
    NodeRecord node = nodes.get(id);
    if (bytes > 0 && node != null && !node.has(NodeRole.COMPUTE)) {
      nodeHeapBytes.put(id, bytes);
    } else {
      nodeHeapBytes.remove(id);
    }
  }

  /** Tables that are not being dropped, by name. */
  public NavigableMap<String, TableRecord> tablesByName() {
    return Collections.unmodifiableNavigableMap(tablesByName);
  }

  /** The ids of the range tables, and of other tables with a balancing policy. */
  public Set<Integer> balancedTables() {
    return Collections.unmodifiableSet(balanced);
  }

  @Override
  public List<TableRecord> replicatedTables() {
    return replicated.stream().map(tables::get).filter(Objects::nonNull).toList();
  }

  /** The tables that ever had a backup policy, a backup or a BGSAVE, by id. */
  public List<TableRecord> tablesWithBackups() {
    return backedUp.stream().map(tables::get).filter(Objects::nonNull).toList();
  }

  /** The ids of the tables whose last change is newer than a topology version. */
  public List<Integer> tablesChangedAfter(long version) {
    return versions.tailSet(new TableVersion(version + 1, 0)).stream().map(TableVersion::table).toList();
  }

  /** All tables, by id. */
  public NavigableMap<Integer, TableRecord> tables() {
    return Collections.unmodifiableNavigableMap(tables);
  }

  @Override
  public @Nullable NodeRecord node(int id) {
    return nodes.get(id);
  }

  @Override
  public List<NodeRecord> nodes() {
    return List.copyOf(nodes.values());
  }

  @Override
  public @Nullable NodeRecord nodeOfStore(String storeId) {
    return nodesByStore.get(storeId);
  }

  @Override
  public long slotsLed(int node) {
    return slotsLed.getOrDefault(node, 0L);
  }

  @Override
  public long replicasHeld(int node) {
    return replicasHeld.getOrDefault(node, 0L);
  }

  @Override
  public @Nullable JobRecord job(long id) {
    return jobs.get(id);
  }

  /** All jobs that are kept, the newest first. */
  public Collection<JobRecord> jobs() {
    return Collections.unmodifiableCollection(jobs.descendingMap().values());
  }

  /** Ascending: older jobs go first. */
  @Override
  public Collection<JobRecord> runningJobs() {
    return Collections.unmodifiableCollection(runningJobs.values());
  }

  @Override
  public @Nullable JobRecord jobOfRequest(String requestId) {
    return jobsByRequest.get(requestId);
  }

  @Override
  public @Nullable JobRecord lifeJob(int table) {
    return lifeJobs.get(table);
  }

  @Override
  public @Nullable JobRecord runningJob(int table, JobKind kind) {
    return runningJobs.values().stream().filter(job -> job.subject() == table && job.kind() == kind)
        .findFirst()
        .orElse(null);
  }

  @Override
  public List<JobRecord> surplusJobs() {
    return surplusJobs(this, finishedJobs.size());
  }

  List<JobRecord> surplusJobs(StateView view, int finished) {
    return finishedJobs.stream().map(view::job).filter(Objects::nonNull)
        .limit(Math.clamp(finished + 1L - KEPT_FINISHED_JOBS, 0, EVICTED_JOBS_AT_ONCE)).toList();
  }

  /** Ids of the jobs that are over, the oldest first. */
  NavigableSet<Long> finishedJobs() {
    return finishedJobs;
  }

  @Override
  public @Nullable TokenRecord token(int id) {
    return tokens.get(id);
  }

  @Override
  public @Nullable TenantRecord tenant(int id) {
    return tenants.tenant(id);
  }

  @Override
  public @Nullable TenantRecord tenant(String name) {
    return tenants.tenant(name);
  }

  /** By name, without the default tenant. */
  public NavigableMap<String, TenantRecord> tenants() {
    return tenants.byName();
  }

  /** The ids of the tenants that need a {@code TenantRequest.AdvanceTenant}, ascending. */
  public Set<Integer> unfinishedTenants() {
    return tenants.unfinished();
  }

  @Override
  public List<TableRecord> tablesOf(int tenant) {
    return tenants.tableIds(tenant).map(tables::get).filter(Objects::nonNull).toList();
  }

  @Override
  public List<TokenRecord> tokensOf(String tenant) {
    return tenants.tokens(tenant);
  }

  public List<TokenRecord> tokens() {
    return List.copyOf(tokens.values());
  }

  @Override
  public AccessState access() {
    return access;
  }

  public @Nullable TokenRecord tokenOfHash(String sha256) {
    return tokensByHash.get(sha256);
  }
}
