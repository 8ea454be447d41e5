package io.pika.core.model;

import java.util.Comparator;

/** Rendezvous hashing of slots over storage servers. Compute nodes and the manager must agree on it for a takeover to find a warm cache. */
public final class StorageRanking {
  private StorageRanking() {}

  /** Orders node ids for the reads of a slot, the preferred one first. */
  public static Comparator<Integer> forSlot(int table, int slot) {
    long seed = mix((long) table << Integer.SIZE | slot);
    return Comparator.comparingLong(node -> mix(seed + node));
  }

  /** Orders node ids as successors of a table's owner. The first one is its warm follower. */
  public static Comparator<Integer> forTakeover(int table) {
    return forSlot(table, 0);
  }

  /** The finalizer of SplitMix64. It is a bijection, so no two nodes tie. */
  private static long mix(long value) {
    long bits = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
    bits = (bits ^ (bits >>> 27)) * 0x94D049BB133111EBL;
    return bits ^ (bits >>> 31);
  }
}
