package io.pika.node;

import io.netty.util.internal.PlatformDependent;
import io.pika.core.disk.DiskId;
import io.pika.core.disk.DiskProbe;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.Load;
import io.pika.core.rpc.TableReplicas;
import io.pika.core.rpc.TableSize;
import io.pika.core.topology.Topology;
import io.pika.node.control.NodeReport;
import io.pika.node.log.LogException;
import io.pika.node.server.NodeServer;
import io.pika.node.server.admin.TableMetrics;
import io.pika.node.store.Store;
import io.pika.node.store.api.StoreException;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the node reports about itself: all of it is asked for by the heartbeat's thread, troubles also by /health. */
public final class NodeFacts {
  private static final Logger LOG = LoggerFactory.getLogger(NodeFacts.class);
  /** Below this much free disk the operator should hear of it. */
  private static final long LOW_DISK_BYTES = 256L << 20;

  private final @Nullable Store store;
  private final Path directory;
  private final long diskId;
  private final DiskProbe probe;
  private final Supplier<List<String>> warnings;
  private volatile @Nullable NodeServer server;
  private volatile @Nullable Supplier<List<TableReplicas>> replication;
  /** Counted by the heartbeat's thread only. */
  private final @Nullable TableSizes sizes;
  private volatile List<TableReplicas> replicas = List.of();
  /** Kept, for to find it all that is mounted is read. */
  private volatile @Nullable FileStore disk;

  /** @param warnings what the operator should know of certificates and roles, one sentence each; no reason to call the process unwell */
  NodeFacts(@Nullable Store store, Path directory, DiskProbe probe, Topology topology,
      LongSupplier heartbeatStream,
      Supplier<List<String>> warnings) {
    this.store = store;
    this.warnings = warnings;
    this.directory = directory;
    this.diskId = DiskId.of(directory);
    this.probe = probe;
    this.sizes = store == null ? null : new TableSizes(store, topology, heartbeatStream, System::nanoTime);
  }

  /** From now on there are clients. */
  void serving(NodeServer clients) {
    server = clients;
  }

  /** From now on there are followers. */
  void replicating(Supplier<List<TableReplicas>> followers) {
    replication = followers;
  }

  NodeReport report() {
    NodeServer clients = server;
    Supplier<List<TableReplicas>> followers = replication;

    replicas = followers == null ? List.of() : followers.get();
    List<TableSize> counted = clients == null ? List.of() : count(clients.self());
    return new NodeReport(sizes == null ? 0 : sizes.keys(), store == null ? 0 : store.diskBytes(),
        freeBytes(),
        usedMemory(), clients == null ? 0 : clients.operations(),
        clients == null ? 0 : clients.connectionCount(),
        replicas,
        clients == null ? Load.getDefaultInstance() : clients.load(), counted,
        String.join("; ", Stream.concat(troubles().stream(), warnings.get().stream()).toList()),
        clients != null && followers != null);
  }

  void reportDisk(HeartbeatRequest.Builder heartbeat) {
    heartbeat.setDiskStalledMs(probe.stalledMs()).setDiskFull(probe.isFull()).setDiskId(diskId);
  }

  /** A heartbeat goes out without them. */
  private List<TableSize> count(int self) {
    try {
      return sizes == null ? List.of() : sizes.next(self);
    } catch (StoreException e) {
      LOG.warn("Cannot count the keys of a table: {}", e.getMessage());
      return List.of();
    }
  }

  /** Of tables that this node leads slots of, as the last heartbeat had it. */
  Map<Integer, TableMetrics.Facts> tables() {
    if (sizes == null) {
      return Map.of();
    }
    Map<Integer, TableMetrics.Facts> tables = new HashMap<>();
    sizes.known().forEach(
        (table, size) -> tables.put(table, new TableMetrics.Facts(size.getKeys(), size.getBytes(), 0, 0, 0)));
    replicas
        .forEach(each -> tables.computeIfPresent(each.getTable(), (table, facts) -> new TableMetrics.Facts(
            facts.keys(), facts.bytes(), each.getAloneRecords(), each.getAloneBytes(), each.getAloneMs())));
    return tables;
  }

  private static long usedMemory() {
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory() + Math.max(0, PlatformDependent.usedDirectMemory());
  }

  /** Of the file system that the data is on; -1: unknown. */
  public long freeBytes() {
    try {
      FileStore known = disk;
      if (known == null) {
        known = Files.getFileStore(directory);
        disk = known;
      }
      return known.getUsableSpace();
    } catch (IOException unknown) {
      return -1;
    }
  }

  /** One sentence each; empty when the node is well. */
  public List<String> troubles() {
    List<String> found = new ArrayList<>();
    LogException failure = store == null ? null : store.log().failure();
    if (failure != null) {
      found.add(failure.getMessage());
    }
    String flush = store == null ? null : store.trouble();
    if (flush != null) {
      found.add(flush);
    }
    probe.stall().ifPresent(found::add);
    long free = freeBytes();
    if (free >= 0 && free < LOW_DISK_BYTES) {
      found.add("only " + (free >> 20) + " MB are free on the disk of " + directory);
    }
    return found;
  }
}
