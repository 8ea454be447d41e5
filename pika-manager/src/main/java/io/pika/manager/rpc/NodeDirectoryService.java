package io.pika.manager.rpc;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.pika.core.bytes.Bytes;
import io.pika.core.grpc.ComputeCredential;
import io.pika.core.grpc.ComputeKeys;
import io.pika.core.meta.MetadataException;
import io.pika.core.model.AttachmentEdit;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import io.pika.core.rpc.ChangeAttachmentsReply;
import io.pika.core.rpc.ChangeAttachmentsRequest;
import io.pika.core.rpc.ComputeReport;
import io.pika.core.rpc.ComputeReportReply;
import io.pika.core.rpc.CreateDatabaseReply;
import io.pika.core.rpc.CreateDatabaseRequest;
import io.pika.core.rpc.HeartbeatReply;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.NodeDirectoryGrpc;
import io.pika.core.rpc.NodeWord;
import io.pika.core.rpc.OpenViewReply;
import io.pika.core.rpc.OpenViewRequest;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.RegisterReply;
import io.pika.core.rpc.RegisterRequest;
import io.pika.core.rpc.Seen;
import io.pika.core.rpc.StoredBytesReply;
import io.pika.core.rpc.StoredBytesRequest;
import io.pika.core.rpc.SwapDatabasesReply;
import io.pika.core.rpc.SwapDatabasesRequest;
import io.pika.core.rpc.TopologyUpdate;
import io.pika.core.rpc.TopologyVersionReply;
import io.pika.core.rpc.TopologyVersionRequest;
import io.pika.core.rpc.WakeTableReply;
import io.pika.core.rpc.WakeTableRequest;
import io.pika.core.rpc.WatchTopologyRequest;
import io.pika.core.topology.ServerlessCodec;
import io.pika.manager.control.NodeReports;
import io.pika.manager.control.ServerlessControl;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.backup.BackupNodes;
import io.pika.manager.jobs.branch.PastViews;
import io.pika.manager.monitoring.status.JobAdmission;
import io.pika.manager.plan.Observed;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.TenantRequest;
import io.pika.manager.state.rules.AttachmentChanges;
import io.pika.manager.state.rules.Registration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The calls of nodes. FAILED_PRECONDITION means that the node is not one of this cluster and will not become one by
 * trying again; UNAVAILABLE and ABORTED may pass.
 */
