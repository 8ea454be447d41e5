package io.pika.manager.state;

/**
 * How much heap the cluster's metadata may take, as {@link Footprint} estimates it. See docs/limits.md.
 *
 * @param nodeHeapBytes the smallest heap among the nodes that hold the whole topology
 */
public record MemoryBudget(long managerHeapBytes, long nodeHeapBytes) {
  /** Of a manager with the default heap. */
  public static final MemoryBudget DEFAULT = ofHeap(256L << 20);
  /** The content of all attachments of one tenant. */
  public static final long MAX_TENANT_CONTENT_BYTES = 8L << 20;
  /** Records take at most half of their estimate in the store, so this leaves most of etcd's default 2 GiB to old revisions. */
  private static final long MAX_BYTES = 1L << 30;
  private static final int SHARES_OF_THE_REST = 256;

  /** While no node has reported its heap. */
  public static MemoryBudget ofHeap(long managerHeapBytes) {
    return new MemoryBudget(managerHeapBytes, Long.MAX_VALUE);
  }

  /** For tables, attachments, tenants, tokens and accounts. A node needs as much while it replaces its topology. */
  public long limitBytes() {
    return Math.min(Math.min(managerHeapBytes, nodeHeapBytes) / 2, MAX_BYTES);
  }

  /** The most that one tenant may ever use. */
  public long tenantBytes() {
    return limitBytes() / 4;
  }

  /**
   * The size up to which one tenant may grow. The last quarter of the budget is kept for small tenants, and their share falls as it
   * fills. It is rounded to a power of two, so that a refusal does not show what others do.
   */
  public long shareBytes(long usedBytes) {
    long free = Math.max(0, limitBytes() - usedBytes);
    return free >= limitBytes() / 4 ? tenantBytes() : Long.highestOneBit(free / SHARES_OF_THE_REST);
  }

  public long auditBytes() {
    return managerHeapBytes / 16;
  }

  /** For the topology changes that are kept for nodes that lag. */
  public long changeLogBytes() {
    return managerHeapBytes / 32;
  }

  public long sessions() {
    return managerHeapBytes / 64 / Footprint.SESSION_BYTES;
  }

  /** How an operator raises {@link #limitBytes}. */
  public String remedy() {
    if (limitBytes() == MAX_BYTES) {
      return "the budget is at its maximum; move tenants to another cluster";
    }
    return nodeHeapBytes < managerHeapBytes
        ? "to raise the budget, raise the memory setting of the smallest node"
        : "to raise the budget, raise -Xmx in etc/jvm/pika-manager.options";
  }
}
