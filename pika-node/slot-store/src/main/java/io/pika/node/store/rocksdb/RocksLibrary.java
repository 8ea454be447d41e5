package io.pika.node.store.rocksdb;

import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;

/** RocksDB's native library. Loaded as this class is: a second thread waits for the first one. */
public final class RocksLibrary {
  private static final @Nullable String TROUBLE = tryToLoad();

  private RocksLibrary() {}

  private static @Nullable String tryToLoad() {
    try {
      RocksDB.loadLibrary();
      return null;
    } catch (RuntimeException | LinkageError e) {
      return "RocksDB's native library cannot be loaded (" + (e.getCause() == null ? e : e.getCause())
          + "). If it is not in java.library.path, it is unpacked into "
          + System.getProperty("java.io.tmpdir") + ", which needs 20 MB of free space and must not be"
          + " mounted noexec: set ROCKSDB_SHAREDLIB_DIR to another directory";
    }
  }

  /** Why it is not loaded, with what to do; null: it is. */
  public static @Nullable String trouble() {
    return TROUBLE;
  }

  /** @throws IllegalStateException there is {@link #trouble} */
  static void require() {
    if (TROUBLE != null) {
      throw new IllegalStateException(TROUBLE);
    }
  }
}
