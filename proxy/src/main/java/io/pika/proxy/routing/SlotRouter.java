package io.pika.proxy.routing;

import io.pika.core.model.Partitioner;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.StreakFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Requests for one slot: to the leader here or at a peer, in order, again and again until their deadline. What
 * keeps the order is told at {@link Router}.
 *
 * <p>A {@link Lane} changes under its stripe's lock. With the lock held only {@link Upstream#send} and
 * {@link PeerTimer#after} are called, which queue and return; everything else is done after it was left.
 */
final class SlotRouter {
  private final int self;
  private final Topology topology;
  private final LocalExecutor local;
  private final Executor blocking;
  private final Upstream upstream;
  private final PeerTimer timer;
  private final RouterOptions options;
  private final RouterStats stats;
  private final Activator activator;
  private final RequestIds ids;
  private final LargeRequests large;
  private final SeveralSlots severalSlots;
  private final Lanes lanes = new Lanes();
  private final AtomicLong waitingBytes = new AtomicLong();

  /** Takes a request whose keys are in several slots by now: see {@link Router#route}. */
  interface SeveralSlots {
    void route(Table table, Request request, int protocol, LocalBatch batch, ReplySink sink);
  }

  /** In the place of a session's batch, for a request that has waited and is routed anew: there is none that it could join. */
  private final class NoBatch implements LocalBatch {
    private final Routed before;

    NoBatch(Routed before) {
      this.before = before;
    }

    @Override
    public void execute(Table table, int slot, Request request, int protocol, ReplySink sink) {
      enter(table, slot, request, protocol, before, before.client, sink);
    }

    @Override
    public int client() {
      return before.client;
    }

    @Override
    public boolean holds(int table, int slot) {
      return false;
    }
  }

  SlotRouter(int self, Topology topology, LocalExecutor local, Executor blocking, Upstream upstream,
      PeerTimer timer,
      RouterOptions options, RouterStats stats, SeveralSlots severalSlots, Activator activator,
      RequestIds ids, LargeRequests large) {
    this.large = large;
    this.ids = ids;
    this.self = self;
    this.topology = topology;
    this.local = local;
    this.blocking = blocking;
    this.upstream = upstream;
    this.timer = timer;
    this.options = options;
    this.stats = stats;
    this.activator = activator;
    this.severalSlots = severalSlots;
    topology.listen(this::topologyChanged);
  }

  /** A hot path where the slot is led here: a range lookup and one volatile read. */
  void route(Table table, int slot, Request request, int protocol, LocalBatch batch, ReplySink sink) {
    SlotRange range = table.range(slot);
    if (range.leader() == self && mayJoin(batch, table.id(), slot)) {
      batch.execute(table, slot, request, protocol, sink);
    } else {
      enter(table, slot, request, protocol, batch instanceof NoBatch none ? none.before : null,
          batch.client(), sink);
    }
  }

  /**
   * By way of the slot's lane.
   *
   * @param before what it was, or was a part of, until the table got more slots: it keeps its time
   */
  private void enter(Table table, int slot, Request request, int protocol, @Nullable Routed before,
      int client, ReplySink sink) {
    long nowMs = timer.nowMs();
    Routed routed = new Routed(this, table.id(), slot, request, protocol, sink,
        before == null ? deadlineMs(table, nowMs) : before.deadlineMs, table.partitionVersion());
    routed.client = table.isServerless() ? client : 0;
    routed.database = before == null ? table.database() : before.database;
    enter(table, routed, before, nowMs);
  }

  /** Replays one command of a frame. The commands of a frame share a client number, which keeps them in order. */
  void replay(Table table, StreakFrame.Routed command, int protocol, RequestId id, long deadlineMs,
      ReplySink sink) {
    Routed routed = new Routed(this, table.id(), command.slot(), command.request(), protocol, sink,
        deadlineMs, table.partitionVersion());
    routed.client = 1 + Math.floorMod(id.tag().sequence(), PeerRequest.MAX_CLIENT);
    routed.id = id;
    routed.database = table.database();
    enter(table, routed, null, timer.nowMs());
  }

  private void enter(Table table, Routed routed, @Nullable Routed before, long nowMs) {
    int slot = routed.slot;
    SlotRange range = table.range(slot);
    List<Runnable> after = new ArrayList<>(0);
    Lanes.Stripe stripe = lanes.of(table.id(), slot);
    synchronized (stripe) {
      Lane lane = stripe.open(table.id(), slot, options.firstBackOff().toMillis());
      routed.sequence = before == null ? lane.nextSequence++ : sequence(before, slot);
      if (range.leader() != self && lane.admits(range) && !Activator.isInactive(table)
          && !large.mustWait(table, slot, routed.bytes)) {
        send(lane, routed, range, nowMs);
      } else {
        park(lane, routed, after);
        advance(stripe, lane, after);
      }
    }
    after.forEach(Runnable::run);
  }

  /** Its own place where it was already; elsewhere before all that were routed there at once, which came later. */
  private static long sequence(Routed before, int slot) {
    return before.slot == slot ? before.sequence : before.sequence - Lane.MOST_REQUESTS;
  }

  /**
   * Behind a request of the same slot that this batch holds there is no other place: that one may yet be turned
   * back, and must not be overtaken by way of the lane.
   */
  private boolean mayJoin(LocalBatch batch, int table, int slot) {
    Lanes.Stripe stripe = lanes.of(table, slot);
    if (stripe.isEmpty() || batch.holds(table, slot)) {
      return true;
    }
    synchronized (stripe) {
      return stripe.find(table, slot) == null;
    }
  }

  /** A request that a local batch took and found the slot not led here. */
  void refusedHere(int table, int slot, Request request, int protocol, ReplySink sink) {
    Table known = topology.table(table);
    Routed routed = new Routed(this, table, slot, request, protocol, sink, deadlineMs(known, timer.nowMs()),
        0);
    routed.database = known == null ? table : known.database();
    stats.retried().increment();
    List<Runnable> after = new ArrayList<>(1);
    Lanes.Stripe stripe = lanes.of(table, slot);
    synchronized (stripe) {
      Lane lane = stripe.open(table, slot, options.firstBackOff().toMillis());
      routed.sequence = lane.nextSequence++;
      SlotRange range = range(table, slot);
      if (lane.isIdle() && range != null && range.leader() == self) {
        lane.aim(range);
        backOff(lane);
      }
      park(lane, routed, after);
      advance(stripe, lane, after);
    }
    after.forEach(Runnable::run);
  }

  /** The same for a request that had waited in its lane. */
  void turnedBackHere(Routed routed) {
    stats.retried().increment();
    List<Runnable> after = new ArrayList<>(1);
    Lanes.Stripe stripe = lanes.of(routed.table, routed.slot);
    synchronized (stripe) {
      Lane lane = stripe.open(routed.table, routed.slot, options.firstBackOff().toMillis());
      backOff(lane);
      park(lane, routed, after);
      advance(stripe, lane, after);
    }
    after.forEach(Runnable::run);
  }

  void done(Routed routed, PeerOutcome outcome) {
    Reply reply = outcome instanceof PeerOutcome.Continues begun
        ? goesOn(routed, begun)
        : Outcomes.lastWord(outcome, routed.id, routed.reads, stats);
    List<Runnable> after = new ArrayList<>(0);
    Lanes.Stripe stripe = lanes.of(routed.table, routed.slot);
    synchronized (stripe) {
      Lane lane = stripe.open(routed.table, routed.slot, options.firstBackOff().toMillis());
      lane.inFlight--;
      if (reply == null) {
        turnBack(lane, routed, after);
      } else if (outcome instanceof PeerOutcome.Answered || outcome instanceof PeerOutcome.Continues) {
        lane.backOffMs = options.firstBackOff().toMillis();
      }
      advance(stripe, lane, after);
    }
    if (reply != null) {
      routed.finish(reply);
    }
    after.forEach(Runnable::run);
  }

  private Reply goesOn(Routed routed, PeerOutcome.Continues begun) {
    int timeoutMs = Math.toIntExact(options.broadcastTimeout().toMillis());
    return new Reply.InPieces(new RemotePieces(upstream, new RemotePieces.Origin(routed.table, routed.slot,
        routed.sentTo(), routed.protocol, timeoutMs), begun));
  }

  private void turnBack(Lane lane, Routed routed, List<Runnable> after) {
    stats.retried().increment();
    if (!lane.turnedBack) {
      lane.turnedBack = true;
      backOff(lane);
    }
    park(lane, routed, after);
  }

  /** The other side may be the one that is behind. If ours was, and is not now, there is nothing to wait for. */
  private void backOff(Lane lane) {
    long nowMs = timer.nowMs();
    Table table = topology.table(lane.table);
    if (table == null || !lane.isAimedAt(range(table, lane.slot))) {
      lane.retryAtMs = nowMs;
    } else if (table.isServerless() && lane.quickRetries > 0) {
      lane.quickRetries--;
      lane.retryAtMs = nowMs + Math.min(lane.backOffMs, Lane.QUICK_RETRY_MS);
      lane.backOffMs = Lane.QUICK_RETRY_MS;
    } else {
      lane.retryAtMs = nowMs + lane.backOffMs;
      lane.backOffMs = options.backoffMs().next(lane.backOffMs);
    }
  }

  private void park(Lane lane, Routed routed, List<Runnable> after) {
    boolean full = lane.waiting.size() >= options.maxWaitingPerSlot()
        || waitingBytes.get() + routed.bytes > options.maxWaitingBytes();
    if (full) {
      stats.overflowed().increment();
      after.add(() -> routed.finish(RouteErrors.OVERFLOW));
      return;
    }
    waitingBytes.addAndGet(routed.bytes);
    stats.waiting().increment();
    lane.waiting.add(routed);
  }

  private Routed unpark(Lane lane) {
    Routed routed = lane.waiting.remove();
    waitingBytes.addAndGet(-routed.bytes);
    stats.waiting().decrement();
    return routed;
  }

  /** Sends what may go now, ends what has waited too long, and sees to it that the rest is looked at again. */
  private void advance(Lanes.Stripe stripe, Lane lane, List<Runnable> after) {
    Routed leaving = advanceUntilOneLeaves(stripe, lane, after);
    if (leaving != null) {
      after.add(() -> leave(stripe, lane, leaving));
    }
  }

  /** What the caller has to {@link #leave} with; null: nothing. */
  private @Nullable Routed advanceUntilOneLeaves(Lanes.Stripe stripe, Lane lane, List<Runnable> after) {
    while (!lane.executing) {
      Table table = topology.table(lane.table);
      if (!dropDead(lane, table, after)) {
        break;
      }
      if (table != null && Activator.isInactive(table)) {
        hold(stripe, lane);
        break;
      }
      if (timer.nowMs() < lane.retryAtMs) {
        wakeAt(stripe, lane, lane.retryAtMs);
        break;
      }
      SlotRange range = range(table, lane.slot);
      if (table == null || range == null || !lane.mayFollow(range)
          || lane.inFlight > 0 && range.leader() == self) {
        wakeAt(stripe, lane, firstExpiryMs(lane));
        break;
      }
      if (!firstBelongsHere(lane, table)) {
        if (lane.inFlight + lane.away > 0 && goesAlone(table, lane.waiting.element())) {
          wakeAt(stripe, lane, firstExpiryMs(lane));
          break;
        }
        lane.executing = true;
        return unpark(lane);
      }
      if (range.leader() == self) {
        lane.executing = true;
        after.add(() -> beginHere(stripe, lane));
      } else if (large.mustWait(table, lane.slot, lane.waiting.element().bytes)) {
        wakeAt(stripe, lane, timer.nowMs() + LargeRequests.POLL_MS);
        break;
      } else {
        send(lane, unpark(lane), range, timer.nowMs());
      }
    }
    stripe.closeIfIdle(lane);
    return null;
  }

  private long firstExpiryMs(Lane lane) {
    return lane.waiting.element().deadlineMs + timer.extensionMs();
  }

  private void hold(Lanes.Stripe stripe, Lane lane) {
    if (!lane.held) {
      lane.held = true;
      activator.holdQueue(lane.table, lane.waiting.element().deadlineMs, lane.waiting::size,
          failure -> resume(stripe, lane, failure));
    }
  }

  private void resume(Lanes.Stripe stripe, Lane lane, Reply.@Nullable Err failure) {
    List<Runnable> after = new ArrayList<>(0);
    synchronized (stripe) {
      lane.held = false;
      // The compute node may learn that it is active a moment later than this node.
      lane.backOffMs = 1;
      while (failure != null && !lane.waiting.isEmpty()) {
        Routed failed = unpark(lane);
        after.add(() -> failed.finish(failure));
      }
      advance(stripe, lane, after);
    }
    after.forEach(Runnable::run);
  }

  /** Whether the oldest of those who wait is for this slot still: the table may have got others since it came. */
  private static boolean firstBelongsHere(Lane lane, Table table) {
    Routed first = lane.waiting.element();
    if (first.partitionVersion != table.partitionVersion() && slotOf(table, first) == lane.slot) {
      first.partitionVersion = table.partitionVersion();
    }
    return first.partitionVersion == table.partitionVersion();
  }

  private static int slotOf(Table table, Routed routed) {
    return table.partitioner().common(Router.keys(routed.request(), routed.sink));
  }

  /** Its steps go past all lanes: all before it must have been answered, and nothing goes before it is. */
  private static boolean goesAlone(Table table, Routed routed) {
    return Router.isOverSeveralSlots(table, routed.request())
        || (Router.isIndivisible(table, routed.request()) && slotOf(table, routed) == Partitioner.SEVERAL);
  }

  /**
   * Takes a request to where its keys are now, and those behind it that do not belong here either. Nothing else is sent from the lane
   * meanwhile, so that who was behind them stays behind them.
   */
  private void leave(Lanes.Stripe stripe, Lane lane, Routed first) {
    for (Routed next = first; next != null;) {
      Table table = topology.table(lane.table);
      if (table == null) {
        next.finish(RouteErrors.DROPPED);
      } else if (goesAlone(table, next)) {
        routeAnew(table, next, () -> timer.after(0, () -> goOn(stripe, lane)));
        return;
      } else {
        routeAnew(table, next, arrivalOf(stripe, lane));
      }
      next = nextToLeave(stripe, lane);
    }
  }

  private void goOn(Lanes.Stripe stripe, Lane lane) {
    Routed next = nextToLeave(stripe, lane);
    if (next != null) {
      leave(stripe, lane, next);
    }
  }

  private @Nullable Routed nextToLeave(Lanes.Stripe stripe, Lane lane) {
    List<Runnable> after = new ArrayList<>(0);
    Routed next;
    synchronized (stripe) {
      lane.executing = false;
      next = advanceUntilOneLeaves(stripe, lane, after);
    }
    after.forEach(Runnable::run);
    return next;
  }

  /** One more is away; what is to be done when it has been answered. */
  private Runnable arrivalOf(Lanes.Stripe stripe, Lane lane) {
    synchronized (stripe) {
      lane.away++;
    }
    return () -> {
      List<Runnable> after = new ArrayList<>(0);
      synchronized (stripe) {
        lane.away--;
        advance(stripe, lane, after);
      }
      after.forEach(Runnable::run);
    };
  }

  private void routeAnew(Table table, Routed routed, Runnable whenAnswered) {
    int slot = slotOf(table, routed);
    Request request = routed.handOver();
    ReplySink sink = KeyedSink.andThen(routed.sink, whenAnswered);
    if (slot != Partitioner.SEVERAL) {
      enter(table, slot, request, routed.protocol, routed, routed.client, sink);
    } else {
      severalSlots.route(table, request, routed.protocol, new NoBatch(routed), sink);
    }
  }

  /** False if nobody waits any more. */
  private boolean dropDead(Lane lane, @Nullable Table table, List<Runnable> after) {
    for (Routed head = lane.waiting.peek(); head != null; head = lane.waiting.peek()) {
      Reply.Err error = RouteErrors.ofTable(table, head.database, head.id);
      if (error == null && table != null) {
        error = large.refusal(table, lane.slot, head.bytes, head.deadlineMs);
      }
      if (error == null && timer.hasExpired(head.deadlineMs)) {
        stats.notServed().increment();
        error = RouteErrors.notServed(table, activator);
      }
      if (error == null) {
        return true;
      }
      Routed dead = unpark(lane);
      Reply last = error;
      after.add(() -> dead.finish(last));
    }
    return false;
  }

  private void send(Lane lane, Routed routed, SlotRange range, long nowMs) {
    PeerRequest.Order order = lane.inFlight == 0 ? PeerRequest.Order.FIRST : PeerRequest.Order.NEXT;
    if (lane.inFlight == 0) {
      lane.turnedBack = false;
    }
    lane.aim(range);
    routed.sentTo(range);
    lane.inFlight++;
    stats.forwarded().increment();
    Table table = topology.table(lane.table);
    if (routed.id == null && table != null && table.isServerless()) {
      routed.id = ids.open(lane.table, routed.client);
    }
    int timeoutMs = options.attemptMs(table, routed.deadlineMs - nowMs);
    upstream.send(range.leader(), new PeerRequest(lane.table, lane.slot, lane.slot, range.epoch(), order,
        routed.protocol, timeoutMs, routed.request().retainedRaw(), routed.client,
        routed.id == null ? null : routed.id.tag()), routed);
  }

  private void beginHere(Lanes.Stripe stripe, Lane lane) {
    try {
      blocking.execute(() -> executeHere(stripe, lane));
    } catch (RejectedExecutionException busy) {
      refuseFirst(stripe, lane);
    }
  }

  /** One is told, for whom there was nobody; those behind it are tried later. */
  private void refuseFirst(Lanes.Stripe stripe, Lane lane) {
    stats.overflowed().increment();
    List<Runnable> after = new ArrayList<>(1);
    synchronized (stripe) {
      lane.executing = false;
      lane.retryAtMs = timer.nowMs() + lane.backOffMs;
      lane.backOffMs = options.backoffMs().next(lane.backOffMs);
      if (!lane.waiting.isEmpty()) {
        Routed first = unpark(lane);
        after.add(() -> first.finish(RouteErrors.OVERLOADED));
      }
      advance(stripe, lane, after);
    }
    after.forEach(Runnable::run);
  }

  /** @param table by which the slot is the request's, and is led here */
  private record Next(Table table, Routed routed) {}

  /** Runs waiting requests one after the other while the slot is led here. */
  private void executeHere(Lanes.Stripe stripe, Lane lane) {
    for (Next next = nextHere(stripe, lane); next != null; next = nextHere(stripe, lane)) {
      Routed routed = next.routed;
      // Of this thread and the callback, the one that finishes last continues the lane.
      AtomicBoolean oneFinished = new AtomicBoolean();
      local.executeThen(next.table, lane.slot, routed.handOver(), routed.protocol, routed, () -> {
        if (oneFinished.getAndSet(true)) {
          beginHere(stripe, lane);
        }
      });
      if (!oneFinished.getAndSet(true)) {
        return;
      }
    }
  }

  /** Null: no more, and the lane goes on without this thread. */
  private @Nullable Next nextHere(Lanes.Stripe stripe, Lane lane) {
    List<Runnable> after = new ArrayList<>(0);
    Next next = null;
    synchronized (stripe) {
      Table table = topology.table(lane.table);
      SlotRange range = range(table, lane.slot);
      boolean goesOn = dropDead(lane, table, after) && range != null && range.leader() == self
          && timer.nowMs() >= lane.retryAtMs;
      if (table != null && range != null && goesOn && firstBelongsHere(lane, table)) {
        lane.aim(range);
        next = new Next(table, unpark(lane));
      } else {
        lane.executing = false;
        advance(stripe, lane, after);
      }
    }
    after.forEach(Runnable::run);
    return next;
  }

  private void wakeAt(Lanes.Stripe stripe, Lane lane, long atMs) {
    if (atMs >= lane.wakesAtMs) {
      return;
    }
    lane.wakesAtMs = atMs;
    timer.after(atMs - timer.nowMs(), () -> {
      List<Runnable> after = new ArrayList<>(0);
      synchronized (stripe) {
        lane.wakesAtMs = Long.MAX_VALUE;
        advance(stripe, lane, after);
      }
      after.forEach(Runnable::run);
    });
  }

  private void topologyChanged(TopologyChange change) {
    // Connecting to the next writer now keeps the handshake out of the pause.
    change.tables().stream().filter(table -> ids.hasSession(table.id()))
        .flatMap(table -> table.layout().targets().stream())
        .forEach(target -> upstream.expect(target.leader()));
    for (Lanes.Stripe stripe : lanes.busy()) {
      List<Runnable> after = new ArrayList<>(0);
      synchronized (stripe) {
        for (Lane lane : stripe.all()) {
          lane.retryAtMs = timer.nowMs();
          if (!lane.isAimedAt(range(lane.table, lane.slot))) {
            // The new leader may hear of it a moment later than this node.
            lane.backOffMs = 1;
          }
          advance(stripe, lane, after);
        }
      }
      after.forEach(Runnable::run);
    }
  }

  private @Nullable SlotRange range(int table, int slot) {
    return range(topology.table(table), slot);
  }

  private static @Nullable SlotRange range(@Nullable Table known, int slot) {
    return known == null || slot >= known.slots() ? null : known.range(slot);
  }

  private long deadlineMs(@Nullable Table table, long nowMs) {
    return nowMs
        + (table != null && table.isServerless() ? activator.timeoutMs() : options.timeout().toMillis());
  }
}
