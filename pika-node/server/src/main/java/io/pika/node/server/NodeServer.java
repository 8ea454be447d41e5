package io.pika.node.server;

import io.pika.node.server.drain.ClientDrain;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.netty.channel.Channel;
import io.pika.core.memory.TenantMemory;
import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.Load;
import io.pika.core.settings.Settings;
import io.pika.core.topology.TopologyChange;
import io.pika.node.command.CommandHandlers;
import io.pika.node.command.args.Limits;
import io.pika.node.command.registry.TableSlots;
import io.pika.node.command.reply.LongReplies;
import io.pika.node.command.script.ScriptTable;
import io.pika.node.command.script.Scripts;
import io.pika.node.control.Questions;
import io.pika.node.control.lease.PeerLeaseGrants;
import io.pika.node.coordinator.transport.CrossTableRelay;
import io.pika.node.engine.eviction.Evictor;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.executor.Workers;
import io.pika.node.gateway.ExpiryEventWakes;
import io.pika.node.gateway.GatewayMetrics;
import io.pika.node.gateway.discovery.ClusterView;
import io.pika.node.history.ChangeFeed;
import io.pika.node.idle.TableActivity;
import io.pika.node.isolation.WorkerShares;
import io.pika.node.notification.event.CountedReads;
import io.pika.node.notification.event.EventSettings;
import io.pika.node.notification.event.KeyEvents;
import io.pika.node.notification.monitor.Monitors;
import io.pika.node.notification.pubsub.OtherNodes;
import io.pika.node.notification.pubsub.PubSub;
import io.pika.node.quota.EvictionRules;
import io.pika.node.quota.Meters;
import io.pika.node.quota.UsageReporter;
import io.pika.node.script.ScriptRunner;
import io.pika.node.script.cache.ScriptCache;
import io.pika.node.server.auth.AclLog;
import io.pika.node.server.auth.CommandChecks;
import io.pika.node.server.auth.ScriptAuthorizer;
import io.pika.node.server.auth.TableAccess;
import io.pika.node.server.auth.TableUsers;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.ClientConnections;
import io.pika.node.server.connection.ClientTls;
import io.pika.node.server.connection.Dispatcher;
import io.pika.node.server.connection.EventLoopBatcher;
import io.pika.node.server.connection.Observers;
import io.pika.node.server.connection.ServerContext;
import io.pika.node.server.connection.TableSwitches;
import io.pika.node.server.connection.Transactions;
import io.pika.node.server.connection.UserChanges;
import io.pika.node.server.connection.WakeOrder;
import io.pika.node.server.handler.AclCommands;
import io.pika.node.server.handler.BuiltInModules;
import io.pika.node.server.handler.ClientCommands;
import io.pika.node.server.handler.ClusterCommand;
import io.pika.node.server.handler.CommandCommands;
import io.pika.node.server.handler.ConfigCommands;
import io.pika.node.server.handler.ConnectionCommands;
import io.pika.node.server.handler.DatabaseCommands;
import io.pika.node.server.handler.DatabaseTransfers;
import io.pika.node.server.handler.FunctionCommands;
import io.pika.node.server.handler.InfoReport;
import io.pika.node.server.handler.InfoSections;
import io.pika.node.server.handler.KeyCountsByType;
import io.pika.node.server.handler.LoginCommands;
import io.pika.node.server.handler.PubSubCommands;
import io.pika.node.server.handler.SaveCommands;
import io.pika.node.server.handler.ScriptingCommands;
import io.pika.node.server.handler.SlotHashCommand;
import io.pika.node.server.handler.SlowLogCommands;
import io.pika.node.server.handler.SyncCommands;
import io.pika.node.server.handler.TableConfig;
import io.pika.node.server.handler.WaitAofCommand;
import io.pika.node.server.local.CommandBatch;
import io.pika.node.server.local.EventLoopFastPath;
import io.pika.node.server.local.FollowerReads;
import io.pika.node.server.local.LocalWork;
import io.pika.node.server.local.RangeRunner;
import io.pika.node.server.local.ScriptAudience;
import io.pika.node.server.local.ScriptOwners;
import io.pika.node.server.local.SlotJobs;
import io.pika.node.server.local.TableLibraries;
import io.pika.node.server.local.ThreadPools;
import io.pika.node.server.peer.HeldReplies;
import io.pika.node.server.peer.PeerRequests;
import io.pika.node.server.replica.ReplicaServer;
import io.pika.node.server.routing.KeyRouter;
import io.pika.node.server.routing.WatchCommand;
import io.pika.node.server.session.ClientPauses;
import io.pika.node.server.spi.ColocatedCompute;
import io.pika.node.server.spi.ReplicaFreshness;
import io.pika.node.server.spi.ServerParts;
import io.pika.node.server.stats.KeyCounts;
import io.pika.node.server.stats.LoadMeter;
import io.pika.node.server.stats.MemoryMetrics;
import io.pika.node.server.stats.NodeDiagnostics;
import io.pika.node.server.stats.ScriptMetrics;
import io.pika.node.server.stats.SlowLog;
import io.pika.node.server.stats.Statistics;
import io.pika.node.server.stats.StatsBatch;
import io.pika.node.settings.NodeSettings;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.ReplySink;
import io.pika.proxy.routing.Router;
import io.pika.proxy.routing.RouterOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Clients and peers served over one store: everything of this package, wired together. */
public final class NodeServer implements AutoCloseable {
  /** How long a stop waits for what is under way. */
  private static final Duration STOP_PATIENCE = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(NodeServer.class);
  /** How much longer a long reply is kept than the node of its client needs to give it up. */
  private static final Duration LOST_PATIENCE = Duration.ofSeconds(5);

