package io.pika.node.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.storage.file.OpenFiles;
import io.pika.node.storage.file.ReadMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskCacheTest {
  private static final int BYTES = 20_000;
  private static final long CAPACITY = 4 << 20;
  private static final String PACK = "t1/data/a.pack";
  private static final int TABLE = 1;
  /** The bytes 1 to 4 at offset 0 of {@link #PACK}, in version 1. It must never be regenerated. */
  private static final String VERSION_ONE = "504b44430000000144ee54ad76b0bd8e0000000100000001e7c05956"
      + "281e1ed34f0f79de0000000000000004000000340301b3e6" + "01020304";

  @TempDir Path directory;

  private DiskCache start() {
    return start(CAPACITY, "store", Runnable::run);
  }

  private DiskCache start(long capacityBytes, String store, Executor recovery) {
    return new DiskCache(OpenFiles.keepingNone(directory), capacityBytes, DiskCache.Placement.APART,
        () -> Long.MAX_VALUE, new DiskCache.Recovery(store, recovery));
  }

  private static byte[] block(int number) {
    byte[] bytes = new byte[BYTES];
    new Random(number).nextBytes(bytes);
    return bytes;
  }

  private static void write(DiskCache cache, String object, int number, Access access) {
    cache.write(object, (long) number * BYTES, ByteBuffer.wrap(block(number)), access, cache.newUsage(TABLE));
  }

  private static byte @Nullable [] read(DiskCache cache, String object, int number) {
    return cache.read(object, (long) number * BYTES, BYTES, Access.BULK, ReadMode.BLOCKING);
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }

  @Test
  void aRestartKeepsDownloadsAndUploadsWithTheirSizes() {
    DiskCache before = start();
    IntStream.range(0, 100).parallel().forEach(number -> write(before, PACK, number * 7 % 100, Access.POINT));
    before.writeWhole("t1/data/b.pack", ByteBuffer.wrap(block(0)), Access.SCAN, before.newUsage(TABLE));

    DiskCache after = start();

    IntStream.range(0, 100).forEach(number -> assertThat(read(after, PACK, number)).isEqualTo(block(number)));
    assertThat(read(after, "t1/data/b.pack", 0)).isEqualTo(block(0));
    assertThat(after.usedBytes()).isEqualTo(before.usedBytes());
    assertThat(after.newUsage(TABLE).hotBytes()).isEqualTo(101L * BYTES);
  }

  @Test
  void aStartDoesNotWaitForTheRecovery() {
    write(start(), PACK, 0, Access.POINT);
    List<Runnable> recovery = new ArrayList<>();
    DiskCache cache = start(CAPACITY, "store", recovery::add);
    write(cache, PACK, 1, Access.POINT);
    assertThat(cache.contains(PACK, 0)).isFalse();

    recovery.forEach(Runnable::run);

    assertThat(read(cache, PACK, 0)).isEqualTo(block(0));
    assertThat(read(cache, PACK, 1)).isEqualTo(block(1));
  }

  @Test
  void filesOfAnotherStoreOrReleaseAndLocalBytesAreDeleted() throws IOException {
    write(start(), PACK, 0, Access.POINT);
    DiskCache other = start(CAPACITY, "other", Runnable::run);
    assertThat(read(other, PACK, 0)).isNull();
    other.writeWhole("hot-set:1", ByteBuffer.wrap(block(0)), Access.POINT, new TableUsage());
    Files.write(directory.resolve("17.page"), block(0));
    Files.write(directory.resolve("left.spool"), block(0));

    assertThat(start(CAPACITY, "other", Runnable::run).usedBytes()).isZero();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aTornFileKeepsItsCompleteExtents() throws IOException {
    DiskCache before = start();
    IntStream.range(0, 3).forEach(number -> write(before, PACK, number, Access.POINT));
    Path file = files().getFirst();
    byte[] torn = Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 1);
    int positionOfFirstExtent = 47;
    torn[positionOfFirstExtent]++;
    Files.write(file, torn);

    DiskCache after = start();

    assertThat(read(after, PACK, 0)).isNull();
    assertThat(read(after, PACK, 1)).isEqualTo(block(1));
    assertThat(after.contains(PACK, 2 * BYTES)).isFalse();
  }

  @Test
  void versionOneStaysReadable() throws IOException {
    Files.write(directory.resolve("1.page"), HexFormat.of().parseHex(VERSION_ONE));
    assertThat(read(start(), PACK, 0)).containsExactly(1, 2, 3, 4);
  }

  @Test
  void aSmallerCacheKeepsTheNewestFiles() throws IOException {
    DiskCache before = start();
    IntStream.range(0, 100).forEach(number -> write(before, PACK, number, Access.POINT));

    DiskCache after = start(CAPACITY / 4, "store", Runnable::run);

    assertThat(read(after, PACK, 0)).isNull();
    assertThat(read(after, PACK, 99)).isEqualTo(block(99));
    assertThat(files().stream().mapToLong(file -> file.toFile().length()).sum()).isBetween(CAPACITY / 8,
        CAPACITY / 4);
  }

  @Test
  void unusedFilesOfAnEarlierProcessGoFirstAndScansKeepTheUsedOnes() {
    DiskCache before = start();
    write(before, "dropped/data/a.pack", 0, Access.POINT);
    write(before, PACK, 0, Access.POINT);
    DiskCache after = start();
    assertThat(after.read(PACK, 0, BYTES, Access.POINT, ReadMode.BLOCKING)).isEqualTo(block(0));

    IntStream.range(1, 300).forEach(number -> write(after, PACK, number, Access.SCAN));

    assertThat(after.contains("dropped/data/a.pack", 0)).isFalse();
    assertThat(read(after, PACK, 0)).isEqualTo(block(0));
  }

  @Test
  void aSharedFileIsDeletedWithMostOfItsBytesAndSparesOtherTables() throws IOException {
    DiskCache cache = start();
    Stream.of("t1/data/a", "t1/data/b", "t1/data/c", "t2/data/a")
        .forEach(object -> write(cache, object, 0, Access.POINT));
    cache.evict("t1/data/a");
    assertThat(read(cache, "t1/data/a", 0)).isNull();
    assertThat(read(cache, "t1/data/b", 0)).isEqualTo(block(0));
    assertThat(files()).hasSize(2);

    cache.evict("t1/data/b");

    assertThat(files()).hasSize(1);
    assertThat(read(cache, "t2/data/a", 0)).isEqualTo(block(0));
  }

  @Test
  void aVeryLargeCacheDownloadsWholePagesThatFitOneRequest() {
    BlockReader.Range chunk = new BlockReader.Range(1_100_000, 1_160_000);
    BlockReader.Range readAhead = new BlockReader.Range(1, 1 + BlockReader.MAX_GET_BYTES);
    DiskCache large = start(1L << 50, "store", Runnable::run);
    assertThat(start().widen(chunk)).isEqualTo(chunk);
    assertThat(large.widen(chunk)).isEqualTo(new BlockReader.Range(1 << 20, 2 << 20));
    assertThat(large.widen(readAhead)).isEqualTo(readAhead);
  }
}
