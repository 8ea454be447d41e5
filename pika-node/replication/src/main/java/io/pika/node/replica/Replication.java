package io.pika.node.replica;

import io.netty.buffer.ByteBuf;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.rate.WorkKind;
import io.pika.core.rpc.ComparedReplicas;
import io.pika.core.rpc.TableReplicas;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.admission.AdmissionController;
import io.pika.node.control.LeadershipTransfer;
import io.pika.node.control.SlotSplits;
import io.pika.node.control.lease.TopologyLeadership;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.log.NodeLog;
import io.pika.node.log.position.SlotPosition;
import io.pika.node.store.Store;
import io.pika.node.store.transfer.ReplicaApplier;
import io.pika.proxy.peer.PeerStream;
import io.pika.proxy.peer.PeerStreams;
import io.pika.proxy.peer.PeerTimer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's replicas of slots: follows the nodes that lead them, and ships the log to the nodes that follow this one. What it does
 * is what the topology says.
 */
public final class Replication implements PeerStream.Acceptor, Topology.Listener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Replication.class);

  private final Topology topology;
  private final Epochs epochs;
  private final NodeLog log;
  private final Slots slots;
  private final PeerStreams peers;
  private final StepReport report;
  private final DivergedTails tails;

  private final CopyServer copies;
  private final Copier copier;

  private final SlotCounter counter;
  private final Comparer comparer;
  private final ComparisonReport comparisons;
  private volatile long logBytes;
  /** By leader. Changed under its own lock. */
  private final Map<Integer, Follower> followers = new ConcurrentHashMap<>();
  private final ReplicationSenders shipments = new ReplicationSenders();
  private final Acknowledgements acknowledgements;
  private final SlotLeadershipTransfer handOver;
  private final TopologyLeadership leadership;
  private final Store store;
  private final int self;
  private volatile @Nullable SlotSplitter twins;
  private final LongAdder diverged = new LongAdder();
  private final LongAdder divergedRecords = new LongAdder();
  private final LongAdder different = new LongAdder();
  private boolean running;

  /**
   * Counts of slots, once for each other replica.
   *
   * @param followed of other nodes
   * @param needCopy of these: cannot go on from their leaders' logs
   * @param shipped replicas on other nodes of what this one leads
   * @param inStep of these: have, or are about to have, the newest records
   * @param diverged times that a replica here had records which its leader has not, since the start
   * @param divergedRecords of those, records
   * @param copying slots that wait for a copy of their leader's, or get it
   * @param copied slots that got one, since the start
   * @param copiesFailed tries that came to nothing, and were made again
   * @param copiedBytes of contents, that came and went
   * @param copyRate bytes a second that copies from here may take now; 0: no bound
   * @param different times that a replica here had its leader's position and other contents, since the start
   * @param compared replicas elsewhere whose contents were compared with those here, since the start
   * @param comparedDifferent of these, those that had others
   */
  public record Stats(int followed, int needCopy, int shipped, int inStep, long diverged,
      long divergedRecords, int copying, long copied, long copiesFailed, long copiedBytes,
      long copyRate, long different, long compared, long comparedDifferent) {}

  /**
   * @param directory of the node, where a place for what diverged is made
   * @param acksTimeout how long a reply waits for followers
   */
  public Replication(int self, Topology topology, TopologyLeadership leadership, Store store,
      PeerStreams peers, PeerTimer timer, Path directory, Supplier<Duration> acksTimeout) {
    this.self = self;
    this.leadership = leadership;
    this.store = store;
    this.topology = topology;
    this.epochs = new Epochs(topology, leadership, self);
    this.log = store.log();
    ReplicaApplier following = new ReplicaApplier(store);
    this.slots = Slots.of(following);
    this.peers = peers;
    this.acknowledgements = new Acknowledgements(self, topology, acksTimeout, timer, shipments);
    this.handOver = new SlotLeadershipTransfer(self, topology, leadership, store, acknowledgements);
    this.report = new StepReport(self, log::endPosition, shipments,
        new UnreplicatedRecords(store::made, timer::nowMs));
    this.tails = new DivergedTails(directory.resolve("diverged"), log);

    this.copies = new CopyServer(store, epochs::leadingOf, System::nanoTime);
    this.copier = new Copier(store, topology, epochs, peers, this::copied);

    this.counter = new SlotCounter(store);
    this.comparer = new Comparer(self, epochs, slots, store.images(), counter, shipments);
    this.comparisons = new ComparisonReport(self, epochs, comparer);
  }

  /** Begins to follow. Others may follow this node from before. */
  public void start() {
    topology.listen(this);
    synchronized (followers) {
      running = true;
    }
    keepLog();

    copier.start();
    comparer.start();
    follow();
  }

  /** The operator's limit, or less while copies yield to clients: their CPU share at the cost per byte so far. */
  private long copyRate() {
    AdmissionController.Status copy = store.admission().status(WorkKind.COPY);
    if (!Double.isFinite(copy.cores()) || copy.cpuNanos() == 0 || copies.bytes() == 0) {
      return copy.bytesPerSecond();
    }
    long admitted = (long) (copy.cores() * 1e9 * copies.bytes() / copy.cpuNanos());
    return copy.bytesPerSecond() == 0 ? admitted : Math.min(admitted, copy.bytesPerSecond());
  }

  private long copiedBytes() {
    return copier.stats().bytes() + copies.bytes();
  }

  /** The manager's orders to compare replicas now: their numbers, by table. */
  public void compare(Map<Integer, Long> orders) {
    comparer.order(orders);
  }

  /** So much of the log is kept for followers, while there are any, or this node may lead them one day. */
  public void keepLog(long bytes) {
    logBytes = bytes;
    keepLog();
  }

  private void keepLog() {
    log.keep(epochs.hasReplicas() ? logBytes : 0);
  }

  @Override
  public void topologyChanged(TopologyChange change) {
    keepLog();
    shipments.all().forEach(ReplicationSender::leadershipChanged);
    handOver.topologyChanged();
    follow();
  }

  /** Also who leads nothing now: when that changes, the connection is there. */
  private void follow() {
    Set<Integer> leaders = epochs.partners();
    synchronized (followers) {
      if (!running) {
        return;
      }
      Iterator<Map.Entry<Integer, Follower>> known = followers.entrySet().iterator();
      while (known.hasNext()) {
        Map.Entry<Integer, Follower> follower = known.next();
        if (!leaders.contains(follower.getKey())) {
          follower.getValue().stop();
          known.remove();
        }
      }
      for (int leader : leaders) {
        followers.computeIfAbsent(leader, this::followerOf).changed();
      }
    }
  }

  private Follower followerOf(int leader) {
    Follower follower = new Follower(leader, topology, epochs, log, slots, new Needs(), counter, peers);
    follower.start();
    return follower;
  }

  private final class Needs implements Copies {
    @Override
    public void needed(Need need) {
      say(need);
      SlotSplitter making = twins;
      if (making != null) {
        making.giveWay(need.slot());
      }
      copier.want(need.slot(), need.leader(), need.epoch());
    }

    @Override
    public boolean isComing(Slot slot, long epoch) {
      return copier.isWanted(slot, epoch);
    }
  }

  private void copied(int leader, Slot slot) {
    synchronized (followers) {
      Follower follower = followers.get(leader);
      if (follower != null) {
        follower.copied(slot);
      }
    }
  }

  private void say(Copies.Need need) {
    String slot = "table " + need.slot().table() + " slot " + need.slot().slot();
    switch (need.reason()) {
      case DIVERGED -> keepTail(need, slot);
      case LOG_TOO_SHORT ->
        LOG.info(
            "The replica of {} needs records that node {} has trimmed from its log; starting a full sync",
            slot, need.leader());
      case DIFFERENT -> {
        different.increment();
        LOG.error(
            "The replica of {} differs from its leader, node {}, at the same position; starting a full sync",
            slot, need.leader());
      }
      case IN_COPY ->
        LOG.info("The full sync of {} was interrupted; restarting it from node {}", slot, need.leader());
      case NOT_LED -> throw new IllegalArgumentException("that is no reason to copy");
    }
  }

  private void keepTail(Copies.Need need, String slot) {
    diverged.increment();
    try {
      SlotPosition here = slots.position(need.slot());
      DivergedTails.Kept kept = tails.keep(need.slot(), here, need.common());
      divergedRecords.add(here.newest().index() - need.common());
      LOG.warn(
          "The replica of {} has diverged (extra records: {}) from its leader, node {}; saved {} of them in"
              + " {}. Starting a full sync",
          slot, here.newest().index() - need.common(), need.leader(), kept.records(),
          kept.text());
    } catch (IOException e) {
      LOG.error(
          "Cannot save the diverged records of {} to a file; they remain in the log",
          slot, e);
    }
  }

  @Override
  public PeerStream.Receiver accept(int node, PeerStream stream) {
    return new FirstWord(node, stream);
  }

  /** What a stream is for shows in its first message. */
  private final class FirstWord implements PeerStream.Receiver {
    private final int node;
    private final PeerStream stream;
    private PeerStream.@Nullable Receiver then;

    FirstWord(int node, PeerStream stream) {
      this.node = node;
      this.stream = stream;
    }

    @Override
    public void received(ByteBuf message) {
      PeerStream.Receiver receiver = then;
      if (receiver == null) {
        receiver = CopyMessage.isFirst(message) ? copies.accept(node, stream) : ship(node, stream);
        then = receiver;
      }
      receiver.received(message);
    }

    @Override
    public void closed() {
      if (then != null) {
        then.closed();
      }
    }
  }

  private ReplicationSender ship(int node, PeerStream stream) {
    ReplicationSender shipment = new ReplicationSender(node, log, slots, epochs.leadingOf(node), stream,
        acknowledgements::settle,
        shipments::remove);
    shipments.add(shipment);
    shipment.start();
    return shipment;
  }

  /** Whether this node has a copy of a slot with all that there was a second ago. Any thread; a hot path. */
  public boolean isFresh(int table, int slot, SlotRange range) {
    Follower follower = followers.get(range.leader());
    return follower != null && follower.isFresh(new Slot(table, slot), range.epoch());
  }

  /** What a heartbeat says of the replicas. One thread. */
  public List<TableReplicas> report() {
    List<Table> tables = epochs.kept();
    Map<Integer, ComparedReplicas> compared = new HashMap<>();
    for (Table table : tables) {
      ComparedReplicas found = comparisons.of(table);
      if (found != null) {
        compared.put(table.id(), found);
      }
    }
    return report.next(tables).stream().map(table -> compared.containsKey(table.getTable())
        ? table.toBuilder().setCompared(compared.get(table.getTable())).build()
        : table).toList();
  }

  /** What replies wait for in tables that ask for followers. */
  public Acknowledgements acknowledgements() {
    return acknowledgements;
  }

  /** What the manager's orders to hand slots over go to. */
  public LeadershipTransfer handOver() {
    return handOver;
  }

  /** Slots that were handed over to other leaders, since the start. */
  public long slotsHandedOver() {
    return handOver.slotsLetGo();
  }

  /** For how long slots were served by nobody because of that. */
  public HoldTimes holdTimes() {
    return handOver.holdTimes();
  }

  /**
   * What the manager's orders to make new slots go to.
   *
   * @param durableVersion of the topology that a restart would find
   */
  public synchronized SlotSplits twins(LongSupplier durableVersion) {
    SlotSplitter made = new SlotSplitter(self, topology, leadership, store,
        durableVersion);
    twins = made;
    RangeMerges merges = new RangeMerges(self, topology, leadership, store, acknowledgements, durableVersion);
    return order -> order.getMerge() ? merges.run(order) : made.run(order);
  }

  public Stats stats() {
    return new Stats(count(FollowerStream::following), count(FollowerStream::needCopy),
        shipments.sum(LeaderStream::subscribed), shipments.sum(LeaderStream::inStep),
        diverged.sum(), divergedRecords.sum(), copier.stats().waiting(), copier.stats().copied(),
        copier.stats().failed(), copiedBytes(), copyRate(), different.sum(),
        comparer.compared(), comparer.different());
  }

  private int count(ToIntFunction<FollowerStream> of) {
    synchronized (followers) {
      int sum = 0;
      for (Follower follower : followers.values()) {
        FollowerStream stream = follower.stream();
        sum += stream == null ? 0 : of.applyAsInt(stream);
      }
      return sum;
    }
  }

  /** Nothing is taken or shipped any more when it returns. */
  @Override
  public void close() throws InterruptedException {
    Map<Integer, Follower> known;
    synchronized (followers) {
      running = false;
      known = Map.copyOf(followers);
      followers.clear();
    }
    shipments.all().forEach(ReplicationSender::close);
    known.values().forEach(Follower::stop);
    for (Follower follower : known.values()) {
      follower.awaitEnd();
    }

    SlotSplitter making = twins;
    if (making != null) {
      making.close();
    }
    copies.close();
    copier.close();
    counter.close();
    comparer.close();
  }
}
