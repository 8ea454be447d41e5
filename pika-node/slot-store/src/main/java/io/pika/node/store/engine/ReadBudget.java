package io.pika.node.store.engine;

/** How much one batch may read from a storage server in its own process, under its slots' locks. One thread. */
public interface ReadBudget {
  /** For a caller that wants only what is cached. */
  ReadBudget NONE = new ReadBudget() {
    @Override
    public boolean allowsRead() {
      return false;
    }

    @Override
    public void chargeRead(long nanos) {
      throw new IllegalStateException("no read was allowed");
    }
  };

  boolean allowsRead();

  void chargeRead(long nanos);
}
