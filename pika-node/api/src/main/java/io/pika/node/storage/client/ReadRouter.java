package io.pika.node.storage.client;

import static java.util.Objects.requireNonNull;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeRole;
import io.pika.core.model.StorageRanking;
import io.pika.core.model.Table;
import io.pika.core.model.WalGroup;
import io.pika.core.rate.Backoff;
import io.pika.core.rpc.ReadsProto.ReadEnd;
import io.pika.core.rpc.ReadsProto.ReadHeader;
import io.pika.core.rpc.ReadsProto.ReadOperation;
import io.pika.core.rpc.StorageReadsGrpc;
import io.pika.core.time.TimeoutClock;
import io.pika.core.topology.Topology;
import io.pika.node.storage.LocalStorage;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Chooses the storage server for each read of a table, and fails over to the others. Thread-safe. */
final class ReadRouter implements AutoCloseable {
  /** These bound the memory of a table's replies. Small reads are many, because each may wait for the object store. */
  private static final int MAX_LARGE_READS = 32;
  private static final int MAX_SMALL_READS = 256;
  /** A get that allows more may need {@link ReplyMemory}, which only a call reserves. */
  private static final int MAX_LOCAL_BYTES = 2 << 20;
  private static final Duration SILENCE = Duration.ofMillis(1500);
  private static final Duration MAX_MEMORY_WAIT = Duration.ofSeconds(30);
  private static final Backoff RETRY_MS = new Backoff(10, 500);

  /** The storage servers of a slot at a topology version, the preferred one first. */
  private record Ranking(long version, List<Integer> servers) {}

  private final Topology topology;
  private final ReadConnections connections;
  private final IdleCalls idle;
  private final ReplyMemory memory;
  private final Supplier<@Nullable LocalStorage> local;
  private final int table;
  private final Duration timeout;
  private final TimeoutClock clock;
  private final Semaphore largeReads = new Semaphore(MAX_LARGE_READS, true);
  private final Semaphore smallReads = new Semaphore(MAX_SMALL_READS, true);
  private final Set<Integer> suspects = ConcurrentHashMap.newKeySet();
  private final Map<Integer, Ranking> rankings = new ConcurrentHashMap<>();
  private volatile boolean closed;

  ReadRouter(Topology topology, ReadConnections connections, IdleCalls idle, ReplyMemory memory,
      Supplier<@Nullable LocalStorage> local, int table, Duration timeout, TimeoutClock clock) {
    this.clock = clock;
    this.topology = topology;
    this.connections = connections;
    this.idle = idle;
    this.memory = memory;
    this.local = local;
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
    // The version is read first, because the topology sets it last.
    long version = topology.version();
    Ranking ranking = rankings.get(slot);
    if (ranking == null || ranking.version != version) {
      ranking = new Ranking(version, rank(slot));
      rankings.put(slot, ranking);
    }
    if (suspects.isEmpty()) {
      return ranking.servers;
    }
    Set<Integer> last = Set.copyOf(suspects);
    return ranking.servers.stream().sorted(Comparator.comparing(last::contains)).toList();
  }

  private List<Integer> rank(int slot) {
    int first = slot == 0 ? owner() : 0;
    return topology.nodes().stream().filter(node -> node.has(NodeRole.STORAGE)).map(NodeInfo::id)
        .sorted(Comparator.<Integer, Boolean>comparing(node -> node != first)
            .thenComparing(StorageRanking.forSlot(table, slot)))
        .toList();
  }

  /** The servers that did not answer their last call. They are asked last. */
  List<Integer> suspects() {
    suspects.removeIf(node -> topology.node(node) == null);
    return List.copyOf(suspects);
  }

