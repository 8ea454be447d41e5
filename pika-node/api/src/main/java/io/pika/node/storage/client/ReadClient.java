package io.pika.node.storage.client;

import io.grpc.StatusRuntimeException;
import io.pika.core.rpc.ReadsProto.ReadHeader;
import io.pika.core.rpc.ReadsProto.ReadOperation;
import io.pika.core.time.TimeoutClock;
import io.pika.core.topology.Topology;
import io.pika.node.service.ServiceChannels;
import io.pika.node.storage.LocalStorage;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads;
import io.pika.node.storage.format.ChangeRows;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads tables from the storage servers over gRPC. */
public final class ReadClient implements TableReads.Source {
  private static final Logger LOG = LoggerFactory.getLogger(ReadClient.class);
  /** No real table has this id. */
  private static final int NO_TABLE = Integer.MAX_VALUE;
  /** One on a new call and one on a reused call. */
  private static final int WARM_UP_READS = 2;
  private static final Duration WARM_UP_TIMEOUT = Duration.ofSeconds(1);

  private final Topology topology;
  private final ReadConnections connections;
  private final Duration timeout;
  private final TimeoutClock clock;
  private final OpenReads open;
  private final Supplier<@Nullable LocalStorage> local;
  private final IdleCalls idle = new IdleCalls();
  private final ReplyMemory memory = new ReplyMemory(Runtime.getRuntime().maxMemory() / 8);

  /**
   * Opens no connection.
   *
   * @param timeout for the first bytes of a read, with all its retries; a large value may take longer while it makes progress
   */
  public ReadClient(Topology topology, ServiceChannels channels, Duration timeout) {
    this(topology, channels, timeout, TimeoutClock.of(System::nanoTime));
  }

  public ReadClient(Topology topology, ServiceChannels channels, Duration timeout, TimeoutClock clock) {
    this(topology, channels, timeout, clock, () -> null);
  }

  /** Also calls the storage server of this process, while there is one, for most gets and the scans that need not wait. */
  public ReadClient(Topology topology, ServiceChannels channels, Duration timeout, TimeoutClock clock,
      Supplier<@Nullable LocalStorage> local) {
    this.local = local;
    this.clock = clock;
    this.open = new OpenReads(topology);
    this.topology = topology;
    this.connections = new ReadConnections(channels);
    this.timeout = timeout;
  }

  /** For a node that is no compute node, whose pins would otherwise count as those of the table's writer. */
  public void pinAs(int node) {
    open.pinAs(node);
  }

  @Override
  public TableReads open(int table, LongSupplier pin) {
    RemoteTable reads = new RemoteTable(table, router(table), pin, open, local);
    open.add(reads);
    return reads;
  }

  private ReadRouter router(int table) {
    return new ReadRouter(topology, connections, idle, memory, local, table, timeout, clock);
  }

  /** Reads a few megabytes of whole records that the WAL has trimmed, from a record boundary on. */
  public ByteBuffer uploadedRecords(int table, long offset) throws StorageException {
    ReadHeader header = ReadHeader.newBuilder().setOperation(ReadOperation.READ_LOG).setTable(table)
        .setWalOffset(offset)
        .setMaxValueBytes(Integer.MAX_VALUE).build();
    try (ReadRouter router = router(table)) {
      return ByteBuffer
          .wrap(Objects.requireNonNull(router.read(header, List.of()).rows().getFirst()).value());
    }
  }

  /** The {@link ChangeRows} of the first changes before a committed record boundary. */
  public List<TableReads.Row> changes(int table, ChangeRows.Start start, long end, TableReads.Limits limits)
      throws StorageException {
    return changes(table, ChangeRows.encode(start), end, limits);
  }

  /** The same, and also the names of the changed elements. Needs feature level 4. */
  public List<TableReads.Row> changesWithElements(int table, ChangeRows.Start start, long end,
      TableReads.Limits limits) throws StorageException {
    return changes(table, ChangeRows.encodeWithElements(start), end, limits);
  }

  private List<TableReads.Row> changes(int table, byte[] request, long end, TableReads.Limits limits)
      throws StorageException {
    ReadHeader header = ReadHeader.newBuilder().setOperation(ReadOperation.READ_CHANGES).setTable(table)
        .setWalOffset(end)
        .setMaxEntries(limits.maxEntries()).setEnoughBytes(limits.enoughBytes())
        .setMaxValueBytes(limits.maxValueBytes()).build();
    try (ReadRouter router = router(table)) {
      return router.read(header, List.of(request)).rows().stream()
          .map(Objects::requireNonNull).toList();
    }
  }

  /** Connects to each server and runs the code of a read, so that a wake has to do neither for the first time. */
  public void warmUp() {
    ReadRouter router = router(NO_TABLE);
    ReadHeader nothing = ReadHeader.newBuilder().setOperation(ReadOperation.READ_WARM).setTable(NO_TABLE)
        .build();
    for (int node : router.servers(0)) {
      try {
        for (int i = 0; i < WARM_UP_READS; i++) {
          router.warm(node, nothing, List.of(), WARM_UP_TIMEOUT);
        }
      } catch (StatusRuntimeException e) {
        LOG.debug("Cannot connect to the storage server on node {}", node, e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
    router.close();
    try (TableReads reads = open(NO_TABLE, () -> 0)) {
      byte[] _ = reads.hotSet();
    }
  }
}
