package io.pika.node.wal.transport;

import io.pika.core.rpc.WalMemberStatus;
import io.pika.node.wal.state.MemberId;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/** Plugs one Ratis server into the {@link RaftNetwork}. No message passes in either direction before {@link #open}. */
public final class RaftRpc implements RaftServerRpc, ServerFactory {
  /** The follower syncs the whole snapshot before it answers the last chunk. */
  private static final Duration LAST_CHUNK_TIMEOUT = Duration.ofMinutes(1);

  private final RaftNetwork transport;
  private final int group;
  private final int self;
  private final RaftLiveness liveness;
  private final Map<Integer, String> errors = new ConcurrentHashMap<>();
  private final Map<Integer, Progress> followers = new ConcurrentHashMap<>();
  private volatile @Nullable RaftEndpoint endpoint;
  private volatile long snapshotChunkNanos = System.nanoTime() - RaftNetwork.TIMEOUT.toNanos();

  /** The member on this node. Called on connection threads. */
  public interface Local {
    WalMemberStatus status();

    void beginSnapshotTransfer() throws IOException;

    void syncVote() throws IOException;

    /** Like {@link #syncVote}, but free while the term stays the same. */
    default void syncTerm() throws IOException {
      syncVote();
    }

    /** A member whose state is not in the snapshot's files answers false until it has fetched that state from the leader. */
    default boolean isReadyForSnapshot(int leader, long index) {
      return true;
    }

    default boolean mayCampaign() {
      return true;
    }

    /** Its disk does not answer, so it takes no part in elections. */
    default boolean isStalled() {
      return false;
    }

    /** It has given up leading in that term, whether or not Ratis has noticed. Its followers must hear nothing more. */
    default boolean hasResigned(long term) {
      return false;
    }
  }

  /** A log index that another member had at a reading of {@link System#nanoTime}. */
  public record Progress(long index, long nanos) {}

  /** Ratis instantiates this by name. */
  public static final class Plugin implements RpcType {
    @Override
    public String name() {
      return Plugin.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
      return parameters.getNonNull(name(), RaftRpc.class);
    }
  }

  public RaftRpc(RaftNetwork transport, int group, int self) {
    this.transport = transport;
    this.group = group;
    this.self = self;
    this.liveness = new RaftLiveness(transport.clock(), System::nanoTime,
        leader -> transport.hasStoppedLeading(leader, group));
  }

  /** A builder for the server that will use this adapter. */
  public RaftServer.Builder serverBuilder(RaftProperties properties) {
    RaftConfigKeys.Rpc.setType(properties, getRpcType());
    Parameters parameters = new Parameters();
    parameters.put(getRpcType().name(), this, RaftRpc.class);
    return RaftServer.newBuilder().setProperties(properties).setParameters(parameters);
  }

  public void open(RaftServer server, Local local) {
    RatisTimeouts.install(server, liveness);
    RaftEndpoint opened = new RaftEndpoint(server, local, liveness);
    endpoint = opened;
    transport.register(group, opened);
  }

  /** Why the last call to a node failed; null if it succeeded. */
  public @Nullable String error(int node) {
    return errors.get(node);
  }

  /** A follower makes no calls that would bring the errors up to date. */
  public void forgetErrors() {
    errors.clear();
  }

  /** How far a follower's log matched at its last reply. */
  public Optional<Progress> matched(int follower) {
    return Optional.ofNullable(followers.get(follower));
  }

  /** How many other followers reached the index of this one's last reply before it did. */
  int answeredBefore(int follower) {
    Progress own = followers.get(follower);
    int count = 0;
    for (Progress other : followers.values()) {
      count += own != null && other.index == own.index && other.nanos - own.nanos < 0 ? 1 : 0;
    }
    return count;
  }

  boolean isOnThisMachine(int node) {
    return transport.shareMachine(self, node);
  }