final class NodeDirectoryService extends NodeDirectoryGrpc.NodeDirectoryImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(NodeDirectoryService.class);
  private static final long REGISTER_TIMEOUT_MS = 5000;
  /** In one call of a compute node. It repeats those that have had no effect. */
  private static final int MAX_REPORTS = 512;
  private static final Duration ANNOUNCED_WITHIN = Duration.ofSeconds(1);

  private final Supplier<@Nullable Term> terms;
  private final Supplier<String> rival;
  private final Beat beat;
  private final String secret;
  /** Nodes of which the log says already that they know more. */
  private final Set<Integer> toldOf = ConcurrentHashMap.newKeySet();

  /** @param silence how long a node may act without having heard from the manager */
  record Beat(Duration heartbeat, NodeReports.Silence silence) {
    int leaseMs() {
      return (int) silence.lease().toMillis();
    }

    int backedMs() {
      return (int) silence.backed().toMillis();
    }
  }

  NodeDirectoryService(Supplier<@Nullable Term> terms, Supplier<String> rival, Beat beat, String secret) {
    this.terms = terms;
    this.rival = rival;
    this.beat = beat;
    this.secret = secret;
  }

  @Override
  public void register(RegisterRequest request, StreamObserver<RegisterReply> out) {
    answer(out, () -> {
      Term term = term();
      int firstLostTable = 0;
      if (!request.getAcceptRestore()) {
        refuseWhoKnowsMore(term, request.getClusterId(), request.getNodeId(), request.getSeen());
      } else if (isLost(term, request.getSeen())) {
        refuseServerlessRollback(request);
        firstLostTable = term.state().cluster().eras().firstLostTable(request.getSeen().getEra(),
            term.state().counters());
      }
      refuseASecondOne(term, request);
      NodeReports.Process process = process(term, request);
      NodeInfo info = new NodeInfo(request.getNodeId(), request.getHost(), request.getClientPort(),
          request.getTlsPort(), request.getPeerPort(), request.getAdminPort(), request.getZone(),
          profile(request));
      Decision decision = await(term,
          new Request.RegisterNode(info, request.getClusterId(), request.getStoreId(),
              request.getSoftwareVersion(), request.getStartedAtMs(), request.getMinFeatureLevel(),
              Math.max(FeatureLevel.CLASSIC, request.getMaxFeatureLevel())));
      int id = switch (decision) {
        case Decision.Accepted accepted -> (int) accepted.answer();
        case Decision.Rejected rejected -> throw refused(rejected.refusal());
      };
      term.registered(id, process);
      NodeRecord node = term.state().node(id);
      return credentials(term, node).setClusterId(term.state().cluster().clusterId()).setNodeId(id)
          .setHeartbeatMs((int) beat.heartbeat().toMillis())
          .setLeaseMs(process == NodeReports.Process.NEW ? beat.leaseMs() : 0).setBackedMs(beat.backedMs())
          .setFirstLostTable(firstLostTable).setFeatureLevel(term.state().config().featureLevel())
          .setTopologyVersion(node == null ? term.feed().version() : node.registeredVersion()).build();
    });
  }

  /** The WAL and the object store would keep epochs and table ids that the old metadata gives out again. */
  private static void refuseServerlessRollback(RegisterRequest request) {
    Set<NodeRole> roles = profile(request).roles();
    if (roles.contains(NodeRole.WAL) || roles.contains(NodeRole.STORAGE)) {
      throw Status.FAILED_PRECONDITION.withDescription("a WAL or storage server cannot accept old metadata,"
          + " because tables would mix their data; start it without --accept-restored-manager. "
          + Registration.RESTORE_HINT).asRuntimeException();
    }
  }

  /** Empty unless the node is a compute node. */
  private RegisterReply.Builder credentials(Term term, @Nullable NodeRecord node) {
    RegisterReply.Builder reply = RegisterReply.newBuilder();
    if (node != null && node.has(NodeRole.COMPUTE)) {
      ComputeKeys keys = computeKeys(term);
      reply
          .setComputeCredential(
              keys.sign(new ComputeCredential(node.id(), node.registeredVersion(), List.of())))
          .setPeerKey(ByteString.copyFrom(keys.peerKey(node.id())));
    }
    return reply;
  }

  private ComputeKeys computeKeys(Term term) {
    return new ComputeKeys(secret, term.state().cluster().clusterId());
  }

  /** False also for a node that has just been removed. */
  private static boolean isTrusted(Term term, int id) {
    NodeRecord node = term.state().node(id);
    return node != null && !node.has(NodeRole.COMPUTE);
  }

  private static NodeProfile profile(RegisterRequest request) {
    try {
      return ServerlessCodec.decode(request.getProfile());
    } catch (IllegalArgumentException unknown) {
      throw Status.FAILED_PRECONDITION.withDescription(unknown.getMessage()).asRuntimeException();
    }
  }

  /** A process that does not say when it was started leads no slots with several replicas, and is always taken for new. */
  private static NodeReports.Process process(Term term, RegisterRequest request) {
    NodeRecord known = term.state().nodeOfStore(request.getStoreId());
    return known == null || request.getStartedAtMs() == 0 || known.startedAtMs() != request.getStartedAtMs()
        ? NodeReports.Process.NEW
        : NodeReports.Process.KNOWN;
  }

  /** The same directory started twice: whoever is alive at another address, or may still lead there, stays the node. */
  private static void refuseASecondOne(Term term, RegisterRequest request) {
    NodeRecord known = term.state().nodeOfStore(request.getStoreId());
    // A standalone server's node runs in this process, so it can come back on other ports at once.
    if (known == null || isGone(term.reports().of(known.id()))
        || !term.serverless().sharing().hasDedicatedNodes()) {
      return;
    }
    NodeInfo info = known.info();
    if (!info.host().equals(request.getHost()) || info.clientPort() != request.getClientPort()
        || info.peerPort() != request.getPeerPort()) {
      throw Status.ABORTED.withDescription("node " + known.id() + " is alive at " + info.host() + ":"
          + info.clientPort()
          + " with the same store id; was the directory copied? If the node has just stopped, wait for "
          + "its lease to expire").asRuntimeException();
    }
  }

  private static boolean isGone(Observed node) {
    return !node.isAlive() && node.leaseIsOver();
  }

  @Override
  public StreamObserver<HeartbeatRequest> heartbeat(StreamObserver<HeartbeatReply> out) {
    return new HeartbeatAnswers(this::answer, (ServerCallStreamObserver<HeartbeatReply>) out);
  }

  private HeartbeatReply answer(HeartbeatRequest request) {
    Term term = term();
    refuseWhoKnowsMore(term, request.getClusterId(), request.getNodeId(), request.getSeen());
    check(term, request.getClusterId(), request.getNodeId(), request.getStoreId());
    if (request.getStartedAtMs() != 0 && !isRegistered(term, request.getNodeId(), request.getStartedAtMs())) {
      throw Status.FAILED_PRECONDITION.withDescription("another process has registered as node "
          + request.getNodeId() + "; was the directory copied?").asRuntimeException();
    }
    boolean renews = term.heard(request.getNodeId(), request);
    return HeartbeatReply.newBuilder().setLeaseMs(renews ? beat.leaseMs() : 0).setBackedMs(beat.backedMs())
        .setTopologyVersion(term.feed().version())
        .addAllCompare(
            isTrusted(term, request.getNodeId()) ? term.reports().comparisons().orders() : List.of())
        .setWaitFor(term.blocker(request))
        .addAllExpeditedWork(isTrusted(term, request.getNodeId())
            ? JobAdmission.expeditedOn(term, request.getNodeId())
            : List.of())
        .putAllWalTransfers(term.serverless().walTransfersOf(request.getNodeId()))
        .build();
  }

  @Override
  public void watchTopology(WatchTopologyRequest request, StreamObserver<TopologyUpdate> out) {
    try {
      Term term = term();
      refuseWhoKnowsMore(term, request.getClusterId(), request.getNodeId(), request.getSeen());
      check(term, request.getClusterId(), request.getNodeId(), "");
      TopologyWatcher.Source source = isTrusted(term, request.getNodeId())
          ? term.feed()::after
          : new ComputeTopology(term.feed(), request.getNodeId(), computeKeys(term));
      TopologyWatcher watcher = new TopologyWatcher((ServerCallStreamObserver<TopologyUpdate>) out,
          source, request.getFromVersion());
      Thread.ofVirtual().name("topology-to-node-" + request.getNodeId()).start(watcher);
    } catch (StatusRuntimeException refused) {
      out.onError(refused);
    }
  }

  @Override
  public void getTopologyVersion(TopologyVersionRequest request, StreamObserver<TopologyVersionReply> out) {
    answer(out, () -> {
      Term term = term();
      checkCluster(term, request.getClusterId());
      return TopologyVersionReply.newBuilder().setVersion(term.feed().version()).build();
    });
  }

  @Override
  public StreamObserver<NodeWord> attend(StreamObserver<Order> out) {
    return new NodeLine(greeting -> {
      Term term = term();
      refuseWhoKnowsMore(term, greeting.getClusterId(), greeting.getNodeId(), greeting.getSeen());
      check(term, greeting.getClusterId(), greeting.getNodeId(), greeting.getStoreId());
      if (!isRegistered(term, greeting.getNodeId(), greeting.getStartedAtMs())) {
        throw Status.ABORTED.withDescription("node " + greeting.getNodeId()
            + " was registered by another process; register first").asRuntimeException();
      }
      return term;
    }, (ServerCallStreamObserver<Order>) out);
  }

  @Override
  public void changeAttachments(ChangeAttachmentsRequest request,
      StreamObserver<ChangeAttachmentsReply> out) {
    answer(out, () -> {
      Term term = term();
      refuseWhoKnowsMore(term, request.getClusterId(), request.getNodeId(), request.getSeen());
      check(term, request.getClusterId(), request.getNodeId(), "");
      Optional<AttachmentKind> kind = AttachmentKind.of(request.getKind());
      if (kind.isEmpty()) {
        return refusal("this manager does not support the attachment kind " + request.getKind());
      }
      Optional<Refusal> noBackups = kind.get() == AttachmentKind.BACKUP
          ? backupRefusal(term)
          : Optional.empty();
      if (noBackups.isPresent()) {
        return refusal(noBackups.get().message() + "; " + noBackups.get().hint());
      }
      Decision decision = await(term, new Request.Recorded(new Request.ChangeAttachments(request.getTable(),
          kind.get(), request.getExpectedVersion(), edits(request)), client(term, request.getNodeId())));
      return switch (decision) {
        case Decision.Accepted accepted -> {
          awaitNodes(term, accepted.answer());
          yield ChangeAttachmentsReply.newBuilder().setVersion(accepted.answer()).build();
        }
        case Decision.Rejected rejected -> refused(term, request.getTable(), kind.get(), rejected.refusal());
      };
    });
  }

  private static Optional<Refusal> backupRefusal(Term term) {
    try {
      return BackupNodes.forRequest(term).refusal();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      throw Status.UNAVAILABLE.withDescription("the manager is stopping").asRuntimeException();
    }
  }

  @Override
  public void swapDatabases(SwapDatabasesRequest request, StreamObserver<SwapDatabasesReply> out) {
    answer(out, () -> {
      Term term = term();
      refuseWhoKnowsMore(term, request.getClusterId(), request.getNodeId(), request.getSeen());
      check(term, request.getClusterId(), request.getNodeId(), "");
      return DatabaseSwaps.swap(term, request,
          order -> await(term, new Request.Recorded(order, client(term, request.getNodeId()))));
    });
  }

  @Override
  public void openView(OpenViewRequest request, StreamObserver<OpenViewReply> out) {
    answer(out, () -> {
      Term term = term();
      refuseWhoKnowsMore(term, request.getClusterId(), request.getNodeId(), request.getSeen());
      check(term, request.getClusterId(), request.getNodeId(), "");
      try {
        return new PastViews(term).open(request.getTable(), request.getAtMs(), System.currentTimeMillis());
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
        throw Status.UNAVAILABLE.withDescription("the manager is stopping").asRuntimeException();
      }
    });
  }

  @Override
  public void getStoredBytes(StoredBytesRequest request, StreamObserver<StoredBytesReply> out) {
    answer(out, () -> {
      Term term = term();
      check(term, request.getClusterId(), request.getNodeId(), "");
      return StoredBytesReply.newBuilder()
          .setBytes(request.getTablesList().stream().mapToLong(term.metering()::storedBytes).sum()).build();
    });
  }

  @Override
  public void wakeTable(WakeTableRequest request, StreamObserver<WakeTableReply> out) {
    answer(out, () -> {
      Term term = term();
      check(term, request.getClusterId(), request.getNodeId(), "");
      if (request.getRequestBytes() > 0) {
        var verdict = term.serverless().sizePromotions().decide(request.getTable(),
            request.getRequestBytes());
        if (verdict.promotion().isPresent()) {
          await(term, verdict.promotion().get());
        }
        return verdict.reply();
      }
      if (!(await(term,
          term.serverless().wakeRequest(request.getTable())) instanceof Decision.Rejected rejected)) {
        return WakeTableReply.getDefaultInstance();
      }
      Refusal refusal = rejected.refusal();
      return WakeTableReply.newBuilder().setRefusal(refusal.message())
          .setRetry(refusal.kind() == Refusal.Kind.UNAVAILABLE && term.serverless().expectsRefill()).build();
    });
  }

  @Override
  public void reportCompute(ComputeReport report, StreamObserver<ComputeReportReply> out) {
    answer(out, () -> {
      Term term = term();
      // A repeated report may come from a node that the first one removed.
      checkCluster(term, report.getClusterId());
      List<CompletableFuture<Decision>> decisions = Stream.concat(Stream.of(report),
          report.getOthersList().stream().limit(MAX_REPORTS)
              .map(other -> other.toBuilder().setNodeId(report.getNodeId()).build()))
          .flatMap(each -> term.serverless().requestFor(each).stream()).map(term::submit).toList();
      for (CompletableFuture<Decision> decision : decisions) {
        if (await(decision) instanceof Decision.Rejected rejected) {
          throw refused(rejected.refusal());
        }
      }
      return ComputeReportReply.getDefaultInstance();
    });
  }

  @Override
  public void createDatabase(CreateDatabaseRequest request, StreamObserver<CreateDatabaseReply> out) {
    answer(out, () -> {
      Term term = term();
      refuseWhoKnowsMore(term, request.getClusterId(), request.getNodeId(), request.getSeen());
      check(term, request.getClusterId(), request.getNodeId(), "");
      Request.Backends backends = term.serverless().backends();
      Request create = new TenantRequest.CreateDatabase(request.getTenant(), request.getDatabase(), backends);
      return switch (await(term, new Request.Recorded(create, client(term, request.getNodeId())))) {
        case Decision.Accepted accepted -> {
          prepareFirstCommand(term, request.getTenant(), (int) accepted.answer());
          yield CreateDatabaseReply.newBuilder().setTable((int) accepted.answer())
              .setVersion(term.feed().version()).build();
        }
        case Decision.Rejected(Refusal refusal) -> {
          if (backends.equals(new Request.Backends.Missing(refusal)) && term.serverless().isAbsent()) {
            yield CreateDatabaseReply.newBuilder().setRefusal(ServerlessControl.ABSENT).build();
          }
          // Which servers are missing is not the tenant's concern.
          if (refusal.kind() == Refusal.Kind.UNAVAILABLE
              || backends.equals(new Request.Backends.Missing(refusal))) {
            throw Status.UNAVAILABLE.withDescription("the database cannot be created now")
                .asRuntimeException();
          }
          yield CreateDatabaseReply.newBuilder().setRefusal(refusal.message()).build();
        }
      };
    });
  }

  /** A command waits for the database, so its wake and its key need not wait for the nodes to ask. They ask anyway, and hear of any failure. */
  private static void prepareFirstCommand(Term term, int tenant, int table) {
    var _ = term.submit(term.serverless().wakeRequest(table));
    if (term.state().config().keyEpoch() > 0) {
      Thread.ofVirtual().name("first-key").start(() -> term.keyrings().prepare(tenant));
    }
  }

  /** Which user of the table it was stays with the node. */
  private static Request.Author client(Term term, int id) {
    NodeRecord node = term.state().node(id);
    return new Request.Author("client of node " + id, node == null ? "" : node.info().host());
  }

  private static List<AttachmentEdit> edits(ChangeAttachmentsRequest request) {
    List<AttachmentEdit> edits = new ArrayList<>();
    request.getPutsList().forEach(
        put -> edits.add(AttachmentEdit.put(put.getName(), Bytes.of(put.getContent().toByteArray()))));
    request.getRemovedList().forEach(name -> edits.add(AttachmentEdit.remove(name)));
    return edits;
  }

  /** A change of rights is answered when it holds everywhere; a node that is stuck delays it for a moment only. */
  private static void awaitNodes(Term term, long version) {
    try {
      term.awaitNodes(version, ANNOUNCED_WITHIN);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  private static ChangeAttachmentsReply refused(Term term, int table, AttachmentKind kind,
      Refusal refusal) {
    if (refusal.kind() == Refusal.Kind.UNAVAILABLE) {
      throw refused(refusal);
    }
    if (!refusal.code().equals(AttachmentChanges.CONFLICT)) {
      return refusal(refusal.message());
    }
    return ChangeAttachmentsReply.newBuilder().setConflict(true)
        .setVersion(term.state().attachedVersion(table, kind)).build();
  }

  private static ChangeAttachmentsReply refusal(String words) {
    return ChangeAttachmentsReply.newBuilder().setRefusal(words).build();
  }

  private static boolean isRegistered(Term term, int id, long startedAtMs) {
    NodeRecord node = term.state().node(id);
    return node != null && node.startedAtMs() == startedAtMs;
  }

  private static boolean isLost(Term term, Seen seen) {
    return term.state().cluster().eras().haveLost(seen.getEra(), seen.getVersion(), term.state().counters());
  }

  /** To such a node it is as if no manager could be reached: it goes on with what it has, and deletes nothing. */
  private void refuseWhoKnowsMore(Term term, String clusterId, int node, Seen seen) {
    if (clusterId.equals(term.state().cluster().clusterId()) && isLost(term, seen)) {
      String words = "node " + node + " has a topology (version " + seen.getVersion()
          + ") that is unknown to this manager. " + Registration.RESTORE_HINT
          + ", or give up the later changes with --accept-restored-manager; see docs/manager.md";
      if (toldOf.add(node)) {
        LOG.error("{}", words);
      }
      throw Status.ABORTED.withDescription(words).asRuntimeException();
    }
  }

  private static void checkCluster(Term term, String clusterId) {
    String ours = term.state().cluster().clusterId();
    if (!clusterId.equals(ours)) {
      throw Status.FAILED_PRECONDITION.withDescription("the node belongs to cluster " + clusterId
          + ", but this manager belongs to cluster " + ours + ". " + Registration.RESTORE_HINT)
          .asRuntimeException();
    }
  }

  private static void check(Term term, String clusterId, int nodeId, String storeId) {
    checkCluster(term, clusterId);
    NodeRecord node = term.state().node(nodeId);
    if (node == null) {
      throw Status.FAILED_PRECONDITION.withDescription("node " + nodeId
          + " is not a member of this cluster; start it with an empty directory to join as a new node")
          .asRuntimeException();
    }
    if (!storeId.isEmpty() && !storeId.equals(node.storeId())) {
      throw Status.FAILED_PRECONDITION
          .withDescription("node " + nodeId + " is registered with another directory (store "
              + node.storeId() + ", this one is " + storeId + "); was it copied?")
          .asRuntimeException();
    }
  }

  Term term() {
    Term term = terms.get();
    if (term == null) {
      String leader = rival.get();
      throw Status.UNAVAILABLE.withDescription(leader.isEmpty()
          ? "this manager is not the leader"
          : "this manager is a standby; the leader is at " + leader).asRuntimeException();
    }
    return term;
  }

  private static Decision await(Term term, Request request) {
    return await(term.submit(request));
  }

  private static Decision await(CompletableFuture<Decision> decision) {
    try {
      return decision.get(REGISTER_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      throw Status.UNAVAILABLE.withDescription("the manager is stopping").asRuntimeException();
    } catch (TimeoutException slow) {
      throw Status.UNAVAILABLE
          .withDescription("the manager did not process the request within " + REGISTER_TIMEOUT_MS + " ms")
          .asRuntimeException();
    } catch (ExecutionException failure) {
      String why = failure.getCause() instanceof MetadataException trouble
          ? String.valueOf(trouble.getMessage())
          : "internal error";
      throw Status.UNAVAILABLE.withDescription(why).withCause(failure).asRuntimeException();
    }
  }

  private static StatusRuntimeException refused(Refusal refusal) {
    Status status = switch (refusal.kind()) {
      case INVALID -> Status.INVALID_ARGUMENT;
      case NOT_FOUND, CONFLICT, OUTDATED -> Status.FAILED_PRECONDITION;
      case UNAVAILABLE -> Status.UNAVAILABLE;
    };
    String hint = refusal.hint().isEmpty() ? "" : "; " + refusal.hint();
    return status.withDescription(refusal.message() + hint).asRuntimeException();
  }

  private static <T> void answer(StreamObserver<T> out, Supplier<T> reply) {
    T value;
    try {
      value = reply.get();
    } catch (StatusRuntimeException refused) {
      out.onError(refused);
      return;
    }
    out.onNext(value);
    out.onCompleted();
  }
}
