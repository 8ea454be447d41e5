package io.pika.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.engine.task.Transaction;
import io.pika.node.store.WatchHandover;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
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
}
