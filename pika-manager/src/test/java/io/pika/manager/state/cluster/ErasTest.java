package io.pika.manager.state.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ErasTest {
  /** Two terms: versions 1 to 10, and from 11 on. */
  private static final Eras COPY = Eras.NONE.begun(1_000, at(0, 1)).begun(2_000, at(10, 3));

  private static Counters at(long version, int nextTable) {
    return new Counters(version, nextTable, 1, 1, 1, 1);
  }

  @Test
  void whoIsOnlyBehindHasSeenNothingThatIsLost() {
    assertThat(COPY.haveLost(0, 0, at(15, 4))).isFalse();
    assertThat(COPY.haveLost(1_000, 10, at(15, 4))).isFalse();
    assertThat(COPY.haveLost(2_000, 11, at(15, 4))).isFalse();
    assertThat(COPY.haveLost(0, 15, at(15, 4))).isFalse();
  }

  @Test
  void whatCameAfterACopyStaysLostWhenItsNumbersAreMadeAgain() {
    Eras restored = COPY.begun(9_000, at(15, 4)).begun(9_500, at(30, 8));

    assertThat(COPY.haveLost(2_000, 16, at(15, 4))).isTrue();
    assertThat(COPY.firstLostTable(2_000, at(15, 4))).isEqualTo(4);
    assertThat(restored.haveLost(2_000, 15, at(40, 9))).isFalse();
    assertThat(restored.haveLost(2_000, 16, at(40, 9))).isTrue();
    assertThat(restored.haveLost(3_000, 35, at(40, 9))).isTrue();
    assertThat(restored.firstLostTable(3_000, at(40, 9))).isEqualTo(4);
  }

  @Test
  void idsGrowThoughTheClockDoesNotAndOldOnesAreForgotten() {
    Eras eras = COPY;
    for (int i = 0; i < 1_000; i++) {
      eras = eras.begun(5, at(20 + i, 4));
    }

    assertThat(eras.all()).hasSize(256).extracting(Eras.Era::id).isSorted().doesNotHaveDuplicates();
    assertThat(eras.haveLost(1_000, 10, at(2_000, 4))).isFalse();
  }
}
