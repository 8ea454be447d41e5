package io.pika.manager.state;

import io.pika.core.model.Attachment;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.access.TokenRecord;
import io.pika.manager.state.cluster.ClusterRecord;
import io.pika.manager.state.cluster.Counters;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStep;
import io.pika.manager.state.table.AttachmentKey;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state with changes on top that are not written yet, so that several requests are decided one after another
 * and written in one transaction. The state below is not touched until they are durable.
 */
public final class Draft implements StateView {
  private final ClusterState base;
  private final LinkedHashMap<Object, Change> changes = new LinkedHashMap<>();
  private final Map<Integer, Optional<TableRecord>> tables = new HashMap<>();
  private final Map<String, Optional<TableRecord>> names = new HashMap<>();
  private final Map<Integer, Optional<NodeRecord>> nodes = new HashMap<>();
  private final Map<String, NodeRecord> stores = new HashMap<>();
  private final Map<Integer, Long> ledMore = new HashMap<>();
  private final Map<Integer, Long> heldMore = new HashMap<>();
  private final Map<Long, Optional<JobRecord>> jobs = new HashMap<>();
  private final Map<Integer, Optional<TokenRecord>> tokens = new HashMap<>();
  private final Map<AttachmentKey, Optional<Attachment>> attachments = new TreeMap<>();
  private final Map<Integer, Optional<TenantRecord>> tenants = new HashMap<>();
  private final AccessDraft access;
  private final MetadataUse use;
  private final long nextVersion;
  private ClusterRecord cluster;
  private Counters counters;
  private ClusterConfig config;

  /** The key under which a later change of the same record replaces an earlier one. */
  private record RecordKey(String kind, long id) {}

  public Draft(ClusterState base) {
    this.base = base;
    this.access = new AccessDraft(base.access());
    this.use = new MetadataUse(base.use());
    this.cluster = base.cluster();
    this.counters = base.counters();
    this.config = base.config();
    this.nextVersion = base.counters().topologyVersion() + 1;
  }

  public void add(List<Change> more) {
    for (Change change : more) {
      use.count(this, change);
      add(change);
    }
  }

  /** Adds an era, if there is something in this draft that needs one; says whether. */
  public boolean beginEra(long nowMs) {
    Counters before = base.counters();
    boolean needed = counters.topologyVersion() != before.topologyVersion()
        || counters.nextTable() != before.nextTable();
    if (needed) {
      add(new Change.ClusterPut(cluster.with(cluster.eras().begun(nowMs, before))));
    }
    return needed;
  }

  private void add(Change change) {
    switch (change) {
      case Change.TablePut put -> put(put.table());
      case Change.TableGone gone -> {
        TableRecord before = table(gone.id());
        if (before != null && before.isPlaced()) {
          topologyChanged();
        }
        table(gone.id(), null);
        note("table", gone.id(), change);
      }
      case Change.AttachmentPut put -> {
        attachments.put(put.key(), Optional.of(put.attachment()));
        note(put.key(), change);
      }
      case Change.AttachmentGone gone -> {
        attachments.put(gone.key(), Optional.empty());
        note(gone.key(), change);
      }
      case Change.NodePut put -> {
        nodes.put(put.node().id(), Optional.of(put.node()));
        stores.put(put.node().storeId(), put.node());
        topologyChanged();
        note("node", put.node().id(), change);
      }
      case Change.NodeGone gone -> {
        nodes.put(gone.id(), Optional.empty());
        topologyChanged();
        note("node", gone.id(), change);
      }
      case Change.JobPut put -> putJob(put.job());
      case Change.OfTenant about -> changeTenant(about);
      case Change.JobGone gone -> {
        jobs.put(gone.id(), Optional.empty());
        note("job", gone.id(), change);
      }
      case Change.TokenPut put -> {
        tokens.put(put.token().id(), Optional.of(put.token()));
        note("token", put.token().id(), change);
      }
      case Change.TokenGone gone -> {
        tokens.put(gone.id(), Optional.empty());
        note("token", gone.id(), change);
      }
      case Change.OfAccess about -> {
        access.add(about);
        note(about.record(), about);
      }
      case Change.ClusterPut put -> {
        cluster = put.cluster();
        note("cluster", 0, change);
      }
      case Change.ConfigPut put -> configure(put);
      case Change.CountersPut put -> counters = put.counters();
    }
  }

