package io.pika.node.server.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.core.model.Table;
import io.pika.node.engine.fastpath.FastPathBatch;
import io.pika.node.engine.fastpath.FastPathExecutor;
import io.pika.node.quota.ConnectionMeter;
import io.pika.node.server.local.DelayedReplyBytes;
import io.pika.node.server.local.EventLoopFastPath;
import io.pika.node.server.session.Session;
import io.pika.node.server.socket.ClientInput;
import io.pika.node.server.stats.StatsBatch;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.ProtocolException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.RequestParser;
import io.pika.proxy.protocol.StreakRequests;
import io.pika.proxy.routing.FrameSender;
import io.pika.proxy.routing.SplitStreak;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * One connection's streaks, see {@link FastPathExecutor}. What has been read is left lying until the turn ends; then streaks are taken from its
 * front, and the rest is dispatched. A streak has one place in the order of replies, unless it is answered at once. While one is at other nodes or waits for the disk, nothing is dispatched.
 * The pipelines of a serverless table leave as frames instead, one after the other, unless they can run as {@link ColocatedBatches}.
 * On the connection's event loop, but for {@link #answer}.
 */
final class ClientFastPath implements FastPathBatch.Waiter {
  /** Stands for all requests of a streak, and names no command: those are counted here. */
  private static final Request ALL = Request.of("streak");
  /** After a read that brought none, as when keys are of other types, so many are not looked at. */
  private static final int READS_LEFT_ALONE = 16;
  /** Less input is never worth waiting for earlier replies. */
  private static final int MIN_WAITING_BYTES = 1 << 10;
  private static final int USUAL_BYTES = 64;
  private static final int MOST_REPLY_BYTES = 256 << 10;

  private final ServerContext server;
  private final ClientConnection connection;
  private final ClientInput input;
  private final IntFunction<ByteBuf> buffers = this::buffer;
  final DeferredRequests deferred;
  final ColocatedBatches colocated;
  private boolean isDue;
  private boolean isAway;
  private int commandsAway;
  /** The next one has waited for the disk, and does not again. */
  private boolean hasWaited;
  private int leftAlone;
  /** The quotas had no room for the last frames, so waiting for the next ones would probably not pay. */
  private boolean wasOverQuota;
  /** Of the streak that has been added and not ended. */
  private @Nullable FastPathBatch running;
  /** For each command of the last one; the next one is mostly alike. */
  private int requestBytes = USUAL_BYTES;
  private int replyBytes = USUAL_BYTES;

  ClientFastPath(ServerContext server, ClientConnection connection, ClientInput input) {
    this.server = server;
    this.connection = connection;
    this.input = input;
    this.deferred = new DeferredRequests(server.dispatcher(), connection);
    this.colocated = new ColocatedBatches(connection, this);
  }

  /** Nothing of the connection is under way, and it has read. Whether that is left for {@link #add}. */
  boolean await() {
    if (leftAlone > 0) {
      leftAlone--;
    } else if (isServerless()) {
      // The rest of the pipeline may come with the next read of this turn.
      isDue = true;
    } else if (StreakRequests.mayBegin(input.unread())) {
      // A tenant's database is opened by its first command.
      leftAlone = connection.table() == null ? 0 : READS_LEFT_ALONE;
      isDue = true;
    }
    return isDue;
  }

  boolean isServerless() {
    Table table = connection.table();
    return table != null && table.isServerless();
  }

  /**
   * Sends the first commands of the input as frames if they qualify. Returns true if they should be offered again when all earlier
   * replies have left: otherwise a client that always has requests in flight would never get a frame.
   */
  boolean sendFramesOrWait() {
    Session session = connection.session();
    ByteBuf unread = input.unread();
    ReplyQueue replies = connection.replies();
    if (leftAlone > 0 || !unread.isReadable() || input.isHolding() || session.readsCopies()
        || !isServerless() || !connection.memory().mayPipeline()) {
      return false;
    }
    boolean isIdle = replies.isEmpty() || (!replies.isBehindBarrier() && replies.isAllAnswered());
    Table table = isIdle || unread.readableBytes() >= MIN_WAITING_BYTES
        ? server.dispatcher().tableOfFrames(session)
        : null;
    if (table == null) {
      return false;
    }
    EventLoopFastPath loop = server.turns().fastPath();
    FrameSender sender = new ConnectionFrames(server, connection, table);
    if (!isIdle) {
      return !wasOverQuota && loop.router().isWorthWaiting(table, unread, sender, replies.size());
    }
    SplitStreak frames = loop.router().cutFrames(table, unread, sender, connection.channel().alloc());
    if (frames == null) {
      return false;
    }
    wasOverQuota = !meter().beginBatch(frames.requestBytes());
    if (wasOverQuota) {
      frames.discard();
    } else {
      session.routesBy(table.partitionVersion());
      send(table, frames, loop);
    }
    return false;
  }

