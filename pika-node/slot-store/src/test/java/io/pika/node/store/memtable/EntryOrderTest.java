package io.pika.node.store.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.memory.Slabs;
import io.pika.testkit.Scale;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** So many keys that they are not sorted at once: looked at here and there, and changed between. */
class EntryOrderTest {
  private static final int SEEDS = Scale.count("pika.seeds", 20);
  private static final int STEPS = 3000;
  private static final int KINDS = 8;
  private static final int LOOKERS = 4;

  /** The same keys in a layer and in a sorted map. */
  private static final class Twin {
    final SplittableRandom random;
    final Memtable layer = new Memtable(new Slabs(1 << 20, 0));
    final TreeMap<byte[], byte[]> expected = new TreeMap<>(Layout.ORDER);
    private final int alphabet;

    Twin(long seed) {
      random = new SplittableRandom(seed);
      alphabet = random.nextInt(2, 200);
      int size = random.nextInt(500, 6000);
      while (expected.size() < size) {
        put(key());
      }
    }

    /** Some begin alike, some end in zeros. */
    byte[] key() {
      byte[] key = new byte[random.nextInt(1, 40)];
      int alike = random.nextInt(key.length);
      for (int i = 0; i < key.length; i++) {
        key[i] = (byte) (i < alike ? 0 : random.nextInt(alphabet));
      }
      return key;
    }

    void put(byte[] key) {
      byte[] value = new byte[random.nextInt(60)];
      layer.put(HashedKey.of(key), value);
      expected.put(key, value);
    }

    void remove(byte[] key) {
      layer.entries().remove(HashedKey.of(key));
      expected.remove(key);
    }

    byte @Nullable [] someKey() {
      return expected.ceilingKey(key());
    }
  }

  @Test
  void looksAndChangesInAnyOrder() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Twin twin = new Twin(seed);
      MemtableCursor walk = new MemtableCursor(twin.layer, new byte[0], new byte[]{-1});
      for (int step = 0; step < STEPS; step++) {
        byte[] key = twin.random.nextBoolean() ? twin.key() : twin.someKey();
        if (key == null) {
          continue;
        }
        String as = "seed " + seed + ", step " + step;
        switch (twin.random.nextInt(KINDS)) {
          case 0 -> twin.put(key);
          case 1 -> twin.remove(key);
          case 2, 3 -> assertThat(walk.ceiling(key)).as(as).isEqualTo(twin.expected.ceilingKey(key));
          case 4, 5 -> assertThat(walk.higher(key)).as(as).isEqualTo(twin.expected.higherKey(key));
          default -> assertThat(walk.lower(key)).as(as).isEqualTo(twin.expected.lowerKey(key));
        }
      }
      assertThat(keys(twin.layer)).as("seed " + seed).containsExactlyElementsOf(twin.expected.keySet());
    }
  }

  /** Who was somewhere before the order was made anew finds out that he is nowhere, not that another key follows. */
  @Test
  void hasNoPlacesInWhatIsNotSorted() {
    EntryOrder order = new Twin(0).layer.entries().order();
    assertThat(order.isSettled()).isFalse();
    assertThat(order.at(0)).isEqualTo(order.first());
    assertThat(order.at(1)).isEqualTo(MemtableEntries.NONE);
    assertThat(order.at(order.next(0))).isNotEqualTo(MemtableEntries.NONE);
  }

  @Test
  void isWrittenToRocksDbWhileCommandsLookAtIt() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Twin twin = new Twin(seed);
      CompletableFuture<List<byte[]>> flush = CompletableFuture.supplyAsync(() -> keys(twin.layer));
      MemtableCursor walk = new MemtableCursor(twin.layer, new byte[0], new byte[]{-1});
      for (int step = 0; step < STEPS; step++) {
        byte[] key = twin.key();
        assertThat(walk.ceiling(key)).isEqualTo(twin.expected.ceilingKey(key));
      }
      assertThat(flush.join()).containsExactlyElementsOf(twin.expected.keySet());
    }
  }

  /** As copies of a slot are, and layers on their way to RocksDB. */
  @Test
  void severalThreadsLookAtWhatDoesNotChangeAnyMore() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Twin twin = new Twin(seed);
      List<byte[]> wanted = keys(twin.layer);
      List<CompletableFuture<Void>> lookers = new ArrayList<>();
      for (int i = 0; i < LOOKERS; i++) {
        lookers.add(CompletableFuture.runAsync(() -> {
          MemtableCursor walk = new MemtableCursor(twin.layer, new byte[0], new byte[]{-1});
          for (byte[] key : wanted) {
            assertThat(walk.ceiling(key)).isEqualTo(key);
            assertThat(walk.higher(key)).isEqualTo(twin.expected.higherKey(key));
          }
        }));
      }
      lookers.forEach(CompletableFuture::join);
    }
  }

  private static List<byte[]> keys(Memtable layer) {
    List<byte[]> keys = new ArrayList<>();
    layer.forEach((key, value) -> keys.add(key));
    return keys;
  }
}
