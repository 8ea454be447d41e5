package io.pika.node.server.handler;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import io.pika.core.settings.NodeMemory;
import io.pika.node.log.FsyncMode;
import io.pika.node.log.LogStats;
import io.pika.node.notification.pubsub.ChannelKind;
import io.pika.node.notification.pubsub.Subscriptions;
import io.pika.node.script.cache.ScriptCache;
import io.pika.node.server.auth.TableAccess;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.ClientConnections;
import io.pika.node.server.spi.ServerParts;
import io.pika.node.server.stats.Counters;
import io.pika.node.server.stats.InfoSection;
import io.pika.node.server.stats.KeyCounts;
import io.pika.node.server.stats.NodeVersion;
import io.pika.node.server.stats.ProcessMemory;
import io.pika.node.server.stats.Statistics;
import io.pika.node.server.stats.StoredSizes;
import io.pika.node.settings.NodeSettings;
import io.pika.node.store.api.stats.StoreStats;
import io.pika.proxy.protocol.RedisVersion;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** What the sections of INFO say. About data and clients: of the session's own table only. */
public final class InfoSections {
  private static final long UNLIMITED_BYTES = 1L << 40;

  private final ServerParts parts;
  private final Statistics statistics;
  private final ClientConnections connections;
  private final Subscriptions subscriptions;
  private final TableConfig config;
  private final ScriptCache scripts;
  private final StoredSizes sizes;
  private final long startedNanos;
  private final String runId;
  /** The highest heap use that INFO has seen. */
  private final AtomicLong peakBytes = new AtomicLong();

  public InfoSections(ServerParts parts, Statistics statistics, ClientConnections connections,
      Subscriptions subscriptions, TableConfig config, ScriptCache scripts) {
    this.config = config;
    this.scripts = scripts;
    this.sizes = new StoredSizes(parts.databases());
    this.parts = parts;
    this.statistics = statistics;
    this.connections = connections;
    this.subscriptions = subscriptions;
    this.startedNanos = parts.nanoTime().getAsLong();
    byte[] id = new byte[20];
    parts.random().nextBytes(id);
    this.runId = HexFormat.of().formatHex(id);
  }

  public InfoReport report(KeyCounts keys, KeyCountsByType byType, TableAccess access) {
    return new InfoReport(keys, byType, parts.topology(), access, this::refreshSize)
        .section("Server", this::server)
        .section("Clients", this::clients)
        .section("Memory", this::memory).section("Persistence", this::persistence)
        .section("Stats", this::stats)
        .section("Replication",
            (table, lines) -> lines.put("role", "master").put("connected_slaves", 0)
                .put("master_replid", runId).put("master_repl_offset", 0))
        .section("CPU", this::cpu).section("Modules", new BuiltInModules(parts.topology())::info)
        .section("Cluster", this::cluster)
        .detail("Commandstats", this::commandStats).section("Errorstats", this::errorStats);
  }

  /** Figures of the whole node would show a tenant the activity of the others. */
  private boolean showsNode(int tableId) {
    Table table = parts.topology().table(tableId);
    return table != null && table.tenant() == Tenant.DEFAULT_ID;
  }

  /** Whether used_memory is the size of the data, which is what counts against maxmemory, instead of the node's heap. */
  private boolean showsData(int table) {
    return !showsNode(table) || config.maxBytes(Tenant.DEFAULT_ID, table) > 0;
  }

  private CompletableFuture<?> refreshSize(int id) {
    Table table = parts.topology().table(id);
    if (Tenant.isServerScope(id)) {
      return sizes.refresh(id, parts.topology().tablesOf(Tenant.ofServerScope(id)).stream()
          .filter(each -> each.scope() == id).toList());
    }
    return table != null && showsData(id)
        ? sizes.refresh(table.scope(), parts.topology().sameScope(table))
        : CompletableFuture.completedFuture(true);
  }

  /** The sessions without a table belong to many tenants, so their shared counters are not shown. */
  private Counters counters(int table) {
    return (table < 0 ? new Statistics() : statistics).of(table);
  }

