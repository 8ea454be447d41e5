package io.pika.node.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.pika.core.bytes.Bytes;
import io.pika.node.type.generic.KeySize;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The size by which a key is evicted, compared with the rows that it has. */
class KeySizeTest extends SlotFixture {
  private static final byte[] KEY = "k".getBytes(UTF_8);
  /** A storage server writes the lengths of a row's key and value. */
  private static final long LENGTHS_BYTES = 2L * Integer.BYTES;

  /** The commands are separated by semicolons, and repeated with a number for each {@code @}. */
  @ParameterizedTest
  @CsvSource(textBlock = """
      1, SET k v EX 100
      20, HSET k f@ v
      300, HSET k f@ v
      20, HSET k f@ v;HEXPIRE k 100 FIELDS 1 f@
      300, HSET k f@ v;HEXPIRE k 100 FIELDS 1 f@
      20, RPUSH k @
      300, RPUSH k @
      20, SADD k @
      300, SADD k @
      20, ZADD k @ m@
      2000, ZADD k @ m@
      20, XADD k @-1 f v
      300, XADD k @-1 f v;XGROUP CREATE k g@ 0
      40, XADD k 1-* f v;XGROUP CREATE k g@ $;XADD k 1-* f v;XREADGROUP GROUP g@ consumer@ STREAMS k >
      3, SETBIT k @000 1
      """)
  void theEstimateCoversAllRowsOfTheKey(int times, String commands) {
    for (int i = 1000; i < 1000 + times; i++) {
      for (String command : commands.split(";", -1)) {
        run(command.replace("@", Integer.toString(i)));
      }
    }
    long stored = contents().stream().mapToLong(row -> LENGTHS_BYTES + (row.length() - 1) / 2).sum();
    long estimate = inSlot(
        (batch, keys) -> KeySize.storedBytes(keys,
            SlotSampler.page(batch, keys, Bytes.of(KEY), 1).keys().getFirst()));
    assertThat(estimate).isCloseTo(stored, withinPercentage(10));
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 50_000})
  void aDocumentCountsAsItsText(int elements) {
    run("JSON.SET k $ [" + "1,".repeat(elements) + "1]");
    assertThat(new SlotSampler(store).bytesPerKey(1, 0, new Random(1))).isCloseTo(2L * elements,
        withinPercentage(1));
    long estimate = inSlot(
        (batch, keys) -> KeySize.storedBytes(keys,
            SlotSampler.page(batch, keys, Bytes.of(KEY), 1).keys().getFirst()));
    assertThat(estimate).isCloseTo(2L * elements, withinPercentage(10));
  }
}
