package io.pika.node.replica;

import io.pika.core.model.SlotRange;
import io.pika.core.model.SlotSplit;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rate.WorkKind;
import io.pika.core.rpc.ReplicaPosition;
import io.pika.core.rpc.TwinsAnswer;
import io.pika.core.rpc.TwinsOrder;
import io.pika.core.topology.Topology;
import io.pika.node.admission.Pacer;
import io.pika.node.control.lease.TopologyLeadership;
import io.pika.node.log.LogCursor;
import io.pika.node.log.LogRecord;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.log.RecordHeader;
import io.pika.node.log.position.SlotSummary;
import io.pika.node.store.SlotImage;
import io.pika.node.store.Store;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.TableGoneException;
import io.pika.node.store.transfer.SlotErasure;
import io.pika.node.store.transfer.SplitChild;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes twins of the replicas here, leader's and followers' alike, as {@link SplitChild} says: some neighbouring slots of one table at a
 * time, on a thread of its own, for as long as the manager asks for them. Where their origins are led it ends them, too, when the topology
 * says that nobody is served there, and that is on the disk: a node that forgot it in a crash would serve half of the keys twice.
 */
final class SlotSplitter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SlotSplitter.class);
  private static final int PIECE_BYTES = 1 << 20;
  /** Of the log: clients wait for that when the origins are closed. */
  private static final long MOST_BEHIND_BYTES = 8 << 20;
  private static final long LOOK_NANOS = TimeUnit.MICROSECONDS.toNanos(300);
  private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  /** Nobody has asked for so long: it was given up, or the manager is gone and will ask again. */
  private static final long FORGOTTEN_NANOS = TimeUnit.SECONDS.toNanos(60);

  private final int self;
  private final Topology topology;
  private final TopologyLeadership leadership;
  private final Store store;

  private final LongSupplier durableVersion;
  private volatile @Nullable Making making;

  /** @param durableVersion of the topology that a restart would find */
  SlotSplitter(int self, Topology topology, TopologyLeadership leadership, Store store,
      LongSupplier durableVersion) {
    this.self = self;
    this.topology = topology;
    this.leadership = leadership;
    this.store = store;

    this.durableVersion = durableVersion;
    topology.listen(change -> change.tables().forEach(this::startCleanup));
  }

  /** The expirer found the slots closed and would return much later. The next split or merge has to wait for it. */
  private void startCleanup(Table table) {
    Making known = making;
    if (known != null && known.table == table.id() && table.keyRanges() != null && known.to < table.slots()) {
      store.due().offer(table.id(), known.splits.getFirst().parent(), store.nowMs());
      store.due().offer(table.id(), known.to, store.nowMs());
    }
  }

  synchronized TwinsAnswer run(TwinsOrder order) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(order.getPatienceMs());
    Table table = topology.table(order.getTable());
    List<SlotSplit> splits = table == null || table.slots() != order.getFrom()
        ? List.of()
        : IntStream.rangeClosed(order.getFrom(), order.getTo()).mapToObj(slot -> SlotSplit.of(table, slot))
            .filter(Objects::nonNull).toList();
    if (splits.isEmpty()) {
      return no("has another version of the table");
    }
    String obstacle = obstacle(order, splits);
    if (obstacle != null) {
      return no(obstacle);
    }
    Making current = makingOf(order, splits);
    current.askedNanos = System.nanoTime();
    if (order.getClosedVersion() > 0) {
      while (!current.isOver() && System.nanoTime() < deadline) {
        if (durableVersion.getAsLong() >= order.getClosedVersion()) {
          current.twins().forEach(this::end);
        }
        TimeUnit.NANOSECONDS.sleep(LOOK_NANOS);
      }
    }
    return current.answer();
  }

  /** Why it cannot be begun yet; null: it can. */
  private @Nullable String obstacle(TwinsOrder order, List<SlotSplit> splits) {
    for (SlotSplit split : splits) {
      try {
        if (hasOriginOf(order.getTable(), split)
            && SplitChild.hasStraysOfBefore(store, order.getTable(), split)) {
          return "is still deleting the orphaned keys of an earlier split";
        }
      } catch (TableGoneException inCopy) {
        return "is receiving a full sync of slot " + split.parent();
      }
    }
    return null;
  }

  private boolean hasOriginOf(int table, SlotSplit split) {
    Table known = topology.table(table);
    return known != null && known.range(split.parent()).replicas().contains(self);
  }

  private static TwinsAnswer no(String why) {
    return TwinsAnswer.newBuilder().setWhy(why).build();
  }

  private Making makingOf(TwinsOrder order, List<SlotSplit> splits) throws InterruptedException {
    Making known = making;
    if (known != null && known.isFor(order, splits) && !known.hasFailed() && !known.isOutdated()) {
      return known;
    }
    if (known != null) {
      known.stop();
    }
    Making begun = new Making(order.getTable(), splits);
    making = begun;
    begun.thread.start();
    return begun;
  }

  /** At the leader of its origin. */
  private void end(SlotSplit split, SplitChild twin) {
    Making known = making;
    Table table = known == null ? null : topology.table(known.table);
    int origin = split.parent();
    if (table != null && !twin.isClosed() && table.range(origin).leader() == self) {
      long epoch = table.range(origin).epoch();
      twin.close(epoch, () -> isClosedHere(table.id(), split, epoch));
    }
  }

  private boolean isClosedHere(int table, SlotSplit split, long epoch) {
    int origin = split.parent();
    Table now = topology.table(table);
    if (now == null || !now.isClosed(origin) || !split.equals(SlotSplit.of(now, split.child()))) {
      return false;
    }
    SlotRange range = now.range(origin);
    // The only replica leads without a lease, also by a decision from before it started.
    return range.isReplicated()
        ? leadership.leads(table, origin, epoch)
        : range.leader() == self && range.epoch() == epoch;
  }

  /** The slot was added before it was finished here, and is about to be copied from its leader. */
  void giveWay(Slot slot) {
    Making known = making;
    if (known != null && known.table == slot.table() && known.from <= slot.slot()
        && slot.slot() <= known.to) {
      try {
        known.stop();
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private final class Making implements Runnable {
    final int table;
    final int from;
    final int to;
    final Thread thread = Thread.ofPlatform().name("make-twins").daemon().unstarted(this);
    private final List<SlotSplit> splits;
    private final Map<SlotSplit, SplitChild> twins = new LinkedHashMap<>();
    volatile long askedNanos = System.nanoTime();
    private volatile boolean stopped;
    private volatile boolean copied;
    /** Position of the log up to which the twins have all. */
    private volatile long followed;
    private volatile boolean whole;
    private volatile @Nullable String trouble;

    Making(int table, List<SlotSplit> splits) {
      this.table = table;
      this.splits = splits;
      this.from = splits.getFirst().child();
      this.to = splits.getLast().child();
    }

    boolean isFor(TwinsOrder order, List<SlotSplit> wanted) {
      return table == order.getTable() && splits.equals(wanted);
    }

    boolean hasFailed() {
      return trouble != null;
    }

    boolean isOver() { return whole || hasFailed(); }

    /** An origin has another leader, which did not know how it was closed. */
    boolean isOutdated() {
      return whole && splits.stream()
          .anyMatch(split -> hasOriginOf(table, split) && SplitChild.made(store, table, split) == null);
    }

    Map<SlotSplit, SplitChild> twins() {
      synchronized (twins) {
        return new LinkedHashMap<>(twins);
      }
    }

    @Override
    public void run() {
      try {
        make();
      } catch (SplitChild.GapException | LogCursor.GoneException e) {
        LOG.info("Restarting the slot split of table {}: {}", table, e.getMessage());
        trouble = "is restarting the split: " + e.getMessage();
      } catch (TableGoneException | SlotImage.ClosedException | StoreException | IOException e) {
        LOG.warn("The slot split of table {} failed, will retry: {}", table, e.getMessage());
        trouble = "has an error: " + e.getMessage();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        trouble = "stopped";
      } catch (RuntimeException e) {
        LOG.error("Internal error in the slot split of table {}", table, e);
        trouble = "failed, see the node's log";
      } finally {
        store.log().hold(this, Long.MAX_VALUE);
        twins().values().forEach(SplitChild::close);
      }
    }

    private void make() throws IOException, InterruptedException, SplitChild.GapException,
        LogCursor.GoneException {
      long start = store.log().endPosition();
      store.log().hold(this, start);
      try (LogCursor log = new LogCursor(store.log(), start)) {
        for (SlotSplit split : splits) {
          if (hasOriginOf(table, split) && SplitChild.made(store, table, split) == null) {
            copy(split);
            follow(log);
          }
        }
        while (!twins().values().stream().allMatch(twin -> twin.isClosed() && twin.isCommitted())) {
          copied = true;
          checkWanted();
          for (SplitChild twin : twins().values()) {
            twin.checkOrigin();
          }
          log.await(IDLE_NANOS);
          follow(log);
        }
      }
      SplitChild.finish(store, List.copyOf(twins().values()));
      whole = true;
    }

    private void copy(SlotSplit split) throws InterruptedException, SplitChild.GapException {
      SplitChild twin = SplitChild.begin(store, table, split, () -> isToCome(split.child()));
      if (twin == null) {
        throw new SplitChild.GapException("slot " + split.parent()
            + " still has orphaned keys of an earlier split");
      }
      synchronized (twins) {
        twins.put(split, twin);
      }
      Pacer pacer = store.admission().pacer(WorkKind.COPY);
      for (long bytes = twin.copy(PIECE_BYTES); bytes > 0; bytes = twin.copy(PIECE_BYTES)) {
        checkWanted();
        if (!isClosed(split)) {
          pacer.endSlice(bytes);
        }
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
      }
    }

    /** Then clients wait, as it is when this process was killed at that moment. */
    private boolean isClosed(SlotSplit split) {
      Table known = topology.table(table);
      return known != null && known.isClosed(split.parent());
    }

    private boolean isToCome(int slot) {
      Table known = topology.table(table);
      return known != null && known.state() != TableState.DROPPING && known.slots() <= slot;
    }

    /** Reads to the end of the log, in pieces: each is one write to RocksDB for a twin, which may wait for the flusher. */
    private void follow(LogCursor log)
        throws IOException, InterruptedException, LogCursor.GoneException, SplitChild.GapException {
      Map<Integer, SplitChild> byOrigin = new HashMap<>();
      twins().forEach((split, twin) -> byOrigin.put(split.parent(), twin));
      long before;
      do {
        checkWanted();
        before = log.position();
        Map<Integer, List<LogRecord>> records = readPiece(log, byOrigin.keySet());
        for (Map.Entry<Integer, SplitChild> each : byOrigin.entrySet()) {
          each.getValue().follow(records.getOrDefault(each.getKey(), List.of()));
        }
        followed = log.position();
        store.log().hold(this, log.position());
      } while (log.position() - before >= PIECE_BYTES);
    }

    private Map<Integer, List<LogRecord>> readPiece(LogCursor log, Set<Integer> origins)
        throws IOException, LogCursor.GoneException {
      Map<Integer, List<LogRecord>> records = new HashMap<>();
      long until = log.position() + PIECE_BYTES;
      for (ByteBuffer frame = log.next(); frame != null; frame = log.position() < until ? log.next() : null) {
        while (frame.hasRemaining()) {
          RecordHeader header = RecordHeader.peek(frame);
          if (header.table() == table && origins.contains(header.slot())) {
            records.computeIfAbsent(header.slot(), origin -> new ArrayList<>())
                .add(LogRecord.decode(frame.duplicate()));
          }
          frame.position(frame.position() + header.bytes());
        }
      }
      return records;
    }

    private void checkWanted() throws InterruptedException {
      if (stopped || System.nanoTime() - askedNanos > FORGOTTEN_NANOS) {
        giveUp();
        throw new InterruptedException();
      }
    }

    /** What was made is nobody's. */
    private void giveUp() {
      if (!stopped) {
        SlotErasure.erase(store, table, from, to, (slot, epoch) -> isToCome(slot));
      }
    }

    TwinsAnswer answer() {
      boolean inStep = whole || copied && store.log().endPosition() - followed <= MOST_BEHIND_BYTES;
      TwinsAnswer.Builder answer = TwinsAnswer.newBuilder().setInStep(inStep);
      int missing = 0;
      for (SlotSplit split : splits) {
        SlotSummary made = hasOriginOf(table, split) ? SplitChild.made(store, table, split) : null;
        if (made != null) {
          answer.addWhole(ReplicaPosition.newBuilder().setTable(table).setSlot(split.child())
              .setEpoch(made.newest().epoch()).setIndex(made.newest().index()).setDigest(made.digest()));
        } else {
          missing++;
        }
      }
      String why = trouble;
      if (why == null && !inStep && missing > 0) {
        why = copied
            ? "is catching up with the writes to its slots"
            : "is copying slot " + twins().size() + " of " + (to - from + 1);
      }
      return answer.setWhy(why == null ? "" : why).build();
    }

    void stop() throws InterruptedException {
      stopped = true;
      thread.interrupt();
      thread.join();
    }
  }

  @Override
  public synchronized void close() throws InterruptedException {
    Making known = making;
    if (known != null) {
      known.stop();
    }
  }
}
