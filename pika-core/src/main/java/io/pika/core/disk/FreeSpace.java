package io.pika.core.disk;

import java.io.File;
import java.nio.file.Path;

/**
 * The free space of a disk, and the order in which its users stop as it fills. The roles of a standalone server share one disk, so each
 * must leave room for those that stop later.
 */
public final class FreeSpace {
  /** Below this, the storage server's cache gives up its files. */
  public static final long FOR_CACHES = 384L << 20;
  /** Below this, serverless tables accept only deletes. */
  public static final long FOR_WRITES = 256L << 20;
  /** A directory of objects takes no large object that would leave less. */
  public static final long FOR_OBJECTS = 96L << 20;
  /** Objects up to this size are not large: deletes and drops need them to free space. */
  public static final int SMALL_OBJECT_BYTES = 256 << 10;
  /** Below this, serverless tables accept no deletes either. */
  public static final long FOR_DELETES = 80L << 20;
  /** Kept for trims, snapshots and metadata, without which nothing frees space. */
  public static final long FOR_RECORDS = 64L << 20;

  private FreeSpace() {}

  /** The bytes that a process without privileges can use; the maximum if that is unknown, as for a missing directory. */
  public static long of(Path directory) {
    File file = directory.toFile();
    long usable = file.getUsableSpace();
    return usable == 0 && file.getTotalSpace() == 0 ? Long.MAX_VALUE : usable;
  }
}