  private long clientBytes(int table) {
    return connections.on(table).stream().mapToLong(each -> each.inputBytes() + each.outputBytes()).sum();
  }

  private void server(int table, InfoSection lines) {
    long uptime = Duration.ofNanos(parts.nanoTime().getAsLong() - startedNanos).toSeconds();
    lines.put("redis_version", RedisVersion.at(parts.topology().config().featureLevel()).text())
        .put("redis_mode", "standalone")
        .put("pika_version", NodeVersion.TEXT).put("os", System.getProperty("os.name") + " "
            + System.getProperty("os.arch"))
        .put("arch_bits", 64).put("process_id", ProcessHandle.current().pid()).put("run_id", runId)
        .put("tcp_port", parts.settings().get(NodeSettings.PORT))
        .put("server_time_usec", parts.clock().millis() * 1000).put("uptime_in_seconds", uptime)
        .put("uptime_in_days", uptime / 86_400);
  }

  private void clients(int table, InfoSection lines) {
    List<ClientConnection> clients = connections.on(table);
    lines.put("connected_clients", clients.size()).put("maxclients", connections.most())
        .put("client_recent_max_input_buffer",
            clients.stream().mapToLong(ClientConnection::inputBytes).max().orElse(0))
        .put("client_recent_max_output_buffer",
            clients.stream().mapToLong(ClientConnection::outputBytes).max().orElse(0))
        .put("pubsub_clients", clients.stream().filter(each -> each.session().isSubscriber()).count())
        .put("blocked_clients", clients.stream().filter(ClientConnection::isWaiting).count())
        .put("tracking_clients", clients.stream().filter(each -> each.session().isTracking()).count());
  }

  private void memory(int table, InfoSection lines) {
    Table known = parts.topology().table(table);
    int tenant = known != null ? known.tenant() : Tenant.ofServerScope(table);
    long maxBytes = config.maxBytes(tenant, table);
    long dataBytes = sizes.last(parts.topology().scope(table));
    lines.put("maxmemory", maxBytes).put("maxmemory_human", maxBytes == 0 ? "0B" : human(maxBytes))
        .put("maxmemory_policy", config.policy(table).word())
        .put("mem_fragmentation_ratio", "1.00").put("number_of_cached_scripts", scripts.count(table));
    if (!showsNode(table)) {
      for (String field : List.of("used_memory", "used_memory_rss", "used_memory_peak")) {
        lines.put(field, dataBytes).put(field + "_human", human(dataBytes));
      }
      // A table without a quota can be far larger than any machine's memory.
      long systemBytes = maxBytes > 0 ? maxBytes : Math.max(2 * dataBytes, UNLIMITED_BYTES);
      lines.put("used_memory_dataset", dataBytes).put("mem_clients_normal", clientBytes(table))
          .put("total_system_memory", systemBytes).put("total_system_memory_human", human(systemBytes));
      return;
    }
    MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    NodeMemory shares = ProcessMemory.shares(parts.settings());
    StoreStats store = parts.engine().stats();
    long peak = peakBytes.accumulateAndGet(heap.getUsed(), Math::max);
    long resident = ProcessMemory.residentBytes();
    long used = showsData(table) ? dataBytes : heap.getUsed();
    lines.put("used_memory", used).put("used_memory_human", human(used))
        .put("used_memory_rss", resident).put("used_memory_rss_human", human(resident))
        .put("used_memory_peak", peak).put("used_memory_peak_human", human(peak))
        .put("mem_clients_normal", clientBytes(table))
        .put("total_system_memory", ProcessMemory.machineBytes())
        .put("memory_budget_bytes", shares.budgetBytes()).put("memory_heap_limit_bytes", shares.heapBytes())
        .put("memory_direct_limit_bytes", shares.directBytes())
        .put("memory_data_limit_bytes", shares.dataBytes())
        .put("memory_tier_bytes", store.tierBytes()).put("memtable_bytes", store.memtableBytes())
        .put("block_cache_bytes", store.blockCacheBytes())
        .put("read_tier_bytes", store.reads().reservedBytes())
        .put("read_tier_entries", store.reads().entries()).put("read_tier_hits", store.reads().hits())
        .put("read_tier_misses", store.reads().misses())
        .put("read_tier_evictions", store.reads().evictions())
        .put("range_cache_bytes", store.rangeBytes()).put("range_cache_reads", store.rangesRead())
        .put("key_filter_bytes", store.filterBytes());
  }

