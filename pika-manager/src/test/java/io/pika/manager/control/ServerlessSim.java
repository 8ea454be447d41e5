package io.pika.manager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Compare;
import io.pika.core.meta.EmbeddedMetadataStore;
import io.pika.core.meta.Transaction;
import io.pika.core.meta.Write;
import io.pika.core.model.ComputeLayout;
import io.pika.core.model.ComputeSize;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Limits;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenant;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.CapacityReport;
import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.ComputeReport;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.StorageStatus;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyCodec;
import io.pika.manager.control.encryption.Keyrings;
import io.pika.manager.control.provision.Provisioner;
import io.pika.manager.metadata.store.StateStore;
import io.pika.manager.plan.Planner;
import io.pika.manager.plan.scaling.PoolDemand;
import io.pika.manager.plan.serverless.SharingOptions;
import io.pika.manager.plan.serverless.WalMode;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.request.TenantRequest;
import io.pika.manager.state.table.TableRecord;
import io.pika.testkit.disk.FakeDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A real controller and metadata store with modelled serverless nodes, on one thread and a simulated clock. */
final class ServerlessSim implements AutoCloseable {
  private static final int TICK_MS = 100;
  private static final int TICKS_PER_HEARTBEAT = 5;

  final Map<Integer, Node> nodes = new TreeMap<>();
  /** The committed raft configuration of each WAL group. */
  final Map<Integer, List<Integer>> voters = new TreeMap<>();
  final RecordingProvisioner provisioner = new RecordingProvisioner();
  /** Built from the feed alone, as on a node. */
  final Topology topology = new Topology();
  final EmbeddedMetadataStore store;
  /** By WAL group, the member that a transfer has made its leader. */
  final Map<Integer, Integer> transferees = new TreeMap<>();
  boolean raftReconfigures = true;
  boolean reportsVoters = true;
  /** Takes effect when the manager restarts. */
  int maxComputeNodes = 3;
  boolean hasProvisioner = true;
  SharingOptions sharing = SharingOptions.DEDICATED;
  PoolDemand.Bounds poolSize = PoolDemand.Bounds.fixed(2);
  private long nowMs = 1;
  private int processes;
  private Term term;

  static final class Node implements NodeOrders.Line {
    NodeInfo info;
    final String storeId;
    long process;
    int level = FeatureLevel.MAX;
    boolean silent;
    boolean stopping;
    boolean canAwaitSuccessor;
    boolean toldToEnd;
    int diskStalledMs;
    boolean diskFull;
    long idleMs;
    CapacityReport capacity = CapacityReport.getDefaultInstance();
    StorageStatus storage = StorageStatus.getDefaultInstance();

    Node(NodeInfo info) {
      this.info = info;
      this.storeId = "store-" + info.clientPort();
    }

    @Override
    public void send(Order order) {
      toldToEnd |= order.hasEnd();
    }

    @Override
    public void end() {
      throw new IllegalStateException("simulated managers only crash");
    }
  }

  static final class RecordingProvisioner implements Provisioner {
    final List<String> replaced = new ArrayList<>();
    int target;
    String error = "";

    @Override
    public void scaleTo(List<Pool> pools) {
      int processes = pools.stream().mapToInt(Pool::processes).sum();
      target = processes;
    }

    @Override
    public void replace(String name, long startedAtMs) {
      replaced.add(name);
    }

    @Override
    public String error() {
      return error;
    }

    @Override
    public void close() {
      target = 0;
    }
  }

  /** @param existing what an earlier manager left in the store */
  ServerlessSim(Write... existing) throws Exception {
    store = EmbeddedMetadataStore.open(new FakeDisk(), EmbeddedMetadataStore.Bounds.DEFAULT, this::nanos);
    store.commit(new Transaction(List.of(), List.of(existing)));
    term = lead();
  }

  private long nanos() {
    return nowMs * 1_000_000;
  }

  private Term lead() throws Exception {
    StateStore states = new StateStore(store, new Compare.Absent(Bytes.of("rival")));
    ClusterState state = states.load();
    NodeReports reports = new NodeReports(this::nanos,
        new NodeReports.Silence(Duration.ofSeconds(2), Duration.ofSeconds(6), Duration.ofSeconds(30)),
        state.counters().topologyVersion());
    NodeOrders orders = new NodeOrders(this::nanos, 1);
    TopologyFeed feed = new TopologyFeed(state);
    Controller controller = new Controller(state, states,
        new Controller.Nodes(feed, reports, orders, new Overrides(this::nanos)),
        new Planner.Rules(1, Planner.DefaultTable.UNWANTED),
        new ServerlessControl.Options(poolSize, maxComputeNodes, 1, WalMode.RAFT, Duration.ofMillis(1500),
            Duration.ofMillis(500),
            hasProvisioner ? provisioner : new Provisioner.None(), sharing),
        () -> nowMs);
    CompletableFuture<?> founded = controller.submit(new Request.FoundCluster("sim"));
    controller.pass();
    founded.getNow(null); // throws if the request failed
    return new Term(state, controller, feed, reports, orders,
        new Keyrings(state, states, "", controller::stop));
  }