  private final ServerParts parts;
  /** Its accounts are those of {@link WorkerShares#shareOf}. */
  private final TenantMemory memory;
  private final HeldReplies held;
  private final ThreadPools pools = new ThreadPools();
  private final Statistics statistics = new Statistics();
  private final ClientAccess admission;
  private final ClientConnections connections;
  private final ClientPauses pauses;
  private final TableUsers users;
  private final UserChanges userChanges;
  private final AclLog accessLog;
  private final ClientCommands clientCommands;
  private final SlowLog slowLog;
  private final LongReplies longReplies;
  private final SlotJobs jobs;
  private final SyncCommands sync;
  private final TableWideCommands tableWide;
  private final RangeRunner ranges;
  private final Activator activator;
  private final TableActivity activity;
  private final Observers observers;
  private final Router router;
  private final CrossSlotTransactions crossSlot;
  private final ThreadLocal<EventLoopFastPath> streaks;
  private final PubSub pubSub;
  private final EventSettings eventSettings;
  private final KeyEvents keyEvents;
  private final KeyCounts keyCounts;
  private final KeyCountsByType keyCountsByType;
  private final TableLibraries libraries;
  private final ScriptCache scriptCache;
  private final ScriptingCommands scripting;
  private final FollowerReads copyReads;
  private final ReplicaServer replicas;
  private final ServerContext context;
  private final ClientPorts ports;
  private final LoadMeter load;
  private final Meters meters;
  /** One, unless the node has no store. */
  private final List<Evictor> evictors = new ArrayList<>();
  private final ExpiryEventWakes expiryWakes;

