package io.pika.node.store.slot;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One element per lock stripe, created on first use and never removed. Thread-safe; a hot path. */
public final class StripeArray<T> {
  /** A table uses one group, so it can share a lock only with tables whose id differs by a multiple of this. A power of two. */
  public static final int GROUPS = 256;
  /** A power of two. */
  public static final int GROUP_SIZE = 1024;

  private final AtomicReferenceArray<@Nullable AtomicReferenceArray<@Nullable T>> groups = new AtomicReferenceArray<>(
      GROUPS);
  private final Supplier<T> factory;

  public StripeArray(Supplier<T> factory) {
    this.factory = factory;
  }

  public T get(int stripe) {
    T element = find(stripe);
    return element == null ? create(stripe) : element;
  }

  /** Null if {@link #get} has not been called for the stripe. */
  public @Nullable T find(int stripe) {
    AtomicReferenceArray<@Nullable T> group = groups.get(stripe / GROUP_SIZE);
    return group == null ? null : group.get(stripe % GROUP_SIZE);
  }

  private synchronized T create(int stripe) {
    AtomicReferenceArray<@Nullable T> group = groups.get(stripe / GROUP_SIZE);
    if (group == null) {
      group = new AtomicReferenceArray<>(GROUP_SIZE);
      groups.set(stripe / GROUP_SIZE, group);
    }
    T element = group.get(stripe % GROUP_SIZE);
    if (element == null) {
      element = factory.get();
      group.set(stripe % GROUP_SIZE, element);
    }
    return element;
  }
}
