package io.pika.node.store.engine;

import io.pika.core.memory.Charge;
import io.pika.core.memory.Holder;
import io.pika.core.memory.TenantMemory;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reserves a tenant's memory for the long values that one working set fetches. A first read shows the length, and the value is read when the
 * tenant has room. Otherwise each of hundreds of clients could make the node allocate a value of many megabytes. One thread at a time.
 */
public final class LongValueMemory {
  /** Up to this length, the number of concurrent calls bounds the values. It leaves room for the header of a value of 1 MB. */
  private static final int UNRESERVED_BYTES = (1 << 20) + (64 << 10);
  /** The working set has the value, and the command copies it. */
  private static final int COPIES = 2;

  /** Null if nothing is reserved. */
  private final @Nullable TenantMemory memory;
  private final int account;
  private @Nullable Charge charge;

  public LongValueMemory(@Nullable TenantMemory memory, int account) {
    this.memory = memory;
    this.account = account;
  }

  /** Identifies the tenant. */
  public int account() {
    return account;
  }

  /** The longest value that may be read without {@link #await}. */
  public int unreservedBytes() {
    return memory == null ? Integer.MAX_VALUE : UNRESERVED_BYTES;
  }

  /** Blocks. Returns false after the timeout. */
  public boolean await(int valueBytes, Duration timeout) {
    TenantMemory budget = Objects.requireNonNull(memory);
    if (charge == null) {
      charge = budget.open(account, Holder.NOT_EVICTABLE);
    }
    return charge.reserve(Math.min(charge.bytes() + (long) COPIES * valueBytes, budget.limitBytes() / 2),
        timeout);
  }

  public boolean isReserved() { return charge != null && charge.bytes() > 0; }

  public void release() {
    if (charge != null) {
      charge.close();
      charge = null;
    }
  }
}
