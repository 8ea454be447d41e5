package io.pika.node.store.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.store.memory.ReclamationGuard;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RowCacheRingTest {
  private static final int BITS = 7;
  private static final int MOST = 9;

  /** Each entry has its size and a number that counts up. */
  private static final class Filled {
    final RowCacheChunks chunks;
    final RowCacheRing ring;
    final Queue<Integer> numbers = new ArrayDeque<>();

    Filled(RowCacheChunks chunks) {
      this.chunks = chunks;
      this.ring = new RowCacheRing(chunks, MOST);
    }

    void add(int number, int size) {
      while (!ring.fits(size)) {
        drop();
      }
      long at = ring.add(size);
      assertThat(ring.has(at)).isTrue();
      for (int i = 0; i < size; i += Long.BYTES) {
        chunks.buffer(at).putInt(chunks.offset(at) + i, size).putInt(chunks.offset(at) + i + 4, number);
      }
      numbers.add(number);
    }

    void drop() {
      assertThat(ring.isEmpty()).isFalse();
      long at = ring.oldest();
      int size = chunks.buffer(at).getInt(chunks.offset(at));
      if (size > 0) {
        assertThat(chunks.buffer(at).getInt(chunks.offset(at) + size - 4)).isEqualTo(numbers.remove());
      }
      ring.dropOldest(size & ~RowCacheRing.DEAD);
    }

    void bound(int count) {
      ring.bound(count);
      while (ring.isTooLarge()) {
        if (!ring.shrink()) {
          drop();
        }
      }
    }
  }

  @Test
  void entriesLeaveWholeAndInTheirOrderHoweverItGrowsAndShrinks() {
    for (int seed = 0; seed < 100; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      try (RowCacheChunks chunks = new RowCacheChunks(new ReclamationGuard(), BITS, MOST)) {
        Filled filled = new Filled(chunks);
        int bound = 1;
        filled.bound(bound);
        for (int number = 0; number < 500; number++) {
          if (random.nextInt(20) == 0) {
            bound = random.nextInt(1, MOST + 1);
            filled.bound(bound);
          }
          while (random.nextInt(2 + seed % 5) == 0 && !filled.ring.isEmpty()) {
            filled.drop();
          }
          filled.add(number, Long.BYTES * (seed % 2 == 0 ? 8 : random.nextInt(1, 9)));
          assertThat(chunks.reservedBytes()).isLessThanOrEqualTo((long) bound << BITS);
        }
        while (!filled.ring.isEmpty()) {
          filled.drop();
        }
        assertThat(filled.numbers).isEmpty();
      }
    }
  }
}
