package io.pika.node.engine.replay;

import io.pika.node.engine.task.Slot;
import io.pika.node.engine.task.Tagged;
import io.pika.node.store.Batch;
import io.pika.node.store.InternalKeys;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.routing.RouteErrors;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An attempt of a request that was forwarded alone, which includes the replay of a frame's command. */
public final class TaggedRun implements RequestRun {
  /** Of the earlier replies that one write stores. */
  private static final long MAX_CARRIED_BYTES = 4L * StoredReply.MAX_BYTES;

  private final ReplyLog log;
  private final SessionState session;
  private final Tagged request;
  private final Slot slot;
  private final long epoch;
  private final Batch batch;
  private final InternalKeys keys;
  private boolean stored;

  TaggedRun(ReplyLog log, SessionState session, Tagged request, Slot slot, long epoch, Batch batch) {
    this.log = log;
    this.session = session;
    this.request = request;
    this.slot = slot;
    this.epoch = epoch;
    this.batch = batch;
    this.keys = new InternalKeys(batch, slot.table(), slot.slot());
  }

  @Override
  public boolean isFenced() { return session.isFenced(request.tag()); }

  @Override
  public @Nullable Reply recall() {
    Reply reply = request.tag().isReplay() ? StoredReply.find(keys, request.tag()) : null;
    stored = reply != null;
    return reply == null && request.tag().isLookup() ? RouteErrors.SWITCHED : reply;
  }

  /**
   * If the running command has effects, adds its reply to its record. So too the unanswered commands without effects that precede it in its
   * pipeline, which would otherwise see this write when they are replayed.
   */
  @Override
  public void store(Reply reply) {
    if (!batch.savepoint().changed()) {
      return;
    }
    vacateCell();
    List<SessionState.Unlogged> earlier = session.takeBefore(request, slot.slot());
    if (request.tag().pipelined() && !earlier.isEmpty()) {
      batch.onUndo(() -> earlier.forEach(session::add));
      long room = MAX_CARRIED_BYTES;
      for (SessionState.Unlogged each : earlier) {
        boolean fits = each.bytes <= room;
        room -= fits ? each.bytes : 0;
        put(each.request, fits ? each.reply : null);
      }
    }
    put(request, Objects.requireNonNullElse(request.clientReply(), reply));
    stored = true;
    log.sweeps().written(slot, epoch, keys.index(), batch.nowMs());
  }

  private void put(Tagged of, @Nullable Reply reply) {
    keys.put(StoredReply.key(of.tag()), StoredReply.value(of, reply, batch.nowMs()));
  }

  /**
   * The command has ended. A replay fences earlier attempts only now: while it waits for data, they must still run in their order.
   */
  @Override
  public void finish(Reply reply) {
    if (request.tag().isReplay()) {
      batch.onUndo(session.fence(request.tag()));
    }
    vacateCell();
    if (stored || request.client() == 0) {
      return;
    }
    if (!request.tag().pipelined()) {
      var _ = session.takeBefore(request, slot.slot());
    }
    SessionState.Unlogged entry = log.unlogged(request, slot.slot(), reply);
    session.add(entry);
    batch.onUndo(() -> session.remove(entry));
  }

  private void vacateCell() {
    SessionState.Unlogged previous = session.vacate(request.tag());
    if (previous != null && request.isSameRequest(previous.request)) {
      batch.onUndo(() -> session.add(previous));
    }
  }
}