  public NodeServer(ServerParts parts) {
    this.parts = parts;
    Settings settings = parts.settings();

    this.meters = new Meters(parts.topology(), new Meters.Options(settings.get(NodeSettings.METERING),
        settings.get(NodeSettings.THROTTLE_MAX_DELAY)), parts.nanoTime());
    this.memory = new TenantMemory(ServerLimits.memoryLimit(settings));
    WorkerShares shares = new WorkerShares(parts.topology(), parts.self());
    this.held = new HeldReplies(memory, shares::shareOf, parts.nanoTime());
    this.pauses = new ClientPauses(parts.nanoTime());
    this.users = new TableUsers(parts.topology());
    pools.shareBy(shares::shareOf);
    this.accessLog = new AclLog(parts.clock());
    this.slowLog = new SlowLog(settings.get(NodeSettings.SLOWLOG_LOG_SLOWER_THAN),
        settings.get(NodeSettings.SLOWLOG_MAX_LEN));
    this.pubSub = new PubSub(parts.topology(), otherNodes(parts), RouterOptions.DEFAULTS.maxReplyBytes());
    this.admission = new ClientAccess(parts, users, pools.passwords, statistics, pubSub.subscriptions(),
        accessLog);
    this.connections = admission.connections;
    this.userChanges = new UserChanges(connections, users);
    this.eventSettings = new EventSettings(settings, parts.topology(),
        on -> parts.engine().store().ifPresent(store -> store.tellExpired(on)));
    this.keyEvents = new KeyEvents(pubSub, eventSettings);
    ScriptRunner runner = new ScriptRunner(ServerLimits.scriptBounds(settings), parts.nanoTime());
    this.libraries = new TableLibraries(parts.topology(), runner.libraries());
    this.scriptCache = new ScriptCache(new ScriptOwners(parts.topology(), connections::scopes),
        Runtime.getRuntime().maxMemory());
    Scripts scripts = new Scripts(scriptCache, runner, id -> TableSlots.of(parts.topology().table(id)),
        libraries,
        new ScriptAuthorizer(users, accessLog, statistics), new ScriptAudience(pubSub, this::monitors));
    this.scripting = scriptingCommands(runner);
    this.longReplies = new LongReplies(() -> settings.get(NodeSettings.LONG_REPLY_BYTES), pools.pieces);
    this.jobs = new SlotJobs(CommandHandlers
        .create(new Limits(() -> ServerLimits.longestValue(settings), RouterOptions.DEFAULTS.maxReplyBytes()),
            parts.random(), scripts, longReplies)
        .around(keyEvents::observed));
    this.sync = new SyncCommands(parts, users, this::router);
    this.tableWide = new TableWideCommands(parts, pools, memory);
    this.ranges = sync.around(tableWide.atLeader());
    this.activator = new Activator(parts.topology(), parts.waker(), parts.upstream(), parts.timer(),
        parts.wakeTimeout());
    this.activity = new TableActivity(parts.topology(), parts.engine());
    this.replicas = new ReplicaServer(parts, jobs, activity);
    this.copyReads = new FollowerReads(parts.self(), parts.engine(), jobs, statistics, replicas);
    this.observers = new Observers(parts, connections, activity, session -> commands().admits(session));
    this.clientCommands = new ClientCommands(connections, pauses, admission.tables::loginName,
        parts.nanoTime(),
        observers);
    this.router = new Router(parts.self(), parts.topology(),
        new LocalWork(() -> newBatch(Runnable::run), ranges, this::refusedHere), pools.late, pools.crossing,
        parts.upstream(), parts.timer(), parts.random(), ServerLimits.routerOptions(settings), activator);
    this.crossSlot = new CrossSlotTransactions(parts, jobs, router, activity, statistics);
    router.coordinateWith(crossSlot::submit);
    this.streaks = ThreadLocal
        .withInitial(() -> new EventLoopFastPath(parts.engine().newFastPath(parts.self()),
            router::streakRouter, new StatsBatch(statistics, parts.nanoTime()), parts.colocated(),
            router::openBatch));
    this.keyCounts = new KeyCounts(new KeyCountRequests(parts, router)::send, parts.timer());
    this.keyCountsByType = new KeyCountsByType(this::countByType, parts.clock());
    this.context = context(settings, scripts);
    this.ports = new ClientPorts(parts, context, admission, pools.json, this::accept);
    this.expiryWakes = new ExpiryEventWakes(parts.topology(), pubSub.subscriptions(),
        eventSettings::publishesExpiry, activator, parts.clock());
    this.load = new LoadMeter(statistics, parts.nanoTime());

    ServerLimits.follow(settings, context, slowLog);
    parts.engine().executor().ifPresent(this::attach);
    parts.topology().listen(this::topologyChanged);
  }

  private ServerContext context(Settings settings, Scripts scripts) {
    return new ServerContext(connections, statistics, slowLog, memory,
        pubSub.subscriptions(),
        dispatcher(scripts), new EventLoopBatcher(parts.engine(), streaks::get),
        ServerLimits.limits(settings),
        parts.clock(), parts.nanoTime(), parts.timer());
  }

  private ScriptingCommands scriptingCommands(ScriptRunner runner) {
    return new ScriptingCommands(new ScriptTable(scriptCache), scriptCache,
        new FunctionCommands(libraries, runner.libraries(), parts.attachments(), runner.running()),
        runner.running(),
        otherNodes(parts), pools.functions, parts.topology());
  }

