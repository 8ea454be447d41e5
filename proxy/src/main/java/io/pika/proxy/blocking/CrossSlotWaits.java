package io.pika.proxy.blocking;

import io.netty.buffer.Unpooled;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.proxy.activation.IdleWaits;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.ReplyReader;
import io.pika.proxy.routing.ReplySink;
import io.pika.proxy.routing.RouteErrors;
import io.pika.proxy.routing.Router;
import io.pika.proxy.routing.Waits;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Blocks commands whose keys are in several slots, on their session node.
 *
 * <p>A leader cannot serve such a command by itself: two leaders could each take an element for it. So leaders only hold probes, which take
 * nothing. When one fires, the command runs once as a cross-slot transaction, and waits again if it finds nothing. Probes are level-triggered,
 * so a write between the transaction and the next probe is not missed.
 *
 * <p>Equal commands on a key share a FIFO queue and one probe, so an element wakes one client per node. A command starts no transaction before a
 * key is ready, so idle clients take no locks and let a serverless table suspend.
 *
 * <p>Any thread may call. All state is confined to one executor.
 */
public final class CrossSlotWaits {
  private static final Logger LOG = LoggerFactory.getLogger(CrossSlotWaits.class);
  private static final int RESP2 = 2;
  private static final int MAX_KEYS = 1024;
  /** Their transactions need the same locks, so more would only queue at the coordinator. */
  private static final int MAX_READERS_AT_ONCE = 16;
  /** Of all waiting commands. One table may use half. */
  private static final long MAX_BYTES = 64L << 20;
  private static final Reply.Err TOO_MANY_KEYS = Reply
      .error("ERR a command can block on at most " + MAX_KEYS + " keys of different slots");
  private static final Reply.Err FULL = Reply
      .error("TRYAGAIN too many requests are blocked on several slots at this node");

  private final Topology topology;
  private final Leaders leaders;
  private final Router.Coordinator coordinator;
  private final Executor loop;
  private final Map<QueueId, KeyQueue> queues = new HashMap<>();
  private final Map<Integer, Long> bytesByTable = new HashMap<>();
  private long totalBytes;

  /** Brings a blocking command on one key to its leader, as {@link Waits} does. */
  public interface Leaders {
    Waits.Handle begin(Table table, Request request, int protocol, Waits.Mode mode, ReplySink sink);
  }

  private record QueueId(int table, Bytes fingerprint) {}

  /** The executor must run its tasks one at a time and in order, and never within the call that submits them. */
  public CrossSlotWaits(Topology topology, Leaders leaders, Router.Coordinator coordinator, Executor loop) {
    this.topology = topology;
    this.leaders = leaders;
    this.coordinator = coordinator;
    this.loop = loop;
  }

  /** Borrows the request. The sink is called once, on the executor. */
  public Waits.Handle begin(Table table, Request request, int protocol, ReplySink sink) {
    Waiter waiter = new Waiter(table, new Sources(request), protocol, sink);
    later(waiter::start);
    return waiter;
  }

