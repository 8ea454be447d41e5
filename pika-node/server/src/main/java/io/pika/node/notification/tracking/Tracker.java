package io.pika.node.notification.tracking;

import io.pika.core.bytes.Bytes;
import io.pika.proxy.protocol.Flag;
import io.pika.proxy.protocol.KeyAccess;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * One client's tracked keys and unsent invalidations. A key is tracked before its read is routed, and its invalidation is held until that
 * read is answered; otherwise the client would cache a stale reply for ever. Requests are numbered from 1, in the connection's order.
 * The public methods are for the connection's event loop.
 */
public final class Tracker {
  private static final int KEY_OVERHEAD_BYTES = 320;
  /** Unsent invalidations beyond this become one flush. */
  private static final int MAX_UNSENT_BYTES = 4 << 20;
  private static final long NEVER = Long.MAX_VALUE;

  private final Tracking tracking;
  private final TrackedTable table;
  private final Runnable wakeUp;
  /** The last request that read each key, least recently read first. */
  private final SequencedMap<Bytes, Long> keys = new LinkedHashMap<>();
  /** By the request whose reply must leave first. Each key has the number of its change. */
  private final NavigableMap<Long, Map<Bytes, Long>> unsent = new TreeMap<>();
  private final OwnWrites ownWrites = new OwnWrites();
  private TrackingOptions options;
  private long keyBytes;
  private long unsentBytes;
  private long changes;
  private long lastRead;
  private long lastNonBlockingRead;
  private boolean mayHaveCache = true;
  private boolean flushNow;
  /** A flush is repeated after this request, which was in flight. */
  private long flushAfter = NEVER;

  Tracker(Tracking tracking, TrackedTable table, TrackingOptions options, Runnable wakeUp) {
    this.tracking = tracking;
    this.table = table;
    this.options = options;
    this.wakeUp = wakeUp;
  }

  public int table() {
    return table.id;
  }

  /** Starts receiving changes, or continues with other options. */
  public void start(TrackingOptions applied) {
    synchronized (table) {
      options = applied;
      table.add(this, applied);
    }
  }

  public void read(long number, Request request) {
    synchronized (table) {
      mayHaveCache = true;
      lastRead = number;
      if (!Objects.requireNonNull(request.command()).has(Flag.BLOCKING)) {
        lastNonBlockingRead = number;
      }
      if (!options.has(TrackingOptions.Option.BCAST)) {
        for (int position : KeyFinder.keyPositions(request)) {
          track(Bytes.of(request.arg(position)), number);
        }
      }
    }
  }

  private void track(Bytes key, long number) {
    mayHaveCache = true;
    if (keys.putLast(key, number) == null) {
      table.index(key, this);
      account(size(key));
    }
    while (!keys.isEmpty() && tracking.isOverBudget(keyBytes)) {
      invalidate(keys.firstEntry().getKey());
    }
  }

  /** Invalidates the client's own copy with the reply, so that it reads its writes without waiting for the feed. */
  public void write(long number, Request request) {
    synchronized (table) {
      for (Bytes key : writtenKeys(request)) {
        if (keys.replace(key, number) != null) {
          invalidate(key);
        }
      }
    }
  }

  /** For NOLOOP: a write that has a reply of its own, which {@link #answered} will get. */
  public void suppress(long number, Request request) {
    synchronized (table) {
      ownWrites.sent(number, request, writtenKeys(request));
      // The client may cache what it writes when the reply arrives, so the write is ordered like a read.
      lastRead = number;
      lastNonBlockingRead = number;
      writtenKeys(request).forEach(key -> keys.replace(key, number));
    }
  }

  private static Set<Bytes> writtenKeys(Request request) {
    return KeyFinder.keys(request).stream()
        .filter(key -> key.access() != KeyAccess.RO && key.access() != KeyAccess.RO_ACCESS)
        .map(key -> Bytes.of(request.arg(key.position()))).collect(Collectors.toSet());
  }

  public void answered(long number, Reply reply) {
    synchronized (table) {
      ownWrites.answered(number, reply, this::invalidate);
    }
  }

  void changed(Bytes key) {
    if (!ownWrites.cancels(key)) {
      invalidate(key);
    }
  }

  private void invalidate(Bytes key) {
    Long read = keys.remove(key);
    if (read != null) {
      table.unindex(key, this);
      account(-size(key));
    } else if (!options.broadcasts(key)) {
      return;
    }
    if (unsent.computeIfAbsent(read == null ? lastNonBlockingRead : read, _ -> new HashMap<>())
        .putIfAbsent(key, ++changes) == null) {
      unsentBytes += size(key);
    }
    if (unsentBytes > MAX_UNSENT_BYTES) {
      flush();
    }
    wakeUp.run();
  }

  /** Tells the client to drop its whole cache. */
  public void flush() {
    synchronized (table) {
      clear();
      if (mayHaveCache || options.has(TrackingOptions.Option.BCAST)) {
        mayHaveCache = false;
        flushNow = true;
        flushAfter = lastRead;
        wakeUp.run();
      }
    }
  }

  /** The invalidations that may follow the reply to this request: arrays of keys, or nil for a flush. */
  public List<Reply> take(long answered) {
    List<Reply> due = new ArrayList<>();
    synchronized (table) {
      if (flushNow || flushAfter <= answered) {
        flushNow = false;
        flushAfter = flushAfter <= answered ? NEVER : flushAfter;
        tracking.flushes.increment();
        due.add(Reply.NIL);
      }
      if (!unsent.isEmpty() && unsent.firstKey() <= answered) {
        List<Reply.Bulk> names = takeKeys(answered);
        tracking.invalidations.add(names.size());
        if (options.has(TrackingOptions.Option.BCAST)) {
          due.add(Reply.array(names));
        } else {
          names.forEach(name -> due.add(Reply.array(name)));
        }
      }
    }
    return due;
  }

  /** In the order of their changes, as Redis sends them, whichever requests they waited for. */
  private List<Reply.Bulk> takeKeys(long answered) {
    Map<Long, Map<Bytes, Long>> released = unsent.headMap(answered, true);
    List<Bytes> changed = released.values().stream().flatMap(batch -> batch.entrySet().stream())
        .sorted(Map.Entry.comparingByValue()).map(Map.Entry::getKey).toList();
    released.clear();
    unsentBytes -= changed.stream().mapToLong(Tracker::size).sum();
    return changed.stream().map(key -> Reply.bulk(key.array())).toList();
  }

  /** Call once. */
  public void close() {
    synchronized (table) {
      clear();
      table.remove(this);
    }
    tracking.release(table.id);
  }

  private void clear() {
    keys.keySet().forEach(key -> table.unindex(key, this));
    keys.clear();
    account(-keyBytes);
    unsent.clear();
    unsentBytes = 0;
    ownWrites.clear();
  }

  private void account(long bytes) {
    keyBytes += bytes;
    tracking.keyBytes.addAndGet(bytes);
  }

  private static long size(Bytes key) {
    return (long) key.size() + KEY_OVERHEAD_BYTES;
  }
}
