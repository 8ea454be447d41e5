package io.pika.node.server.connection;

import java.util.function.Predicate;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.node.notification.pubsub.Message;
import io.pika.node.notification.pubsub.Subscriber;
import io.pika.node.quota.Meters;
import io.pika.node.server.connection.ClientMemory.Reading;
import io.pika.node.server.local.CommandBatch;
import io.pika.node.server.session.Addresses;
import io.pika.node.server.session.Session;
import io.pika.node.server.socket.ClientFailures;
import io.pika.node.server.socket.ClientInput;
import io.pika.node.server.socket.ProxyProtocol;
import io.pika.node.server.stats.StatsBatch;
import io.pika.proxy.protocol.ProtocolException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.RequestLimits;
import io.pika.proxy.routing.RouteErrors;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client: reads its bytes, hands its requests to the {@link Dispatcher} in order, and stops reading while there is
 * too much to answer, to send, or to wait for. What one socket read brought is one turn: its commands run as a batch, with
 * those of others ({@link EventLoopBatcher}), and its replies leave in one flush. Everything but the getters runs on the connection's event loop.
 */
public final class ClientConnection extends ChannelInboundHandlerAdapter
    implements
      ReplyQueue.Owner,
      Subscriber {
  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
  private static final long PAUSE_CHECK_MS = 20;

  private final ServerContext server;
  private final long id;
  private final long connectedAtNanos;
  private final Channel channel;
  private final Session session;
  private final ReplyQueue replies;
  private final OutputLimiter outputWatch;
  private final MessageDelivery messages;
  private final ClientInput input;
  private final ClientMemory memory;
  private final ClientFastPath streaks;
  private final CommandBatch batch;
  private final StatsBatch tally;
  /** A command that may be waiting at its slot's leader; null: none is. */
  private volatile @Nullable BlockedClient waiting;
  private final Topology topology;
  /** The session's table as the commands in the batch know it. */
  private @Nullable Table batchTable;
  /** Until everything under way has been answered: a command that later ones must not overtake. */
  private boolean barrier;
  /** While the session's table is paused or over its rate, or its tenant's memory is exhausted. */
  final DispatchPause pause = new DispatchPause(this);
  /** There may be requests that were read and not dispatched; nothing is read meanwhile. */
  private boolean stopped;
  /** The client has closed its side: what it sent is answered, then the connection closes. */
  private boolean inputEnded;
  /** No more requests are taken; the connection closes when those that were have been answered. */
  private boolean ending;
  /** Bytes of requests that were dispatched and are not answered. */
  long pendingBytes;
  /** Requests that were dispatched and are not answered, but for PUBLISH: those may follow each other. */
  private int unansweredCommands;
  /** Also read by other threads, who may see an older one. */
  private long lastActiveNanos;
  /** {@link EventLoopBatcher} has it among those whose turn is about to end. */
  boolean isReady;
  /** Of the request that is held until those before it on other connections have run. */
  WakeOrder.@Nullable Turn turn;

  public ClientConnection(ServerContext server, Channel channel, CommandBatch batch, Topology topology,
      Meters meters) {
    this.server = server;
    this.channel = channel;
    this.id = server.connections().nextId();
    this.connectedAtNanos = server.nanoTime().getAsLong();
    this.lastActiveNanos = connectedAtNanos;
    this.session = new Session(
        !ProxyProtocol.isProxied(channel) && Addresses.isLoopback(channel.remoteAddress()));
    this.replies = new ReplyQueue(channel, session, meters.connect(session::table), this);
    this.outputWatch = new OutputLimiter(server, this, replies::isFetchHeldUp);
    this.messages = new MessageDelivery(server, this);
    this.input = new ClientInput();
    this.memory = new ClientMemory(server.memory(), server.window(), this, input);
    this.streaks = new ClientFastPath(server, this, input);
    this.batch = batch;
    this.tally = server.newTally();
    batch.serve(replies::newestRequest, this::back);
    this.topology = topology;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    server.statistics().connectionsAccepted.increment();
    if (!server.connections().add(this)) {
      server.statistics().connectionsRejected.increment();
      ending = true;
      replies.writeAndClose("ERR max number of clients reached");
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf read = (ByteBuf) message;
    if (ending) {
      read.release();
      return;
    }
    server.statistics().bytesIn.add(read.readableBytes());
    lastActiveNanos = server.nanoTime().getAsLong();
    replies.meter().read(lastActiveNanos);
    try {
      if (stopped && outputWatch.isStalled()) {
        input.addToBacklog(context.alloc(), read);
      } else {
        input.add(context.alloc(), read);
      }
    } catch (OutOfMemoryError full) {
      read.release(read.refCnt());
      refuse(ClientFailures.NO_MEMORY);
      return;
    }
    // What was published before these requests came leaves before their replies.
    writeMessages();
    replies.beginTurn();
    if (streaks.isDue() || !stopped && replies.isEmpty() && streaks.await()) {
      stopped = true;
    } else {
      process();
    }
    // What streaks take is mostly gone when the turn ends.
    if (!streaks.isDue() || !input.isSmall()) {
      account();
    }
    if (!input.isSmall() || !memory.mayReadAhead()) {
      updateAutoRead();
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    server.turns().end(this);
  }

  /** As with Redis, who closes its side gets all replies to what it sent before, but does not wait for an element. */
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      inputEnded = true;
      if (waiting != null) {
        cut();
      } else if (!stopped && !ending) {
        replies.beginTurn();
        end();
        server.turns().end(this);
      }
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    memory.updateSoon();
    if (channel.isWritable()) {
      progressed();
      outputWatch.taken();
      replies.writable();
      messages.take();
      resume();
    } else {
      outputWatch.check();
    }
  }

  @Override
  public void drained() {
    memory.update();
    messages.takeIfAny();
    resume();
  }

  @Override
  public void progressed() {
    lastActiveNanos = server.nanoTime().getAsLong();
  }

  @Override
  public void broken(String why) {
    LOG.warn("disconnecting client {} in the middle of a long reply: {}", address(), why);
    server.statistics().longRepliesBroken.increment();
    cut();
  }

  /** Goes on with what was left lying: room has been made, or a barrier has been passed. */
  void resume() {
    if (stopped && channel.isOpen()) {
      EventLoopBatcher.guarded(this, ClientConnection::takeTurn);
    }
  }

  private void takeTurn() {
    replies.beginTurn();
    batchTable = batch.isEmpty() ? null : batchTable;
    streaks.deferred.route(ending);
    if (!ending) {
      process();
    }
    account();
    endTurn();
  }

  /** Commands that were away have been run. */
  private void back() {
    if (!channel.isOpen()) {
      batch.discard();
    }
    resume();
  }

  /** Takes a turn for commands that are back from other nodes. @param gather gives them their replies, or routes them again */
  public void back(Runnable gather) {
    stopped = true;
    if (channel.isOpen()) {
      replies.beginTurn();
      batchTable = null;
      gather.run();
    }
    back();
  }

  @Override
  public void routeAgain(PendingReply pending) {
    channel.eventLoop().execute(() -> EventLoopBatcher.guarded(this, _ -> {
      if (channel.isOpen()) {
        back(() -> server.dispatcher().runAgain(this, pending));
      } else {
        pending.complete(RouteErrors.DROPPED);
      }
    }));
  }

  /** See {@link TableSwitches}. Returns whether the session has moved. */
  boolean followTable() {
    boolean moved = server.dispatcher().switches().follow(this);
    batchTable = moved ? null : batchTable;
    return moved;
  }

  @Override
  public int databaseZero() {
    Session.Named zero = session.databaseZero();
    return zero == null ? 0 : zero.database();
  }

  /** Dispatches what was left lying for streaks, and is not taken by them. */
  void afterStreaks() {
    if (streaks.isDue()) {
      process();
    }
  }

  void endTurn() {
    if (replies.hasRoomFor(batch.firstRequest())) {
      batch.run();
    }
    if (!batch.isEmpty()) {
      stopped = true;
    } else if (ending) {
      stopped = false;
      replies.closeAfterLast();
    }
    replies.endTurn();
    // What has not been run yet needs nothing that comes later; for the next request perhaps all had to be answered.
    if (stopped && !batch.isAway()
        && (batch.isEmpty()
            ? mayGoOn() || streaks.deferred.isDue()
            : replies.hasRoomFor(batch.firstRequest()))) {
      pause.resumeAfterMs(0);
    }
    account();
    updateAutoRead();
  }

  void updateAutoRead() {
    if (inputEnded || ending) {
      memory.read(inputEnded ? Reading.NOTHING : Reading.TO_DISCARD);
    } else if (!stopped || outputWatch.isStalled()) {
      memory.read(stopped ? Reading.BACKLOG : Reading.REQUESTS);
    } else {
      memory.read(waiting != null || batch.isAway() || streaks.isAway() ? Reading.AHEAD : Reading.NOTHING);
    }
  }

  private boolean mayGoOn() {
    boolean next = !pause.isActive() && !streaks.isAway() && (!barrier || replies.isEmpty())
        && server.admitsMoreThan(replies.size());
    return replies.hasRoom() && (ending || (next && memory.mayDispatch()));
  }

  /** Dispatches what has been read, until there is no whole request any more or reason to stop. */
  private void process() {
    stopped = true;
    streaks.giveUp();
    if (input.size() > 0) {
      input.limits(
          server.dispatcher().admits(session) ? server.limits().request() : RequestLimits.UNAUTHENTICATED);
    }
    barrier = !ending && mayGoOn() ? streaks.sendFramesOrWait() : barrier;
    Dispatcher.Next next = Dispatcher.Next.GO_ON;
    try {
      while (!ending && mayGoOn() && !batch.isHeldUp()) {
        barrier = false;
        Request request = input.next();
        if (request == null) {
          stopped = false;
          if (inputEnded) {
            end();
          }
          return;
        }
        if (batch.isEmpty()) {
          batchTable = null;
        }
        if (next == Dispatcher.Next.FOLLOW && server.dispatcher().follow(this, request)) {
          continue;
        }
        next = server.dispatcher().dispatch(this, request);
        if (!goesOnAfter(request, next)) {
          return;
        }
      }
    } catch (ProtocolException broken) {
      protocolError(broken);
    }
  }

  /** Whether the next request may follow at once. */
  private boolean goesOnAfter(Request request, Dispatcher.Next next) {
    return switch (next) {
      case GO_ON, FOLLOW -> true;
      case WAIT -> {
        barrier = true;
        yield false;
      }
      case WHEN_ALL_ANSWERED -> {
        input.hold(request);
        barrier = true;
        yield false;
      }
      case WHEN_NOT_PAUSED, WHEN_ADMITTED -> {
        input.hold(request);
        pause.forMs(next == Dispatcher.Next.WHEN_ADMITTED ? replies.meter().pauseMs() : PAUSE_CHECK_MS);
        yield false;
      }
      case IN_ITS_TURN -> {
        input.hold(request);
        pause.until(Objects.requireNonNull(turn).ready());
        yield false;
      }
      case CLOSE -> {
        end();
        yield false;
      }
    };
  }

  /** A place in the order of replies for a request, which it takes over. */
  PendingReply expectReply(Request request) {
    PendingReply place = new PendingReply(replies, request, session.table(), lastActiveNanos,
        !session.takesReply());
    replies.add(place);
    place.turn(turn);
    turn = null;
    pendingBytes += request.rawLength();
    if (!place.isPublishing()) {
      unansweredCommands++;
    }
    return place;
  }

  /** Runs what changes the session: now if the calling thread may. */
  public void onLoop(Runnable change) {
    if (channel.eventLoop().inEventLoop()) {
      change.run();
    } else {
      channel.eventLoop().execute(change);
    }
  }

  /** A client is not idle for the time that it has waited. */
  void waiting(@Nullable BlockedClient client) {
    progressed();
    waiting = client;
  }

  boolean hasHungUp() {
    return inputEnded;
  }

  /** Any thread. */
  public boolean isWaiting() { return waiting != null; }

  /** Ends the waiting that is under way, if there is one. Any thread. */
  public void unblock(BlockedClient.End how) {
    onLoop(() -> {
      BlockedClient client = waiting;
      if (client != null) {
        client.end(how);
      }
    });
  }

  ReplyQueue replies() {
    return replies;
  }

  /** Whether anything but the publishing of messages is under way. */
  boolean hasUnansweredCommands() {
    return unansweredCommands > 0;
  }

  @Override
  public void deliver(Message message) {
    messages.deliver(message);
  }

  /** Sends what has been published to this session, as far as the client takes it. */
  public void writeMessages() {
    messages.write();
  }

  /** Hands the input that follows the current request over to a relay. */
  public ByteBuf moveInputTo(ByteBuf target) {
    input.moveTo(target);
    account();
    return target;
  }

  private void protocolError(ProtocolException broken) {
    server.statistics().protocolErrors.increment();
    LOG.debug("closing client {}: {}", address(), broken.getMessage());
    Reply.Err words = broken.reply();
    if (words != null) {
      expectReply(Request.of("protocol-error")).complete(words);
    }
    end();
  }

  /** No more requests; what is under way is answered, then the connection closes. */
  private void end() {
    ending = true;
    input.drop();
    streaks.deferred.route(true);
  }

  /** Closes now; nothing more is sent. Any thread. */
  public void cut() {
    messages.close();
    ClientTls.closeNow(channel);
  }

  /** Answers what is under way, then closes, if the session then meets the condition. Any thread. */
  public void finishIf(Predicate<Session> condition) {
    channel.eventLoop().execute(() -> {
      if (!ending && condition.test(session)) {
        unblock(BlockedClient.End.AS_TIMEOUT);
        replies.beginTurn();
        end();
        endTurn();
      }
    });
  }

  /** Charges the tenant, and disconnects a client that is beyond its own limit. */
  private void account() {
    input.shrink();
    memory.update();
    if (!ending && memory.requestBytes() > server.limits().queryBufferBytes()) {
      refuse(ClientFailures.QUERY_BUFFER_FULL);
    } else if (input.backlogBytes() > ClientMemory.MAX_AHEAD_BYTES && !server.dispatcher().admits(session)) {
      refuse(ClientFailures.NOT_ADMITTED);
    }
  }

  /** Ends the connection with an error, whatever is under way. */
  void refuse(String error) {
    LOG.warn("disconnecting client {} with {} bytes of requests: {}", address(), inputBytes(), error);
    server.statistics().connectionsCut.increment();
    streaks.deferred.discard();
    end();
    batch.discard();
    replies.writeAndClose(error);
  }

  public ClientMemory memory() {
    return memory;
  }

  OutputLimiter outputWatch() {
    return outputWatch;
  }

  @Override
  public void left() {
    tally.end();
  }

  @Override
  public void leaving(PendingReply pending, Reply reply) {
    pendingBytes -= pending.request().rawLength();
    if (!pending.isPublishing()) {
      unansweredCommands--;
    }
    server.observe(this, pending, reply, tally);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    ending = true;
    unblock(BlockedClient.End.AS_TIMEOUT);
    if (turn != null) {
      turn.end();
    }
    server.connections().remove(this);
    memory.close();
    messages.release();
    streaks.deferred.discard();
    batch.discard();
    session.unsubscribeAll(server.subscriptions(), this);
    input.drop();
    replies.close();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    ClientFailures.log(address(), cause);
    cut();
  }

  /** The session's table or its view of the past, the same for a command and for all of a batch; null: there is none any more. */
  public @Nullable Table table() {
    if (batchTable == null || batchTable.id() != session.routedTable()) {
      batchTable = topology.table(session.routedTable());
    }
    return batchTable;
  }

  ClientFastPath streaks() {
    return streaks;
  }

  public CommandBatch batch() {
    return batch;
  }

  public Session session() {
    return session;
  }

  public Channel channel() {
    return channel;
  }

  public long id() {
    return id;
  }

  public long connectedAtNanos() {
    return connectedAtNanos;
  }

  public long lastActiveNanos() {
    return lastActiveNanos;
  }

  /** Bytes of requests, read and not answered. */
  public long inputBytes() {
    return memory.requestBytes();
  }

  /** Bytes of replies and messages that the client has not taken. */
  public long outputBytes() {
    return messages.bytes() + replies.unsentBytes();
  }

  public String address() {
    return Addresses.text(session.isRelayed() ? session.address() : ProxyProtocol.clientAddress(channel));
  }
}