  boolean isDue() { return isDue; }

  /** Whether a streak is at other nodes, or waits for the disk. What is left undone must not be overtaken. */
  boolean isAway() {
    return isAway || !deferred.isEmpty();
  }

  /** Of the streak that is at other nodes. */
  int commandsAway() {
    return commandsAway;
  }

  /** What is there is dispatched. */
  void giveUp() {
    isDue = false;
  }

  /** About how many commands are due. */
  int commands() {
    return isDue ? input.unread().readableBytes() / requestBytes : 0;
  }

  /** Adds a streak if there is one. {@link #end} is called when the executor has run. */
  void add(EventLoopFastPath loop) {
    Session session = connection.session();
    boolean isServerless = isServerless();
    Table table = isDue && !isAway && (!isServerless || colocated.isWorthTrying(loop, input.unread()))
        && connection.replies().hasRoom() && connection.batch().waiting().hasRoom()
        && connection.memory().hasRoom() ? server.dispatcher().tableOfStreaks(session, input.unread()) : null;
    if (table == null || !meter().beginBatch(input.unread().readableBytes())) {
      return;
    }
    session.routesBy(table.partitionVersion());
    StreakRequests.Filter filter = server.dispatcher().fastPathFilter(session);
    running = isServerless
        ? colocated.add(loop, table, input.unread(), filter, buffers)
        : loop.executor().add(table, session.protocol(), input.unread(), filter, buffers,
            hasWaited ? null : this);
    if (running == null && !isServerless && !session.readsCopies()) {
      sendAway(table, filter, loop);
    }
    if (running == null && !isAway) {
      meter().endBatch(0, 0);
    }
  }

  private ConnectionMeter meter() {
    return connection.replies().meter();
  }

  @Override
  public void execute(Runnable work) {
    connection.batch().execute(work);
  }

  @Override
  public void keysRead() {
    isAway = false;
    if (connection.channel().isOpen()) {
      isDue = true;
      connection.replies().beginTurn();
      server.turns().end(connection);
    }
  }

  private void sendAway(Table table, StreakRequests.Filter filter, EventLoopFastPath loop) {
    SplitStreak streak = loop.router().cut(table, input.unread(), filter, connection.channel().alloc());
    if (streak != null) {
      send(table, streak, loop);
    }
  }

  private void send(Table table, SplitStreak streak, EventLoopFastPath loop) {
    isAway = true;
    commandsAway = streak.size();
    leftAlone = 0;
    int protocol = connection.session().protocol();
    Away away = new Away(streak, input.take(streak.requestBytes()), connection.expectReply(ALL));
    loop.router().send(streak, table.id(), protocol,
        (frame, done) -> loop.forwarded().add(table.id(), protocol, frame,
            answer -> done.done(new PeerOutcome.Answered(answer))),
        () -> connection.batch().execute(away::back));
  }

  private ByteBuf buffer(int commands) {
    return connection.channel().alloc()
        .directBuffer(Math.min(commands * replyBytes, MOST_REPLY_BYTES) + ReplyEncoder.MAX_HEADER_BYTES);
  }

  /** Returns whether another one may follow. */
  boolean end(EventLoopFastPath loop) {
    FastPathBatch streak = running;
    if (streak == null) {
      return false;
    }
    running = null;
    boolean awaitsCompute = colocated.ran();
    isAway = streak.waits();
    hasWaited = isAway;
    meter().endBatch(streak.requestUnits(), streak.size() == 0 ? 0 : streak.replies().readableBytes());
    if (streak.size() == 0) {
      return false;
    }
    leftAlone = 0;
    requestBytes = streak.requestBytes() / streak.size();
    replyBytes = Math.ceilDiv(streak.replies().readableBytes(), streak.size());
    connection.session().ran(streak.commands()[streak.size() - 1], null);
    if (answersAtOnce(streak, loop.tally())) {
      return false;
    }
    ByteBuf requests = input.take(streak.requestBytes());
    PendingReply place = connection.expectReply(ALL).endsBatchWith(streak.lastRequestUnits());
    if (streak.isSafe()) {
      answer(streak, requests, place, null);
    } else {
      DelayedReplyBytes waiting = connection.batch().waiting();
      long counted = waiting.add(streak.replies().readableBytes());
      if (awaitsCompute) {
        awaitCompute(streak, requests, place, () -> waiting.remove(counted));
        return false;
      }
      loop.executor().whenSafe(streak, instead -> {
        try {
          answer(streak, requests, place, instead);
        } finally {
          waiting.remove(counted);
        }
      });
    }
    return streak.isWhole() && StreakRequests.mayBegin(input.unread());
  }

