package io.pika.node.gateway.readrouting;

import io.pika.core.model.ReadConsistency;
import io.pika.core.model.Table;
import io.pika.node.log.position.Position;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs a connection's replica reads, one {@link ReadRound} at a time. The connection bounds their number, and runs no other command until
 * they are answered. Confined to its event loop.
 */
public final class ReadPipeline {
  private static final int MAX_ROUND_READS = 256;
  private static final int MAX_FLOORS = 1024;

  /** The table and the connection's options when a read was dispatched. */
  public record Context(Table table, ReadConsistency consistency, int protocol) {}

  /** Takes the reads that no replica has answered. */
  public interface Fallback {
    /** Runs them on their leaders, in order. Calls {@code done} on the event loop when all are answered. */
    void run(List<PendingRead> reads, Runnable done);
  }

  private final ReplicaRouter router;
  private final Executor loop;
  private final Fallback fallback;
  private final Deque<PendingRead> queued = new ArrayDeque<>();
  /** By slot: a committed position that covers all that the connection has written and read there. Absent: unknown. */
  private final Map<Integer, Position> floors = new HashMap<>();
  private @Nullable Context context;
  private boolean floorsOutdated;
  private boolean sawWrites;
  private boolean running;

  public ReadPipeline(ReplicaRouter router, Executor loop, Fallback fallback) {
    this.router = router;
    this.loop = loop;
    this.fallback = fallback;
  }

  /** The connection has run a command elsewhere, at an unknown position. */
  public void usedLeader() {
    floorsOutdated = true;
  }

  @SuppressWarnings("ReferenceEquality") // Any change of the table gives a new object.
  public void add(Context current, PendingRead read) {
    floorsOutdated |= context == null || context.table != current.table;
    context = current;
    queued.add(read);
    if (!running) {
      running = true;
      // The rest of this socket read joins the round.
      loop.execute(this::nextRound);
    }
  }

  private void nextRound() {
    if (queued.isEmpty()) {
      running = false;
      return;
    }
    if (floorsOutdated || floors.size() > MAX_FLOORS) {
      floors.clear();
      floorsOutdated = false;
      sawWrites = true;
    }
    List<PendingRead> reads = new ArrayList<>(Math.min(queued.size(), MAX_ROUND_READS));
    while (!queued.isEmpty() && reads.size() < MAX_ROUND_READS) {
      reads.add(queued.remove());
    }
    Context current = Objects.requireNonNull(context);
    new ReadRound(router, loop, current, floors, reads, this::ended)
        .start(sawWrites || !current.table.isServerless()
            ? ReadRound.Order.BARRIER_FIRST
            : ReadRound.Order.PARALLEL);
  }

  private void ended(ReadRound round) {
    sawWrites = round.sawWrites();
    List<PendingRead> unanswered = round.unanswered();
    if (unanswered.isEmpty()) {
      nextRound();
    } else {
      router.metrics.fallbacks.add(unanswered.size());
      usedLeader();
      fallback.run(unanswered, this::nextRound);
    }
  }
}