  private static OtherNodes otherNodes(ServerParts parts) {
    return new OtherNodes(parts.self(), parts.topology(), parts.upstream(),
        parts.settings().get(NodeSettings.BROADCAST_TIMEOUT));
  }

  private Monitors monitors() {
    return observers.monitors();
  }

  public CrossTableRelay crossTableRelay() {
    return crossSlot.crossTableRelay(activator);
  }

  public Router router() {
    return router;
  }

  private void attach(SlotExecutor executor) {
    jobs.handlers().aroundReads(CountedReads.in(executor.store()));
    executor.store().followFeatureLevel(() -> parts.topology().config().featureLevel());
    executor.listen(new Notifications(keyEvents, pubSub)::tell);
    executor.chargeTo(memory);
    Evictor evictor = new Evictor(executor, parts.clock(), parts.databases()::storedBytesOf);
    evictors.add(evictor);
    EvictionRules.follow(parts.self(), parts.topology(), evictor);
    executor.locks().configure(this::mayHoldTransactions,
        () -> TimeUnit.MILLISECONDS.toNanos(parts.timer().nowMs()),
        parts.timer()::extensionMs);
  }

  /** A tenant's table can hold a prepared MOVE with any number of slots. */
  private boolean mayHoldTransactions(int table) {
    Table known = parts.topology().table(table);
    return known == null || known.slots() > 1 || known.tenant() != Tenant.DEFAULT_ID;
  }

  private Dispatcher dispatcher(Scripts scripts) {
    TableAccess access = admission.tables;
    LoginCommands login = admission.login;
    CommandChecks checks = admission.checks;
    ConnectionCommands basics = new ConnectionCommands(parts.clock(), router, parts.topology());
    TableConfig config = new TableConfig(parts.topology(), parts.attachments(), eventSettings);
    DatabaseTransfers transfers = new DatabaseTransfers(parts, access, admission.databases, activator,
        crossSlot.transfers());
    InfoReport info = new InfoSections(parts, statistics, connections, pubSub.subscriptions(), config,
        scriptCache)
        .report(keyCounts, keyCountsByType, access);
    jobs.handlers().onNested(Command.INFO, info::inScript);
    SaveCommands saves = new SaveCommands(parts.topology(), parts.attachments(), pools.users);
    KeyRouter keys = new KeyRouter(parts.topology(), router, copyReads, scripting, scripts, pools.functions);
    Transactions transactions = new Transactions(access, keys, checks::refusalAtExec);
    Dispatcher dispatcher = new Dispatcher(checks, pauses, statistics,
        new DatabaseCommands(access, router, tableWide.withSearch(keys, router, users), transfers),
        transactions, BlockingCommands.dispatcher(parts, jobs, pools, router, activator), pubSub::isBusy,
        eventSettings::isOn, observers,
        replicas.router(),
        new TableSwitches(parts.topology(), admission.quotas, pubSub.subscriptions(), observers),
        new WakeOrder(activator, parts.timer()));
    dispatcher.on(Command.MOVE, transfers::move).on(Command.SWAPDB, transfers::swap);
    dispatcher.on(Command.MULTI, transactions::multi).on(Command.DISCARD, transactions::discard)
        .on(Command.WATCH, WatchCommand.handler(router)).on(Command.UNWATCH, transactions::unwatch)
        .on(Command.EXEC,
            (connection, request, reply) -> transactions.exec(connection, dispatcher::runNow, reply))
        .on(Command.AUTH, login::auth).on(Command.HELLO, login::hello).on(Command.SELECT, login::select)
        .on(Command.RESET, login::reset).on(Command.PING, basics::ping).on(Command.ECHO, basics::echo)
        .on(Command.QUIT, basics::quit)
        .on(Command.READONLY, basics::readOnly).on(Command.READWRITE, basics::readWrite)
        .on(Command.TIME, basics::time).on(Command.LOLWUT, basics::lolwut).on(Command.WAIT, basics::wait)
        .on(Command.WAITAOF, new WaitAofCommand(parts, router, ranges)::run)
        .on(Command.SCANDB, keyCountsByType::run)
        .on(Command.SLOTSHASHKEY, new SlotHashCommand(access)::run)
        .on(Command.CLIENT, clientCommands::run).on(Command.MONITOR, observers::monitor)
        .on(Command.CLUSTER, new ClusterCommand(parts.self(), parts.topology(), parts.settings())::run)
        .on(Command.REPLCONF, sync::configure).on(Command.SYNC, sync::sync)
        .on(Command.ROLE, (_, _, reply) -> reply.complete(ClusterView.ROLE))
        .on(Command.CONFIG,
            new ConfigCommands(parts.settings(), statistics, keyCounts, config, pools.users)::run)
        .on(Command.ACL,
            new AclCommands(users, access, login, parts.attachments(), pools.users, accessLog,
                parts.random())::run)
        .on(Command.COMMAND, CommandCommands::run).on(Command.INFO, info::run)
        .on(Command.MODULE, new BuiltInModules(parts.topology())::list)
        .on(Command.BGSAVE, saves::bgsave).on(Command.LASTSAVE, saves::lastsave)
        .on(Command.SLOWLOG, new SlowLogCommands(slowLog)::run)
        .on(Command.SCRIPT, scripting::script).on(Command.FUNCTION, scripting::function);
    return new PubSubCommands(pubSub).bind(admission.history.bind(dispatcher));
  }

