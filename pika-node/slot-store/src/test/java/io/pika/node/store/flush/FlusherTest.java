package io.pika.node.store.flush;

import static io.pika.node.store.StoreBench.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pika.node.log.LogException;
import io.pika.node.store.Store;
import io.pika.node.store.StoreBench;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.slot.StripedLocks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FlusherTest {
  private static final int TABLE = 1;

  @TempDir Path directory;

  @Test
  void aSlotThatIsHurriedIntoTheRoundWhichHasItsLayerKeepsAllKeys() throws Exception {
    try (StoreBench bench = new StoreBench(directory)) {
      for (int slot = 0; slot < 4; slot++) {
        set(bench, slot, "first", 1);
      }
      StripedLocks locks = bench.store().locks();
      locks.lock(new int[]{locks.stripe(TABLE, 1), locks.stripe(TABLE, 2)});
      Thread round = Thread.ofPlatform().daemon().start(bench.store()::flush);
      Object atSlotOne = awaitLock(round, null);
      set(bench, 0, "large", (int) StoreBench.TINY.largeSlotBytes());
      locks.unlock(locks.stripe(TABLE, 1));
      awaitLock(round, atSlotOne);
      try {
        assertThat(bench.keys(TABLE, 0)).containsExactly("first", "large");
      } finally {
        locks.unlock(locks.stripe(TABLE, 2));
        round.join();
      }

      bench.store().log().sync();
      bench.crash(bench.disk.afterPowerLoss(new SplittableRandom(1)));
      assertThat(bench.keys(TABLE, 0)).containsExactly("first", "large");
    }
  }

  @Test
  void theLogIsTrimmedAsRoundsGoOnAndKeepsWhatRecoveryNeeds() throws Exception {
    try (StoreBench bench = new StoreBench(directory)) {
      Store store = bench.store();
      for (int i = 0; i < 200; i++) {
        set(bench, 0, "key" + i, 200);
        store.flusher().goOn(store.log());
        assertThat(store.log().endPosition() - store.log().stats().startPosition())
            .isLessThan(StoreBench.TINY.logRetainBytes() + StoreBench.TINY_LOG.segmentBytes());
      }

      bench.crash(bench.disk.afterPowerLoss(new SplittableRandom(1)));
      assertThat(bench.keys(TABLE, 0)).hasSize(200);
    }
  }

  /** Else it stays the oldest one, and rounds without anything to do follow each other for as long as the disk is full. */
  @Test
  void aSlotWhoseAppendFailedLeavesTheQueue() throws Exception {
    try (StoreBench bench = new StoreBench(directory)) {
      set(bench, 0, "taken", 1);
      bench.disk.room(0);
      assertThatThrownBy(() -> set(bench, 1, "refused", 1)).isInstanceOf(LogException.class);
      bench.store().flusher().goOn(bench.store().log());

      assertThat(bench.store().slots().state(TABLE, 1).isDirty()).isFalse();
    }
  }

  /** Else nobody tries it again, while its effects take the writers' room. */
  @Test
  void aRoundThatFailsOnAnotherThreadIsTheFlushersTrouble() throws Exception {
    try (StoreBench bench = StoreBench.onFiles(directory, StoreBench.TINY)) {
      Files.move(directory.resolve("db"), directory.resolve("gone"));
      for (int i = 0; i < 2; i++) {
        set(bench, 0, "key" + i, 1);
        assertThatThrownBy(bench.store()::flush).isInstanceOf(StoreException.class);
      }

      assertThat(bench.store().flusher().trouble()).isNotNull();
    }
  }

  /** Returns the lock that the thread waits for, when it is another one than before. */
  private static Object awaitLock(Thread thread, @Nullable Object before) {
    return await().until(() -> LockSupport.getBlocker(thread), lock -> lock != null && lock != before);
  }

  private static void set(StoreBench bench, int slot, String key, int length) throws LogException {
    bench.run(TABLE, slot, keys -> keys.put(bytes(key), Entry.string(new byte[length], 0)));
  }
}
