package io.pika.tests.bench.beyond;

import io.pika.tests.bench.load.Values;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;

/** Orders of a shop as JSON text: the field names and words repeat, and the numbers do not. All have the same length. */
final class JsonTexts {
  static final int BYTES = 1000;
  private static final String END = "\"}";
  private static final List<String> STATES = List.of("created", "paid", "packed", "shipped", "returned");
  private static final List<String> WORDS = List.of(("alder amber basket blue bottle bridge cable candle"
      + " canvas cedar chair coffee copper cotton delivery desk door evening express filter floor garden gift"
      + " glass green harbor house jacket kettle lamp large leather linen maple market meadow mirror morning"
      + " north office orange paper parcel pencil please river shelf silver small south spring station steel"
      + " stone street summer table ticket tower travel valley window winter wool").split(" ", -1));

  private final SplittableRandom random = new SplittableRandom(1);

  private JsonTexts() {}

  static Values pool(int bytes) {
    JsonTexts texts = new JsonTexts();
    ByteBuffer pool = ByteBuffer.allocateDirect(bytes / BYTES * BYTES);
    while (pool.hasRemaining()) {
      pool.put(texts.next().getBytes(StandardCharsets.US_ASCII));
    }
    return Values.records(pool, BYTES);
  }

  private String next() {
    StringBuilder text = new StringBuilder(BYTES);
    text.append("{\"id\":\"").append(Long.toHexString(random.nextLong()))
        .append("\",\"status\":\"").append(oneOf(STATES))
        .append("\",\"createdAt\":").append(random.nextLong(1_700_000_000_000L, 1_800_000_000_000L))
        .append(",\"customer\":{\"id\":").append(random.nextInt(10_000_000))
        .append(",\"email\":\"").append(oneOf(WORDS)).append('.').append(oneOf(WORDS))
        .append("@example.com\",\"street\":\"").append(random.nextInt(1, 500)).append(' ')
        .append(oneOf(WORDS)).append(" road\",\"postcode\":\"").append(random.nextInt(10_000, 100_000))
        .append("\"},\"items\":[");
    int items = random.nextInt(3, 8);
    for (int i = 0; i < items; i++) {
      text.append(i == 0 ? "" : ",").append("{\"sku\":").append(random.nextInt(1_000_000))
          .append(",\"title\":\"").append(oneOf(WORDS)).append(' ').append(oneOf(WORDS))
          .append("\",\"quantity\":").append(random.nextInt(1, 10))
          .append(",\"cents\":").append(random.nextInt(100, 50_000))
          .append(",\"inStock\":").append(random.nextBoolean()).append('}');
    }
    text.append("],\"note\":\"");
    while (text.length() < BYTES) {
      text.append(oneOf(WORDS)).append(' ');
    }
    text.setLength(BYTES - END.length());
    return text.append(END).toString();
  }

  private String oneOf(List<String> words) {
    return words.get(random.nextInt(words.size()));
  }
}
