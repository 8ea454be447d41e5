package io.pika.proxy.peer;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.collection.IntObjectHashMap;
import io.pika.core.model.NodeInfo;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to one node, opened by the first request and again by the first one after it was lost. Requests
 * of a table are pipelined in the order of {@link #send}; answers may come in any order. What arrives during one turn of
 * the event loop goes out with one flush.
 *
 * <p>Bounded by count and bytes of the requests that have no outcome yet; more are not sent, with
 * {@link PeerOutcome.NotSent.Cause#OVERLOADED}. When the connection is lost, requests that were handed to the
 * socket are {@link PeerOutcome.Unknown}, the others {@link PeerOutcome.NotSent}: none is carried over, so that
 * the router can put them back in order; the {@link SlotFence} holds back what it had sent meanwhile.
 *
 * <p>State belongs to the event loop; only {@link #send}, {@link #moveTo} and {@link #close} come from elsewhere.
 */
final class PeerClient {
  private static final Logger LOG = LoggerFactory.getLogger(PeerClient.class);
  /** How late a deadline may be noticed. */
  private static final long SWEEP_MS = 20;
  /** A starved process sweeps less often. */
  private static final int SWEEPS_PER_EXTENSION = 50;
  /** A connection over which a deadline passed is given up if nothing was heard for so long. */
  private static final long SILENCE_MS = 5000;
  /** Silence after which a {@link LivenessProbe} is sent, and the minimum time that it gets for its answer. */
  private static final long PROBE_MS = 1000;
  /** The minimum wait for the answers of a leader that was replaced. */
  private static final long LAST_ANSWERS_MS = 500;
  /** A replaced leader counts as frozen once it owes an answer for this long. A failover takes about as long, so it is not delayed. */
  private static final long FROZEN_MS = 2500;

  /** Numbers in a row would lie in a row in {@link #sent}, which goes through the whole row for each that it takes out. */
  private static final int BETWEEN_IDS = 3;

  private final PeerPool.Shared shared;
  private final EventLoop loop;
  private final TableShares shares;

  private final ConcurrentLinkedQueue<Pending> arriving = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean awake = new AtomicBoolean();
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicLong inFlightBytes = new AtomicLong();

  private final SendQueue<Pending> unsent = new SendQueue<>(pending -> pending.request.table(),
      pending -> pending.bytes);
  private final IntObjectHashMap<Pending> sent = new IntObjectHashMap<>();
  private final SlotFence fence = new SlotFence();
  private NodeInfo node;
  /** Where it was when the last attempt to connect began. */
  private @Nullable NodeInfo tried;
  private State state = State.IDLE;
  /** Also one that is being opened. */
  private @Nullable Channel channel;
  private @Nullable FrameWriter writer;
  private int nextId;
  private long nextOrder;
  private long backOffMs;
  private long connectNotBeforeMs;
  private boolean sweeping;
  /** Since when something is waited for and nothing has been heard; negative: nothing is waited for. */
  private long quietSinceMs = -1;
  /** Since when a late request is waited for and nothing has been heard; negative: none is late. */
  private long lateSinceMs = -1;
  /** When the unanswered probe was sent; negative: there is none. */
  private long probedAtMs = -1;

  private enum State {
    IDLE, CONNECTING, OPEN, CLOSED
  }

  private static final class Pending {
    final PeerRequest request;
    final Upstream.Callback callback;
    final int bytes;
    /** Counted from when the loop takes it, with all that came since its last turn. */
    long deadlineMs;
    long order;
    long sentMs;
    boolean hasShare;

    Pending(PeerRequest request, Upstream.Callback callback) {
      this.request = request;
      this.callback = callback;
      this.bytes = request.command().readableBytes();
    }
  }

  PeerClient(NodeInfo node, PeerPool.Shared shared) {
    this.node = node;
    this.shared = shared;
    this.loop = shared.transport().peerLoops().next();
    this.shares = new TableShares(shared.options());
    this.backOffMs = shared.options().firstBackOff().toMillis();
    this.connectNotBeforeMs = shared.timer().nowMs();
  }

  void send(PeerRequest request, Upstream.Callback callback, NodeInfo to) {
    boolean toSharedNode = to.profile().shared();
    Pending pending = new Pending(request, callback);
    int requests = inFlight.incrementAndGet();
    long bytes = inFlightBytes.addAndGet(pending.bytes);
    shared.stats().inFlight().increment();
    shared.stats().inFlightBytes().add(pending.bytes);
    pending.hasShare = toSharedNode && shares.tryAdd(request.table(), pending.bytes);
    boolean fits = toSharedNode
        ? pending.hasShare
        : requests <= shared.options().maxInFlight()
            && (bytes <= shared.options().maxInFlightBytes() || requests == 1);
    // Such a request frees memory that the others may be waiting for, and each reply has at most one.
    if (!fits && !PeerOperation.isAboutLongReply(request.command())) {
      shared.stats().overloaded().increment();
      loop.execute(() -> failUnsent(pending, PeerOutcome.NotSent.Cause.OVERLOADED));
      return;
    }
    arriving.add(pending);
    if (awake.compareAndSet(false, true)) {
      loop.execute(this::takeArriving);
    }
  }

  /** Connects, if it is not connected, so that the first request need not wait for it. */
  void open() {
    loop.execute(() -> {
      if (state == State.IDLE && shared.timer().nowMs() >= connectNotBeforeMs) {
        connect();
      }
    });
  }

  /** The node has another address. A new client would have no fence, and let requests overtake those that were lost at the old one. */
  void moveTo(NodeInfo moved) {
    loop.execute(() -> {
      node = moved;
      backOffMs = shared.options().firstBackOff().toMillis();
      connectNotBeforeMs = shared.timer().nowMs();
      Channel old = channel;
      if (state == State.OPEN) {
        lost();
      }
      if (old != null) {
        old.close();
      }
    });
  }

  /** The node has left the cluster. A compute node leaves right after its last replies, which may still be on their way. */
  void drainAndClose() {
    if (inFlight.get() == 0) {
      close();
    } else {
      shared.timer().after(LAST_ANSWERS_MS, this::close);
    }
  }

  void close() {
    loop.execute(() -> {
      state = State.CLOSED;
      Channel open = channel;
      if (open != null) {
        open.close();
      }
      lost();
    });
  }

  /**
   * Ends requests whose slots are led elsewhere by now: those that were not sent at once, the others if they are not answered in a
   * moment. As if the connection had been lost for them.
   */
  void giveUp(Predicate<PeerRequest> replaced) {
    if (inFlight.get() == 0) {
      return;
    }
    loop.execute(() -> {
      List<Pending> late = new ArrayList<>();
      unsent.removeIf(pending -> replaced.test(pending.request) && late.add(pending));
      late.forEach(pending -> failUnsent(pending, PeerOutcome.NotSent.Cause.UNREACHABLE));
      Set<Pending> waiting = Collections.newSetFromMap(new IdentityHashMap<>());
      sent.values().stream().filter(pending -> replaced.test(pending.request)).forEach(waiting::add);
      if (!waiting.isEmpty()) {
        shared.timer().after(graceMs(waiting), () -> loop.execute(() -> endUnknown(waiting)));
      }
    });
  }

  /** After a leadership transfer the old leader is alive, but may be slow. It owes blocked requests an answer only from now on. */
  private long graceMs(Set<Pending> waiting) {
    long nowMs = shared.timer().nowMs();
    long owedSinceMs = waiting.stream().filter(pending -> pending.deadlineMs != Long.MAX_VALUE)
        .mapToLong(pending -> pending.sentMs).min().orElse(nowMs);
    return Math.max(LAST_ANSWERS_MS, owedSinceMs + FROZEN_MS - nowMs);
  }

  private void endUnknown(Set<Pending> waiting) {
    List<Pending> unanswered = new ArrayList<>();
    sent.values().removeIf(pending -> waiting.contains(pending) && unanswered.add(pending));
    endUnknown(unanswered);
  }

  private void endUnknown(List<Pending> unanswered) {
    unanswered.sort(Comparator.comparingLong(pending -> pending.order));
    for (Pending pending : unanswered) {
      shared.stats().unknown().increment();
      complete(pending, new PeerOutcome.Unknown(PeerOutcome.Unknown.Cause.CONNECTION_LOST));
    }
  }

  private void takeArriving() {
    awake.set(false);
    long nowMs = shared.timer().nowMs();
    for (Pending next = arriving.poll(); next != null; next = arriving.poll()) {
      if (fence.passes(next.request)) {
        int timeoutMs = next.request.timeoutMs();
        next.deadlineMs = timeoutMs == PeerRequest.FOR_EVER ? Long.MAX_VALUE : nowMs + timeoutMs;
        unsent.add(next);
      } else {
        failUnsent(next, PeerOutcome.NotSent.Cause.UNREACHABLE);
      }
    }
    switch (state) {
      case OPEN -> writeUnsent();
      case IDLE -> connectOrFail();
      case CLOSED -> failAllUnsent();
      case CONNECTING -> {
      }
    }
    sweepSoon();
  }

  private void connectOrFail() {
    if (unsent.isEmpty()) {
      return;
    }
    if (shared.timer().nowMs() < connectNotBeforeMs) {
      failAllUnsent();
      return;
    }
    connect();
  }

  private void connect() {
    state = State.CONNECTING;
    // Name resolution may block for seconds: not on the event loop.
    NodeInfo at = node;
    tried = at;
    Thread.ofVirtual().start(() -> {
      InetSocketAddress address = new InetSocketAddress(at.host(), at.peerPort());
      loop.execute(() -> connect(address));
    });
  }

  private void connect(InetSocketAddress address) {
    if (state == State.CLOSED) {
      return;
    }
    if (!node.equals(tried)) {
      connect();
      return;
    }
    if (address.isUnresolved()) {
      connectFailed("cannot resolve the host name " + node.host());
      return;
    }
    int timeoutMs = Math.toIntExact(shared.options().connectTimeout().toMillis());
    Connection connection = new Connection();
    Bootstrap bootstrap = shared.transport().client(loop)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS,
            Math.toIntExact(timeoutMs + shared.timer().extensionMs()))
        .option(ChannelOption.ALLOCATOR, shared.transport().allocator())
        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, new WriteBufferWaterMark(256 << 10, 1 << 20))
        .handler(new ChannelInitializer<Channel>() {
          @Override
          protected void initChannel(Channel opened) {
            Silence.bound(opened);
            shared.transport().connect(opened, node);
            opened.pipeline()
                .addLast(new ClientHandshake(shared.handshake(node), node.id(), shared.stats(), connection,
                    connection::failed));
          }
        });
    ChannelFuture connecting = bootstrap.connect(shared.transport().locate(address));
    channel = connecting.channel();
    connecting.addListener((ChannelFutureListener) connected -> {
      if (!connected.isSuccess()) {
        connectFailed(String.valueOf(connected.cause().getMessage()));
        return;
      }
      shared.timer().afterTimeout(timeoutMs, () -> loop.execute(() -> {
        if (state == State.CONNECTING && channel == connected.channel()) {
          connected.channel().close();
        }
      }));
    });
  }

  private void connectFailed(String why) {
    channel = null;
    if (state != State.CLOSED) {
      state = State.IDLE;
    }
    if (state != State.CLOSED && node.equals(tried)) {
      LOG.info("Cannot reach node {} at {}:{}: {}; next attempt in {} ms", node.id(), node.host(),
          node.peerPort(), why, backOffMs);
      connectNotBeforeMs = shared.timer().nowMs() + backOffMs;
      backOffMs = shared.options().backoffMs().next(backOffMs);
    }
    failAllUnsent();
  }

  private void writeUnsent() {
    Channel open = channel;
    FrameWriter out = writer;
    if (open == null || out == null) {
      return;
    }
    boolean wrote = false;
    long nowMs = unsent.isEmpty() ? 0 : shared.timer().nowMs();
    while (!unsent.isEmpty() && open.isWritable()) {
      write(Objects.requireNonNull(unsent.poll()), out, nowMs);
      wrote = true;
    }
    if (wrote) {
      out.flush();
    }
  }

  private void advanceId() {
    do {
      nextId += BETWEEN_IDS;
    } while (sent.containsKey(nextId));
  }

  private void write(Pending pending, FrameWriter out, long nowMs) {
    advanceId();
    pending.order = nextOrder++;
    pending.sentMs = nowMs;
    sent.put(nextId, pending);
    if (quietSinceMs < 0) {
      quietSinceMs = pending.sentMs;
    }
    shared.stats().requests().increment();
    out.request(nextId, pending.request);
  }

  /** The connection is gone, or is to be: nothing of it is carried over. */
  private void lost() {
    channel = null;
    FrameWriter out = writer;
    writer = null;
    if (out != null) {
      out.discard();
      shared.stats().connections().decrement();
    }
    quietSinceMs = -1;
    lateSinceMs = -1;
    probedAtMs = -1;
    if (state != State.CLOSED) {
      state = State.IDLE;
    }
    List<Pending> unanswered = new ArrayList<>(sent.values());
    sent.clear();
    endUnknown(unanswered);
    failAllUnsent();
  }

  private void failAllUnsent() {
    for (Pending next = unsent.poll(); next != null; next = unsent.poll()) {
      failUnsent(next, PeerOutcome.NotSent.Cause.UNREACHABLE);
    }
  }

  private void failUnsent(Pending pending, PeerOutcome.NotSent.Cause cause) {
    pending.request.command().release();
    complete(pending, new PeerOutcome.NotSent(cause));
  }

  private void complete(Pending pending, PeerOutcome outcome) {
    if (pending.hasShare) {
      shares.remove(pending.request.table(), pending.bytes);
    }
    inFlight.decrementAndGet();
    inFlightBytes.addAndGet(-pending.bytes);
    shared.stats().inFlight().decrement();
    shared.stats().inFlightBytes().add(-pending.bytes);
    fence.turnedBack(pending.request, outcome);
    try {
      pending.callback.done(outcome);
    } catch (RuntimeException e) {
      LOG.error("A request's callback failed", e);
    }
  }

  private void sweepSoon() {
    if (!sweeping && !(sent.isEmpty() && unsent.isEmpty())) {
      sweeping = true;
      shared.timer().after(SWEEP_MS + shared.timer().extensionMs() / SWEEPS_PER_EXTENSION,
          () -> loop.execute(this::sweep));
    }
  }

  /** Ends what has waited too long. */
  private void sweep() {
    sweeping = false;
    if (fence.isTooLong() && inFlight.get() == 0) {
      fence.clear();
    }
    long nowMs = shared.timer().nowMs();
    long expiredUpToMs = nowMs - shared.timer().extensionMs();
    List<Pending> late = new ArrayList<>();
    unsent.removeIf(pending -> pending.deadlineMs <= expiredUpToMs && late.add(pending));
    late.forEach(pending -> failUnsent(pending, PeerOutcome.NotSent.Cause.DEADLINE));
    late.clear();
    sent.values().removeIf(pending -> pending.deadlineMs <= expiredUpToMs && late.add(pending));
    for (Pending pending : late) {
      shared.stats().unknown().increment();
      complete(pending, new PeerOutcome.Unknown(PeerOutcome.Unknown.Cause.DEADLINE));
    }
    closeIfSilent(late, nowMs);
    closeForReplay(nowMs);
    probeIfSilent(nowMs);
    sweepSoon();
  }

  /** Tagged requests have long deadlines, but need not wait for them: they can be replayed on a new connection. */
  private void closeForReplay(long nowMs) {
    Channel open = channel;
    if (open != null && probedAtMs >= 0 && shared.timer().hasExpired(probedAtMs + SILENCE_MS)
        && sent.values().stream().anyMatch(pending -> pending.request.tag() != null)) {
      LOG.warn("Node {} has not answered a probe for {} ms: reconnecting", node.id(), nowMs - probedAtMs);
      open.close();
    }
  }

  private void probeIfSilent(long nowMs) {
    FrameWriter out = writer;
    if (out != null && probedAtMs < 0 && (lateSinceMs >= 0 || hasSlowRequest(nowMs))) {
      probedAtMs = nowMs;
      advanceId();
      out.request(nextId, LivenessProbe.request());
      out.flush();
    }
  }

  private boolean hasSlowRequest(long nowMs) {
    return nowMs - quietSinceMs >= PROBE_MS && sent.values().stream()
        .anyMatch(pending -> pending.deadlineMs != Long.MAX_VALUE && nowMs - pending.sentMs >= PROBE_MS);
  }

  /**
   * A request that waits at the other side may be quiet for hours: silence counts from the first one that was late, from
   * when it was sent, until something is heard.
   */
  private void closeIfSilent(List<Pending> late, long nowMs) {
    for (Pending pending : late) {
      long unheardMs = Math.max(pending.sentMs, quietSinceMs);
      lateSinceMs = lateSinceMs < 0 ? unheardMs : Math.min(lateSinceMs, unheardMs);
    }
    Channel open = channel;
    boolean probeFailed = probedAtMs >= 0 && nowMs - probedAtMs >= PROBE_MS;
    if (!late.isEmpty() && probeFailed && nowMs - lateSinceMs >= SILENCE_MS && open != null) {
      LOG.warn("Node {} has not replied for {} ms: closing the connection", node.id(),
          nowMs - lateSinceMs);
      open.close();
    }
  }

  /** The open connection, after the handshake. */
  final class Connection extends FrameReader {
    Connection() {
      super(PeerFrame.REPLY_HEADER, shared.options().maxFrameBytes(), shared.stats());
    }

    /** The handshake did not come to an end. */
    void failed() {
      connectFailed("the handshake failed");
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      if (state == State.CLOSED) {
        context.close();
        return;
      }
      state = State.OPEN;
      channel = context.channel();
      backOffMs = shared.options().firstBackOff().toMillis();
      writer = new FrameWriter(context, shared.stats());
      shared.stats().connections().increment();
      writeUnsent();
    }

    @Override
    void frame(ByteBuf frame) throws BadFrameException {
      int id = frame.readInt();
      PeerOutcome outcome = PeerFrame.readReply(frame);
      Pending pending = sent.remove(id);
      if (pending != null) {
        if (outcome instanceof PeerOutcome.Refused) {
          shared.stats().refused().increment();
        }
        complete(pending, outcome);
      } else if (outcome instanceof PeerOutcome.Answered late) {
        late.reply().release();
      } else if (outcome instanceof PeerOutcome.Continues late) {
        late.bytes().release();
      }
    }

    @Override
    String peer() {
      return "node " + node.id();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
      quietSinceMs = sent.isEmpty() ? -1 : shared.timer().nowMs();
      lateSinceMs = -1;
      probedAtMs = -1;
      super.channelReadComplete(context);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) throws Exception {
      writeUnsent();
      super.channelWritabilityChanged(context);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
      if (state == State.OPEN && channel == context.channel()) {
        lost();
      }
      super.channelInactive(context);
    }
  }
}