  private static String human(long bytes) {
    return String.format(Locale.ROOT, "%.2fM", bytes / (double) (1 << 20));
  }

  private void persistence(int table, InfoSection lines) {
    FsyncMode fsync = parts.engine().store().map(store -> store.log().fsync()).orElse(FsyncMode.NO);
    LogStats log = parts.engine().stats().log();
    lines.put("loading", 0).put("aof_enabled", 1)
        .put("async_loading", 0).put("rdb_changes_since_last_save", 0)
        .put("aof_rewrite_in_progress", 0).put("aof_rewrite_scheduled", 0)
        .put("aof_last_bgrewrite_status", "ok")
        .put("aof_last_write_status", log.broken() ? "err" : "ok")
        .put("log_fsync", fsync.name().toLowerCase(Locale.ROOT))
        .put("log_bytes_not_synced", showsNode(table) ? log.endPosition() - log.syncedPosition() : 0);
    SaveCommands.addInfo(parts.topology(), table, lines);
  }

  private void stats(int table, InfoSection lines) {
    Counters counters = counters(table);
    counters.traffic.report(parts.nanoTime().getAsLong(), counters.totalCalls(), lines);
    lines.put("rejected_connections", showsNode(table) ? statistics.connectionsRejected.sum() : 0)
        .put("total_forks", 0)
        .put("latest_fork_usec", 0)
        .put("sync_full", 0).put("sync_partial_ok", 0).put("sync_partial_err", 0);
    lines.put("total_commands_processed", counters.totalCalls())
        .put("total_error_replies", counters.totalErrors())
        .put("total_cross_slot_transactions", counters.crossSlotTransactions.sum())
        .put("pubsub_channels", subscriptions.size(table, ChannelKind.CHANNEL))
        .put("pubsub_patterns", subscriptions.size(table, ChannelKind.PATTERN))
        .put("pubsubshard_channels", subscriptions.size(table, ChannelKind.SHARD));
  }

  private void cpu(int table, InfoSection lines) {
    double seconds = showsNode(table) && ManagementFactory
        .getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean os
            ? os.getProcessCpuTime() / 1e9
            : 0;
    lines.put("used_cpu_sys", "0.000000").put("used_cpu_user", String.format(Locale.ROOT, "%.6f", seconds));
  }

  private void cluster(int tableId, InfoSection lines) {
    lines.put("cluster_enabled", 0);
    Table table = parts.topology().table(tableId);
    if (table != null) {
      long here = table.ranges().stream().filter(range -> range.leader() == parts.self())
          .mapToLong(SlotRange::slots).sum();
      lines.put("table", table.localName()).put("table_id", table.database())
          .put("table_slots", table.slots())
          .put("table_partition", table.keyRanges() == null ? "hash" : "range")
          .put("table_slots_led_by_this_node", here);
    }
    if (showsNode(tableId)) {
      lines.put("node_id", parts.self()).put("topology_version", parts.topology().version());
    }
  }

  private void commandStats(int table, InfoSection lines) {
    counters(table).forEach((command, of) -> {
      long calls = of.calls.sum();
      long micros = of.micros.sum();
      lines.put("cmdstat_" + command.redisName(),
          String.format(Locale.ROOT, "calls=%d,usec=%d,usec_per_call=%.2f,rejected_calls=%d,failed_calls=%d",
              calls,
              micros, calls == 0 ? 0.0 : (double) micros / calls, of.rejected.sum(), of.failed.sum()));
    });
  }

  private void errorStats(int table, InfoSection lines) {
    counters(table).errors().forEach((code, count) -> lines.put("errorstat_" + code, "count=" + count));
  }
}
