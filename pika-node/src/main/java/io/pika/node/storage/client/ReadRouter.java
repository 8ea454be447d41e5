package io.pika.node.storage.client;

import static java.util.Objects.requireNonNull;

import io.grpc.CallOptions;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeRole;
import io.pika.core.model.StorageRanking;
import io.pika.core.model.Table;
import io.pika.core.rpc.ReadsProto.ReadHeader;
import io.pika.core.rpc.StorageReadsGrpc;
import io.pika.core.topology.Topology;
import io.pika.node.service.ServiceChannels;
import io.pika.node.storage.StorageException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Chooses the storage server for each read of a table, and fails over to the others. Thread-safe. */
final class ReadRouter {
  /** Half of a connection's calls: WAL appends share the connection and must not queue behind reads. */
  private static final int MAX_CALLS = 32;
  private static final Duration SILENCE = Duration.ofMillis(1500);
  private static final long FIRST_PAUSE_MS = 10;
  private static final long MAX_PAUSE_MS = 500;

  private final Topology topology;
  private final ServiceChannels channels;
  private final int table;
  private final Duration timeout;
  private final Semaphore calls = new Semaphore(MAX_CALLS, true);
  private final Set<Integer> suspects = ConcurrentHashMap.newKeySet();

  ReadRouter(Topology topology, ServiceChannels channels, int table, Duration timeout) {
    this.topology = topology;
    this.channels = channels;
    this.table = table;
    this.timeout = timeout;
  }

  /** The server that uploads the table; 0 if the table is gone. */
  int owner() {
    Table known = topology.table(table);
    return known == null ? 0 : requireNonNull(known.serverless()).storage().node();
  }

  /** The preferred server first, then its follower. Slot 0 prefers the owner, whose cache has what it uploaded. */
  List<Integer> servers(int slot) {
    int first = slot == 0 ? owner() : 0;
    Set<Integer> last = Set.copyOf(suspects);
    return topology.nodes().stream().filter(node -> node.has(NodeRole.STORAGE)).map(NodeInfo::id)
        .sorted(Comparator.<Integer, Boolean>comparing(last::contains).thenComparing(node -> node != first)
            .thenComparing(StorageRanking.forSlot(table, slot)))
        .toList();
  }

  /** The servers that did not answer their last call. They are asked last. */
  List<Integer> suspects() {
    suspects.removeIf(node -> topology.node(node) == null);
    return List.copyOf(suspects);
  }

  ReadCall.Result read(ReadHeader header, List<byte[]> keys) throws StorageException {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      if (!calls.tryAcquire(timeout.toNanos() / 2, TimeUnit.NANOSECONDS)) {
        throw StorageException.unavailable("too many reads are waiting for the storage servers");
      }
      try {
        return failOver(header, keys, deadline);
      } finally {
        calls.release();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw StorageException.unavailable("the read was interrupted");
    }
  }

  /** Even after a report of damage each server is asked once, because another may have the block in its cache. */
  private ReadCall.Result failOver(ReadHeader header, List<byte[]> keys, long deadline)
      throws StorageException, InterruptedException {
    Failures failures = new Failures();
    for (long pauseMs = FIRST_PAUSE_MS;; pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS)) {
      List<Integer> servers = servers(header.getSlot());
      for (int node : servers) {
        long leftNanos = deadline - System.nanoTime();
        if (leftNanos <= 0) {
          throw failures.best;
        }
        try {
          return attempt(node, header, keys,
              Duration.ofNanos(servers.size() == 1 ? leftNanos : Math.min(leftNanos, timeout.toNanos() / 2)));
        } catch (StatusRuntimeException e) {
          failures.add(node, e.getStatus());
        }
      }
      if (failures.isBroken() || deadline - System.nanoTime() < TimeUnit.MILLISECONDS.toNanos(pauseMs)) {
        throw failures.best;
      }
      Thread.sleep(pauseMs);
    }
  }

  /** Fails with a {@link StatusRuntimeException}. */
  ReadCall.Result attempt(int node, ReadHeader header, List<byte[]> keys, Duration stall)
      throws InterruptedException {
    try {
      // The listener only queues, so it runs on the transport's thread.
      return new ReadCall(
          channels.to(node).newCall(StorageReadsGrpc.getReadMethod(),
              CallOptions.DEFAULT.withExecutor(Runnable::run)),
          new ReadCall.Timeouts(stall.compareTo(SILENCE) < 0 ? stall : SILENCE, stall)).run(header, keys);
    } catch (StatusRuntimeException e) {
      if (!isAnswer(e.getStatus())) {
        suspects.add(node);
      }
      throw e;
    }
  }

  /** Makes a short call that may be lost. Empty if it failed. */
  <T> Optional<T> tryCall(int node, Function<StorageReadsGrpc.StorageReadsBlockingStub, T> call) {
    try {
      T reply = call.apply(StorageReadsGrpc.newBlockingStub(channels.to(node))
          .withDeadlineAfter(SILENCE.toMillis(), TimeUnit.MILLISECONDS));
      suspects.remove(node);
      return Optional.of(reply);
    } catch (StatusRuntimeException e) {
      suspects.add(node);
      return Optional.empty();
    }
  }

  private static boolean isAnswer(Status status) {
    return status.getCode() == Status.Code.DATA_LOSS || status.getCode() == Status.Code.ABORTED;
  }

  /** Keeps the failure that tells most: damage, then a cause that a server named, then the first server that did not answer. */
  private static final class Failures {
    private StorageException best = StorageException.unavailable("no storage server is available");
    private int bestRank;

    void add(int node, Status status) {
      String description = Objects.toString(status.getDescription(), status.getCode().name());
      Throwable cause = status.getCause();
      switch (status.getCode()) {
        case DATA_LOSS -> offer(3, StorageException.broken(description));
        case ABORTED -> offer(2, StorageException.unavailable(description));
        default ->
          offer(1, StorageException.unavailable("the storage server on node " + node + " is unavailable: "
              + (cause == null ? description : Objects.toString(cause.getMessage(), description))));
      }
    }

    private void offer(int rank, StorageException failure) {
      if (rank > bestRank) {
        best = failure;
        bestRank = rank;
      }
    }

    boolean isBroken() { return best.kind() == StorageException.Kind.BROKEN; }
  }
}
