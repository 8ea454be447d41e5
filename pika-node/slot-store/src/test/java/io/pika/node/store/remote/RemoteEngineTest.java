package io.pika.node.store.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.TableGoneException;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.engine.EngineSnapshot;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.StripeArray;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a compute node asks of its storage server, and when it need not ask. */
class RemoteEngineTest {
  private static final int CACHE_BYTES = 3 << 20;
  private static final byte[] PREFIX = Layout.prefix(Activation.TABLE, 0);

  @TempDir Path directory = Path.of("");
  private final FakeStorage storage = new FakeStorage();

  @Test
  void aNewTableLargerThanTheCacheStillKnowsWhichKeysAreAbsent() throws Exception {
    try (Activation node = wake()) {
      insert(node, 0, 2000);
      node.store.flush();
      assertThat(node.engine.getCached(stored(-5))).isNull();
      assertThatThrownBy(() -> node.engine.getCached(stored(0))).isInstanceOf(CacheMissException.class);
      assertThat(node.fetches()).isZero();
    }
  }

  @Test
  void aWakeReadsNoDataAndOtherTablesAreRefused() throws Exception {
    try (Activation node = wakeWith(10)) {
      assertThat(node.store.keys(Activation.TABLE, 0, 1)).isEqualTo(10);
      assertThat(node.store.tables()).containsExactly(Activation.TABLE);
      assertThat(node.fetches()).isZero();
      assertThatThrownBy(() -> node.store.images().take(Activation.TABLE + 1, 0))
          .isInstanceOf(TableGoneException.class);
    }
  }

  @Test
  void aTableLeavesWhileANeighbourInItsLockGroupRunsALongCommand() throws Exception {
    try (Activation node = wakeWith(10)) {
      int neighbour = node.store.locks().stripe(Activation.TABLE + StripeArray.GROUPS, 0);
      node.table.close();
      node.store.locks().lock(neighbour);
      try {
        CompletableFuture.runAsync(() -> node.store.dropTable(Activation.TABLE)).get(1, TimeUnit.MINUTES);
      } finally {
        node.store.locks().unlock(neighbour);
      }
      assertThat(node.store.tables()).isEmpty();
    }
  }

  @Test
  void aSmallTableBecomesResident() throws Exception {
    try (Activation node = wakeWith(200)) {
      assertThat(node.table.prewarm()).isTrue();
      assertThat(IntStream.range(0, 400).filter(key -> node.engine.getCached(stored(key)) != null))
          .hasSize(200);
    }
  }

  @Test
  void aLargeTablePrewarmsOnlyWhatWasRead() throws Exception {
    try (Activation node = wakeWith(2000)) {
      node.table.prewarm();
      assertThat(node.engine.get(stored(700))).isNotNull();
    }
    wake().close();
    try (Activation node = wake()) {
      assertThat(node.table.prewarm()).isFalse();
      assertThat(node.engine.getCached(stored(700))).isNotNull();
      assertThat(node.table.stats().fetchedBytes()).isLessThan(10_000);
    }
  }

  @Test
  void hotSetsOfVersionOneStayReadableAndDamageIsIgnored() {
    byte[] fixture = HexFormat.of().parseHex("01" + "00010002016b0000" + "0000000102000103");
    assertThat(HotSet.decode(fixture, 2)).usingRecursiveComparison().isEqualTo(List.of(
        new HotSet.Item(1, new byte[]{1, 'k'}, new byte[0]),
        new HotSet.Item(0, new byte[]{2}, new byte[]{3})));
    assertThat(HotSet.decode(Arrays.copyOf(fixture, 12), 2)).hasSize(1);
    assertThat(HotSet.decode(fixture, 1)).isEmpty();
  }

  @Test
  void ascendingInsertsAndLongScansNeedFewRequests() throws Exception {
    try (Activation node = wakeWith(2000);
        EngineIterator all = node.engine.iterate(PREFIX, Layout.META_FROM, Layout.META_TO)) {
      insert(node, 2000, 2500);
      assertThat(node.fetches()).isLessThan(20);
      long bytes = 0;
      for (all.seek(Layout.META_FROM); all.valid(); all.next()) {
        bytes += Layout.entry(all.value()).value().length;
      }
      assertThat(bytes).isEqualTo(2_000_000);
      assertThat(node.fetches()).isLessThan(100);
    }
  }

