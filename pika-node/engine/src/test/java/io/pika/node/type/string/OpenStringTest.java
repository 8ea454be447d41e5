package io.pika.node.type.string;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.store.api.Entry;
import io.pika.node.type.InMemoryKeySpace;
import java.util.Arrays;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class OpenStringTest {
  private static final long NOW = 1_000_000;
  private static final byte[] KEY = {'k'};

  private final InMemoryKeySpace keys = new InMemoryKeySpace(NOW);

  @Test
  void whatIsReadIsWhatAnArrayWouldHave() {
    Random random = new Random(3);
    for (int round = 0; round < 200; round++) {
      byte[] expected = bytes(random, 3 * OpenString.WHOLE_BYTES_MAX / 2);
      keys.put(KEY, Entry.string(expected.clone(), NOW + 5));
      for (int command = 0; command < 10; command++) {
        OpenString string = OpenString.findOrMake(keys, KEY);
        for (int step = random.nextInt(3); step > 0; step--) {
          int offset = nearAnEdge(random);
          byte[] part = bytes(random, random.nextBoolean() ? 4 : 3 * OpenString.PAGE_BYTES);
          string.write(offset, part);
          expected = Arrays.copyOf(expected, Math.max(expected.length, offset + part.length));
          System.arraycopy(part, 0, expected, offset, part.length);
        }
        int from = nearAnEdge(random);
        int to = from + nearAnEdge(random);
        assertThat(string.read(from, to))
            .isEqualTo(Arrays.copyOfRange(Arrays.copyOf(expected, to), from, to));
        string.save();
        assertThat(OpenString.valueOf(keys, entry())).isEqualTo(expected);
        assertThat(entry().expireAtMs()).isEqualTo(NOW + 5);
      }
    }
  }

  @Test
  void aShortStringStaysWhole() {
    Bitmaps.set(keys, KEY, 8L * OpenString.WHOLE_BYTES_MAX - 1, 1);
    assertThat(entry().type()).isEqualTo(Entry.STRING);
    Bitmaps.set(keys, KEY, 8L * OpenString.WHOLE_BYTES_MAX, 1);
    assertThat(entry().type()).isEqualTo(Entry.PAGED_STRING);
  }

  @Test
  void bitsAreCountedAndFoundOverManyPages() {
    long[] ones = {3, 524_290, 524_291, 3_000_001};
    Arrays.stream(ones).forEach(offset -> Bitmaps.set(keys, KEY, offset, 1));
    OpenString string = OpenString.findOrMake(keys, KEY);

    assertThat(Bitmaps.count(string, 3, 3_000_001)).isEqualTo(4);
    assertThat(Bitmaps.count(string, 4, 3_000_000)).isEqualTo(2);
    assertThat(Bitmaps.position(string, 1, 524_292, 3_000_007)).isEqualTo(3_000_001);
    assertThat(Bitmaps.position(string, 1, 524_292, 3_000_000)).isEqualTo(-1);
  }

  private Entry entry() {
    return Objects.requireNonNull(keys.find(KEY));
  }

  private static int nearAnEdge(Random random) {
    return Math.max(0, random.nextInt(9) * OpenString.PAGE_BYTES + random.nextInt(5) - 2);
  }

  private static byte[] bytes(Random random, int most) {
    byte[] bytes = new byte[random.nextInt(most)];
    if (random.nextInt(4) > 0) {
      random.nextBytes(bytes);
    }
    return bytes;
  }
}
