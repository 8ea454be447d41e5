package io.pika.node.wal.server;

import io.pika.core.disk.DiskReserve;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalEntry;
import io.pika.core.rpc.WalReply;
import io.pika.core.time.TimeoutClock;
import io.pika.core.topology.Topology;
import io.pika.node.wal.disk.CommitHint;
import io.pika.node.wal.disk.MemberDirectory;
import io.pika.node.wal.disk.RaftFiles;
import io.pika.node.wal.disk.RaftMetadata;
import io.pika.node.wal.disk.SegmentFiles;
import io.pika.node.wal.disk.SnapshotFiles;
import io.pika.node.wal.disk.SoleLog;
import io.pika.node.wal.disk.TornTail;
import io.pika.node.wal.state.MemberId;
import io.pika.node.wal.state.WalFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * The member of a standalone server's group, which can never have another. It needs no election and no thread: an entry is committed when it
 * is synced, and the applied state is always the latest. It keeps Ratis's files, so a {@link RaftMember} can take its place. Thread-safe.
 */
final class SoleMember implements WalMember {
  private static final Duration STALL = Duration.ofSeconds(3);
  private static final TermIndex FIRST_ENTRY = TermIndex.valueOf(1, 0);
  private static final long NOT_WRITING = Long.MIN_VALUE;

  private final MemberDirectory directory;
  private final Topology topology;
  private final long term;
  private final SnapshotFiles snapshots;
  private final WalStateMachine machine;
  private final ReservedSpace space;
  /** Its monitor orders the entries. */
  private final SoleLog log;
  private final CommitHint commitHint;
  /** Ratis requires one in each entry. */
  private final ClientId client = ClientId.randomId();
  private volatile long writingSinceNanos = NOT_WRITING;
  private volatile boolean closed;
  private long hintedIndex = -1;

  /** Empty if the directory is not that of the group's only voter, which leaves it to Ratis to wait for the others. */
  static Optional<SoleMember> open(MemberDirectory directory, WalGroup group, Topology topology,
      DiskReserve reserve) throws IOException {
    if (!group.members().equals(List.of(directory.id().node()))) {
      return Optional.empty();
    }
    directory.recover();
    new RaftMetadata(directory, () -> hasSafeguards(topology)).repair();
    if (!directory.isFormatted() && directory.id().isFounder() && group.founders().equals(group.members())) {
      format(directory, reserve);
    }
    OptionalLong term = RaftFiles.termOfSoleVoter(directory);
    return term.isEmpty()
        ? Optional.empty()
        : Optional.of(new SoleMember(directory, term.getAsLong(), topology, reserve));
  }

  private static void format(MemberDirectory directory, DiskReserve reserve) throws IOException {
    directory.delete();
    Files.createDirectories(directory.raft().resolve("current"));
    Files.createDirectories(directory.raft().resolve("sm"));
    try (SoleLog log = new SoleLog(directory, -1, reserve)) {
      log.append(RaftFiles.soleVoterEntry(directory, FIRST_ENTRY));
    }
    RaftFiles.makeSoleVoter(directory, FIRST_ENTRY);
  }

  private static boolean hasSafeguards(Topology topology) {
    return topology.config().featureLevel() >= FeatureLevel.SAFEGUARDS;
  }

  private SoleMember(MemberDirectory directory, long term, Topology topology, DiskReserve reserve)
      throws IOException {
    this.directory = directory;
    this.term = term;
    this.topology = topology;
    space = new ReservedSpace(reserve);
    snapshots = new SnapshotFiles(directory.raft());
    machine = new WalStateMachine(new SegmentFiles(directory.records(), reserve), snapshots,
        () -> WalStateMachine.Format.allowedBy(topology));
    try {
      snapshots.recover();
      machine.reinitialize();
      RaftFiles.readLog(directory, this::replay);
      directory.markJoined();
      log = new SoleLog(directory, machine.appliedIndex(), reserve);
    } catch (IOException | RuntimeException error) {
      machine.close();
      TornTail.checkClosedSegments(directory.raft());
      throw error;
    }
    commitHint = new CommitHint(directory.raft());
  }

  private void replay(LogEntryProto entry) {
    try {
      if (entry.hasConfigurationEntry() && !RaftFiles.namesOnly(entry, directory.id())) {
        throw new IOException(directory.path() + " belongs to a group with other members");
      }
      machine.replay(entry);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Writes, syncs and applies the entry on the caller's thread, which must not be interrupted. A hot path. */
  @Override
  public CompletableFuture<List<WalReply>> propose(List<WalCommand> commands) {
    WalEntry entry = WalStateMachine.stamped(commands, topology);
    synchronized (log) {
      writingSinceNanos = TimeoutClock.system().nanos();
      try {
        machine.checkUsable();
        long index = machine.appliedIndex() + 1;
        LogEntryProto logged = LogEntryProto.newBuilder().setTerm(term).setIndex(index)
            .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setClientId(client.toByteString())
                .setCallId(index).setLogData(UnsafeByteOperations.unsafeWrap(WalFormat.encodeEntry(entry))))
            .build();
        log.append(logged);
        return CompletableFuture.completedFuture(machine.apply(logged, entry));
      } catch (IOException | RuntimeException | OutOfMemoryError error) {
        machine.fail(error);
        return CompletableFuture.failedFuture(error);
      } finally {
        writingSinceNanos = NOT_WRITING;
      }
    }
  }

  /** Call it periodically, from one thread. */
  void writeCommitHint() {
    long index = machine.appliedIndex();
    if (index != hintedIndex && hasSafeguards(topology)) {
      hintedIndex = index;
      commitHint.write(index);
    }
  }

  ReservedSpace space() {
    return space;
  }

  /** Whether its state has all that was acknowledged. That stays true after a failure, until the member is closed. */
  boolean isCurrent() {
    return !closed;
  }

  @Override
  public WalStateMachine machine() {
    return machine;
  }

  @Override
  public boolean isLeader() { return !closed && machine.failure() == null; }

  @Override
  public int leader() {
    return directory.id().node();
  }

  @Override
  public long term() {
    return term;
  }

  @Override
  public List<MemberId> voters() {
    return List.of(directory.id());
  }

  @Override
  public boolean isJoining() { return false; }

  @Override
  public boolean hasCaughtUp() {
    return true;
  }

  @Override
  public int recovery() {
    return directory.recovery();
  }

  @Override
  public String stall() {
    long since = writingSinceNanos;
    return since != NOT_WRITING && TimeoutClock.system().hasExpired(since, STALL)
        ? "the disk of " + directory.wal() + " is stalled: a write to the raft log does not return"
        : "";
  }

  @Override
  public boolean isVoter() { return true; }

  @Override
  public boolean isSendingSnapshot() { return false; }

  @Override
  public void requestSnapshot() throws IOException {
    SoleLog.purge(directory, machine.takeSnapshot());
  }

  @Override
  public void deleteOldSnapshots() throws IOException {
    snapshots.deleteBefore(Math.max(0, machine.snapshotIndex()));
  }

  /** Waits for the entry that is being written. */
  @Override
  public void close() throws IOException {
    closed = true;
    synchronized (log) {
      try (machine; log; commitHint) {
        writeCommitHint();
      }
    }
  }
}
