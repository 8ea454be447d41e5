package io.pika.node.store.cache;

import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.memory.Slabs;
import io.pika.node.store.memtable.Memtable;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import static io.pika.node.store.StoreBench.bytes;
import static java.util.stream.IntStream.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

class RowCacheTest {
  private static final byte[] LONG = new byte[100];
  private static final int WHOLE = Integer.MAX_VALUE;

  private RowCache tier = new RowCache(1 << 20, 0, _ -> true);
  private SlotRowCache slot = new SlotRowCache(tier, 1, SlotBloomFilter.unknown(new SlotBloomFilter.Room(0)));

  @AfterEach
  void close() {
    tier.close();
  }

  private void begin(long bytes) {
    begin(bytes, 0);
  }

  private void begin(long bytes, long mostLent) {
    tier.close();
    tier = new RowCache(bytes, mostLent, _ -> true);
    slot = new SlotRowCache(tier, 1, SlotBloomFilter.unknown(new SlotBloomFilter.Room(0)));
  }

  private static byte[] key(int number) {
    return bytes("key:" + number);
  }

  private boolean has(int number) {
    return get(key(number)) != null;
  }

  private byte @Nullable [] get(byte[] key) {
    return slot.get(HashedKey.of(key), Integer.MAX_VALUE);
  }

  private void flushed(SlotRowCache.Moment taken, byte[] key, byte[] value) {
    Memtable layer = new Memtable(Slabs.NONE);
    layer.put(HashedKey.of(key), value);
    slot.flushed(taken, layer);
  }

  @Test
  void allThatIsMissingIsToldAheadHoweverFullTheIndexIs() {
    long[] others = IntStream.range(-500, 0).mapToLong(number -> RowCache.hash(slot.life(), key(number)))
        .toArray();
    for (int number = 0; number < 200; number++) {
      slot.put(key(number), LONG, WHOLE);
      // One may have the hash of another.
      assertThat(tier.readAhead(others, others.length, new BitSet(), new int[others.length]))
          .isGreaterThanOrEqualTo(others.length - 1);
    }
  }

  @Test
  void whatWentInIsFound() {
    slot.put(bytes("a"), bytes("one"), WHOLE);
    slot.put(bytes("ab"), new byte[0], WHOLE);
    slot.put(new byte[0], bytes("empty"), WHOLE);
    slot.put(new byte[]{0, -1, 0, 10, 13, 0, 0, 0, 0}, bytes("binary"), WHOLE);
    assertThat(get(bytes("a"))).isEqualTo(bytes("one"));
    assertThat(get(bytes("ab"))).isEqualTo(new byte[0]).isNotSameAs(RowCache.ABSENT);
    assertThat(get(new byte[0])).isEqualTo(bytes("empty"));
    assertThat(get(new byte[]{0, -1, 0, 10, 13, 0, 0, 0, 0})).isEqualTo(bytes("binary"));
    assertThat(get(new byte[]{0, -1, 0, 10, 13, 0, 0, 0, 1})).isNull();
    assertThat(get(bytes("b"))).isNull();
  }

  @Test
  void thatThereIsNothingIsKnownToo() {
    slot.put(bytes("a"), null, WHOLE);
    assertThat(get(bytes("a"))).isSameAs(RowCache.ABSENT);
    slot.put(bytes("a"), bytes("now there is"), WHOLE);
    assertThat(get(bytes("a"))).isEqualTo(bytes("now there is"));
    slot.put(bytes("a"), null, WHOLE);
    assertThat(get(bytes("a"))).isSameAs(RowCache.ABSENT);
  }

  @Test
  void slotsDoNotSeeEachOther() {
    SlotRowCache other = new SlotRowCache(tier, 1, SlotBloomFilter.unknown(new SlotBloomFilter.Room(0)));
    slot.put(bytes("a"), bytes("one"), WHOLE);
    assertThat(other.get(HashedKey.of(bytes("a")), Integer.MAX_VALUE)).isNull();
  }

