package io.pika.node.store.remote;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.Entry;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.engine.ReadBudget;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.WorkMeter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads of a woken table from a storage server in the same process, under the slot's lock. */
class DirectReadsTest {
  private static final int KEYS = 200;
  private static final byte[] PREFIX = Layout.prefix(Activation.TABLE, 0);

  @TempDir Path directory = Path.of("");
  private final FakeStorage storage = new FakeStorage();

  /** Counts reads instead of their time. */
  private static final class CountedBudget implements ReadBudget {
    private int left;

    CountedBudget(int reads) {
      left = reads;
    }

    @Override
    public boolean allowsRead() {
      return left > 0;
    }

    @Override
    public void chargeRead(long nanos) {
      left--;
    }
  }

  @Test
  void aCommandReadsWithoutAMissAndTheRowCacheKeepsTheResult() throws Exception {
    try (Activation node = wake()) {
      assertThat(attemptsToRead(node, 5, 6)).isOne();
      assertThat(attemptsToRead(node, 5, 6)).isOne();
      assertThat(storage.directReads).hasValue(1);

      boolean found = node.execute(0, keys -> keys.find(name(KEYS)) != null);
      assertThat(found).isFalse();
      node.write(0, keys -> assertThat(keys.delete(name(7))).isTrue());
      assertThat(storage.directReads).hasValueGreaterThanOrEqualTo(3);
      assertThat(storage.blockingReads).hasValue(0);
    }
  }

  /** A batch's budget is a time, which a pause of the machine may use up. */
  @Test
  void aBatchReadsSeveralKeysInOneAttempt() throws Exception {
    try (Activation node = wake()) {
      assertThat(IntStream.range(0, KEYS / 5).map(batch -> attemptsToRead(node, 5 * batch, 5 * batch + 5))
          .boxed().toList()).contains(1);
    }
  }

  @Test
  void aKeyThatIsNotReadyIsFetched() throws Exception {
    try (Activation node = wake()) {
      storage.isReady = () -> false;
      assertThat(attemptsToRead(node, 5, 6)).isEqualTo(2);
      assertThat(storage.directReads).hasValue(1);
      assertThat(storage.blockingReads).hasValue(1);
    }
  }

  @Test
  void aServerInAnotherProcessIsNotReadDirectly() throws Exception {
    try (Activation node = wake()) {
      storage.local = false;
      assertThat(attemptsToRead(node, 5, 6)).isEqualTo(2);
      assertThat(storage.directReads).hasValue(0);
    }
  }

  @Test
  void directReadsStopOnceTheBudgetIsUsed() throws Exception {
    try (Activation node = wake()) {
      ReadBudget budget = new CountedBudget(2);
      assertThat(node.engine.getCached(stored(1), Integer.MAX_VALUE, budget)).isNotNull();
      assertThat(node.engine.getCached(stored(KEYS), Integer.MAX_VALUE, budget)).isNull();

      assertThatThrownBy(() -> node.engine.getCached(stored(2), Integer.MAX_VALUE, budget))
          .isInstanceOf(CacheMissException.class);
      assertThatThrownBy(() -> scan(node, budget)).isInstanceOf(CacheMissException.class);
      assertThatThrownBy(() -> node.engine.getCached(stored(2))).isInstanceOf(CacheMissException.class);
      assertThat(storage.directReads).hasValue(2);
    }
  }

  @Test
  void aBatchHasTenMillisecondsForDirectReadsUntilItIsRenewed() {
    WorkMeter meter = new WorkMeter(InstantSource.fixed(Instant.EPOCH));
    meter.chargeRead(TimeUnit.MILLISECONDS.toNanos(9));
    assertThat(meter.allowsRead()).isTrue();
    meter.chargeRead(TimeUnit.MILLISECONDS.toNanos(1));
    assertThat(meter.allowsRead()).isFalse();
    meter.renewReads();
    assertThat(meter.allowsRead()).isTrue();
  }

  @Test
  void aScanReadsThePagesThatAreReady() throws Exception {
    try (Activation node = wake()) {
      storage.isReady = () -> false;
      assertThatThrownBy(() -> scan(node, new CountedBudget(KEYS))).isInstanceOf(CacheMissException.class);

      storage.isReady = () -> true;
      assertThat(scan(node, new CountedBudget(KEYS))).isEqualTo(IntStream.range(0, KEYS).boxed().toList());
      assertThat(storage.blockingReads).hasValue(0);
    }
  }

  private Activation wake() throws Exception {
    try (Activation node = new Activation(directory, storage, 16 << 20)) {
      node.write(0,
          keys -> IntStream.range(0, KEYS).forEach(key -> keys.put(name(key), Entry.string(value(key), 0))));
    }
    storage.local = true;
    return new Activation(directory, storage, 16 << 20);
  }

  /** Reads the keys [from, to) in one command. */
  private static int attemptsToRead(Activation node, int from, int to) {
    AtomicInteger attempts = new AtomicInteger();
    return node.execute(0, keys -> {
      attempts.incrementAndGet();
      for (int key = from; key < to; key++) {
        assertThat(requireNonNull(keys.find(name(key))).value()).isEqualTo(value(key));
      }
      return attempts.get();
    });
  }

  /** The numbers in the values of all keys. */
  private static List<Integer> scan(Activation node, ReadBudget budget) {
    List<Integer> numbers = new ArrayList<>();
    try (EngineIterator rows = node.engine.iterateCached(PREFIX, Layout.META_FROM, Layout.META_TO, budget)) {
      for (rows.seek(Layout.META_FROM); rows.valid(); rows.next()) {
        numbers.add(ByteBuffer.wrap(Layout.entry(rows.value()).value()).getInt(996));
      }
    }
    return numbers;
  }

  private static byte[] name(int key) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(key).array();
  }

  private static byte[] value(int key) {
    return ByteBuffer.allocate(1000).putInt(996, key).array();
  }

  private static byte[] stored(int key) {
    return Layout.key(PREFIX, Layout.meta(name(key)));
  }
}
