package io.pika.node.engine.replay;

import io.pika.node.engine.task.Tagged;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.protocol.Reply;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * What a compute node keeps in memory about one gateway session during one epoch. Its size follows the number of requests that the gateway
 * has in flight. Thread-safe.
 */
final class SessionState {
  /** More than a peer connection has in flight. The oldest fence is dropped first. */
  private static final int MAX_FENCES = 1 << 16;

  /** The reply of a command without effects, which its client's next write stores. Compared by identity. */
  static final class Unlogged {
    final Tagged request;
    /** Null if there was no room for it. */
    final @Nullable Reply reply;
    final long bytes;
    private final int slot;

    Unlogged(Tagged request, int slot, @Nullable Reply reply, long bytes) {
      this.request = request;
      this.slot = slot;
      this.reply = reply;
      this.bytes = bytes;
    }
  }

  /** Any slot that the node leads in this epoch. */
  final int slot;
  private final AtomicLong nodeBytes;
  /** By cell and part, oldest first. */
  private final SequencedMap<Long, Unlogged> byCell = new LinkedHashMap<>();
  private final Map<Long, SequencedSet<Unlogged>> byLane = new HashMap<>();
  /** The latest finished attempt of each replayed request. */
  private final SequencedMap<Long, Integer> fences = new LinkedHashMap<>();
  private long acknowledged;
  private long lastUsedMs;

  SessionState(int slot, AtomicLong nodeBytes, long nowMs) {
    this.slot = slot;
    this.nodeBytes = nodeBytes;
    this.lastUsedMs = nowMs;
  }

  synchronized void saw(RequestTag tag, long nowMs) {
    lastUsedMs = nowMs;
    acknowledged = Math.max(acknowledged, tag.acknowledged());
    while (!byCell.isEmpty() && byCell.firstEntry().getValue().request.tag().sequence() < acknowledged) {
      remove(byCell.firstEntry().getValue());
    }
  }

  synchronized long acknowledged() {
    return acknowledged;
  }

  synchronized long lastUsedMs() {
    return lastUsedMs;
  }

  /** Whether a later attempt has overtaken this one. */
  synchronized boolean isFenced(RequestTag tag) {
    return !fences.isEmpty() && fences.getOrDefault(position(tag), 0) > tag.attempt();
  }

  /** Keeps earlier attempts from running. Returns how to undo that. */
  synchronized Runnable fence(RequestTag tag) {
    if (tag.part() > 0) {
      // The first attempt of a frame may stop anywhere, because its replays do the rest. So this is never undone.
      setFence(tag.withPart(0), tag.attempt());
    }
    int before = fences.getOrDefault(position(tag), 0);
    setFence(tag, Math.max(before, tag.attempt()));
    return () -> setFence(tag, before);
  }

  private synchronized void setFence(RequestTag tag, int attempt) {
    fences.put(position(tag), attempt);
    if (fences.size() > MAX_FENCES) {
      fences.pollFirstEntry();
    }
  }

  /** Removes what occupies a request's cell. Storing that later would overwrite the request's own reply. */
  synchronized @Nullable Unlogged vacate(RequestTag tag) {
    Unlogged previous = byCell.get(cell(tag));
    if (previous != null) {
      remove(previous);
    }
    return previous;
  }

  /** Removes and returns the unlogged replies that precede a request of the same client in a slot. */
  synchronized List<Unlogged> takeBefore(Tagged request, int inSlot) {
    SequencedSet<Unlogged> lane = byLane.get(lane(request, inSlot));
    if (lane == null) {
      return List.of();
    }
    List<Unlogged> earlier = lane.stream()
        .filter(each -> position(each.request.tag()) < position(request.tag())).toList();
    earlier.forEach(this::remove);
    return earlier;
  }

  /** Does nothing if the cell is occupied. */
  synchronized void add(Unlogged entry) {
    if (byCell.putIfAbsent(cell(entry.request.tag()), entry) == null) {
      byLane.computeIfAbsent(lane(entry.request, entry.slot), _ -> new LinkedHashSet<>(2)).add(entry);
      nodeBytes.addAndGet(entry.bytes);
    }
  }

  synchronized void remove(Unlogged entry) {
    if (byCell.remove(cell(entry.request.tag()), entry)) {
      byLane.computeIfPresent(lane(entry.request, entry.slot),
          (_, lane) -> lane.remove(entry) && lane.isEmpty() ? null : lane);
      nodeBytes.addAndGet(-entry.bytes);
    }
  }

  synchronized void clear() {
    List.copyOf(byCell.values()).forEach(this::remove);
  }

  private static long position(RequestTag tag) {
    return tag.sequence() << Short.SIZE | tag.part();
  }

  private static long cell(RequestTag tag) {
    return (long) tag.cell() << Short.SIZE | tag.part();
  }

  private static long lane(Tagged request, int slot) {
    return (long) slot << Short.SIZE | request.client();
  }
}
