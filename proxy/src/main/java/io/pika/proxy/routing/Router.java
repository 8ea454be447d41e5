package io.pika.proxy.routing;

import io.pika.core.model.CrossSlot;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.activation.Waker;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.Support;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Brings a request on a table to where it is executed, wherever that is now, and the reply back: to the leader of
 * its slot, in parts to several slots, or to all leaders of the table. A leader that refuses, or cannot be
 * reached, is not the client's business: the request waits until the topology has moved on, or a moment if the
 * other side may be the one that is behind, and is tried again until its deadline.
 *
 * <p><b>Order.</b> Requests of one session in one slot are executed in the order in which the session routed
 * them:
 * <ul>
 * <li>Local requests go into the session's batch in order. A session looks its table up once per batch and passes
 * it along, so within a batch a slot does not change sides; a batch has run before the next one is parsed.
 * <li>Requests at a peer are counted per slot, in a {@link Lane}. They are sent under a lock, so in order, over
 * the one connection that the slot uses. While any are under way, requests for another leader or epoch wait,
 * also local ones.
 * <li>When one is turned back, those sent behind it are turned back as well (the peer fences the slot, see
 * {@link io.pika.proxy.peer.PeerServer}), new ones wait behind, and all go out again, oldest first, when the last
 * one under way has its outcome.
 * <li>Parts of a split command are routed like any request, before the session's next one.
 * <li>When a table gets more slots, requests that wait for the old ones go to where their keys are now, in their order, and nothing leaves
 * their lane meanwhile. A session routes nothing by another number of slots before all that it has sent is answered; that is up to who
 * calls.
 * <li>Cross-slot transactions and commands over a whole table are in no lane. They are barriers: a session runs one when all its earlier
 * requests have been answered, and nothing else until it is answered itself.
 * <li>Nor are streaks, which a session runs alone in the same way: see {@link StreakRouter}.
 * </ul>
 * A read whose connection was lost is repeated, so it may see writes that its session sent behind it.
 *
 * <p><b>Never twice.</b> A write is sent again only if the peer said that it did not execute it or if it was never
 * handed to a connection. Otherwise the client is told that its outcome is unknown. Serverless tables are the exception: their
 * requests carry a {@link RequestId}, and are replayed with their original replies.
 *
 * <p>Any thread may call; replies come on any thread.
 */
public final class Router {
  private final RouterStats stats = new RouterStats();
  private final SlotRouter slots;
  private final Split split;
  private final Activator activator;
  private final RangeRouter ranges;
  private final SlotCaller caller;
  private final Broadcast broadcast;
  private final CrossSlotCommands crossSlot;
  private final Supplier<StreakRouter> streaks;
  private final FrameReplays replays;
  private final Topology topology;
  private volatile @Nullable Coordinator coordinator;

  /** Runs a request atomically over all slots of a table. Takes over the request, and never blocks. */
  public interface Coordinator {
    void submit(Table table, Request request, int protocol, ReplySink sink);
  }

  /**
   * @param self this node's id
   * @param blocking runs {@link LocalExecutor#executeNow}, which may wait for the disk
   * @param random picks ranges for RANDOMKEY, and session ids; called from any thread
   */
  public Router(int self, Topology topology, LocalExecutor local, Executor blocking, Upstream upstream,
      PeerTimer timer,
      RandomGenerator random, RouterOptions options) {
    this(self, topology, local, blocking, blocking, upstream, timer, random, options);
  }

  /** @param crossing runs commands over several slots, which wait for many answers */
  public Router(int self, Topology topology, LocalExecutor local, Executor blocking, Executor crossing,
      Upstream upstream, PeerTimer timer, RandomGenerator random, RouterOptions options) {
    this(self, topology, local, blocking, crossing, upstream, timer, random, options,
        new Activator(topology, Waker.NONE, upstream, timer, options.timeout()));
  }

