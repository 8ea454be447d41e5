package io.pika.node.bloom;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.type.HandlerSession;
import io.pika.testkit.wire.RespValue;
import io.pika.testkit.wire.Transcript;
import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The Bloom filter commands on one slot in memory. */
class BloomHandlersTest {
  private final HandlerSession client = new HandlerSession();

  BloomHandlersTest() {
    BloomHandlers.forEachCommand(client::bind);
  }

  @Test
  void aBloomFilterScalesWithinItsErrorRate() throws IOException {
    client.call("BF.RESERVE b 0.01 500");
    countOnes("BF.MADD", "in");
    assertThat(countOnes("BF.MEXISTS", "in")).isEqualTo(10_000);
    assertThat(countOnes("BF.MEXISTS", "out")).isLessThan(150);
    Transcript.check(client, """
        BF.INFO b FILTERS --> (5)
        BF.RESERVE b 0.1 10 --> ERR item exists
        BF.INSERT fixed CAPACITY 2 NONSCALING ITEMS x x y z --> (1 0 1 ERR non scaling filter is full)
        BF.CARD fixed --> 2
        BF.INSERT none NOCREATE ITEMS x --> ERR not found
        BF.LOADCHUNK none 1 nonsense --> ERR invalid or unsupported Bloom filter parameters
        """);
  }

  private long countOnes(String command, String prefix) throws IOException {
    String items = IntStream.range(0, 10_000).mapToObj(i -> prefix + i).collect(Collectors.joining(" "));
    return client.call(command + " b " + items).items().stream().mapToLong(RespValue::number).sum();
  }
}
