package io.pika.node.server.connection;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Replies that the whole node holds for its clients. Those from other nodes come whether their client takes them or not; before they fill the
 * memory outside the heap, which fails everybody's commands, who holds most goes. Redis 7 calls it client eviction. Any thread.
 */
public final class OutputBudget {
  /** All clients are looked at whenever they have grown by this part of the limit. */
  private static final int LOOKS = 16;

  /** A client, as any thread may see it. */
  public interface Holder {
    long heldBytes();

    /** Of one of the replies that it may still hold. */
    long longestBytes();

    void evict();
  }

  private record Seen(Holder holder, long bytes) {}

  private final Supplier<Stream<Holder>> holders;
  private final LongSupplier limitBytes;
  private final AtomicLong grown = new AtomicLong();

  public OutputBudget(Supplier<Stream<Holder>> holders, LongSupplier limitBytes) {
    this.holders = holders;
    this.limitBytes = limitBytes;
  }

  /** Somebody holds so much more. */
  void grown(long bytes) {
    long limit = limitBytes.getAsLong();
    if (grown.addAndGet(bytes) >= limit / LOOKS) {
      grown.set(0);
      evictBeyond(limit);
    }
  }

  private void evictBeyond(long limit) {
    List<Seen> all = holders.get().map(holder -> new Seen(holder, holder.heldBytes()))
        .filter(seen -> seen.bytes > 0)
        .sorted(Comparator.comparingLong(Seen::bytes).reversed()).toList();
    long total = all.stream().mapToLong(Seen::bytes).sum();
    for (Seen each : all) {
      // One value may be as long as memory allows.
      if (total - Math.min(each.bytes, each.holder.longestBytes()) <= limit) {
        return;
      }
      each.holder.evict();
      total -= each.bytes;
    }
  }
}