  /** @param activator holds the requests of serverless tables that are not active */
  public Router(int self, Topology topology, LocalExecutor local, Executor blocking, Executor crossing,
      Upstream upstream, PeerTimer timer, RandomGenerator random, RouterOptions options,
      Activator activator) {
    this.topology = topology;
    this.activator = activator;
    RequestIds ids = new RequestIds(topology, random, stats);
    LargeRequests large = new LargeRequests(self, topology, activator, timer);
    slots = new SlotRouter(self, topology, local, blocking, upstream, timer, options, stats,
        this::routeSeparated,
        activator, ids, large);
    split = new Split(slots, options.maxValuesBytes());
    replays = new FrameReplays(upstream, ids, slots, options, activator, timer);
    streaks = () -> new StreakRouter(self, upstream, options, stats, replays::send);
    Retries retries = new Retries(topology, timer);
    ranges = new RangeRouter(self, topology, local, upstream, timer, retries, options, stats, activator, ids);
    broadcast = new Broadcast(ranges, random, options);
    caller = new SlotCaller(self, topology, local, upstream, timer, retries, options, stats, activator, ids,
        large);
    crossSlot = new CrossSlotCommands(caller, crossing, random, options);
  }

  /** Set once, before the first request. The coordinator forwards transactions through this router, so it is built later. */
  public void coordinateWith(Coordinator transactions) {
    coordinator = transactions;
  }

  /** Runs a request as a cross-slot transaction, if its table allows that. The session must run it alone. Takes over the request. */
  public void coordinate(Table table, Request request, int protocol, ReplySink sink) {
    Coordinator transactions = coordinator;
    if (table.crossSlot() == CrossSlot.ATOMIC && transactions != null) {
      transactions.submit(table, request, protocol, sink);
    } else {
      refuse(request, sink);
    }
  }

  private static void refuse(Request request, ReplySink sink) {
    request.release();
    sink.reply(RouteErrors.CROSS_SLOT);
  }

  /** Whether a request needs a cross-slot transaction if its keys are in several slots. */
  static boolean isIndivisible(Table table, Request request) {
    Command command = request.command();
    return table.crossSlot() == CrossSlot.ATOMIC && command != null && command != Command.WATCH
        && command.support() != Support.SPLIT;
  }

  /** Routes a request whose keys a split has separated while it waited. */
  private void routeSeparated(Table table, Request request, int protocol, LocalBatch batch, ReplySink sink) {
    if (isIndivisible(table, request)) {
      coordinate(table, request, protocol, sink);
    } else if (sink instanceof KeyedSink) {
      refuse(request, sink);
    } else {
      route(table, request, protocol, batch, sink);
    }
  }

  /** All that say where a request belongs. */
  static List<byte[]> keys(Request request, ReplySink sink) {
    return sink instanceof KeyedSink keyed
        ? keyed.keys().get()
        : Arrays.stream(KeyFinder.keyPositions(request)).mapToObj(request::arg).toList();
  }

  /** A new one, for one thread. */
  public StreakRouter streakRouter() {
    return streaks.get();
  }

  /** Gives a batch of writes that this node runs itself, on a serverless table, the identity for a replay. */
  public ReplayableBatch openBatch(Table table) {
    return replays.open(table);
  }

  public RouterStats stats() {
    return stats;
  }

  /** True for commands that a session must run alone, see the class's head. */
  public static boolean isBarrier(Command command) {
    return command.support() == Support.BROADCAST || command == Command.SYNC;
  }

  /** True for a request that a session must run alone because its keys lie in several slots. */
  public static boolean isOverSeveralSlots(@Nullable Table table, Request request) {
    return table != null && CrossSlotCommands.takes(table, request);
  }

  /**
   * Routes a request that has passed the session's checks: its command is served, its arity right, the table may
   * be used. Takes over the request.
   *
   * @param table as the session looked it up at the beginning of its batch
   * @param batch the session's; takes what is led here and need not wait
   * @param sink not called before this returns for what went into the batch; otherwise perhaps
   */
  public void route(Table table, Request request, int protocol, LocalBatch batch, ReplySink sink) {
    Command command = request.command();
    if (command == null) {
      throw new IllegalArgumentException("an unknown command has no place");
    }
    if (command.onlyKey() > 0) {
      int slot = table.slotOf(request.arg(command.onlyKey()));
      slots.route(table, slot, request, protocol, batch, sink);
      return;
    }
    switch (command.support()) {
      case SERVED -> routeToOneSlot(table, request, protocol, batch, sink);
      case SPLIT -> split.route(table, request, protocol, batch, sink);
      case BROADCAST -> broadcast.route(table, request, protocol, sink);
      case REFUSED -> throw new IllegalArgumentException(command.redisName() + " is not served");
    }
  }