  ReadCall.Result read(ReadHeader header, List<byte[]> keys) throws StorageException {
    long started = clock.nanos();
    Semaphore calls = isSmall(header) ? smallReads : largeReads;
    try {
      if (!calls.tryAcquire(clock.extend(timeout).toNanos() / 2, TimeUnit.NANOSECONDS)) {
        throw StorageException.unavailable("too many reads are waiting for the storage servers");
      }
      try {
        ReadHeader whole = withWalRecovery(header);
        List<TableReads.@Nullable Row> rows = getLocally(whole, keys, started);
        return rows != null
            ? new ReadCall.Result(rows, ReadEnd.getDefaultInstance())
            : readWithinMemory(whole, keys, started);
      } finally {
        calls.release();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw StorageException.unavailable("the read was interrupted");
    }
  }

  /** Spares a get the call to a server in this process. Null if it needs a call after all. */
  private @Nullable List<TableReads.@Nullable Row> getLocally(ReadHeader header, List<byte[]> keys,
      long started)
      throws InterruptedException {
    LocalStorage storage = local.get();
    if (storage == null || header.getOperation() != ReadOperation.READ_GET || header.getOnlyReady()
        || Math.max(header.getEnoughBytes(), header.getMaxValueBytes()) > MAX_LOCAL_BYTES) {
      return null;
    }
    Future<@Nullable List<TableReads.@Nullable Row>> rows = storage.submit(header, keys);
    try {
      return rows.get(Math.min(SILENCE.toNanos(), clock.remainingNanos(started, timeout) / 4),
          TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException _) {
      // A call reports whether the server still makes progress.
      return null;
    } finally {
      rows.cancel(false);
    }
  }

  /** The caller of a batched read has reserved its memory, and must not queue behind downloads. */
  private static boolean isSmall(ReadHeader header) {
    return header.getOnlyReady() || (header.getEnoughBytes() <= TableReads.SMALL_READ_BYTES
        && header.getMaxValueBytes() <= TableReads.SMALL_READ_VALUE_BYTES);
  }

  /** A server that has not heard of a recovery may have indexed records that the WAL has lost, and must not answer. */
  private ReadHeader withWalRecovery(ReadHeader header) {
    int recovery = walRecovery();
    return recovery == 0 ? header : header.toBuilder().setWalRecovery(recovery).build();
  }

  int walRecovery() {
    Table known = topology.table(table);
    return known == null ? 0 : WalGroup.Recovery.of(topology.config(), known).number();
  }

  /** A read that has waited for memory gets a new deadline. It repeats only for a larger value than before. */
  private ReadCall.Result readWithinMemory(ReadHeader header, List<byte[]> keys, long firstStarted)
      throws StorageException, InterruptedException {
    try (ReplyMemory.Reservation reservation = memory.newReservation()) {
      for (long started = firstStarted;; started = clock.nanos()) {
        try {
          return failOver(header, keys, started, reservation::reserve);
        } catch (ReplyMemory.FullException full) {
          if (!reservation.await(MAX_MEMORY_WAIT)) {
            throw StorageException.unavailable("too many large values are being read at once");
          }
        }
      }
    }
  }

  /** Even after a report of damage each server is asked once, because another may have the block in its cache. */
  private ReadCall.Result failOver(ReadHeader header, List<byte[]> keys, long started, IntConsumer reserve)
      throws StorageException, InterruptedException {
    Failures failures = new Failures();
    for (long pauseMs = RETRY_MS.first();; pauseMs = RETRY_MS.next(pauseMs)) {
      List<Integer> servers = servers(header.getSlot());
      for (int node : servers) {
        long leftNanos = clock.remainingNanos(started, timeout);
        if (leftNanos <= 0) {
          throw failures.best;
        }
        long halfNanos = clock.extend(timeout).toNanos() / 2;
        try {
          return attempt(node, header, keys,
              Duration.ofNanos(servers.size() == 1 ? leftNanos : Math.min(leftNanos, halfNanos)), reserve);
        } catch (StatusRuntimeException e) {
          failures.add(node, e.getStatus());
        }
      }
      if (failures.isBroken()
          || clock.remainingNanos(started, timeout) < TimeUnit.MILLISECONDS.toNanos(pauseMs)) {
        throw failures.best;
      }
      Thread.sleep(pauseMs);
    }
  }

  /** A read that returns no rows. Fails with a {@link StatusRuntimeException}. */
  void warm(int node, ReadHeader header, List<byte[]> keys, Duration stall) throws InterruptedException {
    ReadCall.Result _ = attempt(node, header, keys, stall, _ -> {});
  }

  private ReadCall.Result attempt(int node, ReadHeader header, List<byte[]> keys, Duration stall,
      IntConsumer reserve)
      throws InterruptedException {
    try {
      Duration silence = clock.extend(SILENCE);
      ReadCall reused = idle.take(table, node);
      ReadCall.Result result = (reused == null
          ? connections.start(node, ReadCall.Use.ONCE)
          : reused)
          .run(header, keys, new ReadCall.Timeouts(stall.compareTo(silence) < 0 ? stall : silence, stall),
              reserve);
      // A call ends with its server's process, so one that is opened now never reaches an older release.
      if (result.end().getReusable()) {
        keep(node, reused == null ? connections.start(node, ReadCall.Use.REPEATED) : reused);
      }
      return result;
    } catch (StatusRuntimeException e) {
      if (!isAnswer(e.getStatus())) {
        suspects.add(node);
      }
      throw e;
    }
  }

  private void keep(int node, ReadCall call) {
    idle.add(table, node, call);
    if (closed) {
      idle.close(table);
    }
  }

  /** Closes the calls that stay open between reads. */
  @Override
  public void close() {
    closed = true;
    idle.close(table);
  }

  /** Makes a short call that may be lost. Empty if it failed. */
  <T> Optional<T> tryCall(int node, Function<StorageReadsGrpc.StorageReadsBlockingStub, T> call) {
    try {
      T reply = call.apply(StorageReadsGrpc.newBlockingStub(connections.shared(node))
          .withDeadlineAfter(clock.extend(SILENCE).toMillis(), TimeUnit.MILLISECONDS));
      noteAnswer(node, true);
      return Optional.of(reply);
    } catch (StatusRuntimeException e) {
      noteAnswer(node, false);
      return Optional.empty();
    }
  }

  void noteAnswer(int node, boolean answered) {
    if (answered) {
      suspects.remove(node);
    } else {
      suspects.add(node);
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
