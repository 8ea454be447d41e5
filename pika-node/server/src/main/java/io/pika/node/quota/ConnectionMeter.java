package io.pika.node.quota;

import static java.util.Objects.requireNonNull;

import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Group;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.RequestUnits;
import io.pika.proxy.protocol.StreakRequests;
import io.pika.proxy.routing.ReplyReader;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits and bills the commands of one connection. A command prepays the cost of its request and is settled when its reply leaves. The
 * table changes only while no billed command is under way. On the connection's event loop; a hot path.
 */
public final class ConnectionMeter {
  private static final long SECOND_NANOS = 1_000_000_000L;
  /** Lets a throttled pipeline resume with a batch instead of one command. */
  private static final long MIN_PAUSE_NANOS = 5_000_000L;
  /** Under a rate limit, a connection gets one refusal per interval on average. */
  private static final long REFUSAL_INTERVAL_NANOS = 1_000_000L;
  /** To estimate the cost of unparsed input. */
  private static final int BYTES_PER_UNIT = 20;
  private static final int MAX_BATCH_UNITS = 2 * StreakRequests.MOST;

  /** What happens to the next request. */
  public enum Verdict {
    RUN,
    /** Offer it again after {@link ConnectionMeter#pauseMs}. */
    WAIT,
    /** Answer it with {@link ConnectionMeter#refuse}. */
    REFUSE
  }

  private final Meters meters;
  private final IntSupplier sessionTable;
  private final long maxDelayNanos;
  private final LongSupplier nanoTime;
  private @Nullable TableMeter table;
  private Quotas quotas = Quotas.NONE;
  /** The last known time. Requests within the limit never read the clock. */
  private long nowNanos;
  private boolean paused;
  private long resumeAtNanos;
  /** How long the input of the last read has been delayed. */
  private long delayedNanos;
  private long pacedUntilNanos;
  private long prepaidUnits;
  private long batchUnits;
  private long lastCost;
  private long unflushedUnits;
  private long unflushedBytes;

  ConnectionMeter(Meters meters, IntSupplier sessionTable, long maxDelayNanos, LongSupplier nanoTime) {
    this.meters = meters;
    this.sessionTable = sessionTable;
    this.maxDelayNanos = maxDelayNanos;
    this.nanoTime = nanoTime;
    this.nowNanos = nanoTime.getAsLong();
    this.pacedUntilNanos = nowNanos - SECOND_NANOS;
  }

  /** New input has arrived. */
  public void read(long atNanos) {
    nowNanos = atNanos;
    delayedNanos = 0;
  }

  /** Picks up the session's table and its current quotas. Returns false while the connection is paused. */
  public boolean prepare() {
    followTable();
    if (paused) {
      nowNanos = nanoTime.getAsLong();
      paused = resumeAtNanos - nowNanos > 0;
    }
    return !paused;
  }

  private void followTable() {
    int id = sessionTable.getAsInt();
    if (table == null || table.table.getId() != id || table.isRetired()) {
      flush();
      table = meters.find(id);
    }
    quotas = table == null ? Quotas.NONE : table.quotas;
  }

  public long pauseMs() {
    return Math.ceilDiv(resumeAtNanos - nowNanos, 1_000_000L);
  }

  private void pause(long nanos) {
    paused = true;
    resumeAtNanos = nowNanos + nanos;
  }

  /** Applies the rate limits. A request that was not admitted may be offered again. */
  public Verdict admit(Command command, int requestBytes) {
    if (table == null) {
      return Verdict.RUN;
    }
    if (RequestUnits.isFree(command, requestBytes)) {
      pace(Math.min(REFUSAL_INTERVAL_NANOS, SECOND_NANOS / quotas.lowestRate()));
      return Verdict.RUN;
    }
    if (prepaidUnits > 0) {
      return Verdict.RUN;
    }
    prepaidUnits = RequestUnits.of(command, requestBytes);
    return quotas.tryTake(prepaidUnits, nowNanos) ? Verdict.RUN : reserve();
  }

