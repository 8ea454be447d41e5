package io.pika.manager.jobs.branch;

import io.pika.core.rpc.HistoryProto;
import io.pika.core.rpc.HistoryProto.BranchReply;
import io.pika.core.rpc.HistoryProto.BranchRequest;
import io.pika.core.rpc.HistoryProto.BucketTable;
import io.pika.core.rpc.HistoryProto.DeletePrefixRequest;
import io.pika.core.rpc.HistoryProto.ListTablesReply;
import io.pika.core.rpc.HistoryProto.ListTablesRequest;
import io.pika.core.rpc.HistoryProto.PutDescriptorRequest;
import io.pika.core.rpc.HistoryProto.StoredState;
import io.pika.core.rpc.HistoryProto.Uploaded;
import io.pika.core.rpc.HistoryProto.UploadedRequest;
import io.pika.core.rpc.HistoryProto.Window;
import io.pika.core.rpc.HistoryProto.WindowRequest;
import io.pika.core.rpc.TableHistoryGrpc;
import io.pika.core.rpc.TableHistoryGrpc.TableHistoryBlockingStub;
import io.pika.manager.control.Term;
import io.pika.manager.control.TopologyFeed;
import io.pika.manager.jobs.task.Descriptors;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.state.cluster.ClusterRecord;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The manager's calls to storage servers. They block, and throw {@link io.grpc.StatusRuntimeException}. */
public final class StorageCalls {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration WORK_TIMEOUT = Duration.ofSeconds(60);
  private static final long VERSIONS_PER_ERA_MS = 1024;

  private final Term term;
  private final NodeChannels channels;

  public StorageCalls(Term term, NodeChannels channels) {
    this.term = term;
    this.channels = channels;
  }

  public Window window(TableRecord table) {
    return stub(owner(table), QUERY_TIMEOUT)
        .getWindow(WindowRequest.newBuilder().setTable(table.id()).setCreatedMs(table.createdAtMs()).build());
  }

  /** Calls the storage server of the given table, which must be the source if that is a table. */
  public BranchReply branch(TableRecord table, BranchRequest request) {
    return stub(owner(table), WORK_TIMEOUT).branch(request);
  }

  /** Checks that all objects of a table that was recovered from the bucket exist. Fails with DATA_LOSS if one does not. */
  public StoredState verifyRecovered(TableRecord table) {
    return check(table, repeatedRecovery(table).build());
  }

  /** The same for a standby's table, whose missing copies of the primary's objects are also made. */
  public StoredState verifyCopies(TableRecord table) {
    return check(table, repeatedRecovery(table).setFollowMinWalEnd(0).build());
  }

  private StoredState check(TableRecord table, BranchRequest request) {
    BranchReply reply = branch(table, request);
    if (!reply.getChecked()) {
      throw NodeChannels
          .unavailable("storage server " + owner(table) + " is too old to check tables; upgrade it");
    }
    return reply.getCreated();
  }

  /** For a target that is ready, the storage server only checks the result. */
  private static BranchRequest.Builder repeatedRecovery(TableRecord table) {
    return BranchRequest.newBuilder()
        .setSourcePrefix(Objects.requireNonNull(table.details().lineage()).location())
        .setTargetTable(table.id()).setTargetPrefix(table.asServerless().storage().prefix());
  }

  void putDescriptor(TopologyFeed.TableSnapshot snapshot) {
    stub(owner(snapshot.table()), QUERY_TIMEOUT).putDescriptor(PutDescriptorRequest.newBuilder()
        .setTable(snapshot.table().id()).setTableDescriptor(descriptor(snapshot)).build());
  }

  /** The era keeps the version growing when metadata restored from an old copy reissues topology versions. */
  HistoryProto.TableDescriptor descriptor(TopologyFeed.TableSnapshot snapshot) {
    ClusterRecord cluster = term.state().cluster();
    return HistoryProto.TableDescriptor.newBuilder()
        .setVersion(cluster.eras().of(snapshot.version()) * VERSIONS_PER_ERA_MS + snapshot.version())
        .setContent(Descriptors.of(cluster.clusterId(), snapshot).toByteString()).build();
  }

  /** What the table's owner has uploaded, without the version of its descriptor. */
  public Uploaded uploaded(TableRecord table) {
    return stub(owner(table), QUERY_TIMEOUT)
        .getUploaded(UploadedRequest.newBuilder().setTable(table.id()).build());
  }

  public Uploaded uploadedWithDescriptor(TableRecord table) {
    return stub(owner(table), QUERY_TIMEOUT)
        .getUploaded(UploadedRequest.newBuilder().setTable(table.id()).setWithDescriptor(true).build());
  }

  /** A table of another cluster, as far as its objects have arrived in a replicated bucket. */
  public Optional<BucketTable> arrived(String prefix) {
    return stub(anyServer(), WORK_TIMEOUT).listTables(ListTablesRequest.newBuilder().setOnly(prefix).build())
        .getTablesList().stream().findFirst();
  }

  ListTablesReply listTables(String after) {
    return stub(anyServer(), WORK_TIMEOUT).listTables(ListTablesRequest.newBuilder().setAfter(after).build());
  }

  /** Returns when everything under the prefix that no other table shares is deleted. */
  public void deletePrefix(String prefix) {
    DeletePrefixRequest request = DeletePrefixRequest.newBuilder().setPrefix(prefix).build();
    boolean done = false;
    while (!done) {
      done = stub(anyServer(), WORK_TIMEOUT).deletePrefix(request).getDone();
    }
  }

  /** The URL of the object store. Fails at once if the storage servers report that they cannot use it. */
  public String objectStore() {
    return term.serverless().status(anyServer()).heartbeat().getStorage().getObjectStore();
  }

  private int anyServer() {
    int node = term.serverless().anyStorageServer()
        .orElseThrow(() -> NodeChannels.unavailable("no storage server is available"));
    String error = term.serverless().status(node).heartbeat().getStorage().getError();
    if (!error.isEmpty()) {
      throw NodeChannels.unavailable(error);
    }
    return node;
  }

  private static int owner(TableRecord table) {
    return table.asServerless().storage().node();
  }

  private TableHistoryBlockingStub stub(int node, Duration timeout) {
    return TableHistoryGrpc.newBlockingStub(channels.to(term.state(), node))
        .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }
}
