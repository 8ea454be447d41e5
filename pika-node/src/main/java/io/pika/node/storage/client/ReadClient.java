package io.pika.node.storage.client;

import io.grpc.StatusRuntimeException;
import io.pika.core.rpc.ReadsProto.ReadHeader;
import io.pika.core.rpc.ReadsProto.ReadOperation;
import io.pika.core.topology.Topology;
import io.pika.node.service.ServiceChannels;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads tables from the storage servers over gRPC. */
public final class ReadClient implements TableReads.Source {
  private static final Logger LOG = LoggerFactory.getLogger(ReadClient.class);
  /** No real table has this id. */
  private static final int NO_TABLE = Integer.MAX_VALUE;
  private static final Duration WARM_UP_TIMEOUT = Duration.ofSeconds(1);

  private final Topology topology;
  private final ServiceChannels channels;
  private final Duration timeout;

  /**
   * Opens no connection.
   *
   * @param timeout for the first bytes of a read, with all its retries; a large value may take longer while it makes progress
   */
  public ReadClient(Topology topology, ServiceChannels channels, Duration timeout) {
    this.topology = topology;
    this.channels = channels;
    this.timeout = timeout;
  }

  @Override
  public TableReads open(int table, LongSupplier pin) {
    RemoteTable reads = new RemoteTable(table, new ReadRouter(topology, channels, table, timeout), pin);
    reads.start();
    return reads;
  }

  /** Reads a few megabytes of whole records that the WAL has trimmed, from a record boundary on. */
  public ByteBuffer uploadedRecords(int table, long offset) throws StorageException {
    ReadHeader header = ReadHeader.newBuilder().setOperation(ReadOperation.READ_LOG).setTable(table)
        .setWalOffset(offset)
        .setMaxValueBytes(Integer.MAX_VALUE).build();
    ReadCall.Result result = new ReadRouter(topology, channels, table, timeout).read(header, List.of());
    return ByteBuffer.wrap(Objects.requireNonNull(result.rows().getFirst()).value());
  }

  /** Connects to each server and runs the code of a read, so that a wake has to do neither for the first time. */
  public void warmUp() {
    ReadRouter router = new ReadRouter(topology, channels, NO_TABLE, timeout);
    ReadHeader nothing = ReadHeader.newBuilder().setOperation(ReadOperation.READ_WARM).setTable(NO_TABLE)
        .build();
    for (int node : router.servers(0)) {
      try {
        router.attempt(node, nothing, List.of(), WARM_UP_TIMEOUT);
      } catch (StatusRuntimeException e) {
        LOG.debug("Cannot connect to the storage server on node {}", node, e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
    try (TableReads reads = open(NO_TABLE, () -> 0)) {
      byte[] _ = reads.hotSet();
    }
  }
}
