package io.pika.node.wal.server;

import io.pika.core.model.FeatureLevel;
import io.pika.core.rpc.WalMemberStatus;
import io.pika.node.wal.disk.CommitHint;
import io.pika.node.wal.disk.MemberDirectory;
import io.pika.node.wal.disk.RaftMetadata;
import io.pika.node.wal.disk.SnapshotFiles;
import io.pika.node.wal.disk.TornTail;
import io.pika.node.wal.state.MemberId;
import io.pika.node.wal.transport.RaftNetwork;
import io.pika.node.wal.transport.RaftRpc;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;

/** One running member of a group: a Ratis server of its own, so that it can fail, restart and change identity alone. Thread-safe. */
public abstract class RatisHost<M extends HostedStateMachine>
    implements
      RaftRpc.Local,
      Compaction.Host,
      AutoCloseable {
  private static final long SNAPSHOT_TIMEOUT_MS = 1_000;
  public static final long TRANSFER_TIMEOUT_MS = 1_000;

  private final RaftMetadata metadata;
  private final MemberId id;
  private final RaftServer server;
  private final RaftServer.Division division;
  private final RaftGroupId group;
  private final RaftRpc rpc;
  private final SnapshotFiles snapshots;
  private final M machine;
  private final CommitHint commitHint;
  private final DiskWatchdog watchdog;
  private final ClientId client = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private volatile long confirmedTerm = -1;

  protected RatisHost(MemberDirectory directory, List<Integer> founders, RaftNetwork transport,
      Function<SnapshotFiles, M> newMachine) throws IOException {
    BooleanSupplier hasSafeguards = () -> transport.topology().config()
        .featureLevel() >= FeatureLevel.SAFEGUARDS;
    metadata = new RaftMetadata(directory, hasSafeguards);
    id = directory.id();
    group = RaftGroupId.valueOf(directory.groupUuid());
    rpc = new RaftRpc(transport, directory.group(), id.node());
    snapshots = new SnapshotFiles(directory.raft());
    machine = newMachine.apply(snapshots);
    directory.recover();
    metadata.repair();
    machine.guard(metadata);
    snapshots.recover();
    machine.reinitialize();
    // A configuration in the log overrides this one. Without any, a member waits until a leader adds it.
    List<MemberId> initial = id.isFounder() ? founders.stream().map(MemberId::founder).toList() : List.of();
    server = rpc.serverBuilder(RaftSettings.of(directory.path(), founders.size()))
        .setServerId(RaftPeerId.valueOf(id.toString()))
        .setGroup(RaftGroup.valueOf(group, peers(initial))).setStateMachine(machine)
        .setOption(
            directory.isFormatted() ? RaftStorage.StartupOption.RECOVER : RaftStorage.StartupOption.FORMAT)
        .build();
    try {
      server.start();
      division = server.getDivision(group);
      if (division.getRaftLog().getStartIndex() > machine.snapshotIndex() + 1) {
        throw new IOException(directory.path() + " is damaged: a snapshot or a log segment is missing");
      }
      directory.markJoined();
    } catch (IOException | RuntimeException error) {
      server.close();
      TornTail.checkClosedSegments(directory.raft());
      throw error;
    }
    commitHint = new CommitHint(directory.raft());
    machine.beforeLogSync(() -> {
      if (hasSafeguards.getAsBoolean()) {
        commitHint.write(commitIndex());
      }
    });
    watchdog = new DiskWatchdog(directory, division, rpc, machine);
    rpc.open(server, this);
    watchdog.start();
  }

  public MemberId id() {
    return id;
  }

  @Override
  public M machine() {
    return machine;
  }

  public RaftRpc rpc() {
    return rpc;
  }

  public DivisionInfo info() {
    return division.getInfo();
  }

  public long commitIndex() {
    return division.getRaftLog().getLastCommittedIndex();
  }

  /** It leads, and has applied everything that earlier leaders committed. */
  public boolean isLeader() {
    return info().isLeaderReady() && machine.failure() == null && !hasResigned(info().getCurrentTerm());
  }

  /** Names the stalled disk and the write that waits for it; empty while the disk answers. Never blocks. */
  public String stall() {
    return watchdog.stall();
  }

  @Override
  public boolean isStalled() { return !stall().isEmpty(); }

  @Override
  public boolean hasResigned(long term) {
    return watchdog.hasResigned(term);
  }

  /** Node id; 0 if unknown. */
  public int leader() {
    RaftPeerId leader = info().getLeaderId();
    boolean resigned = info().isLeader() && hasResigned(info().getCurrentTerm());
    return leader == null || resigned ? 0 : MemberId.parse(leader.toString()).node();
  }

  public boolean isJoining() { return info().getLifeCycleState() == LifeCycle.State.STARTING; }

  @Override
  public boolean isVoter() { return !isJoining() && voters().contains(id); }

  @Override
  public boolean isSendingSnapshot() { return rpc.isSendingSnapshot(); }

  /** Empty while the latest configuration is joint, or not known to be committed. */
  public List<MemberId> voters() {
    return voters(division.getRaftConf());
  }

  private List<MemberId> voters(RaftConfiguration configuration) {
    if (!configuration.getPreviousPeers().isEmpty()
        || configuration.getLogEntryIndex() > division.getRaftLog().getLastCommittedIndex()) {
      return List.of();
    }
    return configuration.getCurrentPeers().stream().map(peer -> MemberId.parse(peer.getId().toString()))
        .sorted(Comparator.comparingInt(MemberId::node)).toList();
  }

  @Override
  public WalMemberStatus status() {
    RaftConfiguration configuration = division.getRaftConf();
    return WalMemberStatus.newBuilder().setMember(id.toString()).setLeader(isLeader())
        .addAllVoters(voters(configuration).stream().map(MemberId::toString).toList())
        .setConfigurationIndex(configuration.getLogEntryIndex()).build();
  }

  @Override
  public void beginSnapshotTransfer() throws IOException {
    snapshots.discardReceived();
  }

  @Override
  public void syncVote() throws IOException {
    long term;
    // Ratis adopts the term of another member and writes it under this lock.
    synchronized (division) {
      term = info().getCurrentTerm();
    }
    try {
      metadata.confirmVote(term);
    } catch (IOException lost) {
      // Ratis interrupts the vote requests that are still running when an election ends.
      if (!Thread.currentThread().isInterrupted()) {
        machine.fail(lost);
      }
      throw lost;
    }
    confirmedTerm = term;
  }

  /** Also to be called periodically: a candidate that could not write its vote never campaigns again, unless it is restarted. */
  @Override
  public void syncTerm() throws IOException {
    if (info().getCurrentTerm() != confirmedTerm) {
      syncVote();
    }
  }

  /** Commits one entry. If the future fails, the outcome is unknown. */
  public CompletableFuture<Message> commit(byte[] entry) {
    try {
      RaftClientRequest request = RaftClientRequest.newBuilder().setClientId(client)
          .setServerId(server.getId()).setGroupId(group)
          .setCallId(calls.incrementAndGet()).setType(RaftClientRequest.writeRequestType())
          .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)))
          .build();
      // Going through the server would add a hop to an executor, where a task can deadlock with a division that closes itself.
      return ((RaftClientAsynchronousProtocol) division).submitClientRequestAsync(request)
          .thenCompose(reply -> reply.isSuccess()
              ? CompletableFuture.completedFuture(reply.getMessage())
              : CompletableFuture
                  .failedFuture(new IOException("the entry was not committed", reply.getException())));
    } catch (IOException | RuntimeException error) {
      return CompletableFuture.failedFuture(error);
    }
  }

  /** A new member catches up before it becomes a voter. */
  Future<RaftClientReply> reconfigure(List<MemberId> voters) throws IOException {
    return server.setConfigurationAsync(
        new SetConfigurationRequest(client, server.getId(), group, calls.incrementAndGet(), peers(voters)));
  }

  public Future<RaftClientReply> transferLeadership(MemberId successor) throws IOException {
    return server.transferLeadershipAsync(new TransferLeadershipRequest(client, server.getId(), group,
        calls.incrementAndGet(), RaftPeerId.valueOf(successor.toString()), TRANSFER_TIMEOUT_MS));
  }

  /** Asks Ratis to publish the drafted snapshot and purge the log. Its reply is useless: an earlier request's timer can fail it. */
  @Override
  public void requestSnapshot() throws IOException {
    var _ = server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(client, server.getId(), group,
        calls.incrementAndGet(), SNAPSHOT_TIMEOUT_MS, 1));
  }

  @Override
  public void deleteOldSnapshots() throws IOException {
    snapshots.deleteBefore(Math.max(0, machine.snapshotIndex()));
  }

  private static List<RaftPeer> peers(List<MemberId> members) {
    return members.stream().map(member -> RaftPeer.newBuilder().setId(member.toString()).build()).toList();
  }

  @Override
  public void close() throws IOException {
    watchdog.stop();
    rpc.close();
    try (machine; commitHint) {
      server.close();
    }
  }
}