  void restartManager() throws Exception {
    term = lead();
  }

  Term term() {
    return term;
  }

  ClusterState state() {
    return term.state();
  }

  Node node(int id) {
    return Objects.requireNonNull(nodes.get(id));
  }

  TableRecord table(int id) {
    return Objects.requireNonNull(state().table(id));
  }

  Phase phase(int table) {
    return table(table).asServerless().phase();
  }

  JobRecord job(long id) {
    return Objects.requireNonNull(state().job(id));
  }

  List<Integer> walMembers() {
    return state().config().walGroups().getFirst().members();
  }

  Decision ask(Request request) throws Exception {
    CompletableFuture<Decision> decision = term.submit(request);
    term.controller().pass();
    return decision.join();
  }

  long accepted(Request request) throws Exception {
    Decision decision = ask(request);
    assertThat(decision).isInstanceOf(Decision.Accepted.class);
    return ((Decision.Accepted) decision).answer();
  }

  Refusal refused(Request request) throws Exception {
    Decision decision = ask(request);
    assertThat(decision).isInstanceOf(Decision.Rejected.class);
    return ((Decision.Rejected) decision).refusal();
  }

  /** A node with an empty directory that has not started yet. */
  Node newNode(String host, String zone, NodeRole... roles) {
    return new Node(
        new NodeInfo(0, host, ++processes, 0, 2, 3, zone, new NodeProfile(host, Set.of(roles), 4, 5)));
  }

  void setRoles(int id, NodeRole... roles) {
    node(id).info = newNode(node(id).info.host(), "", roles).info;
  }

  Request registration(Node node) {
    return new Request.RegisterNode(node.info, "", node.storeId, "1", ++processes, FeatureLevel.MIN,
        node.level);
  }

  int start(NodeRole... roles) throws Exception {
    return start(newNode("host-" + processes, "", roles));
  }

  int start(Node node) throws Exception {
    int id = (int) accepted(registration(node));
    node.process = processes;
    node.silent = false;
    nodes.put(id, node);
    term.registered(id, NodeReports.Process.NEW);
    heartbeat(id, node);
    return id;
  }

  /** Nodes 1 to 3 of a new cluster. */
  void startServers() throws Exception {
    for (int i = 0; i < 3; i++) {
      start(NodeRole.WAL, NodeRole.STORAGE);
    }
    run(1000);
  }

  void kill(int id) {
    node(id).silent = true;
    term.orders().left(id, node(id));
  }

  Request creation(String name) {
    return new JobRequest.CreateServerlessTable(name, 4, "", CrossSlot.REFUSE, 1000, 0,
        term.serverless().backends(), Origin.MANAGER);
  }

  void createTenant(String name) throws Exception {
    accepted(new TenantRequest.CreateTenant(new Tenant(0, name, "", Limits.NONE, List.of()), 0));
  }

  int create(String name) throws Exception {
    return job(accepted(creation(name))).subject();
  }

  /** Returns the compute node. */
  int wake(int table) throws Exception {
    accepted(term.serverless().wakeRequest(table));
    return table(table).computeNode();
  }

  int activate(int table) throws Exception {
    int node = wake(table);
    send(report(table, ComputeEvent.COMPUTE_SERVING));
    return node;
  }

  ComputeReport.Builder report(int table, ComputeEvent event) {
    return ComputeReport.newBuilder().setTable(table).setNodeId(table(table).computeNode())
        .setEpoch(table(table).epoch())
        .setEvent(event);
  }

  /** The report of a node in any role. */
  ComputeReport.Builder report(int table, int node, ComputeEvent event) {
    long epoch = table(table).rangeOf(node).or(() -> table(table).layout().departing(node))
        .map(SlotRange::epoch).orElse(0L);
    return report(table, event).setNodeId(node).setEpoch(epoch);
  }

