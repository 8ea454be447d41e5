package io.pika.tests.bench.beyond;

import io.pika.tests.bench.load.Draw;
import io.pika.tests.bench.load.SequentialDraw;
import io.pika.tests.bench.load.Template;
import java.util.SplittableRandom;
import java.util.function.IntSupplier;

/**
 * Maps a position in the load to a key. The first {@code size} positions are a pseudo-random permutation of the key numbers. Later ones
 * repeat it with a higher suffix, so new keys fall between the existing ones.
 */
public record KeyOrder(int size) {
  private static final int ROUNDS = 3;
  private static final int ODD_FACTOR = 0x9E3779B1;

  /** Each step permutes the numbers below a power of two. Repeating it until the result is in range permutes that range (cycle walking). */
  public int number(int position) {
    int bits = Integer.SIZE - Integer.numberOfLeadingZeros(size);
    int mask = (1 << bits) - 1;
    int number = position % size;
    do {
      for (int round = 0; round < ROUNDS; round++) {
        number = (number * ODD_FACTOR + 1) & mask;
        number ^= number >>> (bits / 2 + 1);
      }
    } while (number >= size);
    return number;
  }

  /** The keys at this position and after it, in turn. */
  Draw from(int first) {
    Draw counter = new SequentialDraw(1);
    return at(() -> first + counter.key());
  }

  /** The keys at these positions. In a template, {@code {key}} is the number, and a {@code {member}} after it the suffix. */
  Draw at(IntSupplier positions) {
    return new Draw() {
      private final SplittableRandom random = new SplittableRandom(1);
      private int position;

      @Override
      public int key() {
        position = positions.getAsInt();
        return number(position);
      }

      @Override
      public int member() {
        return position / size;
      }

      @Override
      public int any() {
        return random.nextInt(Template.NUMBERS);
      }
    };
  }
}
