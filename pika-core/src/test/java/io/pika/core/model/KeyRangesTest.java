package io.pika.core.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.KeyRanges.Boundary;
import io.pika.core.model.RangeChange.Phase;
import io.pika.core.text.KeyText;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class KeyRangesTest {
  private static final KeyRanges THREE = KeyRanges.splitAt(List.of(Bytes.of("p"), Bytes.of("g")));

  @Test
  void aBoundaryBelongsToTheRangeThatItStarts() {
    assertThat(Stream.of("", "fz", "g", "oz", "p", "é").map(key -> THREE.slot(Bytes.of(key).array())))
        .containsExactly(0, 0, 1, 1, 2, 2);
  }

  @Test
  void aPatternVisitsOnlyRangesThatCanMatch() {
    assertThat(Stream.of("f*", "g?", "o[a-z]", "\\g*", "*g")
        .map(glob -> THREE.slotsOf(KeySpan.matching(Bytes.of(glob).array()))))
        .containsExactly(List.of(0), List.of(1), List.of(1), List.of(0, 1, 2), List.of(0, 1, 2));
    assertThat(KeySpan.withPrefix(new byte[]{'a', -1}).end()).isEqualTo(Bytes.of("b"));
    assertThat(KeySpan.withPrefix(new byte[]{-1}).hasEnd()).isFalse();
  }

  @Test
  void noBoundaryContinuesAfterAHashTag() {
    assertThat(KeyRanges.boundaryFor(Bytes.of("u:{1}:a").array())).isEqualTo(Bytes.of("u:{1}"));
    assertThatThrownBy(() -> KeyRanges.checkBoundary(Bytes.of("u:{1}:"))).hasMessageContaining("hash tag");
  }

  @Test
  void theStartOfASlotOrItsSuccessorNeverIncreases() {
    Random random = new Random(1);
    KeyRanges before = THREE;
    for (int i = 0; i < 300; i++) {
      int index = random.nextInt(before.ranges().size());
      int side = random.nextInt(2);
      RangeChange change = index == 0 || random.nextBoolean()
          ? new RangeChange.Split(Bytes.of(random.nextInt() + ":" + i), Boundary.AUTOMATIC)
          : new RangeChange.Merge(before.ranges().get(index - side).slot(),
              before.ranges().get(index - 1 + side).slot(), Phase.COPY);
      KeyRanges after = KeyRanges.decode(before.with(change).encode()).committed();
      assertThat(after.version()).isGreaterThan(before.version());
      for (int slot = 0; slot < before.slots(); slot++) {
        assertThat(after.span(after.indexOfSlot(slot)).start())
            .isLessThanOrEqualTo(before.span(before.indexOfSlot(slot)).start());
      }
      before = after;
    }
  }

  @Test
  void theStoredFormatIsFixed() {
    byte[] stored = HexFormat.of()
        .parseHex("010002" + "0001000001" + "000200017001" + "000100000001" + "6d000000010006524554495245");
    KeyRanges merged = THREE.with(new RangeChange.Merge(0, 1, Phase.COPY)).committed();
    assertThat(merged.encode()).isEqualTo(stored);
    assertThat(KeyRanges.decode(stored)).isEqualTo(merged);
    stored[0] = 2;
    assertThatThrownBy(() -> KeyRanges.decode(stored)).hasMessageContaining("newer version");
  }

  @Test
  void binaryBoundariesSurviveAsText() {
    Bytes key = Bytes.of(new byte[]{'a', ',', '\\', 0, -1});
    assertThat(KeyText.format(key)).isEqualTo("a\\x2c\\x5c\\x00\\xff");
    assertThat(KeyText.parse(KeyText.format(key))).isEqualTo(key);
    assertThatThrownBy(() -> KeyText.parse("a\\x4")).hasMessageContaining("backslash");
  }
}
