package io.pika.node.server.stats;

import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.node.gateway.KeyCountProbe;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.routing.ReplyReader;
import io.pika.proxy.routing.ReplySink;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * A table's keyspace figures over all nodes, for INFO. Clients send INFO when they connect, so the leaders are asked at a bounded rate, and
 * the last known figures stand in for an answer that is late. Any thread.
 */
public final class KeyCounts {
  private static final long WINDOW_MS = 2_000;
  private static final int PROBES_PER_WINDOW = 10;
  private static final long TIMEOUT_MS = 500;
  /** Beyond this many expiring keys, their count is refreshed in the background. */
  private static final long CHEAP_KEYS = 10_000;
  /** Sets the pause between those refreshes: 50 seconds per million keys. */
  private static final long KEYS_PER_PAUSE_MS = 20;

  public record Figures(long keys, long expiring, long averageTtlMs, long hits, long misses, long expired,
      long evicted) {
    public static final Figures NONE = new Figures(0, 0, 0, 0, 0, 0, 0);

    /** The counters of two databases together, without their keys. */
    public Figures plusCounters(Figures other) {
      return new Figures(0, 0, 0, hits + other.hits, misses + other.misses, expired + other.expired,
          evicted + other.evicted);
    }
  }

  /** Asks the leaders of a table and sums their answers. */
  public interface Counting {
    void count(Table table, KeyCountProbe probe, ReplySink sink);
  }

  private record Known(Cached counters, Cached expiring) {
    Figures figures(long keys) {
      long[] counts = counters.values;
      long[] ttls = expiring.values;
      return new Figures(keys, Math.min(keys, ttls[0]), (long) (1000.0 * ttls[1] / Math.max(1, ttls[0])),
          counts[1], counts[2], counts[3], counts[4]);
    }
  }

  private final Counting counting;
  private final PeerTimer timer;
  private final Map<Integer, Known> tables = new ConcurrentHashMap<>();

  public KeyCounts(Counting counting, PeerTimer timer) {
    this.counting = counting;
    this.timer = timer;
  }

  /** Calls back once, on any thread. */
  public void get(Table table, Consumer<Figures> then) {
    Known known = tables.computeIfAbsent(table.id(),
        _ -> new Known(new Cached(KeyCountProbe.COUNTERS), new Cached(KeyCountProbe.EXPIRING)));
    Serverless serverless = table.serverless();
    if (serverless != null && Activator.isInactive(table)) {
      then.accept(known.figures(serverless.activation().keys()));
      return;
    }
    CompletableFuture<?> ready = known.counters.refresh(table, 0);
    long expiring = Math.min(known.expiring.values[0], known.counters.values[0]);
    if (expiring <= CHEAP_KEYS) {
      ready = CompletableFuture.allOf(ready, known.expiring.refresh(table, 0));
    } else {
      var _ = known.expiring.refresh(table, expiring / KEYS_PER_PAUSE_MS);
    }
    var _ = ready.thenRun(() -> then.accept(known.figures(known.counters.values[0])));
  }

  /** Resets the counters at the leaders that answer in time. */
  public void reset(Table table, Runnable then) {
    forget(table.id());
    if (Activator.isInactive(table)) {
      then.run();
    } else {
      var _ = new Cached(KeyCountProbe.RESET).refresh(table, 0).thenRun(then);
    }
  }

  /** The last known figures with a current key count, without asking anybody. */
  public Figures last(int table, long keys) {
    Known known = tables.get(table);
    return known == null ? new Figures(keys, 0, 0, 0, 0, 0, 0) : known.figures(keys);
  }

  public void forget(int table) {
    tables.remove(table);
  }

  /** The last answer to one probe, of which at most one is in flight. */
  private final class Cached {
    private final KeyCountProbe probe;
    private volatile long[] values = new long[5];
    private CompletableFuture<Boolean> latest = CompletableFuture.completedFuture(true);
    private boolean inFlight;
    private long answeredAtMs = timer.nowMs();
    private long window;
    private int probesInWindow;

    Cached(KeyCountProbe probe) {
      this.probe = probe;
    }

    /** Completes on the answer or the timeout. */
    CompletableFuture<Boolean> refresh(Table table, long pauseMs) {
      CompletableFuture<Boolean> answered = new CompletableFuture<>();
      synchronized (this) {
        long nowMs = timer.nowMs();
        probesInWindow = nowMs / WINDOW_MS == window ? probesInWindow : 0;
        window = nowMs / WINDOW_MS;
        if (inFlight || probesInWindow == PROBES_PER_WINDOW || nowMs - answeredAtMs < pauseMs) {
          return latest;
        }
        probesInWindow++;
        inFlight = true;
        latest = answered;
      }
      timer.after(TIMEOUT_MS, () -> answered.complete(false));
      counting.count(table, probe, reply -> {
        accept(reply);
        answered.complete(true);
      });
      return answered;
    }

    private synchronized void accept(Reply reply) {
      inFlight = false;
      answeredAtMs = timer.nowMs();
      if (!(reply instanceof Reply.Array(List<Reply> items))) {
        reply.release();
        return;
      }
      long[] next = values.clone();
      for (int i = 0; i < items.size(); i++) {
        Reply item = ReplyReader.open(items.get(i));
        if (i < next.length && item instanceof Reply.Int(long value)) {
          next[i] = value;
        }
        item.release();
      }
      values = next;
    }
  }
}
