package io.pika.node.store.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.SlotSampler;
import io.pika.node.store.SlotStatistics;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.api.KeyHead;
import io.pika.node.store.api.KeySamples;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.format.EntryStub;
import io.pika.node.store.format.Layout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Work on keys does not fetch their values after a wake. A parameter says whether the storage server is in the same process. */
class KeyOnlyReadsTest {
  private static final int CACHE_BYTES = 64 << 20;
  private static final int KEYS = 100;
  private static final int VALUE_BYTES = 50_000;
  private static final long EXPIRY_MS = 101_000;

  @TempDir Path directory = Path.of("");
  private final FakeStorage storage = new FakeStorage();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theTypeAndExpiryOfAKey(boolean local) throws Exception {
    try (Activation node = wakeWithLongStrings(local)) {
      for (int i = 0; i < KEYS; i++) {
        byte[] key = name(i);
        node.write(0, keys -> assertThat(keys.findHead(key)).isEqualTo(new KeyHead(Entry.STRING, EXPIRY_MS)));
      }
      node.write(0, keys -> assertThat(keys.findHead(name(KEYS))).isNull());
      assertNoValueWasFetched(node);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLengthOfAString(boolean local) throws Exception {
    try (Activation node = wakeWithLongStrings(local)) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(length(node, i)).isEqualTo(VALUE_BYTES + i);
      }
      assertThat(length(node, KEYS)).isNegative();
      assertNoValueWasFetched(node);

      node.write(0,
          keys -> assertThat(Objects.requireNonNull(keys.find(name(0))).value()).hasSize(VALUE_BYTES));
      node.write(0, keys -> keys.put(name(1), Entry.string(new byte[500], 0)));
      assertThat(length(node, 1)).isEqualTo(500);
      node.store.flush();
      assertThat(length(node, 1)).isEqualTo(500);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noEntryIsTakenForAHeadOrAStub(boolean local) throws Exception {
    int lengths = EntryStub.MAX_WHOLE_BYTES + 10;
    try (Activation node = wakeWith(local, lengths, i -> Entry.string(new byte[i], 0))) {
      List<Integer> expected = IntStream.range(0, lengths).boxed().toList();
      assertThat(expected.stream().map(i -> length(node, i))).containsExactlyElementsOf(expected);
      assertThat(sweep(node)).extracting(KeySamples.Sample::valueBytes).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aScan(boolean local) throws Exception {
    try (Activation node = wakeWithLongStrings(local)) {
      assertThat(node.execute(0, keys -> keys.scan(null, KeyFilter.ALL, 2 * KEYS)).keys()).hasSize(KEYS);
      assertNoValueWasFetched(node);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRandomKey(boolean local) throws Exception {
    try (Activation node = wakeWithLongStrings(local)) {
      node.write(0, keys -> assertThat(keys.randomKey(new SplittableRandom(1))).hasSameSizeAs(name(0)));
      assertNoValueWasFetched(node);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theSweepOfEviction(boolean local) throws Exception {
    try (Activation node = wakeWithLongStrings(local)) {
      assertThat(sweep(node)).extracting(KeySamples.Sample::valueBytes)
          .isEqualTo(IntStream.range(VALUE_BYTES, VALUE_BYTES + KEYS).boxed().toList());
      assertNoValueWasFetched(node);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void expiry(boolean local) throws Exception {
    try (Activation node = wakeWith(local, KEYS, _ -> Entry.string(new byte[VALUE_BYTES], 1))) {
      for (int pass = 0; pass < KEYS && node.execute(0, KeySpace::keys) > 0; pass++) {
        int _ = node.executeInBatch(0, (batch, _) -> batch.expireDue(KEYS));
      }
      assertThat(node.store.keys(Activation.TABLE, 0, 1)).isZero();
      assertNoValueWasFetched(node);
    }
  }

  @Test
  void aLargeNumberOfExpiringKeysIsEstimated() throws Exception {
    int keys = 200_000;
    try (
        Activation node = wakeWith(false, keys, i -> Entry.string(new byte[0], i % 4 == 0 ? 0 : EXPIRY_MS))) {
      SlotStatistics.Expiring expiring = new SlotStatistics(node.store).expiring(Activation.TABLE, 0, 1);

      assertThat(expiring.keys()).isCloseTo(keys * 3L / 4, withinPercentage(5));
      assertThat(expiring.ttlSeconds()).isEqualTo(100 * expiring.keys());
      assertThat(node.table.stats().fetchedBytes())
          .isLessThan(keys * 3L / 4 * Layout.expiry(EXPIRY_MS, name(0)).length);
    }
  }

  private static int length(Activation node, int key) {
    return node.execute(0, keys -> keys.peekStringLength(name(key)));
  }

  private static List<KeySamples.Sample> sweep(Activation node) {
    List<KeySamples.Sample> samples = new ArrayList<>();
    for (Bytes next = Bytes.EMPTY; next != null;) {
      Bytes from = next;
      KeySamples page = node.executeInBatch(0, (batch, keys) -> SlotSampler.page(batch, keys, from, 16));
      samples.addAll(page.keys());
      next = page.next();
    }
    return samples;
  }

  private static void assertNoValueWasFetched(Activation node) {
    assertThat(node.table.stats().fetchedBytes()).isPositive().isLessThan(VALUE_BYTES);
  }

  private Activation wakeWithLongStrings(boolean local) throws Exception {
    return wakeWith(local, KEYS, i -> Entry.string(new byte[VALUE_BYTES + i], EXPIRY_MS));
  }

  private Activation wakeWith(boolean local, int count, IntFunction<Entry> entries) throws Exception {
    storage.local = local;
    try (Activation node = new Activation(directory, storage, CACHE_BYTES)) {
      for (int done = 0; done < count; done += 1000) {
        int first = done;
        node.write(0, keys -> IntStream.range(first, Math.min(count, first + 1000))
            .forEach(i -> keys.put(name(i), entries.apply(i))));
      }
    }
    return new Activation(directory, storage, CACHE_BYTES);
  }

  private static byte[] name(int number) {
    return Integer.toString(1_000_000 + number).getBytes(UTF_8);
  }
}
