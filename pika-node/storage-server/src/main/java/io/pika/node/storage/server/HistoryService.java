package io.pika.node.storage.server;

import static java.util.Objects.requireNonNull;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.StreamObserver;
import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.HistoryProto.BranchReply;
import io.pika.core.rpc.HistoryProto.BranchRequest;
import io.pika.core.rpc.HistoryProto.DeletePrefixReply;
import io.pika.core.rpc.HistoryProto.DeletePrefixRequest;
import io.pika.core.rpc.HistoryProto.ListTablesReply;
import io.pika.core.rpc.HistoryProto.ListTablesRequest;
import io.pika.core.rpc.HistoryProto.PutDescriptorReply;
import io.pika.core.rpc.HistoryProto.PutDescriptorRequest;
import io.pika.core.rpc.HistoryProto.Uploaded;
import io.pika.core.rpc.HistoryProto.UploadedRequest;
import io.pika.core.rpc.HistoryProto.Window;
import io.pika.core.rpc.HistoryProto.WindowRequest;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.rpc.TableHistoryGrpc;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.history.Catalog;
import io.pika.node.storage.history.Descriptors;
import io.pika.node.storage.history.GarbageCollector;
import io.pika.node.storage.history.ManifestContents;
import io.pika.node.storage.history.Manifests;
import io.pika.node.storage.history.Timeline;
import io.pika.node.storage.table.StoredTable;
import io.pika.node.storage.table.TableSeeder;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the manager's calls for branches, restore windows, descriptors and recovery. Each call blocks its own virtual thread. */
public final class HistoryService extends TableHistoryGrpc.TableHistoryImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryService.class);
  private static final int MAX_CALLS = 32;

  private interface Call<T> {
    T run() throws StorageException, StatusException;
  }

  private final StorageServer.Options options;
  private final StoredTable.Context context;
  private final BranchSources sources;
  private final Catalog catalog;
  private final Semaphore calls = new Semaphore(MAX_CALLS);

  HistoryService(StorageServer.Options options, StoredTable.Context context, TableScheduler tables) {
    this.options = options;
    this.context = context;
    this.sources = new BranchSources(tables);
    this.catalog = new Catalog(context.blocks());
  }

  /** Uploads every committed write of a table of this server, and keeps its objects until the snapshot is closed. */
  public StoredTable.Snapshot snapshot(int table) throws StorageException {
    return sources.latest(table);
  }

  /** Starts a new table with packs that were written under its own prefix. */
  public void adopt(int table, Manifest content) throws StorageException {
    Table target = table(table);
    try {
      seeder(target).adopt(content);
    } finally {
      cleanUpIfDropped(target);
    }
  }

  @Override
  public void branch(BranchRequest request, StreamObserver<BranchReply> reply) {
    answer(reply, () -> {
      Table target = table(request.getTargetTable());
      require(prefix(target).equals(request.getTargetPrefix()),
          "the target prefix is not that of the target table");
      if (request.hasSourcePrefix() && target.state() == TableState.READY) {
        // Repeating a finished recovery checks its result.
        return created(
            request.hasFollowMinWalEnd() ? seeder(target).verifyCopies() : seeder(target).verify())
            .toBuilder().setChecked(true).build();
      }
      try {
        BranchReply outcome = branchInto(target, request);
        if (outcome.hasCreated() && request.hasTargetDescriptor()) {
          new Descriptors(context.blocks().encryptingFor(target.id()), prefix(target))
              .put(request.getTargetDescriptor());
        }
        if (outcome.hasCreated() && request.hasSourcePrefix()) {
          // A standby copies the same source again and again, and leaves one marker.
          catalog.markRecovered(request.getSourcePrefix(),
              request.hasFollowMinWalEnd() ? options.clusterId() + "/" : prefix(target));
        }
        return outcome;
      } finally {
        cleanUpIfDropped(target);
      }
    });
  }

  private BranchReply branchInto(Table target, BranchRequest request)
      throws StorageException, StatusException {
    require(!request.hasSourcePrefix() || Catalog.isTablePrefix(request.getSourcePrefix()),
        "the source is not a table prefix");
    Optional<Manifest> existing = seeder(target).resume();
    if (existing.isPresent()) {
      return created(existing.get());
    }
    require(target.state() == TableState.CREATING, "the target table is already in use");
    if (request.hasSourcePrefix()) {
      Manifest head = catalog.head(request.getSourcePrefix())
          .orElseThrow(() -> invalid("there is no table under " + request.getSourcePrefix()));
      if (request.hasFollowMinWalEnd()) {
        return follow(target, request, seeder(target).arrived(request.getSourcePrefix(), head));
      }
      return seed(target, request, request.getSourcePrefix(), head,
          Window.newBuilder().setFromMs(head.getHistoryFromMs())
              .setToMs(Math.max(head.getTimeMs(), head.getOriginTimeMs())).build());
    }
    try (BranchSources.Source opened = sources.open(request)) {
      // Read after the snapshot is open: an expiry in a full store either sees the snapshot, or is in this topology.
      Table source = table(request.getSourceTable());
      Manifest head = opened.snapshot().manifest();
      return seed(target, request, prefix(source), head,
          window(source, head, request.getSourceCreatedMs(), opened.requestedAtMs()));
    }
  }

  private BranchReply follow(Table target, BranchRequest request, Manifest arrived)
      throws StorageException, StatusException {
    require(arrived.getWalEnd() >= request.getFollowMinWalEnd(),
        "the newest objects under " + request.getSourcePrefix() + " have not arrived yet");
    requireSameSlots(arrived, target);
    return created(seeder(target).follow(request.getSourcePrefix(), arrived));
  }

  private static void requireSameSlots(Manifest head, Table target) throws StatusException {
    require(head.getNumber() == 0 || head.getSlotCount() == target.slots(),
        "the source has " + head.getSlotCount() + " slots, but the target has " + target.slots());
  }

  private BranchReply seed(Table target, BranchRequest request, String sourcePrefix, Manifest head,
      Window window)
      throws StorageException, StatusException {
    requireSameSlots(head, target);
    long atMs = request.getAtMs();
    if (atMs != 0 && (atMs < window.getFromMs() || atMs > window.getToMs())) {
      return BranchReply.newBuilder().setOutsideWindow(window).build();
    }
    return created(seeder(target).branch(atMs == 0
        ? new TableSeeder.Origin(sourcePrefix, head, TableSeeder.LATEST, window.getToMs())
        : new TableSeeder.Origin(sourcePrefix, head, atMs, atMs)));
  }

  private static BranchReply created(Manifest head) {
    return BranchReply.newBuilder().setCreated(ManifestContents.summarize(head)).build();
  }

  @Override
  public void getWindow(WindowRequest request, StreamObserver<Window> reply) {
    answer(reply, () -> {
      Table table = table(request.getTable());
      Manifest head = sources.head(table.id());
      Window window = window(table, head, request.getCreatedMs(), System.currentTimeMillis());
      return Timeline.fill(window, context.blocks().forTable(table.id()), prefix(table), head);
    });
  }

  private static Window window(Table table, Manifest head, long createdMs, long nowMs) {
    Serverless serverless = requireNonNull(table.serverless());
    long fromMs = Math.max(Math.max(nowMs - serverless.retentionMs(), serverless.historyFromMs()),
        Math.max(createdMs, head.getHistoryFromMs()));
    return Window.newBuilder().setFromMs(fromMs).setToMs(Math.max(fromMs, Math.max(nowMs, head.getTimeMs())))
        .setUploaded(ManifestContents.summarize(head)).build();
  }

  @Override
  public void getUploaded(UploadedRequest request, StreamObserver<Uploaded> reply) {
    answer(reply, () -> {
      Table table = table(request.getTable());
      Uploaded.Builder uploaded = sources.uploaded(table.id());
      if (request.getWithDescriptor()) {
        uploaded.setDescriptorVersion(
            new Descriptors(context.blocks().forTable(table.id()), prefix(table)).newestVersion());
      }
      return uploaded.build();
    });
  }

  @Override
  public void putDescriptor(PutDescriptorRequest request, StreamObserver<PutDescriptorReply> reply) {
    answer(reply, () -> {
      Table table = table(request.getTable());
      try {
        new Descriptors(context.blocks().encryptingFor(table.id()), prefix(table))
            .put(request.getTableDescriptor());
      } finally {
        cleanUpIfDropped(table);
      }
      return PutDescriptorReply.getDefaultInstance();
    });
  }

  @Override
  public void listTables(ListTablesRequest request, StreamObserver<ListTablesReply> reply) {
    answer(reply, () -> {
      require(request.getOnly().isEmpty() || Catalog.isTablePrefix(request.getOnly()),
          "that is not a table prefix");
      return request.getOnly().isEmpty()
          ? catalog.list(request.getAfter())
          : catalog.arrived(request.getOnly());
    });
  }

  @Override
  public void deletePrefix(DeletePrefixRequest request, StreamObserver<DeletePrefixReply> reply) {
    answer(reply, () -> {
      String prefix = request.getPrefix();
      require(Catalog.isTablePrefix(prefix), "'" + prefix + "' is not a table prefix");
      require(
          options.topology().tables().stream()
              .noneMatch(table -> table.isServerless() && prefix(table).equals(prefix)),
          prefix + " belongs to a table of this cluster; drop the table instead");
      return DeletePrefixReply.newBuilder().setDone(new GarbageCollector(context.blocks()).drop(prefix))
          .build();
    });
  }

  /** The table's drop may have finished before this call wrote its objects. */
  private void cleanUpIfDropped(Table table) throws StorageException {
    Table current = options.topology().table(table.id());
    // Absence alone is no reason to delete data: the manager may have been restored from an older backup.
    boolean clean = current != null
        ? current.state() != TableState.DROPPING
        : table.state() != TableState.CREATING
            && !new Manifests(context.blocks(), prefix(table)).numbers().isEmpty();
    while (!clean) {
      clean = new GarbageCollector(context.blocks()).drop(prefix(table));
    }
  }

  private Table table(int id) throws StorageException {
    Table table = options.topology().table(id);
    if (table == null || !table.isServerless() || table.state() == TableState.DROPPING) {
      throw StorageException.unavailable("the storage server knows no serverless table with id " + id);
    }
    return table;
  }

  private TableSeeder seeder(Table table) {
    return new TableSeeder(
        new StoredTable(context, table, options.wal().apply(requireNonNull(table.serverless()).walGroup())));
  }

  private static String prefix(Table table) {
    return requireNonNull(table.serverless()).storage().prefix();
  }

  private static void require(boolean condition, String message) throws StatusException {
    if (!condition) {
      throw invalid(message);
    }
  }

  private static StatusException invalid(String message) {
    return Status.INVALID_ARGUMENT.withDescription(message).asException();
  }

  private <T> void answer(StreamObserver<T> reply, Call<T> call) {
    if (!calls.tryAcquire()) {
      reply.onError(Status.UNAVAILABLE.withDescription("the storage server is overloaded").asException());
      return;
    }
    try {
      reply.onNext(call.run());
      reply.onCompleted();
    } catch (StatusException refused) {
      reply.onError(refused);
    } catch (StorageException | RuntimeException e) {
      if (e instanceof RuntimeException) {
        LOG.error("A history call failed", e);
      }
      StorageException failure = StorageException.from(e);
      Status status = failure.kind() == StorageException.Kind.BROKEN ? Status.DATA_LOSS : Status.UNAVAILABLE;
      reply.onError(status.withDescription(failure.getMessage()).asException());
    } finally {
      calls.release();
    }
  }
}
