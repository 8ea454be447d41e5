package io.pika.proxy.activation;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Serverless;
import io.pika.proxy.protocol.Request;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IdleWaitsTest {
  private static final String VERSION_1 = "01" + "acd3535cc21f8464a202ae2854efbb8c0000"
      + "c4215f0e5672cb9aeb4ff28a5cd222770000" + "f73cf9f49a087d4e33d5d9d615c7b9450003372d31";

  private final IdleWaits idle = new IdleWaits();

  private static Request request(String line) {
    return Request.of(line.split(" ", -1));
  }

  private void add(String... lines) {
    Stream.of(lines).forEach(line -> idle.add(request(line), request(line)));
  }

  private boolean isIdle(String line) {
    return IdleWaits.find(Bytes.of(idle.encode()), request(line)).isPresent();
  }

  @Test
  void onlyTimeoutKeyOrderAndConsumerMayDiffer() {
    add("BRPOP a b 1", "BLMPOP 1 2 a b LEFT", "BLMOVE a b LEFT LEFT 1",
        "XREADGROUP GROUP g c1 BLOCK 5 STREAMS s >", "XREAD BLOCK 5 STREAMS s t 1-0 2-0");
    assertThat(List.of("brpop b a 0", "BLMPOP 9 2 b a LEFT", "BLMOVE a b LEFT LEFT 0",
        "XREADGROUP GROUP g c2 BLOCK 0 STREAMS s >")).allMatch(this::isIdle);
    assertThat(List.of("BRPOP a b c 1", "BRPOP ab 1", "BLMPOP 1 2 a b UP", "BLMPOP 1 99 a b LEFT",
        "BLMOVE b a LEFT LEFT 1", "XREADGROUP GROUP h c1 BLOCK 5 STREAMS s >",
        "XREAD BLOCK 5 STREAMS t s 1-0 2-0", "XREAD COUNT 1 BLOCK 5")).noneMatch(this::isIdle);
  }

  @Test
  void versionOneIsWrittenAndRead() {
    add("BRPOP b a 1");
    idle.add(request("XREAD BLOCK 0 STREAMS s $"), request("XREAD BLOCK 0 STREAMS s 7-1"));
    assertThat(HexFormat.of().formatHex(idle.encode())).isEqualTo(VERSION_1);
    Request resolved = IdleWaits
        .find(Bytes.of(HexFormat.of().parseHex(VERSION_1)), request("XREAD BLOCK 9 STREAMS s $"))
        .orElseThrow();
    assertThat(resolved.args()).isDeepEqualTo(request("XREAD BLOCK 9 STREAMS s 7-1").args());
  }

  @Test
  void truncatedOrNewerListsKnowNothing() {
    byte[] bytes = HexFormat.of().parseHex(VERSION_1);
    Request last = request("XREAD BLOCK 0 STREAMS s $");
    for (int length = 0; length < bytes.length; length++) {
      assertThat(IdleWaits.find(Bytes.of(Arrays.copyOf(bytes, length)), last)).isEmpty();
    }
    bytes[0] = 2;
    assertThat(IdleWaits.find(Bytes.of(bytes), last)).isEmpty();
  }

  @Test
  void commandsBeyondTheSizeLimitAreLeftOut() {
    IntStream.range(0, 1000).forEach(i -> add("BLPOP q" + i + " 0"));
    assertThat(idle.encode().length).isLessThanOrEqualTo(Serverless.Activation.MAX_IDLE_WAITS_BYTES);
    assertThat(isIdle("BLPOP q454 0")).isTrue();
    assertThat(isIdle("BLPOP q455 0")).isFalse();
  }
}
