package io.pika.node.store;

import io.netty.util.internal.PlatformDependent;
import io.pika.proxy.peer.PeerTimer;
import java.util.function.LongSupplier;

/**
 * Lends the memory of clients' requests and replies to the store's read tier while they do not need it, which is nearly always. It is
 * looked at a few times a second: for so long both may have it, and the process a little more than it should.
 */
public final class MemoryLoan {
  private static final long LOOK_MS = 250;
  /** While the read tier is far from using it. */
  private static final long UNUSED_LOOK_MS = 2_000;
  /** Of the memory, so much may be in use before anything is given back. */
  private static final int USUALLY_USED = 8;

  private final ReadTier reads;
  private final PeerTimer timer;
  private final long bytes;
  private final LongSupplier used;

  /** @param bytes that requests and replies may take */
  public MemoryLoan(Store store, PeerTimer timer, long bytes) {
    this(store.reads(), timer, bytes, PlatformDependent::usedDirectMemory);
  }

  /** @param used how many are in use now */
  MemoryLoan(ReadTier reads, PeerTimer timer, long bytes, LongSupplier used) {
    this.reads = reads;
    this.timer = timer;
    this.bytes = bytes;
    this.used = used;
  }

  public void start() {
    reads.keepLent(bytes - bytes / USUALLY_USED - used.getAsLong());
    timer.after(reads.mayNeedLoan() ? LOOK_MS : UNUSED_LOOK_MS, this::start);
  }
}
