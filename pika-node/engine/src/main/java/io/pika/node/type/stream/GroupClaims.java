package io.pika.node.type.stream;

import io.pika.core.model.FeatureLevel;
import io.pika.node.store.api.ElementWalk;
import io.pika.proxy.protocol.RefusalException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** Moves a group's pending entries between consumers: XCLAIM, XAUTOCLAIM, XNACK and XREADGROUP CLAIM. Each change writes the group. */
public final class GroupClaims {
  /** {@link #claimableAtMs} of a group without an entry to claim. */
  public static final long NEVER = Long.MAX_VALUE;
  /** XAUTOCLAIM looks at so many times more entries than it takes. */
  private static final int ATTEMPTS = 10;

  private final OpenStream stream;
  private final OpenGroup group;

  /** Takes the entries that XREADGROUP CLAIM delivers. */
  public interface Receiver {
    /**
     * Returns whether there is room for another.
     *
     * @param deliveries before this one
     */
    boolean accept(StreamEntry entry, long idleMs, long deliveries);
  }

  GroupClaims(OpenStream stream, OpenGroup group) {
    this.stream = stream;
    this.group = group;
  }

  /** Refuses what would store a {@link DeliveryIndex} that older nodes cannot read. */
  public static void requireIndexLevel(int featureLevel) {
    if (featureLevel < FeatureLevel.LARGE_TABLES) {
      throw new RefusalException("ERR XNACK and XREADGROUP CLAIM need"
          + " feature level 4; upgrade all nodes and run 'pika upgrade finalize'");
    }
  }

  /** Takes entries over for a consumer. What is pending and not in the stream any more is forgotten. */
  public void claim(byte[] consumer, List<StreamId> ids, StreamClaim claim, Consumer<StreamEntry> each) {
    group.advanceTo(claim.lastId());
    noteClaim(consumer);
    for (StreamId id : ids) {
      StreamEntry entry = stream.entry(id);
      Pending before = group.pending(id);
      if (entry == null && claim.keepRef()) {
        entry = new StreamEntry(id, null);
      }
      if (entry == null) {
        if (before != null) {
          group.forget(id, before);
        }
      } else if (before == null ? claim.force() : mayTake(before, claim.minIdleMs())) {
        long deliveries = claim.deliveries(before == null ? 1 : before.deliveries());
        group.assign(id,
            new Pending(group.seen(consumer).number, claim.deliveredMs(stream.nowMs()), deliveries),
            before);
        each.accept(entry);
      }
    }
    group.save();
    group.wakeClaimers();
  }

  /**
   * Takes idle entries over for a consumer, from an id on.
   *
   * @param forgotten what was pending and is not in the stream any more
   * @return from where to go on; 0-0: that was the end
   */
  public StreamId claimIdle(byte[] consumer, AutoClaim claim, Consumer<StreamEntry> each,
      Consumer<StreamId> forgotten) {
    noteClaim(consumer);
    StreamId rest = StreamId.ZERO;
    try (ElementWalk walk = group.walkPending(claim.from())) {
      long left = claim.count();
      long attempts = claim.count() * ATTEMPTS;
      while (walk.next()) {
        StreamId id = StreamNames.idOf(walk.name());
        if (left == 0 || attempts == 0) {
          rest = id;
          break;
        }
        attempts--;
        left -= claimIdle(id, Pending.decode(walk.value()), consumer, claim, each, forgotten) ? 1 : 0;
      }
    }
    group.save();
    return rest;
  }

  /** Whether the entry counts as one of the reply. */
  private boolean claimIdle(StreamId id, Pending before, byte[] consumer, AutoClaim claim,
      Consumer<StreamEntry> each, Consumer<StreamId> forgotten) {
    StreamEntry entry = stream.entry(id);
    if (entry == null) {
      group.forget(id, before);
      forgotten.accept(id);
      return true;
    }
    if (!mayTake(before, claim.minIdleMs())) {
      return false;
    }
    long deliveries = claim.justId() ? before.deliveries() : Pending.incremented(before.deliveries());
    group.assign(id, new Pending(group.seen(consumer).number, stream.nowMs(), deliveries), before);
    each.accept(entry);
    return true;
  }

  /** Redis 7.0 makes a consumer only when it gets an entry. */
  private void noteClaim(byte[] consumer) {
    if (stream.rules() == StreamRules.REDIS_7_4) {
      group.seen(consumer);
    }
  }

  private boolean mayTake(Pending entry, long minIdleMs) {
    return entry.isReleased() || entry.isIdle(minIdleMs, stream.nowMs());
  }

  /** Takes entries from their consumers, and leaves them pending for whoever claims next. Returns how many. */
  public long release(List<StreamId> ids, Release how) {
    requireIndexLevel(stream.featureLevel());
    long released = 0;
    for (StreamId id : ids) {
      Pending before = group.pending(id);
      if (before != null || (how.force() && stream.has(id))) {
        group.startIndex();
        group.assign(id, Pending.released(how.deliveries(before == null ? 0 : before.deliveries())), before);
        released++;
      }
    }
    if (released > 0) {
      group.save();
      group.wakeClaimers();
    }
    return released;
  }

  /**
   * Delivers released entries, and then those that have been idle for longest. Entries that are no longer in the stream stay pending.
   *
   * @param count at most; 0: all
   */
  public void claimOldest(byte[] consumer, long minIdleMs, long count, Receiver receiver) {
    requireIndexLevel(stream.featureLevel());
    boolean builds = !isIndexed();
    DeliveryIndex index = group.startIndex();
    index.backfill();
    Map<StreamId, Pending> taken = new LinkedHashMap<>();
    index.each(id -> {
      Pending found = indexed(id);
      if (!found.isIdle(minIdleMs, stream.nowMs())) {
        return false;
      }
      StreamEntry entry = stream.entry(id);
      if (entry == null) {
        return true;
      }
      taken.put(id, found);
      return receiver.accept(entry, Math.max(0, stream.nowMs() - found.deliveredMs()), found.deliveries())
          && taken.size() != count;
    });
    taken.forEach(
        (id, before) -> group.assign(id, before.redelivered(group.seen(consumer).number, stream.nowMs()),
            before));
    if (builds || !taken.isEmpty()) {
      group.save();
    }
  }

  /** The Unix time in milliseconds from which {@link #claimOldest} has an entry to deliver or to index, or {@link #NEVER}. Changes nothing. */
  public long claimableAtMs(long minIdleMs) {
    if (!isIndexed()) {
      return stream.nowMs();
    }
    long[] atMs = {NEVER};
    Objects.requireNonNull(group.index()).each(id -> {
      if (!stream.has(id)) {
        return true;
      }
      Pending found = indexed(id);
      atMs[0] = found.isIdle(minIdleMs, stream.nowMs())
          ? stream.nowMs()
          : Math.max(0, found.deliveredMs()) + Math.min(minIdleMs, NEVER - Math.max(0, found.deliveredMs()));
      return false;
    });
    return atMs[0];
  }

  private boolean isIndexed() {
    DeliveryIndex index = group.index();
    return index != null && index.isComplete();
  }

  private Pending indexed(StreamId id) {
    Pending found = group.pending(id);
    if (found == null) {
      throw new IllegalStateException("a delivery index has an entry that is not pending");
    }
    return found;
  }
}
