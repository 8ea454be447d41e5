package io.pika.node.store.rocksdb;

/**
 * What reads lose in the files of level 0, each of which they have to probe. RocksDB compacts those when there are many, so the last few stay for as long as little is
 * written. They are compacted early when reads have lost as much as that takes (after LevelDB's compactions by seeks). See docs/internals/slot-store.md.
 */
final class Level0Probes {
  /** A look-up asks a file's filter; a seek reads a block of it, perhaps from the disk. */
  static final int OF_A_SEEK = 8;
  /** So many are counted between two looks at the files. */
  static final int AT_A_TIME = 1 << 16;
  /** Are compacted in the time of one probe. */
  private static final long BYTES = 50;
  /** Times what is compacted: mere reads must not fill a disk, not even for a moment. */
  private static final int SPACE = 8;

  /** About: threads count without a guard. */
  private int counted;
  private volatile Runnable onMany = () -> {};
  /** Of the thread that asks whether they are enough. */
  private int filesBefore;
  private long lost;

  /** Who is told of every {@link #AT_A_TIME}, on a thread that reads; must be short. */
  void whenMany(Runnable listener) {
    onMany = listener;
  }

  /** Any thread. @param probes of each file */
  void count(int probes) {
    counted += probes;
    if (counted >= AT_A_TIME) {
      counted = 0;
      onMany.run();
    }
  }

  /**
   * After there were many: whether it is time to compact. It begins anew when files have come or gone, since RocksDB sees to those by itself.
   *
   * @param files in level 0
   * @param bytes that their compaction would write
   * @param freeBytes of the disk
   */
  boolean areEnough(int files, long bytes, long freeBytes) {
    lost = files == filesBefore ? lost + (long) files * AT_A_TIME : 0;
    filesBefore = files;
    if (lost == 0 || lost * BYTES < bytes) {
      return false;
    }
    lost = 0;
    return freeBytes > SPACE * bytes;
  }
}
