package io.pika.node.compute;

import io.pika.core.model.Table;
import io.pika.core.time.TimeoutClock;
import io.pika.core.topology.Topology;
import io.pika.node.engine.spi.Followers;
import io.pika.node.log.TableFrames;
import io.pika.proxy.activation.FailureCauses;
import io.pika.proxy.protocol.Reply;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends each reply to the {@link CommitQueue} of its table. A reply can arrive here after its assignment has ended and the table has woken
 * again. Its log position tells the assignments apart, so that a new one never confirms a write that an old one lost.
 */
public final class CommitQueues implements Followers {
  /** After a fence, a writer that has not released its slots may serve reads for this long. */
  public static final Duration SUCCESSOR_WAIT = CommitQueue.SUCCESSOR_WAIT;

  private static final Reply.Err READ_ONLY = Reply
      .error("READONLY You can't write against a read only replica.");

  /**
   * A table's latest queue.
   *
   * @param fromPosition replies that wait for an earlier position belong to an assignment that was not drained
   * @param quorum what WAIT reports: the WAL servers that a commit guarantees
   */
  private record Latest(CommitQueue queue, long fromPosition, int quorum) {}

  private final Map<Integer, Latest> tables = new ConcurrentHashMap<>();
  private final LongSupplier nanoTime;
  private final TimeoutClock clock;
  private final Duration timeout;
  private volatile BooleanSupplier readOnly = () -> false;
  private volatile BooleanSupplier diskFull = () -> false;

  /** Replies that wait for longer than the timeout are replaced by an error. */
  public CommitQueues(LongSupplier nanoTime, Duration timeout) {
    this(nanoTime, TimeoutClock.of(nanoTime), timeout);
  }

  private volatile IntFunction<@Nullable Table> known = _ -> null;

  /** Leases are measured by {@code nanoTime}, and timeouts by the clock. */
  public CommitQueues(LongSupplier nanoTime, TimeoutClock clock, Duration timeout) {
    this.nanoTime = nanoTime;
    this.clock = clock;
    this.timeout = timeout;
  }

  /** Refuses all writes while this cluster is a standby or fenced. */
  public void follow(Topology topology) {
    readOnly = () -> topology.config().role().isReadOnly();
    known = topology::table;
  }

  /** Refuses all writes while the WAL is known to have no room. A write that it cannot commit would hold up the table's reads. */
  public void refuseWritesWhile(BooleanSupplier isDiskFull) {
    diskFull = isDiskFull;
  }

  TimeoutClock clock() {
    return clock;
  }

  /** Starts the queue of an assignment, before it admits a command. */
  CommitQueue open(int table, TableFrames frames, int walMembers, long maxUncommittedBytes) {
    CommitQueue queue = new CommitQueue(frames::endPosition, frames::unshippedBytes, frames::wakeReader,
        nanoTime, clock, timeout);
    queue.limitUncommitted(maxUncommittedBytes);
    queue.wordCauses(cause -> FailureCauses.forClientsOf(known.apply(table), cause));
    Latest previous = tables.get(table);
    long from = previous != null && previous.queue.isSealed() ? previous.fromPosition : frames.endPosition();
    tables.put(table, new Latest(queue, from, walMembers / 2 + 1));
    return queue;
  }

  void retain(Predicate<Integer> kept) {
    tables.keySet().removeIf(kept.negate());
  }

  @Override
  public boolean areAsked() {
    return true;
  }

  @Override
  public boolean isSharedLog() { return true; }

  @Override
  public int commitGroup(int table, int slot) {
    return 0;
  }

  @Override
  public boolean mustHave(int table, int slot, long position) {
    Latest latest = tables.get(table);
    return latest == null || position < latest.fromPosition || latest.queue.mustWait(position);
  }

  @Override
  public Reply.@Nullable Err tooFew(int table, int slot) {
    Reply.Err refusal = refusalOfAllTables();
    Latest latest = tables.get(table);
    return refusal != null || latest == null ? refusal : latest.queue.writeRefusal();
  }

  @Override
  public Reply.@Nullable Err deleteRefusal(int table, int slot, Reply.Err ofWrites) {
    Reply.Err refusal = refusalOfAllTables();
    Latest latest = tables.get(table);
    return refusal != null || latest == null ? refusal : latest.queue.deleteRefusal();
  }

  @Override
  public boolean isWritable(int table, int slot) {
    return tooFew(table, slot) == null && !isBacklogged(table);
  }

  @Override
  public boolean isBacklogged(int table) {
    Latest latest = tables.get(table);
    return latest != null && latest.queue.isBacklogged();
  }

  @Override
  public void awaitCommit(int table) {
    Latest latest = tables.get(table);
    if (latest != null) {
      latest.queue.awaitCommit();
    }
  }

  private Reply.@Nullable Err refusalOfAllTables() {
    if (readOnly.getAsBoolean()) {
      return READ_ONLY;
    }
    return diskFull.getAsBoolean() ? CommitQueue.DISK_FULL : null;
  }

  @Override
  public void whenKept(int table, int from, int to, long position, Kept then) {
    Latest latest = tables.get(table);
    if (latest == null || position < latest.fromPosition) {
      then.settled(CommitQueue.ABORTED);
    } else {
      latest.queue.whenCommitted(position, then);
    }
  }

  @Override
  public void whenFollowed(int table, int from, int to, long position, int followers, long timeoutMs,
      IntConsumer then) {
    Latest latest = tables.get(table);
    whenKept(table, from, to, position,
        error -> then.accept(error == null && latest != null ? latest.quorum : 0));
  }
}