  /** Marks the descriptor as outdated here, so that no kind of request can forget to. */
  private void put(TableRecord table) {
    if (table.isPlaced()) {
      topologyChanged();
    }
    TableRecord before = table(table.id());
    boolean outdatesDescriptor = table.isServerless() && before != null
        && (before.settingsVersion() != table.settingsVersion()
            || !before.attached().equals(table.attached()));
    TableRecord after = outdatesDescriptor ? table.with(table.details().withUnpublished(nextVersion)) : table;
    table(after.id(), after);
    note("table", after.id(), new Change.TablePut(after));
  }

  /** Assigns a new job to its tenant here, so that no kind of request can forget to. */
  private void putJob(JobRecord job) {
    JobRecord before = job(job.id());
    JobRecord.Owner owner = before == null ? JobRecord.Owner.OPERATOR : before.origin().owner();
    TenantRecord tenant = before == null ? tenant(job.tenantName()) : null;
    if (tenant != null && tenant.id() != Tenant.DEFAULT_ID) {
      TableRecord table = table(job.subject());
      owner = new JobRecord.Owner(tenant.id(), tenant.sequences().nextJob(),
          table == null ? -1 : table.database());
      changeTenant(new Change.TenantPut(tenant.jobTaken(job.kind())));
    }
    JobRecord after = job.withOwner(owner);
    if (before != null && (!after.isRunning() || after.step() != JobStep.RUN)) {
      releaseTables(before);
    }
    jobs.put(after.id(), Optional.of(after));
    note("job", after.id(), new Change.JobPut(after));
  }

  /** However a job leaves its task, its tables serve again. */
  private void releaseTables(JobRecord job) {
    for (int id : job.isRunning() && job.step() == JobStep.RUN ? job.heldTables() : List.<Integer>of()) {
      TableRecord table = table(id);
      if (table != null && table.details().tenancy().held()) {
        put(table.with(table.details().tenancy().withHeld(false), nextVersion));
      }
    }
  }

  private void changeTenant(Change.OfTenant change) {
    TenantRecord before = tenant(change.id());
    TenantRecord after = change instanceof Change.TenantPut put ? put.tenant() : null;
    if (before == null || after == null || !before.tenant().equals(after.tenant())
        || !before.attached().equals(after.attached())) {
      topologyChanged();
    }
    tenants.put(change.id(), Optional.ofNullable(after));
    note("tenant", change.id(), change);
  }

  private void configure(Change.ConfigPut put) {
    config = put.config();
    // A cluster that is being founded has no node to tell.
    if (!base.cluster().clusterId().isEmpty()) {
      topologyChanged();
    }
    note("config", 0, put);
  }

  private void note(String kind, long id, Change change) {
    note(new RecordKey(kind, id), change);
  }

  private void note(Object record, Change change) {
    changes.put(record, change);
  }

  private void topologyChanged() {
    counters = counters.withTopologyVersion(nextVersion);
  }

  private void table(int id, @Nullable TableRecord after) {
    TableRecord before = table(id);
    if (before != null) {
      count(before.dataRanges(), -1);
      if (before.equals(table(before.name()))) {
        names.put(before.name(), Optional.empty());
      }
    }
    tables.put(id, Optional.ofNullable(after));
    if (after != null) {
      count(after.dataRanges(), 1);
      if (after.state() != TableState.DROPPING) {
        names.put(after.name(), Optional.of(after));
      }
    }
  }

