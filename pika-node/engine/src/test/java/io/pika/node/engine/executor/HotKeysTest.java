package io.pika.node.engine.executor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.pika.core.bytes.Bytes;
import io.pika.node.engine.EngineBench;
import io.pika.node.engine.executor.HotKeys.HotKey;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.SlotTask;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

/** Chance from a seed, and time as the test says. */
class HotKeysTest {
  private static final KeyHandler NOTHING = (args, keys) -> Reply.OK;
  private static final TaskReply NOBODY = new EngineBench.Told(0, (number, text) -> {});

  private final SplittableRandom random = new SplittableRandom(7);
  private long nowNanos;
  private final HotKeys keys = new HotKeys(() -> nowNanos, random::nextInt);

  private static SlotTask task(String... words) {
    return new SlotTask(1, 3, 1, Request.of(words), NOTHING, NOBODY);
  }

  private void saw(SlotTask... tasks) {
    Reply[] replies = new Reply[tasks.length];
    Arrays.fill(replies, Reply.OK);
    keys.saw(List.of(tasks), replies);
  }

  private static Offset<Double> about(double value) {
    return within(value / 4);
  }

  @Test
  void keysThatStandOutAreToldWithHowOftenAmongManyOthers() {
    SlotTask hot = task("GET", "hot");
    SlotTask written = task("INCR", "counter");
    for (int second = 0; second < 40; second++) {
      for (int i = 0; i < 1000; i++) {
        nowNanos += TimeUnit.SECONDS.toNanos(1) / 1000;
        saw(hot, hot, written, task("GET", "user:" + random.nextInt(1_000_000)));
      }
    }
    List<HotKey> hottest = keys.hottest(2);
    assertThat(hottest).extracting(key -> key.name().utf8()).containsExactly("hot", "counter");
    assertThat(hottest.getFirst().readsPerSecond()).isCloseTo(2000, about(2000));
    assertThat(hottest.getFirst().writesPerSecond()).isZero();
    assertThat(hottest.getLast().writesPerSecond()).isCloseTo(1000, about(1000));
    assertThat(hottest.getFirst().slot()).isEqualTo(3);
    assertThat(keys.hottest(1000)).as("what was seen by chance").hasSizeLessThan(20);
    assertThat(keys.hottest(1, 2)).as("their table").hasSize(2);
    assertThat(keys.hottest(2, 10)).as("another table").isEmpty();
    assertThat(keys.hottest(0, 10)).as("the first table is one like others").isEmpty();
  }

  @Test
  void whatWasHotIsForgottenAlsoAfterVeryLong() {
    for (int i = 0; i < 20_000; i++) {
      saw(task("GET", "yesterday"));
    }
    assertThat(keys.hottest(10)).hasSize(1);
    nowNanos += TimeUnit.MINUTES.toNanos(3);
    assertThat(keys.hottest(10)).isEmpty();
    nowNanos += TimeUnit.DAYS.toNanos(100);
    for (int i = 0; i < 20_000; i++) {
      saw(task("GET", "today"));
    }
    assertThat(keys.hottest(10)).extracting(key -> key.name().utf8()).containsExactly("today");
  }

  @Test
  void eachKeyOfACommandCountsAndLongNamesAreCut() {
    String longName = "k".repeat(5000);
    for (int i = 0; i < 50_000; i++) {
      nowNanos += TimeUnit.MILLISECONDS.toNanos(1);
      saw(task("MGET", "a", longName), task("PING"));
    }
    List<HotKey> hottest = keys.hottest(10);
    assertThat(hottest).hasSize(2);
    assertThat(hottest).allSatisfy(key -> assertThat(key.readsPerSecond()).isCloseTo(1000, about(1000)));
    HotKey cut = hottest.stream().filter(key -> key.nameBytes() == 5000).findFirst().orElseThrow();
    assertThat(cut.name()).isEqualTo(Bytes.of("k".repeat(256)));
  }
}
