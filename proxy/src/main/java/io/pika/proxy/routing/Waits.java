package io.pika.proxy.routing;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.Partitioner;
import io.pika.core.model.Serverless;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.activation.IdleWaits;
import io.pika.proxy.activation.TableWatches;
import io.pika.proxy.activation.Waker;
import io.pika.proxy.peer.PeerOperation;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.ProtocolException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.RequestLimits;
import io.pika.proxy.protocol.RequestParser;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Brings requests that may wait to the leader of their slot, where they keep their place in the line until there is
 * something for them. They are in no lane, so nobody waits behind them: a session sends one when all before it has been
 * answered, and nothing else until it is answered itself. When the leader changes they go to the new one. A time-out, a
 * client that goes and CLIENT UNBLOCK are the same here: {@link Wait#cancel}.
 *
 * <p>The request travels to the leader in a {@link PeerOperation.Blocking}.
 *
 * <p>A request that means the moment in which it comes (XREAD with {@code $}) is resolved first: the leader answers with
 * the same request that says what it means. So it means the same to a later leader, and misses nothing in between.
 *
 * <p>With PROBE, which needs feature level 2, the leader takes nothing and answers OK if the request would be served.
 *
 * <p>A request that {@link IdleWaits} lists waits here while its serverless table is suspended; any other wakes the table. Such a table may have
 * no leader for longer than a short timeout, so there a timeout ({@link Wait#expire}) ends a request only once it is known to find nothing.
 *
 * <p><b>Never twice</b>, as {@link Router} says: a request whose leader was lost is not sent again if it may have taken
 * something. On a serverless table it is replayed. A replay never waits: if it finds nothing, the request starts again with a new id.
 */
public final class Waits {
  public static final String PARK = "PARK";
  public static final String UNPARK = "UNPARK";
  public static final String RESOLVE = "RESOLVE";
  public static final String PROBE = "PROBE";
  private static final int UNPARK_TIMEOUT_MS = 5_000;
  private static final String RESP2_NIL = "*-1\r\n";
  private static final String RESP3_NIL = "_\r\n";

  private final int self;
  private final Topology topology;
  private final LocalWaits local;
  private final Executor blocking;
  private final Upstream upstream;
  private final PeerTimer timer;
  private final Retries retries;
  private final RouterOptions options;
  private final RouterStats stats;
  private final Activator activator;
  private final TableWatches watches;
  private final RequestIds ids;
  private final long firstTicket;
  private final AtomicLong tickets = new AtomicLong();

  /** Ends a blocked request early. Its sink still gets one reply. Any thread. */
  public interface Handle {
    /** The client has gone or was unblocked. */
    void cancel();

    /** The client's timeout has passed. */
    void expire();
  }

  /** What a leader is asked to do with a blocking command. */
  public enum Mode {
    /** Serve it when there is something. */
    SERVE,
    /** Answer OK when it could be served. */
    PROBE,
    /** Answer at once: OK if it could be served, otherwise the command with explicit stream ids, as a bulk string. */
    CHECK
  }

  /**
   * @param blocking runs {@link LocalWaits#run} when it is not the session that calls
   * @param firstTicket any number that earlier processes of this node did not have
   */
  public Waits(int self, Topology topology, LocalWaits local, Executor blocking, Upstream upstream,
      PeerTimer timer, RouterOptions options, RouterStats stats, long firstTicket) {
    this(self, topology, local, blocking, upstream, timer, options, stats, firstTicket,
        new Activator(topology, Waker.NONE, upstream, timer, options.timeout()));
  }

  /** @param activator wakes serverless tables */
  public Waits(int self, Topology topology, LocalWaits local, Executor blocking, Upstream upstream,
      PeerTimer timer, RouterOptions options, RouterStats stats, long firstTicket, Activator activator) {
    this.activator = activator;
    this.watches = new TableWatches(topology);
    // Sessions of their own: a request that waits for hours would hold back the acknowledgement of all later ones.
    this.ids = new RequestIds(topology, new SplittableRandom(firstTicket ^ (long) self << Integer.SIZE),
        stats);
    this.self = self;
    this.topology = topology;
    this.local = local;
    this.blocking = blocking;
    this.upstream = upstream;
    this.timer = timer;
    this.retries = new Retries(topology, timer);
    this.options = options;
    this.stats = stats;
    this.firstTicket = firstTicket;
  }

  /**
   * Begins a waiting. The request stays the caller's.
   *
   * @param sink may be called before this returns
   */
  public Wait begin(Table table, Request request, int protocol, ReplySink sink) {
    return begin(table, request, protocol, Mode.SERVE, sink);
  }

  public Wait begin(Table table, Request request, int protocol, Mode mode, ReplySink sink) {
    Wait wait = new Wait(table, request, protocol, mode, sink);
    wait.start();
    return wait;
  }

  private byte[] newTicket() {
    return ByteBuffer.allocate(16).putInt(self).putInt(0).putLong(firstTicket + tickets.incrementAndGet())
        .array();
  }

  /** A stream may have that name as well: then it is resolved for nothing. */
  private static boolean meansItsMoment(Request request) {
    boolean found = false;
    for (int i = 1; i < request.size() && request.command() == Command.XREAD; i++) {
      byte[] word = request.arg(i);
      found |= word.length > 0 && word[0] == '$';
    }
    return found;
  }

  /** Reads the next of some requests that are known to be well-formed. */
  public static Request parse(ByteBuf requests) {
    try {
      return Objects.requireNonNull(
          RequestParser.inPlace(RequestLimits.of(1 << 30)).next(requests));
    } catch (ProtocolException e) {
      throw new IllegalStateException("a request that was parsed before is malformed", e);
    }
  }

  private static boolean isNil(Reply reply) {
    return reply instanceof Reply.Raw(ByteBuf bytes) && bytes.readableBytes() <= RESP2_NIL.length()
        && List.of(RESP2_NIL, RESP3_NIL).contains(bytes.toString(StandardCharsets.US_ASCII));
  }

  /** Whom a request was sent to, and for which slot. */
  private record At(int slot, SlotRange range) {}

  /** One request that may wait. */
  public final class Wait implements Handle {
    private final Mode mode;
    private final int table;
    private final int database;
    private final List<byte[]> keys;
    private final int protocol;
    private final ReplySink sink;
    /** Replaced after a lost connection, because the leader cancels the old one when it notices. */
    private volatile byte[] ticket;
    private final boolean reads;
    private final boolean serverless;
    private final Runnable onTableChange = this::again;
    private final CompletableFuture<Boolean> queued = new CompletableFuture<>();
    /** As the client sent it, or as it was resolved. */
    private volatile byte[] request;
    private volatile boolean resolved;
    private long backOffMs = options.firstBackOff().toMillis();
    /** Who has it; null: nobody, it will be sent again. */
    private @Nullable At at;
    /** It is not to wait any longer. */
    private boolean cancelled;
    /** Nor is it to be sent again. */
    private boolean abandoned;
    /** After its timeout: when it fails if no compute node has taken it. */
    private long giveUpAtMs = Long.MAX_VALUE;
    /** It found nothing in the suspended table, which has not been active since. */
    private boolean idle;
    private Activator.@Nullable Hold hold;
    private boolean finished;
    /** Set while a write is at a compute node, or has to be replayed. */
    private @Nullable RequestId id;
    private long replayByMs = Long.MAX_VALUE;
    /** Of the last attempt. */
    private long epoch;

    private Wait(Table table, Request request, int protocol, Mode mode, ReplySink sink) {
      this.mode = mode;
      this.table = table.id();
      this.database = table.database();
      this.serverless = table.isServerless();
      this.keys = Router.keys(request, sink);
      this.protocol = protocol;
      this.sink = sink;
      this.ticket = newTicket();
      this.request = ByteBufUtil.getBytes(request.raw());
      this.reads = mode != Mode.SERVE || Outcomes.reads(request);
      this.resolved = mode != Mode.CHECK && !meansItsMoment(request);
    }

    /** The command, with explicit stream ids once a leader has resolved them. */
    public Request request() {
      return parse(Unpooled.wrappedBuffer(request));
    }

    /** Completes when the request is on its way into a leader's queue, so that later commands cannot overtake it. */
    public CompletableFuture<Boolean> queued() {
      return queued;
    }

    private synchronized Reply.@Nullable Err obstacle(@Nullable Table known) {
      return RouteErrors.ofTable(known, database, id);
    }

    private PeerOperation nextOperation() {
      boolean parks = resolved;
      var park = new PeerOperation.Park(Bytes.of(ticket), Bytes.of(request), mode != Mode.SERVE);
      return parks ? park : new PeerOperation.Resolve(park);
    }

    private PeerOperation cancellation() {
      return new PeerOperation.Unpark(Bytes.of(ticket), mode != Mode.SERVE);
    }

    private void start() {
      Table known = topology.table(table);
      Reply.Err gone = obstacle(known);
      if (gone != null || known == null) {
        finish(gone == null ? RouteErrors.DROPPED : gone);
        return;
      }
      int slot = known.partitioner().common(keys);
      if (slot == Partitioner.SEVERAL) {
        finish(RouteErrors.CROSS_SLOT);
        return;
      }
      if (isOverdue()) {
        finish(activator.timedOut(known));
        return;
      }
      if (Activator.isInactive(known)) {
        awaitCompute(known).run();
        return;
      }
      SlotRange range = known.range(slot);
      At there = new At(slot, range);
      PeerOperation what = nextOperation();
      if (range.leader() == self) {
        sent(there);
        local.run(table, slot, range.epoch(), what.encode(), new LocalWaits.Answer() {
          @Override
          public void reply(Reply reply) {
            answered(what, reply);
          }

          @Override
          public void refused() {
            later();
          }
        });
      } else {
        stats.forwarded().increment();
        sent(there);
        RequestTag tag = serverless && !reads ? tag() : RequestId.repeatable(known);
        int timeoutMs = isReplay() ? options.attemptMs(known, activator.timeoutMs()) : PeerRequest.FOR_EVER;
        upstream.send(range.leader(), peerRequest(there, what, timeoutMs, tag),
            outcome -> done(what, outcome));
      }
      if (what instanceof PeerOperation.Park) {
        queued.complete(true);
        if (isCancelled()) {
          unpark(there);
        }
      }
    }

    /** Decides how to wait for a table that is not active. Returns what to do outside the monitor. */
    private synchronized Runnable awaitCompute(Table known) {
      Serverless.Activation state = Objects.requireNonNull(known.serverless()).activation();
      at = null;
      idle = state.phase() == Phase.SUSPENDED
          ? !isReplay() && resolveIfIdle(state.idleWaits())
          : idle && state.phase() == Phase.WAKING;
      if (abandoned || idle && cancelled) {
        return () -> finish(Reply.NULL_ARRAY);
      }
      if (idle && mode == Mode.CHECK) {
        return () -> finish(Reply.bulk(request));
      }
      if (idle) {
        return watches.add(known, onTableChange) ? () -> {} : onTableChange;
      }
      if (state.phase() == Phase.SUSPENDING) {
        // Whether it must wake the table is known only after the suspend.
        return this::later;
      }
      hold = activator.hold(table, failure -> {
        if (failure == null) {
          again();
        } else {
          finish(failure);
        }
      });
      return () -> {};
    }

    private boolean resolveIfIdle(Bytes idleWaits) {
      Optional<Request> found = IdleWaits.find(idleWaits, request());
      if (found.isPresent()) {
        request = ByteBufUtil.getBytes(found.get().raw());
        resolved = true;
      }
      return found.isPresent();
    }

    private synchronized boolean isOverdue() {
      return serverless && timer.nowMs() >= Math.min(giveUpAtMs, replayByMs);
    }

    private synchronized RequestTag tag() {
      if (id == null) {
        id = ids.open(table, 0);
      }
      return id.tag();
    }

    private synchronized boolean isReplay() { return id != null && id.isReplay(); }

    /** Returns the reply, or null to try again. Keeps the id only while the request's outcome is unknown. */
    private synchronized @Nullable Reply settle(PeerOutcome outcome) {
      Reply reply = Outcomes.lastWord(outcome, id, reads, stats);
      if (isReplay() && !(outcome instanceof PeerOutcome.Answered)) {
        replayByMs = Math.min(replayByMs, timer.nowMs() + activator.timeoutMs());
      } else if (id != null) {
        id.close();
        id = null;
        replayByMs = Long.MAX_VALUE;
      }
      return reply;
    }

    private synchronized boolean isAbandoned() { return abandoned; }

    private PeerRequest peerRequest(At there, PeerOperation what, int timeoutMs,
        @Nullable RequestTag tag) {
      return new PeerRequest(table, there.slot, there.slot, there.range.epoch(), PeerRequest.Order.NONE,
          protocol, timeoutMs, what.encode().raw(), 0, tag);
    }

    private synchronized void sent(At there) {
      at = there;
      idle = false;
      if (serverless && epoch != there.range.epoch()) {
        epoch = there.range.epoch();
        backOffMs = Lane.QUICK_RETRY_MS;
      }
    }

    private synchronized boolean isCancelled() { return cancelled; }

    private void done(PeerOperation what, PeerOutcome outcome) {
      boolean replayed = isReplay();
      Reply reply = settle(outcome);
      if (reads && Outcomes.isLost(outcome)) {
        ticket = newTicket();
      }
      if (reply == null) {
        later();
      } else if (replayed && isNil(reply) && !isCancelled()) {
        reply.release();
        ticket = newTicket();
        again();
      } else {
        answered(what, reply);
      }
    }

    /** Even if its time is over, it is looked whether there is something. */
    private void answered(PeerOperation what, Reply reply) {
      boolean resolves = what instanceof PeerOperation.Resolve;
      Reply opened = resolves ? ReplyReader.open(reply) : reply;
      if (resolves && mode != Mode.CHECK && opened instanceof Reply.Bulk bulk) {
        request = bulk.bytes();
        resolved = true;
        startLate();
      } else {
        finish(opened);
      }
    }

    /** It waits nowhere: the leader is another one, or will be. */
    private void later() {
      boolean over;
      long delayMs;
      SlotRange asked;
      synchronized (this) {
        asked = at == null ? null : at.range;
        at = null;
        over = abandoned;
        delayMs = backOffMs;
        backOffMs = options.backoffMs().next(backOffMs);
      }
      if (over) {
        finish(Reply.NULL_ARRAY);
        return;
      }
      stats.retried().increment();
      retries.later(table, asked, delayMs, this::again);
    }

    private void again() {
      if (isAbandoned()) {
        finish(Reply.NULL_ARRAY);
        return;
      }
      startLate();
    }

    private void startLate() {
      if (serverless) {
        // Its leader is another node, so this does not block, and requests keep their order.
        start();
        return;
      }
      try {
        blocking.execute(this::start);
      } catch (RejectedExecutionException busy) {
        later();
      }
    }

    private void finish(Reply reply) {
      RequestId unresolved;
      synchronized (this) {
        if (finished) {
          reply.release();
          return;
        }
        finished = true;
        unresolved = id;
      }
      if (unresolved == null) {
        sink.reply(reply);
      } else {
        unresolved.close();
        sink.reply(reply instanceof Reply.Err ? unresolved.qualify(reply) : RouteErrors.WRITE_LOST);
      }
    }

    /** Ends the waiting soon: the sink is told nothing, or what there was just before. Any thread. */
    @Override
    public void cancel() {
      boolean wasHeld;
      synchronized (this) {
        abandoned = true;
        wasHeld = hold != null && hold.cancel();
      }
      if (wasHeld) {
        finish(Reply.NULL_ARRAY);
      } else {
        expire();
      }
    }

    /** The client's timeout has passed. Like {@link #cancel}, except that a serverless table is still checked once. Any thread. */
    @Override
    public void expire() {
      At with;
      boolean wasIdle;
      synchronized (this) {
        if (cancelled || finished) {
          return;
        }
        cancelled = true;
        abandoned |= !serverless;
        giveUpAtMs = timer.nowMs() + activator.timeoutMs();
        with = at;
        wasIdle = idle && watches.remove(table, onTableChange);
      }
      if (wasIdle) {
        finish(Reply.NULL_ARRAY);
      } else if (with != null) {
        unpark(with);
      }
    }

    private void unpark(At there) {
      SlotRange range = there.range;
      if (range.leader() != self) {
        upstream.send(range.leader(), peerRequest(there, cancellation(), UNPARK_TIMEOUT_MS, null),
            outcome -> {
              switch (outcome) {
                case PeerOutcome.Answered answered -> answered.reply().release();
                case PeerOutcome.Continues odd -> odd.bytes().release();
                case PeerOutcome.NotSent _,PeerOutcome.Refused _,PeerOutcome.Unknown _ -> unparkLater(there);
              }
            });
        return;
      }
      try {
        blocking
            .execute(() -> local.run(table, there.slot, range.epoch(), cancellation().encode(),
                new LocalWaits.Answer() {
                  @Override
                  public void reply(Reply reply) {
                    reply.release();
                  }

                  @Override
                  public void refused() {
                    unparkLater(there);
                  }
                }));
      } catch (RejectedExecutionException busy) {
        unparkLater(there);
      }
    }

    /** It waits there until it is told: who is gone must not be served. */
    private void unparkLater(At there) {
      synchronized (this) {
        if (finished) {
          return;
        }
      }
      stats.retried().increment();
      timer.after(options.maxBackOff().toMillis(), () -> unpark(there));
    }
  }
}
