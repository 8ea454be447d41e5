package io.pika.node.raft;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.model.RaftGroup;
import io.pika.core.model.SlotRange;
import io.pika.core.rpc.HandOverAnswer;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.RaftMemberReport;
import io.pika.core.rpc.ReplicaState;
import io.pika.core.rpc.TableReplicas;
import io.pika.core.topology.Topology;
import io.pika.node.control.LeadershipTransfer;
import io.pika.node.control.lease.RaftTerms;
import io.pika.node.engine.spi.Followers;
import io.pika.node.raft.copy.CopyDonor;
import io.pika.node.raft.copy.SlotCopier;
import io.pika.node.store.Store;
import io.pika.node.store.transfer.RaftSlots;
import io.pika.node.wal.transport.Frame;
import io.pika.node.wal.transport.RaftNetwork;
import io.pika.proxy.peer.PeerTimer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The raft tables of a data node. Runs a member of each group that the topology gives it. See docs/internals/replication.md. Thread-safe. */
public final class RaftNode implements RaftTerms, MeterBinder, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(40);
  private static final long SWEEP_SECONDS = 2;

  private final Options options;
  private final RaftSlots slots;
  private final SlotCopier copier;
  private final CopyDonor donor;
  private final GroupDirectories directories;
  private final RaftMetrics metrics = new RaftMetrics();
  private final Map<Integer, GroupRunner> groups = new ConcurrentHashMap<>();
  /** Members of groups that no longer exist, until they have stopped. */
  private final Set<GroupRunner> retired = ConcurrentHashMap.newKeySet();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final AtomicBoolean sweeping = new AtomicBoolean();

  /**
   * The parts of the node that raft tables use.
   *
   * @param logBytes how much raft log a leader keeps for a follower that lags
   * @param durableVersion of the topology that a restart would find
   * @param reportNow sends a heartbeat without waiting for it
   */
  public record Options(int self, Path directory, Topology topology, Store store, RaftNetwork network,
      LongSupplier logBytes, LongSupplier durableVersion,
      Runnable reportNow) {}

  public RaftNode(Options options) throws IOException {
    this.options = options;
    slots = new RaftSlots(options.store());
    copier = new SlotCopier(options.self(), options.topology(), options.network(), slots,
        options.directory());
    donor = new CopyDonor(options.self(), options.topology(), options.store(),
        this::placementVersion);
    directories = new GroupDirectories(options.directory());
  }

  /** The members start in the background. */
  public void start() {
    options.topology().whileUnchanged(() -> {
      options.topology().listen(_ -> followTopology());
      followTopology();
    });
    options.network().register(Frame.SLOT_COPIES, request -> {
      startSweeper();
      return donor.handle(request);
    });
    deleteRetiredGroups();
  }

  private void followTopology() {
    if (closed.getCount() == 0) {
      return;
    }
    Map<RaftGroup, GroupLayout> layouts = GroupLayout.all(options.topology(), options.self());
    for (GroupRunner runner : List.copyOf(groups.values())) {
      GroupLayout layout = layouts.remove(runner.group());
      if (layout != null) {
        runner.follow(layout);
      } else {
        retired.add(runner);
        groups.remove(runner.group().id());
        runner.stop();
      }
    }
    layouts.forEach((group, layout) -> {
      ExitUtils.disableSystemExit();
      GroupRunner runner = new GroupRunner(layout, directories.of(group),
          current -> new GroupContext(group, current, options, slots, copier, metrics));
      groups.put(group.id(), runner);
      runner.start();
      startSweeper();
    });
  }

  private long placementVersion(int group) {
    return Objects.requireNonNull(groups.get(group), "it has left the group").layout().placementVersion();
  }

  /** A node that has never had a raft table runs no thread for them. */
  private void startSweeper() {
    if (sweeping.compareAndSet(false, true)) {
      Thread.ofPlatform().daemon().name("raft-sweeper").start(this::sweep);
    }
  }

  private void sweep() {
    try {
      while (!closed.await(SWEEP_SECONDS, TimeUnit.SECONDS)) {
        donor.endIdleCopies();
        for (GroupRunner runner : List.copyOf(retired)) {
          if (runner.awaitStopped(Duration.ZERO)) {
            retired.remove(runner);
          }
        }
        deleteRetiredGroups();
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  private void deleteRetiredGroups() {
    long durable = options.durableVersion().getAsLong();
    Set<Integer> kept = new HashSet<>(groups.keySet());
    retired.forEach(runner -> kept.add(runner.group().id()));
    try {
      if (options.topology().completeVersion() == durable && closed.getCount() > 0) {
        directories.deleteOthers(kept, durable);
      }
    } catch (IOException failure) {
      LOG.warn("The log of a former raft group could not be deleted: {}", failure.toString());
    }
  }

  @Nullable
  RunningMember member(SlotRange range) {
    GroupRunner runner = groups.get(range.asRaft().group().id());
    return runner == null ? null : runner.member();
  }

  @Nullable
  LeaderTerm term(SlotRange range, long epoch) {
    RunningMember member = member(range);
    return member == null ? null : member.term(range, epoch);
  }

  @Override
  public boolean serves(SlotRange range) {
    LeaderTerm term = term(range, range.epoch());
    return term != null && term.isServing() && !range.asRaft().closed();
  }

  @Override
  public boolean hasFenced(SlotRange range) {
    RunningMember member = member(range);
    return member != null && serves(range) && member.hasFenced();
  }

  /** Whether this node may answer reads of the range as a follower. */
  public boolean isFresh(SlotRange range) {
    RunningMember member = range.isRaft() ? member(range) : null;
    return member != null && member.isFresh(range);
  }

  public Followers followers(Followers binlog, PeerTimer timer) {
    return new RaftFollowers(options.topology(), this, binlog, timer);
  }

  /** An order for slots of a raft table transfers their whole groups. The manager learns the result from heartbeats. */
  public LeadershipTransfer handOver(LeadershipTransfer binlog) {
    return order -> {
      List<SlotRange> ranges = order.getSlotsList().stream()
          .map(asked -> GroupLayout.rangeOf(options.topology(), asked.getTable(), asked.getFrom()))
          .filter(Objects::nonNull).toList();
      if (ranges.isEmpty()) {
        return binlog.run(order);
      }
      ranges.stream().map(this::member).filter(Objects::nonNull)
          .forEach(member -> member.transferLeadership(node -> node == order.getHeir()));
      return HandOverAnswer.newBuilder().setWhy("their raft group is changing its leader").build();
    };
  }

  /** Before a shutdown. Does not wait; returns whether a transfer is still in progress. */
  public boolean transferLeaderships() {
    return groups.values().stream().map(GroupRunner::member)
        .filter(member -> member != null && member.transferLeadership(_ -> true)).count() > 0;
  }

  public List<RaftMemberReport> reports() {
    return groups.values().stream().map(GroupRunner::report).toList();
  }

  /** Adds the members, a stalled disk, and the followers that lag in the form that binlog tables use. */
  public void report(HeartbeatRequest.Builder heartbeat) {
    Map<Integer, TableReplicas.Builder> tables = new TreeMap<>();
    for (GroupRunner runner : groups.values()) {
      RaftMemberReport report = runner.report();
      heartbeat.addRaftMembers(report);
      String stall = runner.stall();
      // The groups share a disk, so one of them speaks for all.
      if (!stall.isEmpty() && heartbeat.getTrouble().isEmpty()) {
        heartbeat.setTrouble("raft group " + report.getGroup() + ": " + stall);
      }
      for (GroupLayout.Part part : runner.layout().parts()) {
        SlotRange range = part.range();
        if (range.leader() == options.self()) {
          TableReplicas.Builder table = tables.computeIfAbsent(part.table().id(),
              id -> TableReplicas.newBuilder().setTable(id));
          range.replicas().stream()
              .filter(node -> node != options.self()
                  && !(report.getInSyncList().contains(node) && range.asRaft().isHeldBy(node)))
              .forEach(node -> table.addLagsBuilder().setFrom(range.from()).setTo(range.to()).setNode(node)
                  .setState(ReplicaState.REPLICA_BEHIND));
        }
      }
    }
    tables.values().forEach(heartbeat::addReplicas);
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    metrics.bindTo(registry, this::reports, copier,
        () -> groups.values().stream().filter(runner -> !runner.stall().isEmpty()).count());
  }

  @Override
  public void close() {
    options.topology().whileUnchanged(closed::countDown);
    copier.close();
    donor.close();
    retired.addAll(groups.values());
    retired.forEach(GroupRunner::stop);
    try {
      for (GroupRunner runner : retired) {
        if (!runner.awaitStopped(STOP_TIMEOUT)) {
          LOG.warn("Raft group {} did not stop in time", runner.group().id());
        }
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }
}
