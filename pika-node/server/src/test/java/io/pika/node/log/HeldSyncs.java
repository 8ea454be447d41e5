package io.pika.node.log;

/** Has a log sync nothing, as on a disk that stalls, until the same thread closes this. */
public final class HeldSyncs implements AutoCloseable {
  private final NodeLog log;

  public HeldSyncs(NodeLog log) {
    this.log = log;
    log.syncLock.lock();
  }

  @Override
  public void close() {
    log.syncLock.unlock();
  }
}
