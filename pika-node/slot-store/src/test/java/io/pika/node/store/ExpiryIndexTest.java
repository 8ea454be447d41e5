package io.pika.node.store;

import static io.pika.node.store.StoreBench.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.log.LogException;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.format.ExpiryField;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.SlotCursor;
import io.pika.node.store.slot.WorkMeter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys are put off, brought forward, renamed and deleted; the index has to have each in time, and nothing else. */
class ExpiryIndexTest {
  private static final int SEEDS = Integer.getInteger("pika.seeds", 5);
  private static final byte[] KEY = bytes("key");

  @TempDir Path directory;

  /** When the entries of the index are due. */
  private static List<Long> listed(StoreBench bench) throws LogException {
    List<Long> times = new ArrayList<>();
    bench.run(1, 0, keys -> {
      try (SlotCursor cursor = new SlotCursor(WorkMeter.unbounded(), ((SlotView) keys).state(),
          bench.store().engine(), Layout.EXPIRY_FROM, Layout.EXPIRY_TO)) {
        for (cursor.seek(Layout.EXPIRY_FROM); cursor.next();) {
          times.add(Layout.dueOf(cursor.key()));
        }
      }
    });
    return times;
  }

  private static void expire(StoreBench bench) throws LogException {
    bench.run(1, 0, keys -> ((SlotView) keys).expireDue(Integer.MAX_VALUE, 1));
  }

  private static void put(StoreBench bench, long atMs) throws LogException {
    bench.run(1, 0, keys -> keys.put(KEY, Entry.string(KEY, atMs)));
  }

  @Test
  void keyThatIsPutOffALittleStaysListedUntilThatTimeComes() throws LogException {
    try (StoreBench bench = new StoreBench(directory)) {
      put(bench, 9000);
      put(bench, 9700);
      put(bench, 9500);
      assertThat(listed(bench)).containsExactly(9000L);
      bench.nowMs = 9499;
      expire(bench);
      assertThat(listed(bench)).containsExactly(9500L);
      assertThat(bench.keys(1, 0)).containsExactly("key");
      bench.nowMs = 9500;
      expire(bench);
      assertThat(listed(bench)).isEmpty();
      assertThat(bench.store().keys(1, 0, 0)).isZero();
    }
  }

  @Test
  void keyInUseIsListedAnewBeforeTheExpirerMeetsIt() throws LogException {
    try (StoreBench bench = new StoreBench(directory)) {
      for (; bench.nowMs < 5000; bench.nowMs += 100) {
        put(bench, bench.nowMs + 1000);
        assertThat(listed(bench).getFirst()).isGreaterThan(bench.nowMs + 500);
      }
    }
  }

  /** Followers delete the entry in any case: a leader that kept it would differ from them. */
  @Test
  void keyThatIsListedAnewTwiceAfterAClockWasSetBackLeavesNothing() throws LogException {
    try (StoreBench bench = new StoreBench(directory)) {
      put(bench, 9000);
      put(bench, 9500);
      bench.nowMs = 9000;
      expire(bench);
      bench.nowMs = 1000;
      put(bench, 8000);
      put(bench, 9900);
      bench.nowMs = 8000;
      expire(bench);
      assertThat(listed(bench)).containsExactly(9500L, 9900L);
      bench.store().flush();
      bench.nowMs = 9500;
      expire(bench);
      bench.run(1, 0, keys -> keys.delete(KEY));
      assertThat(listed(bench)).isEmpty();
    }
  }

  @Test
  void everyTimeIsKeptExactly() {
    long[] times = {1, 1 << 20, (1L << 43) - 1, 1L << 43, Long.MAX_VALUE - (1 << 20)};
    for (long before : times) {
      for (long lag : new long[]{-1, 0, 1, (1 << 20) - 1, 1 << 20}) {
        long field = ExpiryField.changed(before, before + lag, 0);
        assertThat(ExpiryField.expireAtMs(field)).isEqualTo(before + lag);
        assertThat(ExpiryField.listedAtMs(field)).isIn(before, before + lag)
            .isLessThanOrEqualTo(before + lag);
      }
    }
  }

  /** @param backMs by how much the clock may be set back, as when another node leads */
  @ParameterizedTest
  @ValueSource(ints = {0, 15})
  void keysGoInTimeAndLeaveNothing(int backMs) throws LogException {
    for (int seed = 0; seed < SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Map<String, Long> model = new TreeMap<>();
      try (StoreBench bench = new StoreBench(directory.resolve("" + seed))) {
        for (int step = 0; step < 1000; step++) {
          bench.nowMs += random.nextInt(10) == 0 ? -backMs : random.nextInt(6);
          bench.run(1, 0, keys -> change(keys, model, random));
          if (random.nextInt(100) == 0) {
            bench.store().flush();
          }
          if (random.nextInt(3) == 0) {
            expire(bench);
            check(bench, model, backMs == 0, "seed " + seed + ", step " + step);
          }
        }
        bench.nowMs += 1000;
        expire(bench);
        check(bench, model, true, "seed " + seed);
      }
    }
  }

  private static void change(KeySpace keys, Map<String, Long> model, SplittableRandom random) {
    String key = "k" + random.nextInt(6);
    long atMs = random.nextInt(12) == 0 ? 0 : keys.nowMs() + random.nextInt(30, 40);
    boolean isThere = keys.find(bytes(key)) != null;
    int what = random.nextInt(12);
    if (what == 0) {
      keys.delete(bytes(key));
      model.remove(key);
    } else if (what == 1 && isThere) {
      String other = "k" + random.nextInt(6);
      keys.rename(bytes(key), bytes(other));
      model.put(other, model.remove(key));
    } else if (what < 6 && isThere) {
      keys.expireAt(bytes(key), atMs);
      model.put(key, atMs);
    } else {
      keys.put(bytes(key), Entry.string(KEY, atMs));
      model.put(key, atMs);
    }
  }

  /** @param isExact else keys may be deleted late, and be listed more than once */
  private static void check(StoreBench bench, Map<String, Long> model, boolean isExact, String where)
      throws LogException {
    model.values().removeIf(atMs -> atMs != 0 && atMs <= bench.nowMs);
    bench.run(1, 0,
        keys -> model.forEach((key, atMs) -> assertThat(keys.find(bytes(key))).as(where).isNotNull()
            .extracting(Entry::expireAtMs).isEqualTo(atMs)));
    if (isExact) {
      assertThat(bench.store().keys(1, 0, 0)).as(where).isEqualTo(model.size());
      assertThat(listed(bench)).as(where)
          .hasSize((int) model.values().stream().filter(atMs -> atMs != 0).count());
    }
  }
}