  /**
   * The same for a request that another one carries to the slots of its keys.
   *
   * @param carried stays the caller's
   * @param carrier is taken over
   */
  public void routeCarried(Table table, Request carried, Request carrier, int protocol, LocalBatch batch,
      ReplySink sink) {
    List<byte[]> keys = keys(carried, sink);
    routeByKeys(table, carried, carrier, protocol, batch, new KeyedSink(() -> keys, sink));
  }

  /** The same for a request that is for this slot, whatever its arguments say: a transaction, a watch. */
  public void routeToSlot(Table table, int slot, Request request, int protocol, LocalBatch batch,
      KeyedSink sink) {
    slots.route(table, slot, request, protocol, batch, sink);
  }

  /** Several keys in one slot. Arguments that hold no keys make no sense in any slot: the first one says so. */
  private void routeToOneSlot(Table table, Request request, int protocol, LocalBatch batch, ReplySink sink) {
    if (!CrossSlotCommands.takes(table, request)) {
      routeByKeys(table, request, request, protocol, batch, sink);
      return;
    }
    Coordinator transactions = coordinator;
    // In steps, the member is visible in both sets, and can stay in both after an error.
    if (request.command() == Command.SMOVE && transactions != null
        && topology.config().featureLevel() >= FeatureLevel.SERVERLESS) {
      transactions.submit(table, request, protocol, sink);
    } else {
      routeOverSlots(table, request, protocol, sink);
    }
  }

  /** Waits for a wake first, so that the command does not occupy a thread that other tables need. */
  private void routeOverSlots(Table table, Request request, int protocol, ReplySink sink) {
    if (!Activator.isInactive(table)) {
      crossSlot.route(table, request, protocol, sink);
      return;
    }
    activator.hold(table.id(), failure -> {
      if (failure == null) {
        crossSlot.route(table, request, protocol, sink);
      } else {
        request.release();
        sink.reply(failure);
      }
    });
  }

  /** @param keys whose keys say in which slot the request runs; the same request, or one that it carries */
  private void routeByKeys(Table table, Request keys, Request request, int protocol, LocalBatch batch,
      ReplySink sink) {
    int slot = -1;
    for (int position : KeyFinder.keyPositions(keys)) {
      int own = table.slotOf(keys.arg(position));
      if (slot >= 0 && own != slot) {
        coordinate(table, request, protocol, sink);
        return;
      }
      slot = own;
    }
    slots.route(table, Math.max(slot, 0), request, protocol, batch, sink);
  }

  /**
   * A request for the leaders of all slots, whatever its command says: see {@link LocalExecutor#executeRange}. Takes over the
   * request.
   */
  public void routeToAll(Table table, Request request, int protocol, ReplySink sink) {
    broadcast.route(table, request, protocol, sink);
  }

  /** Sends a request on the heap to the leader of a key's slot, in no order with others. Blocks until the reply. */
  public Reply callLeader(Table table, byte[] key, Request request, int protocol) {
    return callLeader(table, key, request, protocol, 0);
  }

  /** The same for a request on which the leader may work for longer than the request timeout. */
  public Reply callLeader(Table table, byte[] key, Request request, int protocol, long workMs) {
    var calls = caller.begin(table);
    calls.allow(workMs);
    return calls.forward(key, request, protocol);
  }

  /** Like {@link #routeToAll}, but only for the slots from this one to the end of its range. */
  public void routeToRange(Table table, int slot, Request request, ReplySink sink) {
    RangeRouter.Call call = ranges.call(table, request, 2);
    request.release();
    new FirstRange(ranges, call, sink).ask(slot);
  }

  /**
   * Takes a request back that was given to a {@link LocalBatch} or {@link LocalExecutor} and not executed because
   * its slots are not led here. To be called with no lock of a slot held.
   */
  public void refusedHere(int table, int slot, Request request, int protocol, ReplySink sink) {
    if (sink instanceof Refusable own) {
      own.refusedHere(request);
    } else {
      slots.refusedHere(table, slot, request, protocol, sink);
    }
  }
}
