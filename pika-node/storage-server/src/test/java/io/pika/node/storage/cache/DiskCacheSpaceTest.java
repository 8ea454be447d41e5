package io.pika.node.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.disk.FreeSpace;
import io.pika.node.objectstore.ObjectStores;
import io.pika.node.storage.file.OpenFiles;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskCacheSpaceTest {
  private static final int BYTES = 4096;

  @TempDir Path directory;
  private long freeBytes = 1L << 40;

  private DiskCache cache(DiskCache.Placement placement) {
    return new DiskCache(OpenFiles.keepingNone(directory), 1 << 30, placement, () -> freeBytes);
  }

  private static void write(DiskCache cache, String object) {
    cache.writeWhole(object, ByteBuffer.allocate(BYTES), Access.POINT, new TableUsage());
  }

  @Test
  void givesUpAsManyFilesAsTheDiskIsShortOf() {
    DiskCache cache = cache(DiskCache.Placement.APART);
    write(cache, "old");
    write(cache, "kept");
    freeBytes = FreeSpace.FOR_CACHES - BYTES;
    write(cache, "refused");
    cache.sweep();
    assertThat(cache.contains("kept", 0)).isTrue();
    assertThat(directory.toFile().list()).hasSize(1);
  }

  @Test
  void keepsNoCopyOfWhatItUploadsToTheSameDisk(@TempDir Path store) throws Exception {
    DiskCache cache = cache(DiskCache.Placement.BESIDE_STORE);
    new BlockStore(ObjectStores.open(store.toString(), "", ""), cache).upload("table/pack",
        ByteBuffer.allocate(BYTES));
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void theIndexOfRecentWritesStaysInMemoryOnAFullDisk() {
    DiskCache cache = cache(DiskCache.Placement.APART);
    freeBytes = 0;
    try (Spool index = cache.newUnpooledSpool()) {
      index.write(ByteBuffer.allocate(2 << 20));
      assertThat(cache.usedBytes()).isZero();
    }
  }
}
