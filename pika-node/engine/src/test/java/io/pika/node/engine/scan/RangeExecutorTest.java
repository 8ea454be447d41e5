package io.pika.node.engine.scan;

import static io.pika.node.store.StoreBench.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.engine.EngineBench;
import io.pika.node.engine.spi.Followers;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.RangeTask;
import io.pika.node.log.FsyncMode;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.slot.StripedLocks;
import io.pika.proxy.protocol.Reply;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RangeExecutorTest {
  private static final int SLOTS = 16;

  @TempDir Path directory;
  private EngineBench engine;
  private RangeExecutor ranges;

  @BeforeEach
  void openStore() {
    engine = new EngineBench(directory);
    engine.bench.store().log().fsync(FsyncMode.NO);
    ranges = new RangeExecutor(engine.executor(), 64 << 20);
  }

  @AfterEach
  void closeStore() {
    engine.close();
  }

  private Set<String> fill(int keys) {
    Set<String> names = new TreeSet<>();
    for (int i = 0; i < keys; i++) {
      engine.run(engine.set(i * 7 % SLOTS, "key" + i, "v"));
      if (i % 50 == 0) {
        engine.bench.store().flush();
      }
      names.add("key" + i);
    }
    return names;
  }

  private List<String> words(String reply) {
    String inner = reply.substring(reply.indexOf('[', 1) + 1, reply.length() - 2);
    return inner.isEmpty() ? List.of() : List.of(inner.split(", "));
  }

  private long cursor(String reply) {
    return Long.parseLong(reply.substring(1, reply.indexOf(',')));
  }

  private String run(Consumer<RangeTask> what) {
    List<String> told = new ArrayList<>();
    what.accept(engine.range(0, SLOTS - 1, new EngineBench.Told(0, (number, text) -> told.add(text))));
    assertThat(told).hasSize(1);
    return told.getFirst();
  }

  @Test
  void scanFindsEveryKeyOnceWhateverTheCount() {
    Set<String> names = fill(200);
    for (int count : new int[]{1, 3, 10, 1000}) {
      List<String> found = new ArrayList<>();
      long cursor = 0;
      do {
        String reply = engine.scan(ranges, 0, SLOTS - 1, cursor, count);
        found.addAll(words(reply));
        cursor = cursor(reply);
        assertThat(cursor).isNotNegative();
      } while (cursor != 0);
      assertThat(found).doesNotHaveDuplicates().hasSize(200);
      assertThat(new TreeSet<>(found)).isEqualTo(names);
    }
  }

  @Test
  void scanMissesNoKeyThatStaysThoughOthersComeAndGoAndTheNodeRestarts() throws Exception {
    Set<String> names = fill(200);
    for (long seed = 1; seed <= 20; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Set<String> found = new HashSet<>();
      long cursor = 0;
      int steps = 0;
      do {
        String reply = engine.scan(ranges, 0, SLOTS - 1, cursor, 7);
        found.addAll(words(reply));
        cursor = cursor(reply);
        disturb(random);
        steps++;
      } while (cursor != 0 && steps < 2000);
      assertThat(cursor).as("seed %d ends", seed).isZero();
      assertThat(found).as("seed %d", seed).containsAll(names);
    }
  }

  private void disturb(SplittableRandom random) throws Exception {
    int slot = random.nextInt(SLOTS);
    String name = "other" + random.nextInt(50);
    engine.bench.run(1, slot, keys -> {
      if (random.nextBoolean()) {
        keys.put(bytes(name), Entry.string(new byte[0], 0));
      } else {
        keys.delete(bytes(name));
      }
    });
    if (random.nextInt(20) == 0) {
      engine.bench.reopen();
      engine.bench.store().log().fsync(FsyncMode.NO);
      ranges = new RangeExecutor(engine.executor(), 64 << 20);
    }
  }

  /** Of what it leaves it has answered nothing: it runs again on another thread. */
  @Test
  void shortScanRunsAtOnceAndLeavesWhatTakesLong() {
    fill(400);
    assertThat(scanNow(0, 10)).isEqualTo(engine.scan(ranges, 0, SLOTS - 1, 0, 10));
    assertThat(scanNow(0, 101)).as("more keys than others wait for").isNull();
    assertThat(scanNow(ScanTokens.cursor(3, 77), 10)).as("a key that is not remembered").isNull();
    engine.bench.store().flush();
    run(ranges::flush);
    engine.run(engine.set(0, "first", "v"), engine.set(SLOTS - 1, "last", "v"));
    assertThat(scanNow(0, 10)).as("a walk over many slots").isNull();
  }

  private @Nullable String scanNow(long cursor, long count) {
    String[] told = new String[1];
    boolean ran = ranges.scanNow(
        engine.range(0, SLOTS - 1, new EngineBench.Told(0, (number, text) -> told[0] = text)),
        new ScanQuery(cursor, count, KeyFilter.ALL));
    assertThat(told[0] != null).isEqualTo(ran);
    return told[0];
  }

  @Test
  void cursorOfAnotherSlotBeginsAtTheFirst() {
    fill(100);
    String fromZero = engine.scan(ranges, 4, 7, 0, 1000);
    assertThat(engine.scan(ranges, 4, 7, ScanTokens.cursor(9, 77), 1000)).isEqualTo(fromZero);
    assertThat(engine.scan(ranges, 4, 7, ScanTokens.cursor(3, 0), 1000)).isEqualTo(fromZero);
    assertThat(cursor(fromZero)).isZero();
  }

  @Test
  void tokenIsTheSameInEveryVersion() {
    assertThat(ScanTokens.tokenOf(new byte[0])).isEqualTo(ScanTokens.token(263677158668953L));
    assertThat(ScanTokens.tokenOf(bytes("user:1"))).isPositive().isLessThanOrEqualTo(ScanTokens.TOKEN_MASK);
  }

  @Test
  void countKeysAndFlushWorkOnAllSlots() {
    Set<String> names = fill(120);
    assertThat(run(ranges::count)).isEqualTo(":120");
    assertThat(
        new TreeSet<>(words("[0, " + run(task -> ranges.keys(task, KeyFilter.ALL, Runnable::run)) + "]")))
        .isEqualTo(names);
    assertThat(run(ranges::flush)).isEqualTo("+OK");
    assertThat(run(ranges::count)).isEqualTo(":0");
    engine.bench.crash(engine.bench.disk.copy());
    ranges = new RangeExecutor(engine.executor(), 64 << 20);
    assertThat(run(ranges::count)).isEqualTo(":0");
    engine.bench.store().log().fsync(FsyncMode.NO);
    engine.run(engine.set(3, "again", "1"));
    assertThat(run(ranges::count)).isEqualTo(":1");
  }

  @Test
  void keysAreMatchedWithoutTheSlotsLock() {
    engine.run(engine.set(3, "a", "v"), engine.set(3, "b", "v"));
    StripedLocks locks = engine.bench.store().locks();
    int stripe = locks.stripe(1, 3);
    KeyFilter aWhileUnlocked = (key, _) -> key[0] == 'a' && CompletableFuture.supplyAsync(() -> {
      boolean isFree = locks.tryLock(stripe, 0);
      if (isFree) {
        locks.unlock(stripe);
      }
      return isFree;
    }).join();
    assertThat(words("[0, " + run(task -> ranges.keys(task, aWhileUnlocked, Runnable::run)) + "]")).hasSize(1)
        .allMatch(key -> key.endsWith("a"));
  }

  @Test
  void keysIsRefusedRatherThanCollectedBeyondTheLimit() {
    fill(100);
    ranges = new RangeExecutor(engine.executor(), 1000);
    assertThat(run(task -> ranges.keys(task, KeyFilter.ALL, Runnable::run)))
        .contains("longer than 1000 bytes; use SCAN");
  }

  @Test
  void everyKeyIsDrawnNowAndThen() {
    Set<String> names = fill(100);
    Set<String> drawn = new TreeSet<>();
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 5000; i++) {
      drawn.add(run(task -> ranges.randomKey(task, random)));
    }
    assertThat(drawn).isEqualTo(names);
    run(ranges::flush);
    assertThat(run(task -> ranges.randomKey(task, random))).isEqualTo(Reply.NIL.toString());
  }

  @Test
  void rangeThatIsNotLedIsRefused() {
    engine.verdict = Verdict.NOT_LEADER;
    assertThat(run(ranges::count)).isEqualTo("NOT_LEADER");
    assertThat(run(ranges::flush)).isEqualTo("NOT_LEADER");
  }

  @Test
  void anEmptySlotThatHasMovedIsNotPassedOver() {
    engine.movedSlot = 3;
    assertThat(run(ranges::flush)).isEqualTo("WRONG_EPOCH");
    assertThat(run(task -> ranges.keys(task, KeyFilter.ALL, Runnable::run))).isEqualTo("WRONG_EPOCH");
    assertThat(engine.scan(ranges, 0, SLOTS - 1, 0, 10)).isEqualTo("WRONG_EPOCH");
  }

  /** A refusal would be tried again from the first slot, and take what was written there since. */
  @Test
  void whoHasDeletedSomethingSaysWhereToGoOn() {
    engine.movedSlot = 3;
    engine.run(engine.set(1, "a", "v"), engine.set(2, "b", "v"), engine.set(5, "c", "v"));
    assertThat(run(task -> ranges.delete(task, KeyFilter.ALL, Long.MAX_VALUE))).isEqualTo("+PARTLY 3 2");
    assertThat(run(task -> ranges.delete(task, KeyFilter.ALL, Long.MAX_VALUE)))
        .as("nothing was done, so it is asked later")
        .isEqualTo("WRONG_EPOCH");
    engine.run(engine.set(1, "a", "v"));
    assertThat(run(ranges::flush)).isEqualTo("+PARTLY 3");
    assertThat(engine.bench.store().keys(1, 0, SLOTS - 1)).isEqualTo(1);
  }

  @Test
  void aHalfDeletedSlotIsNotRepeatedAfterAHandOver() throws Exception {
    engine.bench.run(1, 3, keys -> {
      for (int i = 0; i < RangeExecutor.PAGE_KEYS + 5; i++) {
        keys.put(bytes("key" + i), Entry.string(new byte[0], 0));
      }
    });
    engine.bench.store().flush();
    KeyFilter handsOver = (key, type) -> {
      engine.movedSlot = 3;
      return Arrays.equals(key, bytes("key0"));
    };

    assertThat(run(task -> ranges.delete(task, handsOver, Long.MAX_VALUE)))
        .isEqualTo("-IOERR a slot changed its leader; only some of the matching keys were deleted");
    assertThat(engine.bench.store().keys(1, 3, 3)).isEqualTo(RangeExecutor.PAGE_KEYS + 4);
  }

  @Test
  void inheritedKeysAreShownOnlyAfterARecordOfThisEpochIsReplicated() {
    engine.run(engine.set(3, "a", "v"));
    PromptFollowers followers = new PromptFollowers();
    engine.followers = followers;
    ranges = new RangeExecutor(engine.executor(), 64 << 20);
    Map<String, Consumer<RangeTask>> reads = Map.of(":1", ranges::count, "[a]",
        task -> ranges.keys(task, KeyFilter.ALL, Runnable::run), "[0, [a]]",
        task -> ranges.scan(task, () -> new ScanQuery(0, 10, KeyFilter.ALL), Runnable::run));

    reads.forEach((reply, read) -> {
      engine.epoch += 2;
      long before = engine.bench.store().log().endPosition();
      assertThat(scanNow(0, 10)).isNull();
      assertThat(run(read)).isEqualTo(reply);
      long confirmed = followers.awaited;
      assertThat(confirmed).isGreaterThan(before);
      assertThat(run(read)).isEqualTo(reply);
      assertThat(scanNow(0, 10)).isEqualTo("[0, [a]]");
      assertThat(followers.awaited).as("one record is enough").isEqualTo(confirmed);
    });
  }

  private static final class PromptFollowers implements Followers {
    long awaited;

    @Override
    public boolean areAsked() {
      return true;
    }

    @Override
    public boolean mustHave(int table, int slot, long position) {
      return true;
    }

    @Override
    public Reply.@Nullable Err tooFew(int table, int slot) {
      return null;
    }

    @Override
    public void whenKept(int table, int from, int to, long position, Kept then) {
      awaited = position;
      then.settled(null);
    }

    @Override
    public void whenFollowed(int table, int from, int to, long position, int followers, long timeoutMs,
        IntConsumer then) {
      then.accept(followers);
    }
  }
}
