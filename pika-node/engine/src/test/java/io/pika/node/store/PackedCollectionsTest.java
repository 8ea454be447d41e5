package io.pika.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.model.FeatureLevel;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.WatchStamp;
import io.pika.node.store.format.Layout;
import io.pika.node.store.format.PackedRows;
import io.pika.node.type.zset.SortedSets;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Small collections in one entry, and their conversion to separate rows. */
class PackedCollectionsTest extends SlotFixture {
  private static final byte[] KEY = {'k'};
  private static final String NO_EXPIRY = "0000000000000000";

  @Test
  void storedFormatIsFixed() {
    run("HSET h b 22 a 1");
    run("RPUSH l x");
    run("SADD s a");
    run("ZADD z 2 b 1 a");
    assertThat(contents()).containsExactly(
        "0168=02" + NO_EXPIRY + "0000000000100000" + "4000000000000002" + "01" + "0000" + "02"
            + "002700280029002a002c" + "6131" + "623232",
        "016c=03" + NO_EXPIRY + "0000000000200000" + "4000000000000001" + "01" + "0011"
            + "3fffffffffffffff3fffffffffffffff01" + "01" + "0034003c003d" + "3fffffffffffffff78",
        "0173=04" + NO_EXPIRY + "0000000000300000" + "4000000000000001" + "01" + "0000" + "01"
            + "002300280028" + "82a2a95861",
        "017a=05" + NO_EXPIRY + "0000000000400000" + "4000000000000002" + "02" + "0000" + "02"
            + "0029002f0037003d0045" + "0100" + "6d6e67328862" + "4000000000000000" + "6d82a2a95861"
            + "3ff0000000000000");
  }

  @Test
  void anUnknownFormatIsRefused() {
    byte[] entry = HexFormat.of().parseHex("02" + NO_EXPIRY + "0000000000100000" + "4000000000000001" + "03");
    assertThatThrownBy(() -> Layout.entry(entry)).hasMessageContaining("newer version");
  }

  @ParameterizedTest
  @CsvSource({"HSET k @ v,HKEYS k", "RPUSH k @,LRANGE k 0 -1", "SADD k @,SMEMBERS k",
      "ZADD k 1 @,ZRANGE k 0 -1"})
  void aCollectionIsOneRowUpToTheElementLimit(String add, String read) {
    List<String> names = new ArrayList<>();
    for (int i = 0; i <= PackedRows.MAX_ELEMENTS; i++) {
      assertThat(contents()).hasSize(Math.min(i, 1));
      names.add("m" + i);
      run(add.replace("@", names.getLast()));
      assertThat(run(read)).containsExactlyInAnyOrderElementsOf(names);
    }
    assertThat(contents()).hasSizeGreaterThan(names.size());
    run("DEL k");
    assertThat(contents()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"HSET k @ v", "RPUSH k @", "SADD k @", "ZADD k 1 @"})
  void aCollectionIsOneRowUpToTheByteLimit(String add) {
    IntStream.range(0, 24).forEach(i -> run(add.replace("@", "%0100d".formatted(i))));
    assertThat(contents()).hasSize(1);
    run(add.replace("@", "x".repeat(700)));
    assertThat(contents()).hasSizeGreaterThan(25);
  }

  @ParameterizedTest
  @CsvSource({"10,1", "100,4"})
  void onlyATinyQueueStaysPacked(int length, int rows) {
    String value = "x".repeat(length);
    run("RPUSH k first" + (" " + value).repeat(3));
    assertThat(run("LPOP k")).containsExactly("first");
    assertThat(contents()).hasSize(rows);
    assertThat(run("LRANGE k 0 -1")).containsExactly(value, value, value);
  }