  /** The commit index in the leader's last request. */
  public Optional<Progress> leaderCommit() {
    return Optional.ofNullable(endpoint).map(RaftEndpoint::leaderCommit);
  }

  public boolean isSendingSnapshot() {
    return System.nanoTime() - snapshotChunkNanos < RaftNetwork.TIMEOUT.toNanos();
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    requireOpen().campaign(request);
    return RequestVoteReplyProto.parseFrom(
        call(request.getServerRequest(), Frame.REQUEST_VOTE, request.toByteArray(), RaftNetwork.TIMEOUT));
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
    requireOpen().checkLeads(request.getLeaderTerm());
    var reply = AppendEntriesReplyProto.parseFrom(call(request.getServerRequest(), Frame.APPEND_ENTRIES,
        withExtension(request).toByteArray(), RaftNetwork.TIMEOUT));
    if (reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS) {
      long index = request.getEntriesCount() == 0
          ? request.getPreviousLog().getIndex()
          : request.getEntriesList().getLast().getIndex();
      followers.put(addressee(request.getServerRequest()), new Progress(index, System.nanoTime()));
    }
    return reply;
  }

  /** Tells the follower how starved this leader is, in a field that Ratis uses only in the requests of clients. */
  private AppendEntriesRequestProto withExtension(AppendEntriesRequestProto request) {
    long extensionMs = transport.clock().extensionMs();
    return extensionMs == 0
        ? request
        : request.toBuilder()
            .setServerRequest(request.getServerRequest().toBuilder().setTimeoutMs(extensionMs))
            .build();
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return StartLeaderElectionReplyProto.parseFrom(
        call(request.getServerRequest(), Frame.START_ELECTION, request.toByteArray(), RaftNetwork.TIMEOUT));
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
    requireOpen().checkLeads(request.getLeaderTerm());
    Duration timeout = request.getSnapshotChunk().getDone() ? LAST_CHUNK_TIMEOUT : RaftNetwork.TIMEOUT;
    byte[] reply = call(request.getServerRequest(), Frame.INSTALL_SNAPSHOT, request.toByteArray(), timeout);
    snapshotChunkNanos = System.nanoTime();
    return InstallSnapshotReplyProto.parseFrom(reply);
  }

  private static int addressee(RaftRpcRequestProto header) {
    return MemberId.parse(header.getReplyId().toStringUtf8()).node();
  }

  private RaftEndpoint requireOpen() throws IOException {
    RaftEndpoint opened = endpoint;
    if (opened == null) {
      throw new IOException("the member is not running");
    }
    return opened;
  }

  private byte[] call(RaftRpcRequestProto header, int type, byte[] body, Duration timeout)
      throws IOException {
    requireOpen();
    int node = addressee(header);
    try {
      byte[] reply = transport.call(node, new Frame(type, group, body), transport.clock().extend(timeout));
      liveness.heardReply(node);
      errors.remove(node);
      return reply;
    } catch (IOException error) {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("the call to node " + node + " was interrupted");
      }
      errors.put(node, Objects.requireNonNullElse(error.getMessage(), "the connection was closed"));
      throw error;
    }
  }

  @Override
  public LogAppender newLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
    return new FollowerAppender(server, leader, follower, this);
  }

  @Override
  public RaftServerRpc newRaftServerRpc(RaftServer server) {
    return this;
  }

  @Override
  public RpcType getRpcType() { return new Plugin(); }

  @Override
  public InetSocketAddress getInetSocketAddress() { return transport.address(); }

  @Override
  public void start() {
    // The shared transport is already listening.
  }

  @Override
  public void addRaftPeers(Collection<RaftPeer> peers) {
    // Addresses come from the topology.
  }

  @Override
  public void handleException(RaftPeerId peer, Exception error, boolean reconnect) {
    // The transport has already closed the failed connection.
  }

  @Override
  public void close() {
    RaftEndpoint opened = endpoint;
    endpoint = null;
    if (opened != null) {
      transport.unregister(group, opened);
    }
  }
}
