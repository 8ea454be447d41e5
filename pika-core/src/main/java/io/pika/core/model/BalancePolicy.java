package io.pika.core.model;

/**
 * What the manager does by itself to spread a classic table.
 *
 * @param moves whether slots move between nodes to even out load and size
 * @param splitBytes a range splits above this size; 0: never
 * @param splitOps a range splits above this many operations per second; 0: never
 */
public record BalancePolicy(boolean moves, long splitBytes, long splitOps) {
  public static final BalancePolicy OFF = new BalancePolicy(false, 0, 0);
  public static final BalancePolicy RANGE_DEFAULT = new BalancePolicy(false, 256L << 20, 20_000);

  public BalancePolicy {
    if (splitBytes < 0 || splitOps < 0) {
      throw new IllegalArgumentException("split thresholds must not be negative");
    }
  }

  public boolean splits() {
    return splitBytes > 0 || splitOps > 0;
  }
}