  /** Connections are served in the order of their reservations. One that gets none still waits, so that retries are slow too. */
  private Verdict reserve() {
    nowNanos = nanoTime.getAsLong();
    long waitNanos = quotas.take(prepaidUnits, nowNanos);
    if (waitNanos == 0) {
      return Verdict.RUN;
    }
    long leftNanos = maxDelayNanos - delayedNanos;
    if (waitNanos > leftNanos) {
      quotas.take(-takePrepaid(), nowNanos);
    }
    if (leftNanos <= 0) {
      return Verdict.REFUSE;
    }
    long delayNanos = Math.max(MIN_PAUSE_NANOS, Math.min(waitNanos, leftNanos));
    delayedNanos += delayNanos;
    meters.delayed.increment();
    pause(delayNanos);
    return Verdict.WAIT;
  }

  /** What the admitted request has prepaid; 0 if it is free. */
  public long takePrepaid() {
    long units = prepaidUnits;
    prepaidUnits = 0;
    return units;
  }

  /** Prepays a request that a fast-path batch has admitted but not run. */
  public long prepay(Request request) {
    long units = table == null ? 0 : RequestUnits.of(requireNonNull(request.command()), request.rawLength());
    quotas.take(units, nowNanos);
    return units;
  }

  public Reply.Err refuse() {
    meters.refusedByRate.increment();
    return quotas.rateError();
  }

  public boolean isOverStorageQuota() { return quotas.storageError() != null; }

  public Reply.Err refuseForStorage() {
    meters.refusedByStorage.increment();
    return requireNonNull(quotas.storageError());
  }

  /** A request was refused, for whatever reason. */
  public void rejected() {
    quotas.take(-takePrepaid(), nowNanos);
    pace(REFUSAL_INTERVAL_NANOS);
  }

  /** Spaces out requests that take no tokens, after a burst of one second. */
  private void pace(long intervalNanos) {
    if (quotas.limitsRate()) {
      nowNanos = nanoTime.getAsLong();
      long aheadNanos = Math.max(pacedUntilNanos - nowNanos, -SECOND_NANOS) + intervalNanos;
      pacedUntilNanos = nowNanos + aheadNanos;
      if (aheadNanos > 4 * MIN_PAUSE_NANOS) {
        pause(aheadNanos);
      }
    }
  }

  /** Whether a command is free because of its reply. A script could fake the errors. */
  public static boolean isWaived(Command command, Reply reply) {
    String error = reply.errorCode();
    if (error == null) {
      return RequestUnits.isPoll(command) && ReplyReader.isNothing(reply);
    }
    return command.spec().group() != Group.SCRIPTS
        && (error.equals("CLUSTERDOWN") || error.equals("TRYAGAIN"));
  }

  /** Bills a command whose reply is leaving. */
  public void settle(long prepaid, long cost) {
    lastCost = cost;
    unflushedUnits += cost;
    if (cost != prepaid) {
      quotas.take(cost - prepaid, nowNanos);
    }
  }

  /** Counts the egress of a billed command. */
  public void sent(long bytes) {
    unflushedBytes += bytes;
  }

  /** Counts the egress of a message. */
  public void pushed(long bytes) {
    followTable();
    unflushedBytes += bytes;
  }

  /** Whether the input may take the fast path, which cannot pause or refuse. If so, {@link #endBatch} must follow. */
  public boolean beginBatch(int inputBytes) {
    long estimate = Math.min(inputBytes / BYTES_PER_UNIT + 1, MAX_BATCH_UNITS);
    if (!prepare() || isOverStorageQuota() || !quotas.tryTake(estimate, nowNanos)) {
      return false;
    }
    batchUnits = estimate;
    return true;
  }

  /** Replaces the estimate by the cost of the commands that ran. Further calls add to it. */
  public void endBatch(long cost, long replyBytes) {
    if (cost != batchUnits) {
      quotas.take(cost - batchUnits, nowNanos);
    }
    batchUnits = 0;
    unflushedUnits += cost;
    unflushedBytes += replyBytes;
  }

  public void lastCost(long units) {
    lastCost = units;
  }

  public long lastCost() {
    return table == null ? 0 : lastCost;
  }

  /** Adds this connection's counts to its table's, once for all replies that leave together. */
  public void flush() {
    if (unflushedUnits > 0 || unflushedBytes > 0) {
      while (table != null && !table.add(unflushedUnits, unflushedBytes)) {
        table = meters.open(table.table);
      }
      unflushedUnits = 0;
      unflushedBytes = 0;
    }
  }
}
