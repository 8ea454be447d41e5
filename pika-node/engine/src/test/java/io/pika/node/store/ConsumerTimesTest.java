package io.pika.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.FeatureLevel;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a stream's consumers were seen and active, at each feature level. */
class ConsumerTimesTest extends SlotFixture {
  private static final String READ = "XREADGROUP GROUP g c STREAMS s >";
  private static final String ROW = "0200000000001000006e00000000000000010000000000000001=";
  private static final String ENTRY_ID = "0000000000000001" + "0000000000000001";

  @BeforeEach
  void createGroup() {
    run("XGROUP CREATE s g 0 MKSTREAM");
  }

  private void assertConsumer(int pending, int idle, int inactive) {
    assertThat(String.join(" ", run("XINFO CONSUMERS s g")))
        .isEqualTo("name c pending %d idle %d inactive %d", pending, idle, inactive);
  }

  private List<String> consumerRows() {
    return contents().stream().filter(row -> row.startsWith(ROW)).toList();
  }

  @Test
  void idleCountsFromTheLastAttemptAndInactiveFromTheLastDelivery() {
    run(READ);
    now.addAndGet(300);
    assertConsumer(0, 300, -1);

    run("XADD s 1-1 f v");
    run(READ);
    now.addAndGet(500);
    assertConsumer(1, 500, 500);

    for (String attempt : List.of(READ, "XREADGROUP GROUP g c STREAMS s 0", "XCLAIM s g c 99999 1-1")) {
      now.addAndGet(100);
      run(attempt);
      assertConsumer(1, 0, (int) (now.get() - START_MS - 300));
    }
    run("XAUTOCLAIM s g c 0 0");
    assertConsumer(1, 0, 0);
  }

  @Test
  void fastPollsOfAnEmptyStreamLogNothing() {
    run(READ);
    long records = store.slots().state(1, 0).index();
    now.addAndGet(99);
    run(READ);

    assertThat(store.slots().state(1, 0).index()).isEqualTo(records);
  }

  @Test
  void activeTimeIsStoredOnlyFromLevelThree() {
    store.followFeatureLevel(() -> FeatureLevel.SERVERLESS);
    run("XADD s 1-1 f v");
    run(READ);
    now.addAndGet(0x100);
    run(READ);
    assertThat(consumerRows())
        .containsExactly(ROW + "00000000000f4340" + "0000000000000001" + ENTRY_ID + "63");
    assertConsumer(1, 0, 0);

    store.followFeatureLevel(() -> FeatureLevel.SAFEGUARDS);
    now.addAndGet(0x100);
    run(READ);
    assertThat(consumerRows())
        .containsExactly(
            ROW + "00000000000f4440" + "8000000000000001" + ENTRY_ID + "00000000000f4340" + "63");
    assertConsumer(1, 0, 0x100);
  }
}