  @Test
  void scatteredInsertsStopMissingOnceTheKeysAreLoaded() throws Exception {
    try (Activation node = wake()) {
      IntStream.range(0, 4000).forEach(key -> insert(node, 2 * key, 2 * key + 1));
    }
    try (Activation node = wake()) {
      IntStream.range(0, 4000).map(key -> key * 1237 % 4000)
          .forEach(key -> insert(node, 2 * key + 1, 2 * key + 2));

      assertThat(node.fetches()).isLessThan(500);
      assertThat(node.table.stats().fetchedBytes()).isLessThan(1_000_000);
      assertThat(node.store.keys(Activation.TABLE, 0, 1)).isEqualTo(8000);
    }
  }

  @Test
  void aValueThatIsKnownToBeTooLongIsNotAskedForAgain() throws Exception {
    try (Activation node = wakeWith(2000)) {
      assertThat(node.engine.needsRequest(stored(700), 500)).isTrue();
      node.engine.fetchHeads(List.of(stored(700)), 1);
      assertThat(node.engine.needsRequest(stored(700), 500)).isFalse();
      assertThat(node.engine.needsRequest(stored(700), 5000)).isTrue();
    }
  }

  @Test
  void aReplyThatAFlushOvertookIsNotCached() throws Exception {
    try (Activation node = wakeWith(10)) {
      storage.beforeReply.set(() -> {
        node.write(0, keys -> keys.delete(name(3)));
        node.store.flush();
        node.table.advancePin();
      });
      assertThat(node.engine.get(stored(3))).isNotNull();
      assertThat(node.engine.get(stored(3))).isNull();
    }
  }

  @Test
  void aStorageErrorNamesItsCauseAndLeavesNoTrace() throws Exception {
    try (Activation node = wakeWith(10)) {
      storage.failure = "object shop/data/1 is missing";
      assertThatThrownBy(() -> node.write(0, keys -> keys.delete(name(3))))
          .hasMessageContaining("shop/data/1");
      storage.failure = null;
      node.write(0, keys -> assertThat(keys.delete(name(3))).isTrue());
      assertThat(node.table.stats().fetchErrors()).isOne();
    }
  }

  @Test
  void thePinFollowsFlushesAndIdleSlotsButWaitsForSnapshots() throws Exception {
    try (Activation node = wakeWith(10)) {
      long start = storage.pin.getAsLong();
      try (EngineSnapshot _ = node.engine.snapshot(PREFIX)) {
        insert(node, 10, 20);
        node.store.flush();
        node.table.advancePin();
        assertThat(storage.pin.getAsLong()).isEqualTo(start);
      }
      node.table.advancePin();
      assertThat(storage.pin.getAsLong()).isEqualTo(storage.fence(Activation.TABLE).extent().end());
    }
  }

  @Test
  void uncommittedWritesAreNeverFlushed() throws Exception {
    try (Activation node = wakeWith(10)) {
      boolean _ = node.execute(0, keys -> keys.delete(name(3)));
      node.table.close();
      node.store.flush();
      assertThat(node.engine.get(stored(3))).isNotNull();
    }
  }

  private Activation wake() throws Exception {
    return new Activation(directory, storage, CACHE_BYTES);
  }

  private Activation wakeWith(int keys) throws Exception {
    try (Activation node = wake()) {
      insert(node, 0, keys);
    }
    return wake();
  }

  private static void insert(Activation node, int from, int to) {
    IntStream.range(from, to)
        .forEach(key -> node.write(0, keys -> keys.put(name(key), Entry.string(new byte[1000], 0))));
  }

  private static byte[] name(int key) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(key).array();
  }

  private static byte[] stored(int key) {
    return Layout.key(PREFIX, Layout.meta(name(key)));
  }
}
