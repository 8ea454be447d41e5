package io.pika.node.storage.server;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.model.Table;
import io.pika.core.rpc.ReadsProto.HotSetRequest;
import io.pika.core.rpc.ReadsProto.PinRequest;
import io.pika.core.rpc.ReadsProto.ReadAck;
import io.pika.core.rpc.ReadsProto.ReadEnd;
import io.pika.core.rpc.ReadsProto.ReadHeader;
import io.pika.core.rpc.ReadsProto.ReadOperation;
import io.pika.core.rpc.ReadsProto.ReadReply;
import io.pika.core.rpc.ReadsProto.ReadRequest;
import io.pika.core.rpc.ReadsProto.SavedHotSet;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.core.rpc.StorageReadsGrpc;
import io.pika.core.topology.Topology;
import io.pika.node.fairness.FairExecutor;
import io.pika.node.fairness.Share;
import io.pika.node.log.RecordView;
import io.pika.node.storage.LocalStorage;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads;
import io.pika.node.storage.TableReads.At;
import io.pika.node.storage.TableReads.Direction;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.file.ReadMode;
import io.pika.node.storage.format.ChangeRows;
import io.pika.node.storage.format.Spool;
import io.pika.node.storage.read.KeyRange;
import io.pika.node.storage.read.RowSink;
import io.pika.node.storage.read.TableReader;
import io.pika.node.storage.table.StoredTable;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the reads of compute nodes, for any table of the cluster. */
final class ReadService extends StorageReadsGrpc.StorageReadsImplBase implements MeterBinder, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReadService.class);
  private static final Duration KEEP_ALIVE = Duration.ofMillis(250);
  private static final Duration SWEEP = Duration.ofSeconds(1);
  /** Reads of intact keys do not clear a report of damage sooner. */
  private static final Duration DAMAGE_REPORT = Duration.ofSeconds(10);
  /** Reads that wait for the object store do not count. */
  private static final int MAX_RUNNING = 32;
  /** The S3 client has a connection for each. */
  private static final int MAX_WAITING = 512;
  private static final int MAX_QUEUED = 1024;
  private static final int MAX_READY_KEYS = 1024;
  private static final int MAX_READY_BYTES = 1 << 20;
  private static final ByteBuffer NO_KEY = ByteBuffer.allocate(0);

  private final TableScheduler owned;
  private final OpenTables tables;
  private final DirectReads direct;
  private final BlockStore blocks;
  private final Topology topology;
  private final ExecutorService threads = Pools.elastic("storage-read", Integer.MAX_VALUE);
  private final FairExecutor queue = new FairExecutor(threads, MAX_RUNNING, MAX_QUEUED,
      Math.min(Runtime.getRuntime().maxMemory() / 8, MAX_WAITING * FairExecutor.MIN_CHARGE_BYTES));
  private final Set<KeepAlive> unanswered = ConcurrentHashMap.newKeySet();
  /** A platform thread, so that busy virtual threads do not make the server look dead. */
  private final ScheduledExecutorService timer = Executors
      .newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("storage-read-timer").factory());
  private final LongAdder reads = new LongAdder();
  private final LongAdder errors = new LongAdder();
  private final LongAdder readNanos = new LongAdder();

  ReadService(StorageServer.Options options, StoredTable.Context context, TableScheduler owned) {
    this.owned = owned;
    topology = options.topology();
    tables = new OpenTables(options, context);
    // Beside a request to an object store, a call costs little.
    direct = new DirectReads(tables,
        options.storeDirectory() == null ? (_, _) -> CompletableFuture.completedFuture(null) : this::submit);
    blocks = context.blocks();
  }

  long count() {
    return reads.sum() + direct.count();
  }

  LocalStorage direct() {
    return direct;
  }

  void start() {
    repeat(KEEP_ALIVE, () -> KeepAlive.sendAll(List.copyOf(unanswered)));
    repeat(SWEEP, tables::sweep);
    repeat(SWEEP, blocks::sweep);
  }

  private void repeat(Duration interval, Runnable task) {
    var _ = timer.scheduleWithFixedDelay(() -> {
      try {
        task.run();
      } catch (RuntimeException e) {
        LOG.error("A periodic task of the read service failed", e);
      }
    }, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public StreamObserver<ReadRequest> read(StreamObserver<ReadReply> replies) {
    return new Call(new ReadStream((ServerCallStreamObserver<ReadReply>) replies));
  }

  /** Divides the messages of a call into reads. */
  private final class Call implements StreamObserver<ReadRequest> {
    private final ReadStream stream;
    /** The read whose request is still arriving. */
    private Read next;

    Call(ReadStream stream) {
      this.stream = stream;
      next = new Read(stream);
    }

    @Override
    public void onNext(ReadRequest request) {
      next.add(request);
      if (request.getKeepOpen()) {
        submit();
      }
    }

    @Override
    public void onError(Throwable cancelled) {
      next.keys.close();
    }

    @Override
    public void onCompleted() {
      submit();
    }

    private void submit() {
      next.submit();
      next = new Read(stream);
    }
  }

  /** Collects a request, and then runs it on the pool. */
  private final class Read {
    private final ReadStream stream;
    private final Spool keys = blocks.newSpool();
    private ReadHeader header = ReadHeader.getDefaultInstance();
    private final KeepAlive keepAlive;
    private boolean keepsCallOpen;
    private long startedNanos;

    Read(ReadStream stream) {
      this.stream = stream;
      keepAlive = new KeepAlive(stream, () -> header.getTable());
    }

    void add(ReadRequest request) {
      header = request.hasHeader() ? request.getHeader() : header;
      keepsCallOpen = request.getKeepOpen();
      try {
        if (stream.isOpen()) {
          keys.write(request.getKeys().asReadOnlyByteBuffer());
        }
      } catch (UncheckedIOException | ArithmeticException e) {
        keys.close();
        fail(StorageException.from(e));
      }
    }

    void submit() {
      startedNanos = System.nanoTime();
      unanswered.add(keepAlive);
      if (!queue.offer(Share.of(topology, header.getTable()), this::run)) {
        fail(StorageException.unavailable("the storage server is overloaded or stopping"));
        end();
      }
    }

    private void run() {
      keepAlive.bindToCurrentThread();
      try {
        if (stream.isOpen()) {
          serve(this, fields(keys.content()));
        }
      } catch (StorageException e) {
        fail(e);
      } catch (RuntimeException e) {
        LOG.error("Cannot read table {}", header.getTable(), e);
        fail(StorageException.from(e));
      } finally {
        end();
      }
    }

    /** On an open call the last message too waits for the client, which could otherwise pile up replies that it never reads. */
    void finish(ReadReply last) throws StorageException {
      unanswered.remove(keepAlive);
      if (keepsCallOpen) {
        stream.send(last);
      } else {
        stream.complete(last);
      }
    }

    private void fail(StorageException failure) {
      errors.increment();
      stream.fail(failure);
    }

    private void end() {
      unanswered.remove(keepAlive);
      keys.close();
      if (header.getOperation() != ReadOperation.READ_WARM) {
        count(startedNanos);
      }
    }
  }

  private Future<@Nullable List<TableReads.@Nullable Row>> submit(ReadHeader get, List<ByteBuffer> keys) {
    CompletableFuture<@Nullable List<TableReads.@Nullable Row>> result = new CompletableFuture<>();
    long startedNanos = System.nanoTime();
    if (!queue.offer(Share.of(topology, get.getTable()), () -> serve(get, keys, result, startedNanos))) {
      result.complete(null);
    }
    return result;
  }

  private void serve(ReadHeader get, List<ByteBuffer> keys,
      CompletableFuture<@Nullable List<TableReads.@Nullable Row>> result, long startedNanos) {
    if (result.isCancelled()) {
      return;
    }
    RowList found = RowList.forBlockingGet(
        new TableReads.Limits(get.getMaxEntries(), get.getEnoughBytes(), get.getMaxValueBytes()));
    // If this read is slow, its caller repeats it as a call, which then waits for this thread.
    KeepAlive progress = new KeepAlive(null, get::getTable);
    progress.bindToCurrentThread();
    unanswered.add(progress);
    try (OpenTables.Handle table = tables.acquire(get.getTable(), get.getWalRecovery())) {
      long misses = table.reader.misses();
      boolean _ = executeAndReport(table, get, keys, found);
      count(startedNanos);
      result.complete(found.rows);
      warmIndex(table, get, table.reader.misses() == misses);
    } catch (StorageException | RuntimeException e) {
      LOG.debug("A read of table {} failed, and is left to a call", get.getTable(), e);
    } finally {
      unanswered.remove(progress);
      result.complete(null);
    }
  }

  private void count(long startedNanos) {
    reads.increment();
    readNanos.add(System.nanoTime() - startedNanos);
  }

  private static List<ByteBuffer> fields(ByteBuffer encoded) {
    List<ByteBuffer> fields = new ArrayList<>();
    while (encoded.hasRemaining()) {
      fields.add(RecordView.field(encoded));
    }
    return fields;
  }

  private void serve(Read read, List<ByteBuffer> keys) throws StorageException {
    ReadHeader header = read.header;
    RowEncoder rows = new RowEncoder(header, read.stream);
    if (header.getOperation() == ReadOperation.READ_UNSPECIFIED) {
      // Without a header, no table was authorized.
      throw StorageException.unavailable("the read names no operation");
    }
    if (header.getOperation() == ReadOperation.READ_WARM && keys.isEmpty()) {
      read.finish(rows.finish(ReadEnd.newBuilder()));
      return;
    }
    try (OpenTables.Handle table = tables.acquire(header.getTable(), header.getWalRecovery())) {
      if (header.getOperation() == ReadOperation.READ_GET && header.getOnlyReady()) {
        addReady(table.reader, header, keys, rows);
        read.finish(rows.finish(ReadEnd.newBuilder().setComplete(true).setCached(true)));
        return;
      }
      long misses = table.reader.misses();
      boolean complete = executeAndReport(table, header, keys, rows);
      boolean cached = table.reader.misses() == misses;
      read.finish(rows.finish(ReadEnd.newBuilder().setComplete(complete).setCached(cached)));
      warmIndex(table, header, cached);
    }
  }

  private static void addReady(TableReader reader, ReadHeader header, List<ByteBuffer> keys, RowEncoder out)
      throws StorageException {
    RowList found = RowList.forGet(new TableReads.Limits(MAX_READY_KEYS,
        Math.min(header.getEnoughBytes(), MAX_READY_BYTES), header.getMaxValueBytes()));
    reader.getReady(new At(header.getSlot(), header.getWalOffset()),
        keys.subList(0, Math.min(keys.size(), MAX_READY_KEYS)), ReadMode.BATCHED, found, found::skip);
    for (TableReads.Row row : found.rows) {
      out.add(row);
    }
  }

  /** After the reply. Only a server that has shown to be cold loads index pages in advance. */
  private static void warmIndex(OpenTables.Handle table, ReadHeader header, boolean cached) {
    try {
      if (header.getOperation() == ReadOperation.READ_ATTACH) {
        table.reader.warmLargeRoots(header.getWalOffset());
      } else if (!cached && header.getOperation() != ReadOperation.READ_CHANGES
          && table.claimIndexWarming()) {
        table.reader.warmIndex(header.getWalOffset());
      }
    } catch (StorageException e) {
      LOG.debug("Cannot load the index of table {} in advance", header.getTable(), e);
    }
  }

  /** The owner shows damage in the table's status. It sees all of it, because clients then ask every server. */
  private boolean executeAndReport(OpenTables.Handle table, ReadHeader header, List<ByteBuffer> keys,
      RowSink rows) throws StorageException {
    try {
      boolean complete = execute(table.reader, header, keys, rows);
      if (table.damagedAt.plus(DAMAGE_REPORT).isBefore(Instant.now())) {
        owned.worker(header.getTable()).ifPresent(TableWorker::readSucceeded);
      }
      return complete;
    } catch (StorageException e) {
      if (e.kind() == StorageException.Kind.BROKEN) {
        table.damagedAt = Instant.now();
        owned.worker(header.getTable()).ifPresent(worker -> worker.readFailed(e));
        owned.pollNow(header.getTable());
      }
      throw e;
    }
  }

  private static boolean execute(TableReader reader, ReadHeader header, List<ByteBuffer> keys, RowSink rows)
      throws StorageException {
    At at = new At(header.getSlot(), header.getWalOffset());
    return switch (header.getOperation()) {
      case READ_GET -> reader.get(at, keys, rows);
      case READ_SCAN -> reader.scan(at, new KeyRange(keys.get(0), keys.get(1), Direction.FORWARD), rows);
      case READ_REVERSE_SCAN ->
        reader.scan(at, new KeyRange(keys.get(0), keys.get(1), Direction.REVERSE), rows);
      case READ_ATTACH -> {
        for (SlotCheckpoint slot : reader.checkpoints(at.walOffset())) {
          rows.add(NO_KEY, ByteBuffer.wrap(slot.toByteArray()), slot.getSerializedSize());
        }
        yield true;
      }
      case READ_LOG -> {
        reader.log(at.walOffset(), rows);
        yield true;
      }
      case READ_CHANGES -> {
        ChangeRows.Detail detail = ChangeRows.Detail.decode(keys.getFirst());
        reader.changes(ChangeRows.decode(keys.getFirst()), detail, at.walOffset(), rows);
        yield true;
      }
      case READ_WARM -> {
        reader.warm(at, keys);
        yield true;
      }
      case READ_UNSPECIFIED, UNRECOGNIZED ->
        throw StorageException.unavailable("unknown read operation; upgrade the storage server");
    };
  }

  @Override
  public void pin(PinRequest request, StreamObserver<ReadAck> reply) {
    pin(request);
    request.getOthersMap().forEach((table, offset) -> pin(
        PinRequest.newBuilder().setTable(table).setWalOffset(offset).setNode(request.getNode()).build()));
    answer(reply, ReadAck.getDefaultInstance());
  }

  private void pin(PinRequest request) {
    Table table = topology.table(request.getTable());
    if (table != null) {
      owned.worker(table.id()).ifPresent(worker -> worker.pin(table, request));
    }
  }

  @Override
  public void saveHotSet(SavedHotSet request, StreamObserver<ReadAck> reply) {
    tables.saveHotSet(request.getTable(), request.getContent().toByteArray());
    answer(reply, ReadAck.getDefaultInstance());
  }

  @Override
  public void getHotSet(HotSetRequest request, StreamObserver<SavedHotSet> reply) {
    answer(reply,
        SavedHotSet.newBuilder().setContent(ByteString.copyFrom(tables.hotSet(request.getTable()))).build());
  }

  private static <T> void answer(StreamObserver<T> call, T reply) {
    call.onNext(reply);
    call.onCompleted();
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    FunctionCounter.builder("pika_storage_reads", reads, LongAdder::sum)
        .description("Attaches, batches of gets and pages of scans").register(registry);
    FunctionCounter.builder("pika_storage_direct_reads", direct, DirectReads::count)
        .description(
            "Lookups and pages of scans that a standalone server's commands made on their own thread")
        .register(registry);
    FunctionCounter.builder("pika_storage_read_errors", errors, LongAdder::sum)
        .description("Reads that failed or were refused").register(registry);
    FunctionCounter.builder("pika_storage_read_seconds", readNanos, nanos -> nanos.sum() / 1e9)
        .description("Time that reads took, including the queue").register(registry);
    Gauge.builder("pika_storage_queued_reads", queue::queued).description("Reads that wait for a thread")
        .register(registry);
    Gauge.builder("pika_storage_tail_bytes", tables::tailBytes)
        .description("Size of the index of writes that are not folded yet").register(registry);
  }

  @Override
  public void close() {
    Pools.stop(timer);
    queue.stop();
    Pools.stop(threads);
    unanswered.forEach(read -> read.fail(StorageException.unavailable("the storage server is stopping")));
    tables.close();
  }
}
