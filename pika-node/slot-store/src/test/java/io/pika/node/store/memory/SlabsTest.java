package io.pika.node.store.memory;

import static io.pika.node.store.StoreBench.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.log.LogException;
import io.pika.node.store.Batch;
import io.pika.node.store.StoreBench;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SlabsTest {
  private static final int SLAB = 64 << 10;
  private static final int MOST = 8 * SLAB;

  private record Filled(Slabs.Block block, byte with) {
    boolean isUntouched() {
      return IntStream.range(block.from, block.from + block.length).allMatch(at -> block.array[at] == with);
    }
  }

  @Test
  void blocksNeverOverlapAndAllSlabsGoInTheEnd() {
    for (int seed = 0; seed < 20; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Slabs slabs = new Slabs(MOST, 0);
      List<Filled> taken = new ArrayList<>();
      for (int step = 0; step < 1000 || !taken.isEmpty(); step++) {
        if (step < 1000 && (taken.isEmpty() || random.nextInt(9) < 5)) {
          Slabs.Block block = slabs.take((1 << random.nextInt(8, 17)) + random.nextInt(20) / 19);
          Arrays.fill(block.array, block.from, block.from + block.length, (byte) step);
          taken.add(new Filled(block, (byte) step));
        } else {
          Filled given = taken.remove(random.nextInt(taken.size()));
          assertThat(given.isUntouched()).as("seed %d", seed).isTrue();
          slabs.give(given.block);
        }
        assertThat(slabs.bytes()).isBetween(slabs.takenBytes(), (long) MOST);
      }
      assertThat(slabs.bytes()).as("seed %d", seed).isZero();
    }
  }

  @Test
  void smallBlocksThatCameBackMakeALargeOne() {
    Slabs slabs = new Slabs(MOST, SLAB);
    List<Slabs.Block> small = Stream.generate(() -> slabs.take(1024)).limit(63).toList();
    assertThat(slabs.bytes()).isEqualTo(SLAB);
    small.forEach(slabs::give);

    assertThat(slabs.take(SLAB / 2).array).isSameAs(small.getFirst().array);
  }

  @Test
  void spareSlabsGoWhenTheyAreToldToAndThoseInUseStay() {
    Slabs slabs = new Slabs(MOST, MOST);
    List<Slabs.Block> blocks = Stream.generate(() -> slabs.take(SLAB / 2)).limit(3).toList();
    slabs.give(blocks.get(0));
    slabs.give(blocks.get(2));
    assertThat(slabs.bytes()).isEqualTo(3 * SLAB);

    slabs.dropSpare();

    assertThat(slabs.bytes()).isEqualTo(SLAB);
    assertThat(slabs.take(1024).array).isSameAs(blocks.get(1).array);
  }

  @Test
  void blockThatIsGivenTwiceIsFreeOnce() {
    Slabs slabs = new Slabs(MOST, SLAB);
    Slabs.Block first = slabs.take(1024);
    slabs.give(first);
    Slabs.Block second = slabs.take(1024);
    slabs.give(first);

    assertThat(slabs.take(1024).from).isNotEqualTo(second.from);
  }

  @Test
  void storeGivesAllBackHoweverEffectsGo(@TempDir Path directory) throws LogException {
    try (
        StoreBench bench = new StoreBench(directory, new StoreOptions(StoreBench.TINY_LOG, 16 << 20, 3_000, 0,
            1 << 20, 1 << 20, 64, Duration.ZERO, Duration.ZERO, 1 << 30))) {
      Slabs slabs = bench.store().slots().slabs();
      bench.run(1, 0, SlabsTest::fill);
      assertThat(slabs.takenBytes()).isGreaterThan(20_000);
      bench.store().flush();
      assertThat(slabs.takenBytes()).as("flushed").isZero();

      bench.run(1, 0, SlabsTest::fill);
      bench.run(1, 0, KeySpace::clear);
      assertThat(slabs.takenBytes()).as("deleted").isZero();

      bench.run(1, 0, SlabsTest::fill);
      long before = slabs.takenBytes();
      Batch batch = bench.store().batch();
      KeySpace keys = batch.begin(1, 0, 1);
      keys.clear();
      fill(keys);
      batch.undo();
      assertThat(slabs.takenBytes()).as("taken back").isEqualTo(before);
      assertThat(bench.keys(1, 0)).hasSize(200);

      fill(batch.begin(1, 1, 1));
      batch.drop();
      assertThat(slabs.takenBytes()).as("dropped where there was nothing").isEqualTo(before);
      fill(batch.begin(1, 2, 1));
      batch.end();
      batch.undo();
      assertThat(slabs.takenBytes()).as("taken back where there was nothing").isEqualTo(before);

      bench.store().dropTable(1);
      assertThat(slabs.takenBytes()).as("dropped").isZero();
    }
  }

  private static void fill(KeySpace keys) {
    IntStream.range(0, 200).forEach(i -> keys.put(bytes("key" + i), Entry.string(new byte[100], 0)));
  }
}