  private void count(List<SlotRange> ranges, int sign) {
    for (SlotRange range : ranges) {
      long slots = (long) sign * range.slots();
      ledMore.merge(range.leader(), slots, Long::sum);
      if (range.isReplicated()) {
        range.replicas().forEach(replica -> heldMore.merge(replica, slots, Long::sum));
      }
    }
  }

  /** What is to be written, one change to a record; the counters come last, whenever there is anything. */
  public List<Change> changes() {
    if (isEmpty()) {
      return List.of();
    }
    List<Change> all = new ArrayList<>(changes.values());
    all.add(new Change.CountersPut(counters));
    return all;
  }

  public boolean isEmpty() { return changes.isEmpty(); }

  /** Records that would be written. */
  public int size() {
    return changes.size() + 1;
  }

  @Override
  public long nextVersion() {
    return nextVersion;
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
    return base.serverless();
  }

  @Override
  public List<TableRecord> tablesOfCompute(int node) {
    return withDrafted(base.tablesOfCompute(node), table -> table.hasCompute(node));
  }

  @Override
  public int tenantsOfCompute(int node) {
    Set<Integer> durable = base.serverless().ownersOfCompute(node);
    return durable.size()
        + (int) tables.values().stream().flatMap(Optional::stream).filter(table -> table.hasCompute(node))
            .map(TableRecord::computeOwner).distinct().filter(owner -> !durable.contains(owner)).count();
  }

  @Override
  public List<TableRecord> tablesSharingCompute(int tenant) {
    return withDrafted(base.tablesSharingCompute(tenant),
        table -> table.tenant() == tenant && ServerlessIndex.sharesCompute(table));
  }

  private List<TableRecord> withDrafted(List<TableRecord> durable, Predicate<TableRecord> filter) {
    return Stream.concat(durable.stream().filter(table -> !tables.containsKey(table.id())),
        tables.values().stream().flatMap(Optional::stream).filter(filter))
        .sorted(Comparator.comparingInt(TableRecord::id)).toList();
  }

  @Override
  public @Nullable TableRecord table(int id) {
    Optional<TableRecord> drafted = tables.get(id);
    return drafted == null ? base.table(id) : drafted.orElse(null);
  }

  @Override
  public @Nullable TableRecord table(String name) {
    Optional<TableRecord> drafted = names.get(name);
    return drafted == null ? base.table(name) : drafted.orElse(null);
  }

  @Override
  public Map<AttachmentKey, Attachment> attachments(int table, AttachmentKind kind) {
    Map<AttachmentKey, Attachment> all = base.attachments(table, kind);
    attachments.forEach((key, drafted) -> {
      if (!key.isOf(table, kind)) {
        return;
      }
      if (drafted.isPresent()) {
        all.put(key, drafted.get());
      } else {
        all.remove(key);
      }
    });
    return all;
  }

  @Override
  public @Nullable Attachment attachment(AttachmentKey key) {
    Optional<Attachment> drafted = attachments.get(key);
    return drafted == null ? base.attachment(key) : drafted.orElse(null);
  }

  @Override
  public MetadataUse use() {
    return use;
  }

  @Override
  public MemoryBudget budget() {
    return base.budget();
  }

  @Override
  public @Nullable NodeRecord node(int id) {
    Optional<NodeRecord> drafted = nodes.get(id);
    return drafted == null ? base.node(id) : drafted.orElse(null);
  }

  @Override
  public List<NodeRecord> nodes() {
    TreeMap<Integer, NodeRecord> all = new TreeMap<>();
    base.nodes().forEach(node -> all.put(node.id(), node));
    nodes.forEach((id, node) -> {
      if (node.isPresent()) {
        all.put(id, node.get());
      } else {
        all.remove(id);
      }
    });
    return List.copyOf(all.values());
  }

  @Override
  public @Nullable NodeRecord nodeOfStore(String storeId) {
    NodeRecord known = stores.getOrDefault(storeId, base.nodeOfStore(storeId));
    return known == null ? null : node(known.id());
  }

  @Override
  public long slotsLed(int node) {
    return base.slotsLed(node) + ledMore.getOrDefault(node, 0L);
  }

