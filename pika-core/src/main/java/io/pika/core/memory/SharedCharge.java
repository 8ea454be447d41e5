package io.pika.core.memory;

import org.jspecify.annotations.Nullable;

/** One charge for bytes that several holders share, from the first of them to the last. Thread-safe. */
public final class SharedCharge {
  private int holders;
  private @Nullable Charge charge;

  public void acquire(TenantMemory memory, int tenant, long bytes) {
    Charge opened = null;
    synchronized (this) {
      if (holders++ == 0) {
        opened = memory.open(tenant, Holder.NOT_EVICTABLE);
        charge = opened;
      }
    }
    if (opened != null) {
      opened.set(bytes);
    }
  }

  public void release() {
    Charge last;
    synchronized (this) {
      last = --holders == 0 ? charge : null;
    }
    if (last != null) {
      last.close();
    }
  }
}