  private void awaitCompute(FastPathBatch streak, ByteBuf requests, PendingReply place, Runnable answered) {
    isAway = true;
    commandsAway = streak.size();
    colocated.await(requests, place, () -> {
      isAway = false;
      commandsAway = 0;
      answered.run();
    });
  }

  /** Mostly it is all that the client has sent, and nothing is left to wait for or to note. */
  private boolean answersAtOnce(FastPathBatch streak, StatsBatch tally) {
    long micros = tally.micros(connection.lastActiveNanos());
    if (!streak.isSafe() || streak.requestBytes() < input.unread().readableBytes()
        || !connection.replies().isEmpty() || server.isSlow(micros)) {
      return false;
    }
    tally.ran(streak.table(), streak.commands(), micros);
    input.takeAll();
    meter().lastCost(streak.lastRequestUnits());
    connection.replies().writeAtOnce(streak.replies());
    return true;
  }

  /** Any thread. */
  void answer(FastPathBatch streak, ByteBuf requests, PendingReply place, Reply.@Nullable Err error) {
    try {
      count(streak.commands(), requests, place);
      if (error != null) {
        countErrors(streak, place.table());
      }
    } finally {
      requests.release();
      place.complete(new Reply.Raw(streak.replies()));
    }
  }

  private void countErrors(FastPathBatch streak, int table) {
    for (int i = 0; i < streak.size(); i++) {
      Reply.Err error = streak.error(i);
      if (error != null) {
        server.statistics().failed(table, streak.commands()[i]);
        // The first one is counted as any reply's.
        if (i > 0) {
          server.statistics().error(table, error.code());
        }
      }
    }
  }

  private void count(Command[] commands, ByteBuf requests, PendingReply place) {
    StatsBatch tally = server.newTally();
    long micros = tally.micros(place.startedNanos());
    tally.ran(place.table(), commands, micros);
    tally.end();
    while (server.isSlow(micros) && requests.isReadable()) {
      Request request = parse(requests);
      server.noteSlow(connection, place.table(), request, micros);
      request.release();
    }
  }

  Request parse(ByteBuf requests) {
    try {
      return Objects.requireNonNull(RequestParser.inPlace(server.limits().request()).next(requests));
    } catch (ProtocolException e) {
      throw new IllegalStateException("a streak has what is no request", e);
    }
  }

  /** A streak at other nodes. */
  private final class Away implements SplitStreak.Gathering {
    private final SplitStreak streak;
    private final ByteBuf requests;
    /** Keeps the connection from ending meanwhile, and is that of the first replies. */
    private final PendingReply first;
    private int answered;

    Away(SplitStreak streak, ByteBuf requests, PendingReply first) {
      this.streak = streak;
      this.requests = requests;
      this.first = first;
    }

    void back() {
      try {
        connection.back(this::gather);
      } catch (RuntimeException | Error e) {
        connection.channel().pipeline().fireExceptionCaught(e);
      } finally {
        streak.release();
        requests.release();
      }
    }

    private void gather() {
      commandsAway = 0;
      try {
        streak.gather(connection.channel().alloc(), this);
      } catch (OutOfMemoryError full) {
        // Before the place is filled, or later replies would be taken for these.
        connection.cut();
        throw full;
      } finally {
        meter().endBatch(0, 0);
        // Nothing behind a place without a reply is ever let go.
        if (first.reply() == null) {
          first.complete(new Reply.Raw(Unpooled.EMPTY_BUFFER));
        }
      }
      isAway = false;
    }

    @Override
    public void ran(int from, int to, Command[] commands, ByteBuf replies) {
      connection.session().ran(commands[commands.length - 1], null);
      answered += commands.length;
      count(commands, requests.slice(from, to - from), first);
      meter().endBatch(streak.requestUnits(), replies.readableBytes());
      (from == 0 ? first : connection.expectReply(ALL)).endsBatchWith(streak.lastRequestUnits())
          .complete(new Reply.Raw(replies));
    }

    @Override
    public void failed(int from, int to, Reply reply) {
      Request request = parse(requests.slice(from, to - from));
      connection.session().ran(Objects.requireNonNull(request.command()), request.subCommand());
      answered++;
      connection.expectReply(request).prepaid(meter().prepay(request)).complete(reply);
    }

    @Override
    public void left(int from, int to) {
      leftAlone = streak.isDeclined() ? READS_LEFT_ALONE : 0;
      Request request = parse(requests.slice(from, to - from));
      PendingReply place = connection.expectReply(request).prepaid(meter().prepay(request));
      if (!deferred.isEmpty() || streak.hasLongReplies()) {
        deferred.add(place, answered);
      } else {
        server.dispatcher().runNow(connection, request, place);
      }
    }
  }
}
