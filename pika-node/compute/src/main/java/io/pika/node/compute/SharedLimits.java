package io.pika.node.compute;

/** What one tenant may hold of a shared node's memory. A dedicated node lets its tenant use more. */
public record SharedLimits(long heapBytes) {
  public static final SharedLimits OF_PROCESS = new SharedLimits(Runtime.getRuntime().maxMemory());

  /** A request is copied several times on its way to the WAL. */
  public long requestBytes() {
    return heapBytes / 32;
  }

  /** A table's part of the write buffer that cannot be flushed yet. From half of it, the table's writes wait. */
  long uncommittedBytes() {
    return Math.min(heapBytes / 16, CommitQueue.MAX_UNCOMMITTED_BYTES);
  }
}
