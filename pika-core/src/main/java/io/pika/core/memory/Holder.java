package io.pika.core.memory;

/** The owner of a {@link Charge}, as eviction sees it. Its methods are called on any thread, and must not block. */
public interface Holder {
  /** For memory that is freed without a client's help, such as that of a running command. */
  Holder NOT_EVICTABLE = new Holder() {
    @Override
    public long evictableBytes() {
      return 0;
    }

    @Override
    public long stalledMs() {
      return 0;
    }

    @Override
    public void evict() {
      throw new IllegalStateException("this holder has nothing to evict");
    }
  };

  /** What {@link #evict} would free. A holder with 0 is never evicted. */
  long evictableBytes();

  /** Of those bytes, the largest single request or reply. */
  default long largestItemBytes() {
    return evictableBytes();
  }

  /** For how long its client has neither sent nor read anything of those bytes. */
  long stalledMs();

  /** Frees the memory soon. The charge is already closed. */
  void evict();
}
