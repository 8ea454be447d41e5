package io.pika.node.store.remote;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.format.Layout;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An overwrite reads only the head of the old entry, and no cache takes that for the whole. Each key is named after its entry's length. */
class HeadReadsTest {
  private static final int CACHE_BYTES = 64 << 20;
  private static final int LARGE = 5 << 20;
  private static final List<Integer> LENGTHS = List.of(Layout.HEAD_BYTES - 1, Layout.HEAD_BYTES,
      Layout.HEAD_BYTES + 1, Page.SHORT_VALUE_BYTES,
      Page.SHORT_VALUE_BYTES + 1, 1000, 20_000, LARGE);

  @TempDir Path directory = Path.of("");
  private final FakeStorage storage = new FakeStorage();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSetAndADeleteTransferOnlyTheHeadOfALargeString(boolean local) throws Exception {
    storage.local = local;
    try (Activation node = wakeWith(List.of(LARGE, LARGE + 1))) {
      node.write(0, keys -> keys.put(name(LARGE), Entry.string(value(50), 0)));
      node.write(0, keys -> assertThat(keys.delete(name(LARGE + 1))).isTrue());

      assertThat(node.table.stats().fetchedBytes()).isBetween(2L * Layout.HEAD_BYTES, 500L);
      assertThat(node.store.keys(Activation.TABLE, 0, 1)).isOne();
      node.store.flush();
      node.write(0, keys -> {
        assertThat(requireNonNull(keys.find(name(LARGE))).value()).isEqualTo(value(50));
        assertThat(keys.find(name(LARGE + 1))).isNull();
      });
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLaterCommandGetsTheWholeValueAfterARolledBackWrite(boolean local) throws Exception {
    storage.local = local;
    try (Activation node = wakeWith(LENGTHS)) {
      LENGTHS.forEach(length -> node.write(0, keys -> overwriteAndRollBack(keys, length)));
      assertThat(node.table.stats().fetchedBytes()).isLessThan(3000);

      LENGTHS.forEach(length -> node.write(0, keys -> assertWhole(keys, length)));
      node.store.flush();
      LENGTHS.forEach(length -> node.write(0, keys -> assertWhole(keys, length)));
    }
  }

  /** Its attempts share what was fetched for them. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theSameCommandGetsTheWholeValueAfterARolledBackWrite(boolean local) throws Exception {
    storage.local = local;
    try (Activation node = wakeWith(LENGTHS)) {
      LENGTHS.forEach(length -> node.write(0, keys -> {
        overwriteAndRollBack(keys, length);
        assertWhole(keys, length);
      }));
      assertThat(node.store.keys(Activation.TABLE, 0, 1)).isEqualTo(LENGTHS.size());
    }
  }

  private static void overwriteAndRollBack(KeySpace keys, int length) {
    KeySpace.Savepoint start = keys.savepoint();
    keys.put(name(length), Entry.string(new byte[1], 0));
    start.takeBack();
    start = keys.savepoint();
    assertThat(keys.delete(name(length))).isTrue();
    start.takeBack();
  }

  private static void assertWhole(KeySpace keys, int length) {
    assertThat(Arrays.mismatch(requireNonNull(keys.find(name(length))).value(), value(length)))
        .as("first difference in an entry of %d bytes", length)
        .isEqualTo(-1);
  }

  private Activation wakeWith(List<Integer> lengths) throws Exception {
    try (Activation node = new Activation(directory, storage, CACHE_BYTES)) {
      lengths
          .forEach(length -> node.write(0, keys -> keys.put(name(length), Entry.string(value(length), 0))));
    }
    return new Activation(directory, storage, CACHE_BYTES);
  }

  private static byte[] name(int length) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(length).array();
  }

  private static byte[] value(int entryBytes) {
    byte[] value = new byte[entryBytes - Layout.ENTRY_HEADER_BYTES];
    new Random(entryBytes).nextBytes(value);
    return value;
  }
}
