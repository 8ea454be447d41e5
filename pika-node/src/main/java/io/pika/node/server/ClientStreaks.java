package io.pika.node.server;

import io.netty.buffer.ByteBuf;
import io.pika.core.model.Table;
import io.pika.node.engine.Streak;
import io.pika.node.engine.StreakExecutor;
import io.pika.proxy.protocol.ProtocolException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.RequestParser;
import io.pika.proxy.protocol.StreakRequests;
import org.jspecify.annotations.Nullable;

/**
 * One connection's streaks, see {@link StreakExecutor}. What has been read is left lying until the turn ends; then streaks are taken from its
 * front, and the rest is dispatched. A streak has one place in the order of replies. On the connection's event loop, but for {@link #answer}.
 */
final class ClientStreaks {
  /** Stands for all requests of a streak, and names no command: those are counted here. */
  private static final Request ALL = Request.of("streak");
  /** After a read that brought none, as when keys are on the disk or at other nodes, so many are not looked at. */
  private static final int READS_LEFT_ALONE = 16;
  private static final int USUAL_BYTES = 64;
  private static final int MOST_REPLY_BYTES = 256 << 10;

  private final ServerContext server;
  private final ClientConnection connection;
  private final ClientInput input;
  private boolean isDue;
  private int leftAlone;
  /** Of the streak that has been added and not ended. */
  private @Nullable Streak running;
  /** For each command of the last one; the next one is mostly alike. */
  private int requestBytes = USUAL_BYTES;
  private int replyBytes = USUAL_BYTES;

  ClientStreaks(ServerContext server, ClientConnection connection, ClientInput input) {
    this.server = server;
    this.connection = connection;
    this.input = input;
  }

  /** Nothing of the connection is under way, and it has read. Whether that is left for {@link #add}. */
  boolean await() {
    if (leftAlone > 0) {
      leftAlone--;
    } else if (StreakRequests.mayBegin(input.unread())) {
      leftAlone = READS_LEFT_ALONE;
      isDue = true;
    }
    return isDue;
  }

  boolean isDue() { return isDue; }

  /** What is there is dispatched. */
  void giveUp() {
    isDue = false;
  }

  /** About how many commands are due. */
  int commands() {
    return isDue ? input.unread().readableBytes() / requestBytes : 0;
  }

  /** Whether there is a streak, which {@link #end} is called for when the executor has run. */
  boolean add(StreakExecutor executor) {
    Session session = connection.session();
    Table table = isDue && connection.hasOutputRoom() ? server.dispatcher().tableOfStreaks(session) : null;
    running = table == null ? null : executor.add(table, session.protocol(), input.unread(), this::buffer);
    return running != null;
  }

  private ByteBuf buffer(int commands) {
    return connection.channel().alloc()
        .directBuffer(Math.min(commands * replyBytes, MOST_REPLY_BYTES) + ReplyEncoder.MAX_HEADER_BYTES);
  }

  /** Returns whether another one may follow. */
  boolean end(StreakExecutor executor) {
    Streak streak = running;
    running = null;
    if (streak == null || streak.size() == 0) {
      return false;
    }
    leftAlone = 0;
    requestBytes = streak.requestBytes() / streak.size();
    replyBytes = Math.ceilDiv(streak.replies().readableBytes(), streak.size());
    connection.ran(streak.runs().getLast().command(), null);
    ByteBuf requests = input.take(streak.requestBytes());
    PendingReply place = connection.expectReply(ALL);
    executor.whenSafe(streak, instead -> answer(streak, requests, place, instead));
    return streak.isWhole() && StreakRequests.mayBegin(input.unread());
  }

  /** Any thread. */
  private void answer(Streak streak, ByteBuf requests, PendingReply place, Reply.@Nullable Err instead) {
    try {
      long micros = Math.max(0, (server.nanoTime().getAsLong() - place.startedNanos()) / 1000);
      for (Streak.Run run : streak.runs()) {
        server.statistics().ran(streak.table(), run.command(), run.times(), micros);
      }
      server.statistics().commandsInStreaks.add(streak.size());
      if (server.isSlow(micros)) {
        noteSlow(streak, requests, micros);
      }
    } finally {
      requests.release();
      place.complete(new Reply.Raw(instead == null ? streak.replies() : errors(streak, instead)));
    }
  }

  private void noteSlow(Streak streak, ByteBuf requests, long micros) {
    RequestParser parser = new RequestParser(server.limits().request());
    try {
      for (Request request = parser.next(requests); request != null; request = parser.next(requests)) {
        server.noteSlow(connection, streak.table(), request, micros);
        request.release();
      }
    } catch (ProtocolException e) {
      throw new IllegalStateException("what has run is no request", e);
    }
  }

  private ByteBuf errors(Streak streak, Reply.Err error) {
    ByteBuf errors = streak.replies().clear();
    for (Streak.Run run : streak.runs()) {
      for (int i = 0; i < run.times(); i++) {
        server.statistics().failed(streak.table(), run.command());
        ReplyEncoder.write(error, 2, errors);
      }
    }
    // The first one is counted as any reply's.
    for (int i = 1; i < streak.size(); i++) {
      server.statistics().error(streak.table(), error.code());
    }
    return errors;
  }
}
