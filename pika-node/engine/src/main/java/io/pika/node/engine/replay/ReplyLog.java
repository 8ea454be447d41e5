package io.pika.node.engine.replay;

import io.pika.node.engine.spi.Leadership;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.FrameProgress;
import io.pika.node.engine.task.RangeTask;
import io.pika.node.engine.task.Slot;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.Tagged;
import io.pika.node.store.Batch;
import io.pika.node.store.InternalKeys;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplySize;
import io.pika.proxy.routing.RouteErrors;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The entry point to exactly-once execution, with a node's gateway sessions. Thread-safe. */
public final class ReplyLog {
  /** Of an unacknowledged reply. A gateway replays for about its wake-timeout, which is at most an hour. */
  public static final Duration RETENTION = Duration.ofHours(2);
  private static final long MAX_UNLOGGED_BYTES = Runtime.getRuntime().maxMemory() / 16;

  private record SessionKey(int table, long epoch, long session) {}

  private final Map<SessionKey, SessionState> sessions = new ConcurrentHashMap<>();
  private final AtomicLong unloggedBytes = new AtomicLong();
  private final SweepSchedule sweeps = new SweepSchedule();

  /** Null if the task has no tag. The batch holds the slot's lock, and the slot is led here. */
  public @Nullable RequestRun begin(SlotTask task, Batch batch) {
    Tagged request = task.tagged();
    if (request == null) {
      return null;
    }
    FrameProgress frame = request.frame();
    return frame == null
        ? begin(request, Slot.of(task), task.epoch(), batch)
        : new FrameCommandRun(this, request, frame, Slot.of(task), task.epoch(), batch);
  }

  public TaggedRun begin(Tagged request, Slot slot, long epoch, Batch batch) {
    return new TaggedRun(this, session(request.tag(), slot, epoch, batch.nowMs()), request, slot, epoch,
        batch);
  }

  /** Looks up a replay's stored reply only to add it to the batch's cache misses. */
  public static void prefetch(SlotTask task, Batch batch) {
    if (task.tagged() != null && task.tagged().tag().isReplay()) {
      var _ = StoredReply.find(new InternalKeys(batch, task.table(), task.slot()), task.tagged().tag());
    }
  }

  /** Returns the reply of a task that fails without running. Needs no lock. */
  public Reply.Err reject(SlotTask task, Reply.Err error, long nowMs) {
    Tagged request = task.tagged();
    // A frame skips the successors of a command that has not run.
    if (request == null || request.frame() != null) {
      return error;
    }
    if (request.tag().isReplay()) {
      return RouteErrors.notReplayed(error);
    }
    // If this reply is lost, the replay must not run the command after its successors.
    SessionState session = session(request.tag(), Slot.of(task), task.epoch(), nowMs);
    synchronized (session) {
      if (request.client() != 0 && !session.isFenced(request.tag())) {
        session.vacate(request.tag());
        session.add(unlogged(request, task.slot(), error));
      }
    }
    return error;
  }

  /** Keeps the earlier attempts of a replayed command over a range from running in any further slot. */
  public void fence(RangeTask task, long nowMs) {
    Tagged request = task.tagged();
    if (request != null && request.tag().isReplay()) {
      var _ = session(request.tag(), new Slot(task.table(), task.from()), task.epoch(), nowMs)
          .fence(request.tag());
    }
  }

  SessionState session(RequestTag tag, Slot slot, long epoch, long nowMs) {
    SessionState session = sessions.computeIfAbsent(new SessionKey(slot.table(), epoch, tag.session()),
        _ -> new SessionState(slot.slot(), unloggedBytes, nowMs));
    session.saw(tag, nowMs);
    return session;
  }

  /** Handlers build their replies on the heap, so one can be kept after it was sent. */
  SessionState.Unlogged unlogged(Tagged request, int slot, Reply reply) {
    long bytes = ReplySize.of(reply);
    boolean fits = bytes <= ReplySize.SMALL
        || (bytes <= StoredReply.MAX_BYTES && unloggedBytes.get() < MAX_UNLOGGED_BYTES);
    return new SessionState.Unlogged(request, slot, fits ? reply : null, fits ? bytes : 0);
  }

  public SweepSchedule sweeps() {
    return sweeps;
  }

  /** When an internal key of a slot that is being served may be deleted: 0 for now, {@link Long#MAX_VALUE} for an unknown format. */
  public long expiresAtMs(int table, long epoch, byte[] key, byte[] value) {
    if (!StoredReply.is(key, value)) {
      return key.length > 1 && key[1] == InternalKeys.WATCHES ? 0 : Long.MAX_VALUE;
    }
    SessionState session = sessions.get(new SessionKey(table, epoch, StoredReply.session(key)));
    return session != null && StoredReply.sequence(value) < session.acknowledged()
        ? 0
        : StoredReply.timeMs(value) + RETENTION.toMillis();
  }

  /** Forgets the sessions of past epochs, and those of gateways that have gone silent. */
  public void forgetUnused(Leadership leadership, long nowMs) {
    sessions.forEach((key, session) -> {
      if (leadership.check(key.table, session.slot, key.epoch) != Verdict.LEADS
          || nowMs - session.lastUsedMs() > RETENTION.toMillis()) {
        sessions.remove(key);
        session.clear();
      }
    });
  }
}