  public void serve(ChangeFeed changes) {
    admission.history.serve(changes);
  }

  /** From now on clients that want to may read what this node has of other nodes' slots. */
  public void readCopies(ReplicaFreshness known) {
    replicas.add(known);
  }

  private void countByType(Table table, ReplySink sink) {
    router.route(table, Request.of("DBSIZE", "TYPES"), 2, newBatch(Runnable::run), sink);
  }

  private CommandBatch newBatch(Executor loop) {
    return new CommandBatch(parts.engine(), jobs, this::refusedHere, loop);
  }

  private void refusedHere(int table, int slot, Request request, int protocol, ReplySink sink) {
    router.refusedHere(table, slot, request, protocol, sink);
  }

  private void topologyChanged(TopologyChange change) {
    recheckWaiting();
    userChanges.topologyChanged(change);
    change.removedTables().forEach(this::forget);
    change.removedTenants().forEach(tenant -> forget(Tenant.serverScope(tenant)));
    if (change.snapshot() || !change.tables().isEmpty() || !change.removedTables().isEmpty()
        || !change.tenants().isEmpty()) {
      ports.server.checkSubscribers();
    }
  }

  /** Not on the thread that brings the change: it takes locks. */
  private void recheckWaiting() {
    parts.engine().executor().ifPresent(executor -> Thread.ofVirtual().start(executor::recheckWaiting));
  }

  private void forget(int table) {
    statistics.forget(table);
    slowLog.forget(table);
    keyCounts.forget(table);
    keyCountsByType.forget(table);
    libraries.forget(table);
    pauses.resume(table);
    // The table that replaced this one in a restore has its id as its scope.
    if (parts.topology().inScope(table) == null) {
      accessLog.reset(table);
      scriptCache.clear(table);
    }
  }

  /** What other nodes ask for. */
  public PeerService peerService(PeerLeaseGrants backing) {
    return replicas
        .around(crossSlot.around(
            new PeerRequests(parts.engine(), jobs, ranges, parts.leadership(), pubSub, scripting, backing,
                streaks::get, eventSettings::isOn, parts.random().nextLong(), activity, observers, held,
                table -> parts.topology().table(table) instanceof Table known && known.slots() == 1)));
  }

  /** What the gateway in a compute node's process may call directly. */
  public ColocatedCompute.Node asColocated(ColocatedCompute.Budgets budgets) {
    return new ColocatedCompute.Node(parts, activity, eventSettings::isOn, budgets);
  }

  /** Starts listening for clients. @throws IOException the address cannot be listened on */
  public InetSocketAddress listen(InetSocketAddress address) throws IOException {
    return listen(address, null);
  }

  /** @param tls null: none */
  public InetSocketAddress listen(InetSocketAddress address, @Nullable ClientTls tls) throws IOException {
    return ports.listen(address, tls, ports.resp);
  }

  /** Starts listening for clients of the HTTP API. */
  public InetSocketAddress listenForHttp(InetSocketAddress address, @Nullable ClientTls tls,
      BooleanSupplier isReady) throws IOException {
    return ports.listen(address, tls, ports.http.protocol(isReady));
  }

  ClientConnection accept(Channel channel) {
    ClientConnection connection = new ClientConnection(context, channel, newBatch(channel.eventLoop()),
        parts.topology(), meters);
    connection.session().describedBy(() -> clientCommands.line(connection).strip());
    return connection;
  }

