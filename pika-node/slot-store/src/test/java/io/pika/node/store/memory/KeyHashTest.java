package io.pika.node.store.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KeyHashTest {
  @Test
  void everyByteOfAKeyCounts() {
    Random random = new Random(1);
    for (int length = 1; length < 40; length++) {
      byte[] key = new byte[length];
      random.nextBytes(key);
      Set<Long> seen = new HashSet<>(Set.of(KeyHash.of(key)));
      for (int at = 0; at < length; at++) {
        for (int bit = 0; bit < Byte.SIZE; bit++) {
          byte[] other = key.clone();
          other[at] ^= (byte) (1 << bit);
          assertThat(seen.add(KeyHash.of(other))).as("byte %d of %d", at, length).isTrue();
        }
      }
    }
  }

  @Test
  void countersSpreadOverATable() {
    int places = 1 << 10;
    int[] counts = new int[places];
    for (int i = 0; i < 100 * places; i++) {
      counts[(int) KeyHash.of(("user:" + i).getBytes(StandardCharsets.US_ASCII)) & places - 1]++;
    }
    // About a hundred each, with a deviation of ten.
    assertThat(Arrays.stream(counts)).allMatch(count -> count > 30 && count < 200);
  }
}
