package io.pika.proxy.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class NumbersPropertyTest {
  @Test
  void digitsWithAPointAreRoundedAsTheJdkDoesIt() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 20_000; i++) {
      StringBuilder text = new StringBuilder();
      random.ints(random.nextInt(1, 20), 0, 10).forEach(text::append);
      if (random.nextBoolean()) {
        text.insert(random.nextInt(text.length() + 1), '.');
      }
      String number = text.toString();
      assertThat(Numbers.parseDouble(number.getBytes(StandardCharsets.US_ASCII))).as(number)
          .isEqualTo(Double.parseDouble(number));
    }
  }
}
