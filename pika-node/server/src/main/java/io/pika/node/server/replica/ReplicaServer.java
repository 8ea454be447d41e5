package io.pika.node.server.replica;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.node.engine.executor.ReplicaBatch;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.gateway.readrouting.LocalReplica;
import io.pika.node.gateway.readrouting.ReadFrames;
import io.pika.node.gateway.readrouting.ReplicaCommands;
import io.pika.node.gateway.readrouting.ReplicaRouter;
import io.pika.node.idle.TableActivity;
import io.pika.node.log.position.Position;
import io.pika.node.server.local.SlotJobs;
import io.pika.node.server.spi.ReplicaFreshness;
import io.pika.node.server.spi.ServerParts;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves batches of reads from the slots that this node follows, for peers and for its own clients. Thread-safe. */
public final class ReplicaServer implements LocalReplica, ReplicaFreshness, MeterBinder {
  static final PeerOutcome UNAVAILABLE = new PeerOutcome.Refused(PeerStatus.NOT_LEADER, 0);

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaServer.class);
  /** How long a batch waits for its minimum positions. */
  private static final long CATCH_UP_MS = 200;
  /** Batches that wait for remote data. */
  private static final int MAX_FETCHING = 1024;

  private final ServerParts parts;
  private final SlotJobs jobs;
  private final TableActivity activity;
  private final List<ReplicaFreshness> sources = new CopyOnWriteArrayList<>();
  private final Semaphore fetching = new Semaphore(MAX_FETCHING);
  private final LongAdder served = new LongAdder();
  private final ReplicaRouter router;

  public ReplicaServer(ServerParts parts, SlotJobs jobs, TableActivity activity) {
    this.parts = parts;
    this.jobs = jobs;
    this.activity = activity;
    this.router = new ReplicaRouter(parts.self(), parts.topology(), parts.upstream(), parts.timer(), this,
        ThreadLocalRandom::current);
  }

  /** For this node's own clients. */
  public ReplicaRouter router() {
    return router;
  }

  /** Adds barriers and replica reads to what a service answers. */
  public PeerService around(PeerService others) {
    return (node, loop, room) -> new ReplicaSession(this, others.connected(node, loop, room), loop, room);
  }

  /** Serves the slots that the source reports as fresh. */
  public void add(ReplicaFreshness source) {
    sources.add(source);
  }

  @Override
  public boolean isFresh(int table, int slot, SlotRange range) {
    for (ReplicaFreshness source : sources) {
      if (source.isFresh(table, slot, range)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean follows(Table table, int slot) {
    SlotRange range = table.range(slot);
    return range.leader() != parts.self() && (table.isServerless() || range.replicas().contains(parts.self()))
        && isFresh(table.id(), slot, range);
  }

  void barrier(PeerRequest request, int[] slots, Executor loop, Upstream.Callback callback) {
    parts.engine().executor().ifPresentOrElse(
        executor -> new LeaderBarrier(executor, request, slots, loop, callback).run(),
        () -> callback.done(UNAVAILABLE));
  }

  @Override
  public void read(int table, int protocol, ReadFrames.Reads batch, Executor loop,
      Upstream.Callback callback) {
    List<ReplicaBatch.Read> reads = new ArrayList<>(batch.reads().size());
    for (ReadFrames.Read read : batch.reads()) {
      if (!ReplicaCommands.allows(read.request())
          || !(jobs.find(read.request()) instanceof KeyHandler handler)) {
        break;
      }
      reads.add(new ReplicaBatch.Read(read.slot(), read.minimum(), read.request(), handler));
    }
    Call call = new Call(table, batch.partitionVersion(), protocol, loop, callback);
    parts.engine().executor().ifPresentOrElse(
        executor -> call.run(new ReplicaBatch(executor, table, reads, call)),
        () -> callback.done(UNAVAILABLE));
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    router.metrics().bindTo(registry);
    FunctionCounter.builder("pika.replica.reads.served", served, LongAdder::doubleValue)
        .description("Reads that this node ran as a reader or follower, except those of READONLY")
        .register(registry);
  }

  /** One batch. It runs on the event loop until it misses the cache, and then on a virtual thread. */
  private final class Call implements ReplicaBatch.Owner {
    private final int table;
    private final int partitionVersion;
    private final int protocol;
    private final Executor loop;
    private final Upstream.Callback callback;
    private final ByteBuf answer = Unpooled.buffer();
    /** Set while it waits for a record. Confined to the loop, like the next field. */
    private @Nullable ReplicaBatch waiting;
    private boolean timerSet;
    private volatile boolean ended;

    Call(int table, int partitionVersion, int protocol, Executor loop, Upstream.Callback callback) {
      this.table = table;
      this.partitionVersion = partitionVersion;
      this.protocol = protocol;
      this.loop = loop;
      this.callback = callback;
    }

    void run(ReplicaBatch batch) {
      waiting = null;
      ReplicaBatch.Status status = guarded(batch::run);
      if (status == ReplicaBatch.Status.BEHIND) {
        await(batch);
      } else if (status == ReplicaBatch.Status.MISSED && fetching.tryAcquire()) {
        Thread.ofVirtual().name("replica-fetch").start(() -> fetch(batch));
      } else {
        end(status);
      }
    }

    private void await(ReplicaBatch batch) {
      waiting = batch;
      if (!timerSet) {
        timerSet = true;
        parts.timer().after(CATCH_UP_MS, () -> ifWaiting(_ -> {
          waiting = null;
          end(ReplicaBatch.Status.BEHIND);
        }));
      }
    }

    @Override
    public void advanced() {
      ifWaiting(this::run);
    }

    private void ifWaiting(Consumer<ReplicaBatch> action) {
      if (!ended) {
        loop.execute(() -> Optional.ofNullable(waiting).ifPresent(action));
      }
    }

    /** Stops in time for the gateway to use the replies so far. */
    private void fetch(ReplicaBatch batch) {
      long deadlineMs = parts.timer().nowMs() + ReplicaRouter.TIMEOUT_MS / 2;
      ReplicaBatch.Status status = guarded(() -> batch.runFetching(() -> parts.timer().nowMs() < deadlineMs));
      fetching.release();
      end(status);
    }

    private static ReplicaBatch.Status guarded(Supplier<ReplicaBatch.Status> step) {
      try {
        return step.get();
      } catch (RuntimeException | StackOverflowError | OutOfMemoryError bug) {
        LOG.error("a replica read failed", bug);
        return ReplicaBatch.Status.UNAVAILABLE;
      }
    }

    private void end(ReplicaBatch.Status status) {
      ended = true;
      callback.done(switch (status) {
        case ENDED, MISSED -> new PeerOutcome.Answered(answer);
        case BEHIND, UNAVAILABLE -> UNAVAILABLE;
      });
    }

    @Override
    public boolean follows(int slot) {
      Table known = parts.topology().table(table);
      return known != null && known.partitionVersion() == partitionVersion && slot < known.slots()
          && ReplicaServer.this.follows(known, slot);
    }

    @Override
    public void answered(Position position, Reply reply) {
      served.increment();
      activity.touch(table);
      ReadFrames.writeResult(position, reply, protocol, answer);
    }
  }
}