  private void later(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException stopping) {
      LOG.debug("Dropping a blocked request: the node is stopping");
    }
  }

  private Waits.Handle ask(Table table, Request request, Waits.Mode mode, ReplySink then) {
    return leaders.begin(table, request, RESP2, mode,
        reply -> later(() -> then.reply(ReplyReader.open(reply))));
  }

  private void account(int table, long bytes) {
    totalBytes += bytes;
    bytesByTable.merge(table, bytes, (before, added) -> before + added == 0 ? null : before + added);
  }

  /** The commands that wait for the same condition on one key. */
  private final class KeyQueue {
    private final QueueId id;
    private final Table table;
    private final Request request;
    private final Set<Waiter> waiters = new LinkedHashSet<>();
    private Waits.@Nullable Handle probe;
    /** The waiter that the last probe woke, until its transaction ends. Another probe would report the same element. */
    private @Nullable Waiter woken;

    KeyQueue(QueueId id, Table table, Request request) {
      this.id = id;
      this.table = table;
      this.request = request;
    }

    /** A waiter has joined, has left, or is back from a transaction. */
    void changed(Waiter waiter) {
      if (woken == waiter) {
        woken = null;
      }
      if (waiters.isEmpty()) {
        queues.remove(id);
        if (probe != null) {
          probe.cancel();
        }
      } else if (probe == null && woken == null && waiters.stream().anyMatch(Waiter::isBlocked)) {
        probe = ask(table, request, Waits.Mode.PROBE, this::fired);
      }
    }

    private void fired(Reply reply) {
      Stream<Waiter> blocked = waiters.stream().filter(Waiter::isBlocked);
      if (reply instanceof Reply.Err) {
        blocked.toList().forEach(waiter -> waiter.finish(reply));
      } else {
        reply.release();
        // XREAD takes nothing, so one entry serves all readers.
        for (Waiter waiter : blocked.limit(request.command() == Command.XREAD ? MAX_READERS_AT_ONCE : 1)
            .toList()) {
          woken = waiter;
          waiter.attempt();
        }
      }
      probe = null;
    }
  }

  private enum State {
    CHECKING, BLOCKED, IN_TRANSACTION, DONE
  }

  private final class Waiter implements Waits.Handle {
    private final Table table;
    private final Sources sources;
    private final int protocol;
    private final ReplySink sink;
    private final long bytes;
    /** The unanswered ones, by source. */
    private final Map<Integer, Waits.Handle> checks = new HashMap<>();
    /** By source, because Redis reports the error of the first key. */
    private final NavigableMap<Integer, Reply.Err> errors = new TreeMap<>();
    private final Set<KeyQueue> joined = new LinkedHashSet<>();
    private State state = State.CHECKING;
    private boolean foundReady;
    /** It must not block again. */
    private boolean ending;
    /** Nor may it start a transaction. */
    private boolean cancelled;

    Waiter(Table table, Sources sources, int protocol, ReplySink sink) {
      this.table = table;
      this.sources = sources;
      this.protocol = protocol;
      this.sink = sink;
      this.bytes = sources.bytes();
    }

    boolean isBlocked() { return state == State.BLOCKED; }

    void start() {
      account(table.id(), bytes);
      Table now = topology.table(table.id());
      if (now == null || now.crossSlot() != CrossSlot.ATOMIC) {
        finish(now == null ? RouteErrors.DROPPED : RouteErrors.CROSS_SLOT);
      } else if (sources.count() > MAX_KEYS) {
        finish(TOO_MANY_KEYS);
      } else if (totalBytes > MAX_BYTES || bytesByTable.getOrDefault(table.id(), 0L) > MAX_BYTES / 2) {
        finish(FULL);
      } else if (sources.count() == 0) {
        attempt();
      } else {
        // A shared probe may be older than this command, and says nothing about its errors or about the meaning of "$".
        IntStream.range(0, sources.count()).forEach(source -> checks.put(source,
            ask(table, sources.narrow(source), Waits.Mode.CHECK, reply -> checked(source, reply))));
      }
    }

    private void checked(int source, Reply reply) {
      checks.remove(source);
      switch (reply) {
        case Reply.Err error -> errors.put(source, error);
        case Reply.Bulk(byte[] resolved) -> resolve(source, resolved);
        default -> foundReady |= !ReplyReader.isNothing(reply);
      }
      reply.release();
      if (!checks.isEmpty()) {
        return;
      }
      if (!errors.isEmpty()) {
        finish(errors.firstEntry().getValue());
      } else if (foundReady && !cancelled) {
        attempt();
      } else {
        block();
      }
    }

    private void resolve(int source, byte[] resolved) {
      try {
        sources.resolve(source, Waits.parse(Unpooled.wrappedBuffer(resolved)));
      } catch (RuntimeException malformed) {
        errors.put(source, ReplyReader.NONSENSE);
      }
    }

    void attempt() {
      state = State.IN_TRANSACTION;
      Table now = Objects.requireNonNullElse(topology.table(table.id()), table);
      coordinator.submit(now, sources.request(), protocol, reply -> later(() -> {
        if (ReplyReader.isNothing(reply)) {
          reply.release();
          block();
        } else {
          finish(reply);
        }
      }));
    }

    private void block() {
      if (ending) {
        finish(Reply.NULL_ARRAY);
        return;
      }
      state = State.BLOCKED;
      if (joined.isEmpty()) {
        IntStream.range(0, sources.count()).mapToObj(sources::narrow).forEach(this::join);
      }
      joined.forEach(queue -> queue.changed(this));
    }

    private void join(Request narrowed) {
      KeyQueue queue = queues.computeIfAbsent(new QueueId(table.id(), IdleWaits.fingerprint(narrowed)),
          id -> new KeyQueue(id, table, narrowed));
      queue.waiters.add(this);
      joined.add(queue);
    }

    void finish(Reply reply) {
      state = State.DONE;
      account(table.id(), -bytes);
      for (KeyQueue queue : joined) {
        queue.waiters.remove(this);
        queue.changed(this);
      }
      sink.reply(reply);
    }

    @Override
    public void cancel() {
      later(() -> {
        cancelled = true;
        end(Waits.Handle::cancel);
      });
    }

    @Override
    public void expire() {
      later(() -> end(Waits.Handle::expire));
    }

    /** A running transaction may have taken an element, so its reply is awaited. */
    private void end(Consumer<Waits.Handle> how) {
      ending = true;
      checks.values().forEach(how);
      if (isBlocked()) {
        finish(Reply.NULL_ARRAY);
      }
    }
  }
}
