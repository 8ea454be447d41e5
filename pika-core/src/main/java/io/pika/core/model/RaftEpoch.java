package io.pika.core.model;

/**
 * The epoch of a raft table's slot: {@code | generation 32 bits | term 32 bits |}. The generation starts at 1 and grows when the slot changes
 * groups or splits, so epochs grow although each group counts its own terms. The epochs of other tables have generation 0.
 */
public final class RaftEpoch {
  private static final int TERM_BITS = 32;

  private RaftEpoch() {}

  public static long of(long generation, long term) {
    return (generation << TERM_BITS) | term;
  }

  public static long generation(long epoch) {
    return epoch >>> TERM_BITS;
  }

  /** 0 before the group's first election. */
  public static long term(long epoch) {
    return epoch & ((1L << TERM_BITS) - 1);
  }

  public static boolean isRaft(long epoch) {
    return generation(epoch) != 0;
  }
}