  public void start() {
    crossSlot.start();
    ports.server.keepSweeping(parts.timer(), () -> {
      memory.evictStalled();
      closeUnreadReplies();
      observers.tick();
      expiryWakes.tick();
    });
  }

  /** Whoever reads for a client gives up by then; this is for those that are lost. */
  private void closeUnreadReplies() {
    Duration patience = parts.settings().get(NodeSettings.LONG_REPLY_TIMEOUT).plus(LOST_PATIENCE);
    held.closeUnread(patience);
    int closed = parts.engine().store().map(store -> store.snapshots().closeUnread(patience.toNanos()))
        .orElse(0);
    if (closed > 0) {
      LOG.warn("Abandoned unread long replies (replies: {}, idle for {} s)", closed, patience.toSeconds());
    }
  }

  /** Replies that were made in pieces. */
  public long longReplies() {
    return longReplies.count();
  }

  /** Whether gateways are still fetching large replies of a table. */
  public boolean isReplying(int table) {
    return held.hasAny(table);
  }

  public TenantMemory memory() {
    return memory;
  }

  public int self() {
    return parts.self();
  }

  public int connectionCount() {
    return connections.size();
  }

  /** Client commands since the start. */
  public long operations() {
    return statistics.node().totalCalls();
  }

  /** What clients have done since this was asked last; for one thread. */
  public Load load() {
    return load.next();
  }

  /** Grows while clients send requests. */
  public long clientBytes() {
    return statistics.bytesIn.sum();
  }

  /** Grows with the client commands that run here for a serverless table, except INFO and blocking commands that find nothing. */
  public long activity(int table) {
    return activity.count(table);
  }

  /** See {@link TableActivity#idleWaits}. */
  public byte[] idleWaits(int table) {
    return activity.idleWaits(table);
  }

  public MeterBinder replicaReadMetrics() {
    return replicas;
  }

  /** Of CLIENT TRACKING and MONITOR. */
  public MeterBinder observerMetrics() {
    return observers;
  }

  public MeterBinder transactionMetrics() {
    return crossSlot.metrics();
  }

  public MeterBinder exportMetrics() {
    return sync.metrics();
  }

  /** Of the limits on clients: logins, connections, loaded scripts and eviction; and of search. */
  public MeterBinder accessMetrics() {
    return registry -> {
      admission.bindTo(registry);
      evictors.forEach(evictor -> evictor.bindTo(registry));
      new ScriptMetrics(scriptCache).bindTo(registry);
      tableWide.bindTo(registry);
      new MemoryMetrics(memory).bindTo(registry);
    };
  }

  public Meters meters() {
    return meters;
  }

  public UsageReporter newUsageReporter(UsageReporter.Manager manager) {
    return new UsageReporter(meters,
        new UsageReporter.Connections(admission.quotas::tables, admission.quotas::tenants,
            admission.quotas::elsewhere),
        manager,
        parts.clock()::millis);
  }

  public MeterBinder gatewayMetrics() {
    return registry -> {
      new GatewayMetrics(activator, router.stats()).bindTo(registry);
      expiryWakes.bindTo(registry);
      ports.http.bindTo(registry);
    };
  }

  /** What people can ask. */
  public Questions questions() {
    return new NodeDiagnostics(slowLog, parts.engine(), ports.console::run);
  }

  public ClientDrain clientDrain() {
    return new ClientDrain(ports.server, connections, parts.nanoTime());
  }

  public PubSub pubSub() {
    return pubSub;
  }

  public Dispatcher commands() {
    return context.dispatcher();
  }

  public Statistics statistics() {
    return statistics;
  }

  public long bufferedRequestBytes() {
    return connections.inputBytes();
  }

  /** Answers what is under way, for a bounded time, and disconnects all clients. */
  @Override
  public void close() {
    ports.stop(STOP_PATIENCE);
    evictors.forEach(Evictor::close);
    sync.close();
    crossSlot.close();
    parts.engine().executor().ifPresent(executor -> executor.locks().stop());
    pools.close();
  }

  /** The observer hears of the commands over whole tables. */
  public void observeScans(Workers.Observer observer) {
    pools.ranges.observe(observer);
  }
}
