package io.pika.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class PagesTest {
  private static final int PLACES = 2048;

  /** With room for two such indexes. */
  private final Pages pool = new Pages(5 * 2 * PLACES * Long.BYTES);

  @Test
  void anIndexComesBackEmptyAndOnceToWhoNeedsItsLength() {
    long[] used = pool.takeIndex(PLACES);
    Arrays.fill(used, 7);
    pool.giveIndex(used);

    assertThat(pool.takeIndex(PLACES / 2)).hasSize(PLACES / 2);
    assertThat(pool.takeIndex(PLACES)).isSameAs(used).containsOnly(0);
    assertThat(pool.takeIndex(PLACES)).isNotSameAs(used);
  }

  @Test
  void anIndexThatCanNeverBeKeptDrivesNoneOut() {
    long[] kept = new long[PLACES];
    pool.giveIndex(kept);
    pool.giveIndex(new long[4 * PLACES]);

    assertThat(pool.takeIndex(PLACES)).isSameAs(kept);
  }

  @Test
  void theOldestIndexMakesRoom() {
    long[] old = new long[2 * PLACES];
    long[] recent = new long[PLACES];
    pool.giveIndex(old);
    pool.giveIndex(recent);

    assertThat(pool.takeIndex(2 * PLACES)).isNotSameAs(old);
    assertThat(pool.takeIndex(PLACES)).isSameAs(recent);
  }
}
