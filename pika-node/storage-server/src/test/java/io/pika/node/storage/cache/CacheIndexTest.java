package io.pika.node.storage.cache;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.storage.cache.CacheFile.Extent;
import io.pika.node.storage.cache.CacheIndex.Lane;
import io.pika.node.storage.cache.CacheIndex.Reservation;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CacheIndexTest {
  private static final long GB = 1L << 30;
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int PACK_BYTES = 8 << 20;
  /** What a heap of 768 MB allows. */
  private static final long MAX_HEAP_BYTES = 48 << 20;
  private static final Lane LOOKUPS = new Lane(1, "t1/", true);

  private final List<String> deleted = new ArrayList<>();
  private final Random random = new Random(1);
  private int created;

  private @Nullable Reservation reserve(CacheIndex index, long pack, int offset, int length) {
    return index.reserve(new Extent(pack, offset, length, 0), Access.POINT, LOOKUPS,
        slots -> new CacheFile(String.valueOf(++created), 0, 1, slots));
  }

  /** Returns whether it was a hit. */
  private boolean lookUp(CacheIndex index, long pack, int chunk) {
    if (index.touch(pack, (long) chunk * CHUNK_BYTES, Access.POINT) != null) {
      return true;
    }
    int length = Math.max(CHUNK_BYTES, index.pageBytes());
    index.commit(requireNonNull(reserve(index, pack, chunk * CHUNK_BYTES / length * length, length)));
    return false;
  }

  private void lookUpAny(CacheIndex index, long tableBytes) {
    lookUp(index, random.nextLong(tableBytes / PACK_BYTES), random.nextInt(PACK_BYTES / CHUNK_BYTES));
  }

  @ParameterizedTest
  @CsvSource({"2, 300", "300, 5000"})
  void uniformReadsOfATerabyteFillTheCacheWithFewFiles(int gigabytes, int maxFiles) {
    CacheIndex index = new CacheIndex(gigabytes * GB, MAX_HEAP_BYTES, deleted::add);
    while (deleted.size() < 100) {
      lookUpAny(index, 1024 * GB);
    }
    assertThat(index.bytesOf(1)).isBetween(gigabytes * GB / 100 * 99, index.usedBytes());
    assertThat(index.usedBytes()).isLessThanOrEqualTo(gigabytes * GB);
    assertThat(created - deleted.size()).isLessThan(maxFiles);
    assertThat(index.heapBytes()).isLessThanOrEqualTo(MAX_HEAP_BYTES);
  }

  @Test
  void hotChunksOutlastUniformReads() {
    CacheIndex index = new CacheIndex(GB, MAX_HEAP_BYTES, deleted::add);
    int misses = 0;
    for (int read = 0; read < 100_000; read++) {
      misses += lookUp(index, random.nextInt(1000), 0) ? 0 : 1;
      lookUpAny(index, 1024 * GB);
    }
    assertThat(deleted).hasSizeGreaterThan(1000);
    assertThat(misses).as("1,000 are first reads").isLessThan(1100);
  }

  @Test
  void tinyExtentsStayWithinTheHeapAndLeaveNothingBehind() {
    CacheIndex index = new CacheIndex(GB, 1 << 20, deleted::add);
    for (int pack = 0; pack < 20_000; pack++) {
      index.commit(requireNonNull(reserve(index, pack, 0, 100)));
    }
    assertThat(index.heapBytes()).isBetween(900_000L, (1L << 20) + 1000);

    index.evictOldest(GB);

    assertThat(List.of(index.heapBytes(), index.usedBytes(), index.bytesOf(1))).containsOnly(0L);
    assertThat(deleted).hasSize(created);
  }

  @Test
  void concurrentMissesWriteAChunkOnceAndAFileEvictedMeanwhileIsDeletedAgain() {
    CacheIndex index = new CacheIndex(GB, MAX_HEAP_BYTES, deleted::add);
    Reservation first = requireNonNull(reserve(index, 1, 0, CHUNK_BYTES));
    assertThat(reserve(index, 1, 0, CHUNK_BYTES)).isNull();

    index.evictOldest(GB);
    index.commit(first);

    assertThat(deleted).containsExactly("1", "1");
    assertThat(index.touch(1, 0, Access.POINT)).isNull();
    assertThat(index.usedBytes()).isZero();
  }
}
