package io.pika.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.engine.executor.SingleSlotRunner;
import io.pika.node.engine.task.Transaction;
import io.pika.node.store.InternalKeys;
import io.pika.node.store.WatchHandover;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.WatchStamp;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A new epoch stands for a new writer: it trusts nothing that the previous one kept in memory. */
class WatchAcrossMovesTest {
  @TempDir Path directory;
  private RemoteSlot slot;

  @BeforeEach
  void open() {
    slot = new RemoteSlot(directory);
  }

  @AfterEach
  void close() {
    slot.close();
  }

  private byte[] watch(String key) {
    slot.pipeline(List.of("SET string 1", "HSET hash field 1"));
    byte[] stamp = ((Reply.Bulk) slot.send(List.of(Request.of("WATCH", key))).getFirst().join()).bytes();
    return ByteBuffer.allocate(stamp.length + Integer.BYTES + key.length()).put(stamp).putInt(key.length())
        .put(key.getBytes(StandardCharsets.UTF_8)).array();
  }

  private boolean commits(byte[] watched) {
    return slot.call(Transaction.encode(watched, List.of())).equals("[]");
  }

  private void move() {
    WatchHandover.save(slot.store, RemoteSlot.TABLE, 0, 0, slot.bench.epoch);
    takeOver();
  }

  private void takeOver() {
    slot.store.flush();
    WatchHandover.load(slot.store, RemoteSlot.TABLE, 0, 0, ++slot.bench.epoch);
  }

  @ParameterizedTest
  @ValueSource(strings = {"string", "hash", "absent"})
  void writesToOtherKeysAbortNothing(String key) {
    byte[] watched = watch(key);
    for (int moves = 0; moves < 2; moves++) {
      slot.pipeline(Collections.nCopies(1100, "INCR other"));
      move();
    }
    slot.call("INCR other");

    assertThat(commits(watched)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"string,SET string 1", "hash,HSET hash field 2", "absent,SET absent 1;DEL absent",
      "string,FLUSHDB"})
  void changeOnEitherSideOfAMoveAborts(String key, String change) {
    Request write = RemoteSlot.transaction(List.of(change.split(";", -1)));
    byte[] before = watch(key);
    slot.call(write);
    move();
    slot.call("WATCH " + key);
    assertThat(commits(before)).isFalse();

    byte[] after = watch(key);
    move();
    assertThat(commits(after)).isTrue();
    slot.call(write);
    assertThat(commits(after)).isFalse();
  }

  @Test
  void stateFromAnEarlierMoveIsIgnored() {
    byte[] watched = watch("string");
    move();
    slot.call("SET string 2");
    takeOver();

    assertThat(commits(watched)).isFalse();
  }

  /** Returns how many records the suspend has logged in slot 0. */
  private long suspendAndWake(int lastSlot) {
    long before = slot.store.slots().state(RemoteSlot.TABLE, 0).index();
    WatchHandover.saveAtSuspend(slot.store, RemoteSlot.TABLE, lastSlot, slot.bench.epoch);
    slot.store.flush();
    WatchHandover.loadAtWake(slot.store, RemoteSlot.TABLE, 0, lastSlot, ++slot.bench.epoch);
    return slot.store.slots().state(RemoteSlot.TABLE, 0).index() - before;
  }

  @ParameterizedTest
  @ValueSource(strings = {"string", "hash", "absent"})
  void watchSurvivesSuspendsUntilItsKeyIsWritten(String key) {
    byte[] watched = watch(key);
    for (int suspends = 0; suspends < 2; suspends++) {
      assertThat(suspendAndWake(0)).isOne();
      slot.call("INCR other");
    }
    assertThat(commits(watched)).isTrue();

    slot.call("SET " + key + " 1");
    suspendAndWake(0);
    assertThat(commits(watched)).isFalse();
  }

  @Test
  void suspendLogsNothingUnlessAWatchMayBeOpenAndUnsaved() {
    slot.call("INCR other");
    assertThat(suspendAndWake(0)).as("nothing was watched").isZero();

    slot.pipeline(List.of("WATCH string", "SET string 2"));
    assertThat(suspendAndWake(0)).as("the watched key was written").isZero();

    slot.call("WATCH string");
    assertThat(suspendAndWake(0)).isOne();
    assertThat(suspendAndWake(0)).as("the newest record still holds it").isZero();

    slot.bench.bench.nowMs += WatchHandover.RETENTION.toMillis();
    slot.call("INCR other");
    assertThat(suspendAndWake(0)).isOne();
    slot.bench.bench.nowMs++;
    slot.call("INCR other");
    assertThat(suspendAndWake(0)).as("the watch is too old").isZero();
  }

  @Test
  void watchOfMoreKeysThanAreTrackedSurvivesASuspendWithoutWrites() {
    byte[] watched = watch("string");
    slot.pipeline(IntStream.range(0, 1100).mapToObj(i -> "WATCH key" + i).toList());
    suspendAndWake(0);
    assertThat(commits(watched)).isTrue();

    slot.call("SET string 2");
    assertThat(commits(watched)).isFalse();
  }

  @Test
  void wakeFindsTheWatchesOfLaterSlots() {
    byte[] key = {'k'};
    WatchStamp stamp = inSlotTwo((batch, _) -> batch.watch(key));
    assertThat(suspendAndWake(3)).isOne();
    inSlotTwo((_, keys) -> {
      keys.put(new byte[]{'o'}, Entry.string(key, 0));
      return true;
    });

    assertThat(this.<Boolean>inSlotTwo((batch, _) -> batch.isTouched(key, stamp))).isFalse();
  }

  private <T> T inSlotTwo(SingleSlotRunner.SlotWork<T> work) {
    return slot.executor.oneSlot().run(RemoteSlot.TABLE, 2, slot.bench.epoch, work);
  }

  @Test
  void rowOfASuspendEndsWithTheTimeOfTheLastWatch() {
    slot.bench.bench.nowMs = 0x1122334455L;
    slot.pipeline(List.of("INCR n", "WATCH a"));
    suspendAndWake(0);

    byte[] row = slot.executor.oneSlot().run(RemoteSlot.TABLE, 0, slot.bench.epoch,
        (batch, _) -> Objects.requireNonNull(new InternalKeys(batch, RemoteSlot.TABLE, 0)
            .get(new byte[]{InternalKeys.PREFIX, InternalKeys.WATCHES})));
    assertThat(HexFormat.of().formatHex(row)).isEqualTo(
        "01" + "0000000000000002" + "0000000000000000" + "af63dc4c8601ec8c0000000000000001"
            + "0000001122334455");
  }
}
