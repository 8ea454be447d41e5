package io.pika.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.model.FeatureLevel;
import io.pika.node.type.generic.Dumps;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rows that XNACK and XREADGROUP CLAIM store. */
class DeliveryIndexTest extends SlotFixture {
  private static final String STREAM = "020000000000100000";
  private static final String GROUP = word(1);
  private static final String NO_ID = word(0) + word(0);

  @BeforeEach
  void createGroup() {
    run("XGROUP CREATE s g 0 MKSTREAM");
  }

  private static String word(long number) {
    return HexFormat.of().toHexDigits(number);
  }

  private static String id(int sequence) {
    return word(1) + word(sequence);
  }

  private void deliver(String consumer, int from, int to) {
    inSlot((_, keys) -> {
      for (int i = from; i < to; i++) {
        run(keys, "XADD s 1-" + i + " f v");
      }
      return run(keys, "XREADGROUP GROUP g " + consumer + " STREAMS s >");
    });
  }

  private List<String> rows(char kind) {
    String prefix = STREAM + Integer.toHexString(kind);
    return contents().stream().filter(row -> row.startsWith(prefix))
        .map(row -> row.substring(prefix.length())).toList();
  }

  private List<String> claim(String options) {
    return run("XREADGROUP GROUP g claimer " + options + " STREAMS s >").stream()
        .filter(part -> part.startsWith("1-")).toList();
  }

  @Test
  void theFormatIsFixed() {
    deliver("c", 1, 3);
    String group = "67=" + GROUP + id(2) + word(2) + word(2) + id(1);
    assertThat(rows('g')).containsExactly(group + word(1) + word(1));
    assertThat(rows('t')).isEmpty();

    run("XNACK s g FAIL IDS 1 1-2");
    assertThat(claim("CLAIM 9000000")).isEmpty();

    String released = "00" + word(0) + word(1) + id(2);
    String delivered = "01" + word(START_MS) + word(0) + id(1);
    assertThat(rows('t')).containsExactly(GROUP + released + "=", GROUP + delivered + "=");
    assertThat(rows('p')).containsExactly(GROUP + id(1) + "=" + word(1) + word(START_MS) + word(1),
        GROUP + id(2) + "=" + word(0) + word(0) + word(1) + word(1));
    assertThat(rows('g'))
        .containsExactly(group + word(2) + word(2) + "01" + word(1) + "01" + NO_ID + released + delivered);
  }

  @Test
  void nothingIsStoredBelowLevelFour() {
    deliver("c", 1, 2);
    run("XNACK s g FAIL IDS 1 1-1");
    Dumps dumps = new Dumps(() -> 1 << 20);
    byte[] payload = inSlot((_, keys) -> Objects.requireNonNull(dumps.dump(keys, new byte[]{'s'})));
    store.followFeatureLevel(() -> FeatureLevel.SAFEGUARDS);
    List<String> before = contents();

    assertThatThrownBy(() -> run("XNACK s g FAIL IDS 1 1-1")).hasMessageContaining("feature level 4");
    assertThatThrownBy(() -> claim("CLAIM 0")).hasMessageContaining("feature level 4");
    assertThatThrownBy(() -> inSlot((_, keys) -> {
      dumps.restore(keys, new byte[]{'t'}, payload, 0);
      return keys;
    })).hasMessageContaining("feature level 4");
    assertThat(contents()).isEqualTo(before);
  }

  @Test
  void entriesAreClaimedOnceTheyHaveBeenIdleOldestFirst() {
    deliver("c", 1, 4);
    now.addAndGet(100);
    run("XCLAIM s g c 0 1-1");
    now.addAndGet(99);

    assertThat(claim("CLAIM 200")).isEmpty();
    now.addAndGet(1);
    assertThat(claim("CLAIM 200 COUNT 1")).containsExactly("1-2");
    assertThat(claim("CLAIM 100")).containsExactly("1-3", "1-1");
    assertThat(claim("CLAIM 0")).containsExactly("1-2", "1-3", "1-1");
  }

  @Test
  void aLongPendingListIsIndexedInSteps() {
    deliver("c", 1, 6_001);
    deliver("c", 6_001, 12_001);
    now.addAndGet(100);
    run("XCLAIM s g c 0 1-11000");

    assertThat(claim("CLAIM 50 COUNT 1")).containsExactly("1-1");
    assertThat(rows('t')).hasSize(10_000);
    run("XACK s g 1-11001");
    run("XCLAIM s g c 0 1-11002");
    assertThat(claim("CLAIM 50")).hasSize(12_000 - 4).doesNotContain("1-1", "1-11000", "1-11001", "1-11002");
    assertThat(rows('t')).hasSize(12_000 - 1);
  }

  @Test
  void bulkDeletesLeaveNoRows() {
    deliver("c", 1, 3_001);
    deliver("d", 3_001, 3_201);
    deliver("e", 3_201, 3_401);
    run("XNACK s g FAIL IDS 1 1-1");
    assertThat(claim("CLAIM 9000000")).isEmpty();

    assertThat(run("XACK s g" + repeat(1, 3_001, i -> " 1-" + i))).containsExactly("3000");
    assertThat(rows('t')).hasSize(400);
    run("XGROUP DELCONSUMER s g d");
    assertThat(rows('t')).hasSize(200);
    run("XGROUP DELCONSUMER s g e");
    assertThat(rows('t')).isEmpty();

    deliver("c", 3_401, 3_402);
    assertThat(claim("CLAIM 0")).containsExactly("1-3401");
    run("XGROUP DESTROY s g");
    assertThat(rows('t')).isEmpty();
  }
}
