package io.pika.node.server.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.pika.core.model.Table;
import io.pika.node.engine.fastpath.FastPathBatch;
import io.pika.node.server.local.ColocatedFastPath;
import io.pika.node.server.local.EventLoopFastPath;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.StreakRequests;
import io.pika.proxy.routing.ReplayableBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * One connection's fast-path batches for serverless tables in a standalone server. They run on the loop that read them, as on a data node.
 * Like a frame, a batch stores its replies for a replay, and nothing else is dispatched until it is answered. On the connection's loop.
 */
final class ColocatedBatches {
  /** The most reads that go to the compute node's own loop after cache misses, before the next try. */
  private static final int MAX_BACKOFF = 64;

  private final ClientConnection connection;
  private final ClientFastPath owner;
  private @Nullable Added added;
  private int backoff;
  private int skips;
  private boolean isStopped;

  /** The id is null if the batch only reads. */
  private record Added(ColocatedFastPath path, Table table, FastPathBatch batch,
      @Nullable ReplayableBatch id) {}

  ColocatedBatches(ClientConnection connection, ClientFastPath owner) {
    this.connection = connection;
    this.owner = owner;
  }

  /** Whether the connection's latest input should be offered to {@link #add}. */
  boolean isWorthTrying(EventLoopFastPath loop, ByteBuf input) {
    if (isStopped || loop.colocated() == null || !StreakRequests.mayBegin(input)
        || !connection.memory().mayPipeline()) {
      return false;
    }
    skips = Math.max(-1, skips - 1);
    return skips < 0;
  }

  /** After IOERR, a request may still wait at the compute node, which keeps only the client's peer requests behind it. */
  void stop() {
    isStopped = true;
  }

  /** Null if no request qualifies. Otherwise {@link #ran} must follow the run. */
  @Nullable
  FastPathBatch add(EventLoopFastPath loop, Table table, ByteBuf input, StreakRequests.Filter filter,
      IntFunction<ByteBuf> buffers) {
    ColocatedFastPath path = loop.colocated();
    FastPathBatch batch = path == null
        ? null
        : path.add(table, connection.session().protocol(), input, filter, buffers);
    if (path != null && batch != null) {
      ReplayableBatch id = batch.mayWrite() ? path.open(table) : null;
      if (id != null) {
        batch.storeReplies(id.tag());
      }
      added = new Added(path, table, batch, id);
    }
    return batch;
  }

  /** Returns whether a batch was added whose replies must wait. Then {@link #await} must be called. */
  boolean ran() {
    Added ran = added;
    if (ran == null) {
      return false;
    }
    FastPathBatch batch = ran.batch;
    backoff = batch.isWhole() ? backoff / 2 : Math.min(MAX_BACKOFF, 2 * backoff + 1);
    skips = batch.isWhole() ? 0 : backoff - 1;
    if (batch.size() > 0) {
      ran.path.count(batch);
      if (!batch.isSafe()) {
        return true;
      }
    }
    added = null;
    if (ran.id != null) {
      ran.id.close();
    }
    return false;
  }

  /** Takes over the requests. The callback runs on the loop, when all of them have their replies. */
  void await(ByteBuf requests, PendingReply place, Runnable answered) {
    Added ran = Objects.requireNonNull(added);
    added = null;
    int protocol = connection.session().protocol();
    ran.path.whenSafe(ran.table, ran.batch, error -> {
      if (ran.id != null) {
        ran.id.close();
      }
      back(() -> {
        answered.run();
        owner.answer(ran.batch, requests, place, error);
      });
    }, () -> connection.batch().execute(() -> replay(ran, requests, protocol, place, answered)));
  }

  private void replay(Added lost, ByteBuf requests, int protocol, PendingReply place, Runnable answered) {
    ByteBuf copy = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(requests));
    requests.release();
    List<Request> commands = new ArrayList<>();
    while (copy.isReadable()) {
      commands.add(owner.parse(copy));
    }
    ReplayableBatch id = lost.id == null ? lost.path.open(lost.table) : lost.id;
    id.replay(commands.stream().map(Request::retain).toList(), protocol, replies -> back(() -> {
      answered.run();
      place.complete(new Reply.Raw(Unpooled.EMPTY_BUFFER));
      for (int i = 0; i < replies.size(); i++) {
        connection.expectReply(commands.get(i)).complete(replies.get(i));
      }
    }));
  }

  private void back(Runnable answer) {
    connection.batch().execute(() -> EventLoopBatcher.guarded(connection, _ -> {
      boolean isOpen = connection.channel().isOpen();
      connection.back(answer);
      if (!isOpen) {
        answer.run();
      }
    }));
  }
}
