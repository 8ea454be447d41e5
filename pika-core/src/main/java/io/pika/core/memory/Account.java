package io.pika.core.memory;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** What one tenant holds and waits for. All but the byte count is guarded by the lock of the {@link TenantMemory}. */
final class Account {
  final int tenant;
  final AtomicLong bytes = new AtomicLong();
  final Set<Charge> charges = new HashSet<>();
  final SequencedSet<Charge> queue = new LinkedHashSet<>();
  /** Each runs once, when the tenant has room again. */
  final Set<Runnable> roomWaiters = new LinkedHashSet<>();
  /** The one charge that may grow beyond the tenant's share, until it has shrunk to half of {@link #overdraftBytes}. */
  volatile @Nullable Charge overdraft;
  volatile long overdraftBytes;
  int ticksWithoutGrant;

  Account(int tenant) {
    this.tenant = tenant;
  }

  boolean isWaiting() { return !queue.isEmpty() || !roomWaiters.isEmpty(); }
}
