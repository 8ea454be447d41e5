package io.pika.node.engine.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.EvictionPolicy;
import java.util.Random;
import org.junit.jupiter.api.Test;

class AccessSketchTest {
  private static final long KEY = 0x0000_0301_0000_0702L;
  private static final long OTHER = 0x0000_0003_0000_0004L;
  /** Shares one cell with {@link #KEY}. */
  private static final long NEIGHBOUR = 0x0000_0301_0000_0005L;

  @Test
  void recencySurvivesGrowthAndAgeing() {
    AccessSketch sketch = new AccessSketch(EvictionPolicy.ALLKEYS_LRU, 0);
    long late = 1L << 30;
    sketch.use(OTHER, late - 10, true);
    sketch.use(KEY, late, true);

    sketch.grow();
    sketch.age(late + 1);

    assertThat(sketch.score(KEY, late) - sketch.score(OTHER, late)).isEqualTo(10);
    assertThat(sketch.score(NEIGHBOUR, late)).isZero();
  }

  @Test
  void frequencyStartsAtFiveCountsLookupsAndDecaysByTheMinute() {
    AccessSketch sketch = new AccessSketch(EvictionPolicy.ALLKEYS_LFU, 0);
    sketch.use(KEY, 0, true);
    sketch.use(KEY, 0, false);
    assertThat(sketch.score(KEY, 0)).isEqualTo(5);

    sketch.use(KEY, 0, true);
    assertThat(sketch.score(KEY, 0)).isEqualTo(6);
    assertThat(sketch.score(KEY, 120_000)).isEqualTo(4);
  }

  @Test
  void newKeysDoNotInheritCountsFromReadsBeforeTheFirstGrowth() {
    AccessSketch sketch = new AccessSketch(EvictionPolicy.ALLKEYS_LFU, 0);
    Random random = new Random(1);
    random.longs(100).forEach(hot -> {
      sketch.use(hot, 0, false);
      sketch.use(hot, 0, true);
    });
    while (sketch.isTooSmallFor(8_000)) {
      sketch.grow();
    }

    assertThat(random.longs(10_000).filter(key -> sketch.score(key, 0) > 5).count()).isLessThan(100);
  }

  @Test
  void anEvictedKeyLeavesNoCountAndTakesNoneFromABusierKey() {
    AccessSketch sketch = new AccessSketch(EvictionPolicy.ALLKEYS_LFU, 0);
    sketch.use(KEY, 0, true);
    sketch.use(NEIGHBOUR, 0, true);
    sketch.use(NEIGHBOUR, 0, true);

    sketch.forget(KEY, 0);
    sketch.use(KEY, 0, true);

    assertThat(sketch.score(KEY, 0)).isEqualTo(5);
    assertThat(sketch.score(NEIGHBOUR, 0)).isEqualTo(6);
  }
}