  /** The reports that a table's running nodes owe the manager. */
  List<ComputeReport.Builder> dueReports(int table) {
    ComputeLayout layout = table(table).layout();
    Map<Integer, ComputeEvent> due = new TreeMap<>();
    layout.pending().forEach(node -> due.put(node,
        phase(table) == Phase.SUSPENDING ? ComputeEvent.COMPUTE_RELEASED : ComputeEvent.COMPUTE_SERVING));
    layout.departing().forEach(range -> due.put(range.leader(), ComputeEvent.COMPUTE_RELEASED));
    layout.readers().stream().filter(reader -> !reader.ready())
        .forEach(reader -> due.put(reader.node(), ComputeEvent.COMPUTE_FOLLOWING));
    if (layout.handover() != null) {
      layout.handover().awaited().forEach(node -> due.put(node, ComputeEvent.COMPUTE_PREPARED));
    }
    return due.entrySet().stream().filter(each -> !node(each.getKey()).silent)
        .map(each -> report(table, each.getKey(), each.getValue()).setReady(true)).toList();
  }

  /** Sends the due reports until none is left. */
  void settle(int table) throws Exception {
    for (int sent = 0; !dueReports(table).isEmpty(); sent++) {
      assertThat(sent).as("the layout converges").isLessThan(200);
      send(dueReports(table).getFirst());
      term.controller().pass();
    }
  }

  int startCompute(String revision, String host) throws Exception {
    String name = "compute-" + ++processes;
    return start(new Node(new NodeInfo(0, name, processes, 0, 2, 3, "",
        new NodeProfile(name, Set.of(NodeRole.COMPUTE), 0, 0, revision, host))));
  }

  void fillPool(int idle) throws Exception {
    while (term.serverless().pool().idle().size() < idle) {
      start(NodeRole.COMPUTE);
    }
  }

  void fixSize(int table, int readers, int writers) throws Exception {
    ComputeSize size = new ComputeSize(0, readers, writers);
    accepted(new ServerlessRequest.SetScaling(table, size, size));
  }

  void send(ComputeReport.Builder report) throws Exception {
    Optional<Request> request = term.serverless().requestFor(report.build());
    if (request.isPresent()) {
      accepted(request.get());
    }
  }

  void pauseManager(long ms) {
    nowMs += ms;
  }

  void run(long ms) throws Exception {
    for (long end = nowMs + ms; nowMs < end;) {
      nowMs += TICK_MS;
      state().config().walGroups().forEach(this::reconfigure);
      for (NodeRecord record : state().nodes()) {
        if (!node(record.id()).silent && (nowMs / TICK_MS + record.id()) % TICKS_PER_HEARTBEAT == 0) {
          heartbeat(record.id(), node(record.id()));
        }
      }
      term.controller().pass();
      followFeed();
    }
  }

  private void followFeed() throws InterruptedException {
    TopologyFeed.Next next = term.feed().after(topology.version(), 0);
    if (next instanceof TopologyFeed.Next.Changes changes) {
      changes.updates().forEach(update -> topology.apply(TopologyCodec.decode(update)));
    } else if (next instanceof TopologyFeed.Next.Snapshot snapshot) {
      topology.apply(TopologyCodec.decode(snapshot.chunks().next()));
    }
  }

  private void reconfigure(WalGroup group) {
    List<Integer> current = voters.computeIfAbsent(group.id(), id -> group.founders());
    if (raftReconfigures && running(current).size() >= 2 && running(group.members()).size() == 3) {
      voters.put(group.id(), group.members());
    }
  }

  private List<Integer> running(List<Integer> ids) {
    return ids.stream().filter(id -> !node(id).silent && node(id).info.has(NodeRole.WAL)).toList();
  }

  private void heartbeat(int id, Node node) {
    HeartbeatRequest.Builder heartbeat = HeartbeatRequest.newBuilder().setNodeId(id).setServes(true)
        .setStopping(node.stopping).setCanAwaitSuccessor(node.canAwaitSuccessor)
        .setDiskStalledMs(node.diskStalledMs).setDiskFull(node.diskFull)
        .setIdleMs(node.idleMs).setCapacity(node.capacity)
        .setStartedAtMs(node.process).setMaxFeatureLevel(node.level).setAppliedVersion(topology.version());
    if (node.info.has(NodeRole.STORAGE)) {
      heartbeat.setStorage(node.storage);
    }
    if (node.info.has(NodeRole.DATA)) {
      state().tables().values().stream().filter(table -> table.state() == TableState.DROPPING)
          .forEach(table -> heartbeat.addPurgedTables(table.id()));
    }
    voters.forEach((group, ids) -> {
      List<Integer> running = running(ids);
      if (running.contains(id)) {
        heartbeat.addWalGroupsBuilder().setGroup(group).addAllVoters(reportsVoters ? ids : List.of())
            .setLeader(running.size() >= 2 && id == running.stream()
                .filter(member -> member.equals(transferees.get(group))).findFirst()
                .orElse(running.getFirst()));
      }
    });
    transferees.putAll(term.serverless().walTransfersOf(id));
    term.attends(id, node.process, node);
    term.heard(id, heartbeat.build());
  }

  @Override
  public void close() {
    store.close();
  }
}
