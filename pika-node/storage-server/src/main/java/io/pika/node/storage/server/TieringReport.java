package io.pika.node.storage.server;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.rpc.TableTiering;
import io.pika.core.rpc.TieringStatus;
import io.pika.node.storage.StorageMeter;
import io.pika.node.storage.cache.TableUsage;
import io.pika.node.storage.history.ManifestContents;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.table.StoredTable;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The sizes and cache use of tables, for the heartbeat, and their requests for the meter. It does no I/O. Thread-safe. */
final class TieringReport {
  private static final int MAX_TABLES = 100;
  private static final int MAX_TENANTS = 1000;

  private final StorageServer.Options options;
  private final StoredTable.Context context;
  private final StorageMeter meter;
  private final HistorySpace space;
  /** As of each table's last refresh. Stored bytes outlast the manifests in the cache. */
  private final Map<Integer, TableTiering> known = new ConcurrentHashMap<>();
  /** Over the tables with cache use, which finds new ones, and over the known ones, which finds dropped ones. */
  private final List<Rotation> rotations;
  private final TieringStatus.Builder totals = TieringStatus.newBuilder();
  /** Only tenants with history. */
  private final Map<Integer, Long> historyByTenant = new HashMap<>();
  private List<TableTiering> listed = List.of();

  TieringReport(StorageServer.Options options, StoredTable.Context context, StorageMeter meter,
      HistorySpace space) {
    this.space = space;
    this.meter = meter;
    this.options = options;
    this.context = context;
    this.rotations = List.of(new Rotation(context.blocks().usage().keySet()), new Rotation(known.keySet()));
  }

  /**
   * Lists the tables at their history limit, then those with the most cached bytes. It refreshes those, the busy ones and a bounded number
   * of others.
   */
  synchronized void addTo(TieringStatus.Builder status, Stream<Integer> busy) {
    listed = refreshDue(busy).stream().flatMap(id -> Stream.ofNullable(known.get(id)))
        .sorted(Comparator.comparing(TableTiering::hasHistoryLimitedMs)
            .thenComparingLong(TableTiering::getCachedBytes)
            .thenComparingLong(TableTiering::getStoredBytes).reversed())
        .limit(MAX_TABLES).toList();
    status.mergeFrom(totals.build()).setCacheCapacityBytes(options.cacheBytes()).addAllTables(listed)
        .setIndexCacheBytes(context.blocks().indexPages().capacityBytes());
    historyByTenant.entrySet().stream().sorted(Map.Entry.<Integer, Long>comparingByValue().reversed())
        .limit(MAX_TENANTS)
        .forEach(tenant -> status.putTenantHistoryBytes(tenant.getKey(), tenant.getValue()));
  }

  /** Refreshes as {@link #addTo} does. */
  synchronized TieringStatus totals(Stream<Integer> busy) {
    refreshDue(busy);
    return totals.build();
  }

  /** The bytes by table, as of the last refresh. */
  Map<Integer, Long> histories() {
    return known.values().stream().filter(table -> table.getHistoryBytes() > 0)
        .collect(Collectors.toMap(TableTiering::getTable, TableTiering::getHistoryBytes, Math::max));
  }

  private Set<Integer> refreshDue(Stream<Integer> busy) {
    Set<Integer> due = new TreeSet<>(busy.toList());
    listed.forEach(table -> due.add(table.getTable()));
    rotations.forEach(rotation -> due.addAll(rotation.next()));
    due.forEach(this::refresh);
    return due;
  }

  private void refresh(int id) {
    Table table = options.topology().table(id);
    TableUsage usage = context.blocks().usage().get(id);
    TableTiering before = known.getOrDefault(id, TableTiering.getDefaultInstance());
    TableTiering after = TableTiering.getDefaultInstance();
    if (table == null || usage == null || !table.isServerless()) {
      known.remove(id);
      space.forget(id);
    } else {
      TableTiering.Builder sizes = sizes(table, before);
      // A store that is read in place is all on the local disk.
      after = sizes.setTable(id).setTenant(table.tenant())
          .setCachedBytes(options.storeDirectory() == null ? usage.hotBytes() : sizes.getStoredBytes())
          .setCacheHits(usage.hits()).setCacheMisses(usage.misses())
          .setRequests(usage.gets() + usage.puts() + usage.lists() + usage.deletes()).build();
      known.put(id, after);
      meter.requested(id, usage.takeWrites(), usage.takeReads());
    }
    totals.setCacheHits(totals.getCacheHits() + after.getCacheHits() - before.getCacheHits())
        .setCacheMisses(totals.getCacheMisses() + after.getCacheMisses() - before.getCacheMisses())
        .setStoredBytes(totals.getStoredBytes() + after.getStoredBytes() - before.getStoredBytes())
        .setGarbageBytes(totals.getGarbageBytes() + after.getGarbageBytes() - before.getGarbageBytes())
        .setHistoryBytes(totals.getHistoryBytes() + after.getHistoryBytes() - before.getHistoryBytes());
    addHistory(before.getTenant(), -before.getHistoryBytes());
    addHistory(after.getTenant(), after.getHistoryBytes());
  }

  private void addHistory(int tenant, long bytes) {
    historyByTenant.merge(tenant, bytes, Long::sum);
    historyByTenant.remove(tenant, 0L);
  }

  /** They stay as they were if the manifest is not cached. Only the owner reports sizes, because a follower's manifest may be old. */
  private TableTiering.Builder sizes(Table table, TableTiering before) {
    Serverless serverless = requireNonNull(table.serverless());
    if (serverless.storage().node() != options.self()) {
      return TableTiering.newBuilder();
    }
    TableTiering.Builder sizes = before.toBuilder();
    context.manifests().get(serverless.storage()).ifPresent(head -> {
      sizes.setStoredBytes(ManifestContents.storedBytes(head))
          .setGarbageBytes(ManifestContents.garbageBytes(head))
          .setDataBytes(Images.dataBytes(head.getImage()))
          .setHistoryBytes(ManifestContents.historyBytes(head)).clearHistoryLimitedMs();
      if (head.getHistoryLimited()) {
        sizes.setHistoryLimitedMs(head.getHistoryFromMs());
      }
    });
    boolean windowIsWhole = sizes.getHistoryLimitedMs() <= System.currentTimeMillis()
        - serverless.retentionMs();
    return windowIsWhole
        ? sizes.clearHistoryLimitedMs().clearLimitedByDisk()
        : sizes.setLimitedByDisk(space.hasCutSince(table.id(), sizes.getHistoryLimitedMs()));
  }
}
