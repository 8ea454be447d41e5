package io.pika.node.engine.executor;

import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.log.position.Position;
import io.pika.node.store.Attempt;
import io.pika.node.store.Batch;
import io.pika.node.store.SlotProbe;
import io.pika.node.store.WorkingSet;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.TableGoneException;
import io.pika.node.store.api.TooMuchWorkException;
import io.pika.node.store.slot.StripedLocks;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplySize;
import io.pika.proxy.protocol.Request;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs short reads, in order, on slots that this node follows. It changes nothing and waits for no commit. One thread at a time. */
public final class ReplicaBatch {
  /** Only the leader knows whether an expiry was extended at the last moment. The margin covers the difference between the clocks. */
  private static final long EXPIRY_MARGIN_MS = 100;
  private static final long MAX_REPLY_BYTES = 1 << 20;
  private static final TaskReply UNUSED = new TaskReply() {
    @Override
    public void done(Reply reply) {
      throw new IllegalStateException("a dry run has no reply");
    }

    @Override
    public void refused(Verdict why) {
      throw new IllegalStateException("a dry run is not refused");
    }
  };

  /** A read that may run once its slot has reached a position. */
  public record Read(int slot, Position minimum, Request request, KeyHandler handler) {}

  /** Called under the slots' locks. */
  public interface Owner {
    boolean follows(int slot);

    /** The reply of the next read, and the position that it saw. */
    void answered(Position position, Reply reply);

    /** After {@link Status#BEHIND}: the slot is applying a record. Runs on the applier's thread, and must not block. */
    void advanced();
  }

  public enum Status {
    /** All reads have run, or the next one is for the leader or for another batch. */
    ENDED,
    /** A slot has not reached its minimum position. */
    BEHIND,
    /** The next read needs {@link ReplicaBatch#runFetching}. */
    MISSED,
    /** This node does not follow a slot, or cannot read it. */
    UNAVAILABLE
  }

  private final SlotExecutor executor;
  private final int table;
  private final List<Read> reads;
  private final Owner owner;
  private int next;
  private long replyBytes;

  public ReplicaBatch(SlotExecutor executor, int table, List<Read> reads, Owner owner) {
    this.executor = executor;
    this.table = table;
    this.reads = reads;
    this.owner = owner;
  }

  /** Continues with the next read. Safe on an event loop. */
  public Status run() {
    return attempt(executor.store()::batch);
  }

  /** Like {@link #run}, but blocks to fetch missing data for as long as the replies are wanted. */
  public Status runFetching(BooleanSupplier wanted) {
    try (WorkingSet data = executor.newWorkingSet(table)) {
      Status status = attempt(data::batch);
      while (status == Status.MISSED && wanted.getAsBoolean()) {
        data.fetch();
        status = attempt(data::batch);
      }
      return status;
    }
  }

  private Status attempt(Supplier<Batch> batches) {
    StripedLocks locks = executor.store().locks();
    List<Read> rest = reads.subList(next, reads.size());
    StripeSet needed = new StripeSet();
    rest.forEach(read -> needed.add(locks.stripe(table, read.slot)));
    int[] stripes = needed.takeAscending();
    if (executor.gates().lock(stripes) != StripeGates.OPEN) {
      return Status.ENDED;
    }
    try {
      for (Read read : rest) {
        if (!owner.follows(read.slot)) {
          return Status.UNAVAILABLE;
        }
        if (SlotProbe.position(executor.store(), table, read.slot).compareTo(read.minimum) < 0) {
          return SlotProbe.whenRecordApplied(executor.store(), table, read.slot, owner::advanced)
              ? Status.BEHIND
              : Status.UNAVAILABLE;
        }
      }
      return runLocked(batches.get());
    } catch (TableGoneException | StoreException unreadable) {
      return Status.UNAVAILABLE;
    } finally {
      locks.unlock(stripes);
    }
  }

  private Status runLocked(Batch batch) {
    batch.bound(SlotExecutor.STEPS_AT_ONCE);
    try {
      for (; next < reads.size() && replyBytes < MAX_REPLY_BYTES; next++) {
        Read read = reads.get(next);
        Reply reply = runOne(read, batch);
        if (reply == null) {
          break;
        }
        replyBytes += ReplySize.of(reply);
        owner.answered(SlotProbe.position(executor.store(), table, read.slot), reply);
      }
      return Status.ENDED;
    } catch (TooMuchWorkException tooLong) {
      return Status.ENDED;
    } catch (CacheMissException miss) {
      collectMisses(batch);
      return Status.MISSED;
    }
  }

  /** Null if the read is for the leader. */
  private @Nullable Reply runOne(Read read, Batch batch) {
    KeySpace keys = batch.begin(table, read.slot, batch.epoch(table, read.slot));
    Attempt attempt = batch.attempt();
    if (attempt != null) {
      attempt.begin(read.request);
    }
    try {
      // The transaction's client may have its reply already. The leader makes the read wait for the outcome.
      if (SlotProbe.isPrepared(batch, table, read.slot)) {
        return null;
      }
      Reply reply = reply(read, keys);
      if (reply instanceof Reply.InPieces || isExpiring(read, batch)) {
        reply.release();
        return null;
      }
      return reply;
    } finally {
      batch.drop();
    }
  }

  private static Reply reply(Read read, KeySpace keys) {
    try {
      return read.handler.run(new Args(read.request, 1), keys);
    } catch (RefusalException refused) {
      return refused.reply();
    }
  }

  private boolean isExpiring(Read read, Batch batch) {
    for (int position : KeyFinder.keyPositions(read.request)) {
      if (SlotProbe.expiresBy(batch, table, read.slot, read.request.arg(position),
          batch.nowMs() + EXPIRY_MARGIN_MS)) {
        return true;
      }
    }
    return false;
  }

  /** Lets one fetch bring the keys of all remaining reads. */
  private void collectMisses(Batch batch) {
    Attempt attempt = batch.attempt();
    if (attempt != null) {
      batch.bound(SlotExecutor.STEPS_AT_ONCE);
      DryRuns.collectMisses(reads.subList(next, reads.size()).stream()
          .map(read -> new SlotTask(table, read.slot, batch.epoch(table, read.slot), read.request,
              read.handler, UNUSED))
          .toList(), batch, attempt);
    }
  }
}