  @Override
  public long replicasHeld(int node) {
    return base.replicasHeld(node) + heldMore.getOrDefault(node, 0L);
  }

  @Override
  public @Nullable JobRecord job(long id) {
    Optional<JobRecord> drafted = jobs.get(id);
    return drafted == null ? base.job(id) : drafted.orElse(null);
  }

  @Override
  public @Nullable JobRecord jobOfRequest(String requestId) {
    for (Optional<JobRecord> job : jobs.values()) {
      if (job.isPresent() && job.get().origin().requestId().equals(requestId)) {
        return job.get();
      }
    }
    return base.jobOfRequest(requestId);
  }

  @Override
  public @Nullable JobRecord lifeJob(int table) {
    for (Optional<JobRecord> job : jobs.values()) {
      if (job.isPresent() && job.get().isRunning() && job.get().subject() == table
          && job.get().kind().createsOrDropsTable()) {
        return job.get();
      }
    }
    JobRecord known = base.lifeJob(table);
    JobRecord now = known == null ? null : job(known.id());
    return now != null && now.isRunning() ? now : null;
  }

  @Override
  public List<TableRecord> replicatedTables() {
    return Stream.concat(base.replicatedTables().stream().filter(table -> !tables.containsKey(table.id())),
        tables.values().stream().flatMap(Optional::stream).filter(TableRecord::isReplicated)).toList();
  }

  @Override
  public @Nullable JobRecord runningJob(int table, JobKind kind) {
    for (Optional<JobRecord> job : jobs.values()) {
      if (job.isPresent() && job.get().isRunning() && job.get().subject() == table
          && job.get().kind() == kind) {
        return job.get();
      }
    }
    JobRecord known = base.runningJob(table, kind);
    JobRecord now = known == null ? null : job(known.id());
    return now != null && now.isRunning() ? now : null;
  }

  @Override
  public Collection<JobRecord> runningJobs() {
    return Stream.concat(base.runningJobs().stream().filter(job -> !jobs.containsKey(job.id())),
        jobs.values().stream().flatMap(Optional::stream).filter(JobRecord::isRunning)).toList();
  }

  @Override
  public List<JobRecord> surplusJobs() {
    int finished = base.finishedJobs().size();
    for (Optional<JobRecord> job : jobs.values()) {
      finished += job.isEmpty() ? -1 : job.get().isRunning() ? 0 : 1;
    }
    return base.surplusJobs(this, finished);
  }

  @Override
  public @Nullable TokenRecord token(int id) {
    Optional<TokenRecord> drafted = tokens.get(id);
    return drafted == null ? base.token(id) : drafted.orElse(null);
  }

  @Override
  public List<TokenRecord> tokensOf(String tenant) {
    return Stream.concat(base.tokensOf(tenant).stream().filter(token -> !tokens.containsKey(token.id())),
        tokens.values().stream().flatMap(Optional::stream)
            .filter(token -> TenantNames.tenantOf(token.name()).equals(tenant)))
        .toList();
  }

  @Override
  public @Nullable TenantRecord tenant(int id) {
    Optional<TenantRecord> drafted = tenants.get(id);
    return drafted == null ? base.tenant(id) : drafted.orElse(null);
  }

  @Override
  public @Nullable TenantRecord tenant(String name) {
    TenantRecord durable = base.tenant(name);
    return durable != null && !tenants.containsKey(durable.id())
        ? durable
        : tenants.values().stream().flatMap(Optional::stream).filter(tenant -> tenant.name().equals(name))
            .findAny().orElse(null);
  }

  @Override
  public List<TableRecord> tablesOf(int tenant) {
    return Stream.concat(base.tablesOf(tenant).stream().filter(table -> !tables.containsKey(table.id())),
        tables.values().stream().flatMap(Optional::stream).filter(table -> table.tenant() == tenant))
        .sorted(Comparator.comparingInt(TableRecord::id)).toList();
  }

  @Override
  public AccessView access() {
    return access;
  }
}
