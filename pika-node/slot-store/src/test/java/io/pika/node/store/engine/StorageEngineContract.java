package io.pika.node.store.engine;

import static io.pika.node.store.StoreBench.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.store.StoreBench;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the store relies on. Every storage engine has a subclass. */
public abstract class StorageEngineContract {
  private final EngineVolume volume;
  private Path directory;
  private StorageEngine engine;

  protected StorageEngineContract(EngineVolume volume) {
    this.volume = volume;
  }

  @BeforeEach
  void open(@TempDir Path temporary) {
    directory = temporary;
    engine = volume.open(directory, StoreBench.TINY);
  }

  @AfterEach
  void close() {
    engine.close();
    volume.close();
  }

  @Test
  void anEmptyValueIsNotAnAbsentKey() {
    commit(batch -> batch.put(bytes("a"), new byte[0]));
    assertThat(engine.get(bytes("a"))).isEmpty();
    assertThat(engine.get(bytes("b"))).isNull();
  }

  @Test
  void anUncommittedBatchChangesNothing() {
    try (EngineBatch batch = engine.newBatch()) {
      assertThat(batch.isEmpty()).isTrue();
      batch.put(bytes("a"), new byte[100]);
      assertThat(batch.isEmpty()).isFalse();
      assertThat(batch.bytes()).isGreaterThan(100);
      assertThat(allKeys()).isEmpty();
    }
    assertThat(allKeys()).isEmpty();
  }

  @Test
  void changesApplyInOrderAndRangesExcludeTheirEnd() {
    put("a", "b", "c", "d");
    engine.flush();
    commit(batch -> {
      batch.put(bytes("bb"), bytes("deleted"));
      batch.deleteRange(bytes("b"), bytes("d"));
      batch.put(bytes("c"), bytes("new"));
      batch.delete(bytes("a"));
    });
    assertThat(allKeys()).containsExactly("c", "d");
    assertThat(engine.get(bytes("b"))).isNull();
    assertThat(engine.get(bytes("c"))).isEqualTo(bytes("new"));
  }

  @Test
  void callersKeepTheirArrays() {
    byte[] reused = bytes("a");
    commit(batch -> {
      batch.put(reused, reused);
      reused[0]++;
    });
    Objects.requireNonNull(engine.get(bytes("a")))[0]++;
    assertThat(engine.get(bytes("a"))).isEqualTo(bytes("a"));
  }

  @Test
  void getSomeTruncatesValuesAndStopsAtItsBudget() {
    put("a", "long", "z");
    List<byte[]> keys = List.of(bytes("a"), bytes("absent"), bytes("long"), bytes("z"));
    assertThat(engine.getSome(keys, new byte[2], 3)).containsExactly(bytes("a"), null, bytes("lo"));
    assertThat(engine.getSome(keys, new byte[2], 100)).hasSize(4);
  }

  @Test
  void keysAreOrderedAsUnsignedBytes() {
    put("é", "z", "a\0", "a");
    assertThat(allKeys()).containsExactly("a", "a\0", "z", "é");
  }

  @Test
  void anIteratorStaysWithinItsPrefixAndBounds() {
    put("0c", "1a", "1b", "1d", "1e", "2c");
    try (EngineIterator keys = engine.iterate(bytes("1"), bytes("b"), bytes("e"))) {
      assertThat(keys(keys)).containsExactly("b", "d");
      keys.seek(bytes("c"));
      assertThat(keys.value()).isEqualTo(bytes("1d"));
      keys.seekBefore(bytes("z"));
      assertThat(keys.key()).isEqualTo(bytes("d"));
      keys.previous();
      assertThat(keys.key()).isEqualTo(bytes("b"));
      keys.seekBefore(bytes("d"));
      assertThat(keys.key()).isEqualTo(bytes("b"));
      keys.previous();
      assertThat(keys.valid()).isFalse();
    }
  }

  @Test
  void aLargeValueIsReadWholeOrTruncated() {
    byte[] large = bytes("0123456789".repeat(10_000));
    commit(batch -> batch.put(bytes("a"), large));
    engine.flush();
    try (EngineIterator keys = engine.iterate(bytes("a"), bytes("b"))) {
      keys.seek(bytes("a"));
      assertThat(keys.valueLength()).isEqualTo(large.length);
      assertThat(keys.value(3)).isEqualTo(bytes("012"));
      assertThat(keys.value(1_000)).isEqualTo(Arrays.copyOf(large, 1_000));
      assertThat(keys.value(Integer.MAX_VALUE)).isEqualTo(large);
    }
  }

  @Test
  void snapshotsAndIteratorsSurviveWritesAndCompaction() {
    put("1a", "1b", "2a");
    try (EngineSnapshot snapshot = engine.snapshot(bytes("1"));
        EngineIterator earlier = engine.iterate(bytes("1"), bytes("2"));
        EngineMaintenance.Compaction compaction = engine.maintenance()
            .newCompaction(new EngineRange(bytes("1"), bytes("3")))) {
      commit(batch -> batch.deleteRange(bytes("1"), bytes("2")));
      put("1c");
      engine.flush();
      compaction.run();
      try (EngineIterator pinned = snapshot.iterate(bytes("a"), bytes("z"))) {
        assertThat(keys(pinned)).containsExactly("a", "b");
      }
      assertThat(keys(earlier)).containsExactly("1a", "1b");
    }
    assertThat(allKeys()).containsExactly("1c", "2a");
  }

  @Test
  void aCrashKeepsWhatWasFlushedAndAPrefixOfWholeBatches() {
    put("a", "x");
    commit(batch -> batch.delete(bytes("x")));
    engine.flush();
    put("b", "c");
    put("d");
    engine.close();
    engine = volume.open(directory, StoreBench.TINY);
    assertThat(String.join("", allKeys())).isIn("a", "abc", "abcd");
  }

  /** One batch, in which each key is its own value. */
  private void put(String... keys) {
    commit(batch -> List.of(keys).forEach(key -> batch.put(bytes(key), bytes(key))));
  }

  private void commit(Consumer<EngineBatch> changes) {
    try (EngineBatch batch = engine.newBatch()) {
      changes.accept(batch);
      batch.commit();
    }
  }

  private List<String> allKeys() {
    try (EngineIterator all = engine.iterate(new byte[0], new byte[]{-1})) {
      return keys(all);
    }
  }

  private static List<String> keys(EngineIterator iterator) {
    List<String> keys = new ArrayList<>();
    for (iterator.seek(new byte[0]); iterator.valid(); iterator.next()) {
      keys.add(new String(iterator.key(), StandardCharsets.UTF_8));
    }
    return keys;
  }
}