  @Test
  void collectionsFromBeforeTheUpgradeKeepTheirRows() {
    store.followFeatureLevel(() -> FeatureLevel.CLASSIC);
    run("HSET k a 1");
    assertThat(contents()).containsExactly("016b=02" + NO_EXPIRY + "0000000000100000" + "0000000000000001",
        "02000000000010000061=31");
    store.followFeatureLevel(() -> FeatureLevel.MAX);
    run("HSET k b 2");
    assertThat(contents()).hasSize(3);
    run("COPY k copy");
    run("RENAME copy k");
    assertThat(contents()).hasSize(1);
    assertThat(run("HGETALL k")).containsExactly("a", "1", "b", "2");
  }

  /** The longer value unpacks the hash. */
  @ParameterizedTest
  @ValueSource(ints = {1, PackedRows.MAX_BYTES})
  void aRollbackKeepsOnlyTheChangesBeforeItsSavepoint(int length) {
    run("HSET k a 1 b 1");
    inSlot((batch, keys) -> {
      run(keys, "HSET k a 2");
      KeySpace.Savepoint point = keys.savepoint();
      run(keys, "HSET k b " + "x".repeat(length));
      point.takeBack();
      return point;
    });
    assertThat(run("HVALS k")).containsExactly("2", "1");
    assertThat(contents()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, PackedRows.MAX_BYTES - 2, PackedRows.MAX_BYTES})
  void pendingChangesFollowTheirKey(int length) {
    String value = "x".repeat(length);
    run("HSET k a 1");
    run("HSET gone a 1");
    inSlot((batch, keys) -> Stream
        .of("HSET k a " + value, "PEXPIRE k 10", "HSET gone a " + value, "RENAME k gone")
        .map(line -> run(keys, line)).toList());
    assertThat(run("HVALS gone")).containsExactly(value);
    now.addAndGet(10);
    expire();
    assertThat(contents()).isEmpty();
  }

  @Test
  void aChangedValueTouchesAWatchedKey() {
    run("HSET k a 1");
    WatchStamp stamp = inSlot((batch, keys) -> batch.watch(KEY));
    run("HSET other a 1");
    assertThat(this.<Boolean>inSlot((batch, keys) -> batch.isTouched(KEY, stamp))).isFalse();
    run("HSET k a 2");
    assertThat(this.<Boolean>inSlot((batch, keys) -> batch.isTouched(KEY, stamp))).isTrue();
  }

  @Test
  void aLongScriptOnOneHashStaysWithinTheEffectLimit() {
    run("HSET k n 0 text " + "x".repeat(2000));
    inSlot((batch, keys) -> {
      for (int i = 0; i < 10_000; i++) {
        keys.savepoint();
        run(keys, "HINCRBY k n 1");
      }
      return keys;
    });
    assertThat(run("HGET k n")).containsExactly("10000");
  }

  @Test
  void evictedCollectionsAreReadAgain() {
    int sets = 2 * OpenCollections.MAX_LOADED;
    IntStream.range(0, sets).forEach(i -> run("SADD s" + i + " shared " + i));
    String names = repeat(0, sets, i -> " s" + i);
    assertThat(run("SINTER" + names)).containsExactly("shared");
    assertThat(run("SUNIONSTORE s5" + names)).containsExactly(Integer.toString(sets + 1));
  }

  @Test
  void aSortedSetWhoseIndexesDifferIsNotPacked() {
    run("ZADD k 1 a");
    inSlot((batch, keys) -> {
      Elements set = keys.elements(Objects.requireNonNull(keys.find(KEY)).head().id());
      set.put(SortedSets.nameOf(new byte[]{'a'}), ByteBuffer.allocate(Double.BYTES).putDouble(2).array());
      return set;
    });
    assertThat(contents()).hasSize(3);
  }

  @Test
  void anImageReadsPackedElements() {
    run("ZADD k 2 a 1 b");
    List<String> read = new ArrayList<>();
    try (SlotImage image = store.images().take(1, 0)) {
      run("DEL k");
      ImageKeySpace keys = new ImageKeySpace(image, 0, now.get(), () -> {});
      keys.forEach((key, entry) -> read.addAll(run(keys, "ZREVRANGE k 0 -1 WITHSCORES")));
    }
    assertThat(read).containsExactly("a", "2", "b", "1");
  }
}