  @Test
  void aValueThatGrowsAndShrinksIsTheNewestOne() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 1000; i++) {
      byte[] value = new byte[random.nextInt(300)];
      random.nextBytes(value);
      slot.put(bytes("a"), value, WHOLE);
      assertThat(get(bytes("a"))).isEqualTo(value);
    }
    assertThat(tier.stats().entries()).isEqualTo(1);
  }

  @Test
  void nothingIsReservedBeforeItIsNeeded() {
    begin(64 << 20);
    assertThat(tier.stats().reservedBytes()).isLessThan(64 << 10);
    slot.put(key(1), LONG, WHOLE);
    assertThat(tier.stats().reservedBytes()).isLessThan(256 << 10);
  }

  @Test
  void itNeverTakesMoreThanItsBound() {
    for (int bytes : new int[]{0, 1, 100, 1000, 3000, 20_000, 100_000, 5 << 20}) {
      for (int valueBytes : new int[]{0, 10, 100, 1000, 40_000}) {
        begin(bytes);
        for (int i = 0; i < 10_000; i++) {
          slot.put(key(i), new byte[valueBytes], WHOLE);
        }
        assertThat(tier.stats().reservedBytes()).as("%s %s", bytes, valueBytes).isLessThanOrEqualTo(bytes);
        assertThat(tier.stats().usedBytes()).isLessThanOrEqualTo(bytes);
      }
    }
  }

  @Test
  void mostOfItIsUsedBeforeAnythingIsEvicted() {
    begin(4 << 20);
    int count = 0;
    while (tier.stats().evictions() == 0) {
      slot.put(key(count++), LONG, WHOLE);
    }
    assertThat(tier.stats().usedBytes()).isGreaterThan((4 << 20) * 3 / 4);
  }

  @Test
  void longValuesHaveTheMemoryThatTheIndexNeedsForShortOnes() {
    begin(16 << 20);
    range(0, 30_000).forEach(i -> slot.put(key(i), new byte[1000], WHOLE));
    assertThat(tier.stats().usedBytes()).isGreaterThan((16L << 20) * 88 / 100);

    range(30_000, 600_000).forEach(i -> slot.put(key(i), null, WHOLE));
    assertThat(tier.stats().entries()).isGreaterThan(30_000);
    assertThat(tier.stats().reservedBytes()).isLessThanOrEqualTo(16 << 20);
    assertThat(has(599_999)).isTrue();
  }

  /** Enough to write over them without a look at the disk. */
  @Test
  void ofValuesThatNobodyReadsTheBeginningsStay() {
    byte[] value = new byte[1000];
    for (int round = 0; round < 10; round++) {
      for (int i = 0; i < 5000; i++) {
        slot.put(key(i), value, 0);
      }
    }
    int heads = 0;
    for (int i = 0; i < 5000; i++) {
      heads += slot.get(HashedKey.of(key(i)), Layout.HEAD_BYTES) == null ? 0 : 1;
    }
    assertThat(heads).isGreaterThan(4900);
    assertThat(has(7)).isFalse();
    slot.put(key(7), value, WHOLE);
    assertThat(get(key(7))).isEqualTo(value);
  }

  @Test
  void tinyEntriesAreBoundedByTheIndexAndOldUnusedOnesGo() {
    for (int i = 0; i < 100_000; i++) {
      slot.put(key(i), null, WHOLE);
    }
    assertThat(tier.stats().entries()).isGreaterThan((1 << 20) / 100);
    assertThat(has(99_999)).isTrue();
  }

  @Test
  void whatIsTooBigIsNotKeptAndTakesTheOlderValueAlong() {
    slot.put(bytes("a"), bytes("small"), WHOLE);
    slot.put(bytes("a"), new byte[100_000], WHOLE);
    slot.put(new byte[20_000], bytes("small"), WHOLE);
    assertThat(get(bytes("a"))).isNull();
    assertThat(get(new byte[20_000])).isNull();
  }

  @Test
  void aScanDoesNotPushOutWhatIsInUse() {
    int fits = 1;
    while (tier.stats().evictions() == 0) {
      slot.put(key(fits++), LONG, WHOLE);
    }
    begin(1 << 20);
    int hot = fits / 2;
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i < hot; i++) {
        readThrough(i);
      }
    }
    for (int i = hot; i < 10 * fits; i++) {
      readThrough(i);
    }
    int left = 0;
    for (int i = 0; i < hot; i++) {
      left += has(i) ? 1 : 0;
    }
    assertThat(left).isGreaterThan(hot * 9 / 10);
  }

  @Test
  void whatBecomesHotIsKeptThoughTheCacheWasFullOfOthers() {
    for (int i = 0; i < 100_000; i++) {
      readThrough(i);
    }
    SplittableRandom random = new SplittableRandom(3);
    int found = 0;
    for (int i = 0; i < 40_000; i++) {
      int drawn = 200_000 + random.nextInt(2000);
      found += readThrough(drawn) && i >= 20_000 ? 1 : 0;
      readThrough(300_000 + i);
    }
    assertThat(found).isGreaterThan(19_000);
  }

  /** No cache does better than one that has the most popular keys. */
  @Test
  void ofKeysThatAreReadAheadThePopularOnesStay() {
    begin(2 << 20);
    int keys = 100_000;
    SplittableRandom random = new SplittableRandom(5);
    int missed = 0;
    for (int i = 0; i < 200_000; i++) {
      byte[] key = key((int) Math.pow(keys, random.nextDouble()));
      if (get(key) == null) {
        tier.offerAhead(slot.moment(), RowCache.hash(slot.life(), key), key, new byte[1000], true);
        assertThat(get(key)).isNotNull();
        missed += i < 100_000 ? 0 : 1;
      }
    }
    double least = 1 - Math.log((double) tier.stats().entries()) / Math.log(keys);
    assertThat(missed / 100_000.0).isBetween(least, 1.12 * least);
  }

  private boolean readThrough(int number) {
    if (has(number)) {
      return true;
    }
    slot.put(key(number), LONG, WHOLE);
    return false;
  }

  /** As when the flusher has lost the processor while it has the lock. */
  @Test
  void commandsDoNotWaitForASegmentAndTheFlusherDoes() throws Exception {
    byte[] key = bytes("a");
    slot.put(key, bytes("old"), WHOLE);
    RowCacheSegment segment = tier.segment(RowCache.hash(slot.life(), key));
    Thread flusher = Thread.ofPlatform().daemon().unstarted(() -> flushed(slot.moment(), key, bytes("new")));
    assertThat(segment.lock()).isTrue();
    try {
      assertThat(CompletableFuture.supplyAsync(() -> {
        slot.put(key, bytes("old"), WHOLE);
        return get(key);
      }).get(10, TimeUnit.SECONDS)).isNull();
      flusher.start();
      await().until(() -> flusher.getState() == Thread.State.WAITING);
      assertThat(get(key)).isEqualTo(bytes("old"));
    } finally {
      segment.unlock();
    }
    flusher.join();
    assertThat(get(key)).isEqualTo(bytes("new"));
  }

  @Test
  void whoLooksAheadHearsOfASegmentThatALookUpHasNotGot() throws Exception {
    byte[] key = bytes("a");
    slot.put(key, bytes("value"), WHOLE);
    long[] hashes = {RowCache.hash(slot.life(), key)};
    RowCacheSegment segment = tier.segment(hashes[0]);
    assertThat(segment.lock()).isTrue();
    try {
      assertThat(tier.readAhead(hashes, 1, new BitSet(), new int[1])).as("mostly it is for a moment")
          .isZero();
      assertThat(CompletableFuture.supplyAsync(() -> get(key)).get(10, TimeUnit.SECONDS)).isNull();
      assertThat(tier.readAhead(hashes, 1, new BitSet(), new int[1])).isOne();
    } finally {
      segment.unlock();
    }
    assertThat(tier.readAhead(hashes, 1, new BitSet(), new int[1])).isZero();
  }

  @Test
  void aDeletedRangeIsNotBelievedAndItsNeighboursAre() {
    for (String each : new String[]{"a", "b", "c", "d"}) {
      slot.put(bytes(each), bytes(each), WHOLE);
    }
    SlotRowCache.Moment before = slot.moment();
    slot.forget(bytes("b"), bytes("d"));
    assertThat(get(bytes("a"))).isNotNull();
    assertThat(get(bytes("b"))).isNull();
    assertThat(get(bytes("c"))).isNull();
    assertThat(get(bytes("d"))).isNotNull();
    slot.put(bytes("b"), bytes("new"), WHOLE);
    flushed(before, bytes("c"), bytes("of an older layer"));
    assertThat(get(bytes("b"))).isEqualTo(bytes("new"));
    assertThat(get(bytes("c"))).isNull();
  }

  @Test
  void withTooManyDeletedRangesTheSlotBeginsAgain() {
    slot.put(bytes("z"), bytes("z"), WHOLE);
    for (int i = 0; i < SlotRowCache.MOST_RANGES; i++) {
      slot.forget(new byte[]{(byte) (2 * i)}, new byte[]{(byte) (2 * i + 1)});
    }
    assertThat(get(bytes("z"))).isNotNull();
    slot.forget(bytes("x"), bytes("y"));
    assertThat(get(bytes("z"))).isNull();
  }

  @Test
  void deletesOfARoundTakeEntriesOutAndDueKeysDoNotComeIn() {
    slot.put(Layout.meta(bytes("a")), LONG, WHOLE);
    flushed(slot.moment(), Layout.meta(bytes("a")), Memtable.DELETED);
    flushed(slot.moment(), Layout.expiry(5, bytes("a")), Layout.NO_VALUE);
    assertThat(tier.stats().entries()).isZero();
  }

  @Test
  void whatIsFoundIsAlwaysTheNewestValue() {
    for (int seed = 0; seed < 120; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      int own = random.nextInt(400, 1 << random.nextInt(10, 20));
      begin(own, seed % 2 * 8L * own);
      compareWithAModel(random, seed, own);
    }
  }

  private void compareWithAModel(SplittableRandom random, int seed, int own) {
    Map<Integer, byte[]> model = new HashMap<>();
    int keys = 1 << random.nextInt(2, 10);
    int longest = 1 << random.nextInt(1, 10);
    for (int i = 0; i < 3000; i++) {
      if (random.nextInt(200) == 0) {
        long lent = random.nextInt(3) * random.nextLong(4L * own);
        tier.keepLent(lent);
        assertThat(tier.stats().reservedBytes()).as("seed " + seed).isLessThanOrEqualTo(own + lent);
      }
      int number = random.nextInt(keys);
      switch (random.nextInt(20)) {
        case 0 -> {
          flushed(slot.moment(), key(number), Memtable.DELETED);
          model.remove(number);
        }
        case 1 -> {
          slot.put(key(number), null, WHOLE);
          model.put(number, RowCache.ABSENT);
        }
        case 2, 3, 4, 5, 6, 7 -> {
          byte[] value = new byte[random.nextInt(longest)];
          random.nextBytes(value);
          slot.put(key(number), value, random.nextBoolean() ? WHOLE : 0);
          model.put(number, value);
        }
        case 8, 9 -> {
          byte[] head = slot.get(HashedKey.of(key(number)), Layout.HEAD_BYTES);
          byte[] value = model.getOrDefault(number, RowCache.ABSENT);
          assertThat(head == null
              || Arrays.equals(head, Arrays.copyOf(value, Math.min(value.length, Layout.HEAD_BYTES))))
              .as("seed " + seed).isTrue();
        }
        default -> {
          byte[] found = get(key(number));
          assertThat(found == null || Arrays.equals(found, model.get(number))).as("seed " + seed)
              .isTrue();
        }
      }
    }
  }

  @Test
  void whatItHasStaysWhenItGrowsAndTheNewestWhenItShrinks() {
    begin(4 << 20, 12 << 20);
    range(0, 40_000).forEach(i -> slot.put(key(i), LONG, WHOLE));
    int[] kept = range(0, 40_000).filter(this::has).toArray();
    assertThat(tier.stats().reservedBytes()).isBetween(3L << 20, 4L << 20);

    tier.keepLent(Long.MAX_VALUE);
    range(40_000, 80_000).forEach(i -> slot.put(key(i), LONG, WHOLE));
    assertThat(IntStream.of(kept).filter(this::has).count()).isGreaterThan(kept.length * 9L / 10);
    range(80_000, 200_000).forEach(i -> slot.put(key(i), LONG, WHOLE));
    assertThat(tier.stats().reservedBytes()).isBetween(13L << 20, 16L << 20);

    tier.keepLent(6 << 20);
    assertThat(tier.stats().reservedBytes()).isBetween(8L << 20, 10L << 20);
    assertThat(tier.stats().usedBytes()).isGreaterThan(7L << 20);
    tier.keepLent(-1);
    assertThat(tier.stats().reservedBytes()).isBetween(3L << 20, 4L << 20);
    assertThat(range(199_900, 200_000)).allMatch(this::has);
  }

  @Test
  void aLoanDoesNotFollowEachRequest() {
    begin(4 << 20, 32 << 20);
    tier.keepLent(1 << 20);
    range(0, 40_000).forEach(i -> slot.put(key(i), LONG, WHOLE));
    assertThat(tier.stats().reservedBytes()).isLessThanOrEqualTo(4 << 20);
  }

  @Test
  void whoLooksAheadAfterTheEndIsToldSo() {
    tier.close();
    assertThatThrownBy(() -> tier.readAhead(new long[]{1}, 1, new BitSet(), new int[1]))
        .hasMessageContaining("closed");
  }
}
