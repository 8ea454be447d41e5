package io.pika.node.store.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.storage.TableReads;
import io.pika.node.store.SlotImage;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.WorkMeter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random writes, flushes, snapshots and suspends, compared with a replay of the WAL. The store's flusher runs concurrently. Every third seed
 * has a storage server in the same process, whose rows are ready at random.
 */
class RemoteEngineSimTest {
  private static final int KEYS = 150;

  @TempDir Path directory = Path.of("");
  private final FakeStorage storage = new FakeStorage();
  private final Random random = new Random();
  private final ArrayDeque<Taken> images = new ArrayDeque<>();

  private record Taken(SlotImage image, TableReads.At at) {}

  static LongStream seeds() {
    long first = Long.getLong("pika.seed", 0);
    return LongStream.range(first, first + Long.getLong("pika.seeds", 6));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void readsEqualTheWalAtTheirOffset(long seed) throws Exception {
    random.setSeed(seed);
    Random readiness = new Random(seed);
    storage.local = Math.floorMod(seed, 3) == 2;
    storage.isReady = () -> readiness.nextInt(4) > 0;
    for (int wake = 0; wake < 4; wake++) {
      try (Activation node = new Activation(directory, storage,
          (64 << 10) << (2 * Math.floorMod(seed + wake, 4)))) {
        for (int step = 0; step < 500; step++) {
          step(node, random.nextInt(Activation.SLOTS));
          node.table.advancePin();
          assertThat(node.table.stats().cacheBytes())
              .isLessThanOrEqualTo(node.engine.cacheBudget().capacityBytes);
        }
        images.forEach(this::verify);
        images.clear();
      }
    }
    assertThat(storage.directReads.get() > 0).isEqualTo(storage.local);
  }

  private void step(Activation node, int slot) {
    int choice = random.nextInt(100);
    if (choice < 70) {
      long command = random.nextLong();
      node.write(slot, keys -> change(keys, new Random(command)));
    } else if (choice < 92) {
      byte[] key = name(random.nextInt(KEYS));
      byte[] meta = Layout.meta(key);
      List<String> found = node.execute(slot,
          keys -> Stream.ofNullable(keys.find(key)).map(entry -> text(meta, Layout.encode(entry))).toList());
      assertThat(found).isEqualTo(expected(now(slot), meta, Layout.after(meta)));
    } else if (choice < 96) {
      images.add(new Taken(node.store.images().take(Activation.TABLE, slot), now(slot)));
      if (images.size() > 2) {
        verify(images.remove());
      }
    } else if (choice < 99) {
      node.store.flush();
      verifyIterators(node, slot);
    } else {
      node.table.prewarm();
    }
  }

  private static void change(KeySpace keys, Random random) {
    int number = random.nextInt(KEYS);
    byte[] key = name(number);
    int choice = random.nextInt(500);
    if (choice == 0) {
      keys.clear();
    } else if (choice < 80) {
      keys.delete(key);
    } else if (number % 8 != 0) {
      keys.put(key, Entry.string(value(random), 0));
    } else {
      Entry entry = keys.find(key);
      long id = entry == null ? keys.newCollection() : entry.head().id();
      keys.put(key, Entry.collection(Entry.HASH, new CollectionHead(id, 1000, new byte[0]), 0));
      Elements elements = keys.elements(id);
      for (int i = 0; i < 10; i++) {
        int element = random.nextInt(40);
        if (random.nextInt(20) == 0) {
          elements.deleteRange(name(element), name(element + 8));
        } else if (elements.has(name(element))) {
          elements.delete(name(element));
        } else {
          elements.add(name(element), value(random));
        }
      }
    }
  }

  private void verify(Taken taken) {
    List<String> found = new ArrayList<>();
    try (SlotImage image = taken.image()) {
      image.read(null, (key, value) -> found.add(text(key, value)));
    }
    assertThat(found).isEqualTo(expected(taken.at(), Layout.DATA_FROM, Layout.DATA_TO));
  }

  private void verifyIterators(Activation node, int slot) {
    byte[] prefix = Layout.prefix(Activation.TABLE, slot);
    int low = random.nextInt(KEYS);
    byte[] from = Layout.meta(name(low));
    byte[] to = random.nextBoolean() ? Layout.DATA_TO : Layout.meta(name(low + random.nextInt(30)));
    List<String> expected = expected(now(slot), from, to);
    List<String> found = new ArrayList<>();
    try (EngineIterator cached = node.engine.iterateCached(prefix, from, to,
        new WorkMeter(InstantSource.fixed(Instant.EPOCH)))) {
      for (cached.seek(from); cached.valid(); cached.next()) {
        found.add(text(cached.key(), cached.value()));
      }
      assertThat(found).isEqualTo(expected);
    } catch (CacheMissException _) {
      assertThat(found).isEqualTo(expected.subList(0, found.size()));
    }
    found.clear();
    try (EngineIterator reverse = node.engine.iterate(prefix, from, to)) {
      for (reverse.seekBefore(to); reverse.valid(); reverse.previous()) {
        found.add(text(reverse.key(), reverse.value()));
      }
    }
    assertThat(found).isEqualTo(expected.reversed());
  }

  private TableReads.At now(int slot) {
    return new TableReads.At(slot, storage.fence(Activation.TABLE).extent().end());
  }

  private List<String> expected(TableReads.At at, byte[] from, byte[] to) {
    return storage
        .read(at, new TableReads.Range(from, to, TableReads.Direction.FORWARD), TableReads.Limits.NONE).rows()
        .stream()
        .map(row -> text(row.key(), row.value())).toList();
  }

  private static String text(byte[] key, byte[] value) {
    CRC32C checksum = new CRC32C();
    checksum.update(value);
    return HexFormat.of().formatHex(key) + "=" + value.length + ":" + checksum.getValue();
  }

  /** Each odd name is the immediate successor of the even one before it. */
  private static byte[] name(int number) {
    return Arrays.copyOf(new byte[]{(byte) (number / 2)}, 1 + number % 2);
  }

  private static byte[] value(Random random) {
    int kind = random.nextInt(300);
    byte[] value = new byte[kind == 0
        ? 300_000
        : kind < 6 ? 20_000 : random.nextInt(kind < 100 ? 2000 : 140)];
    random.nextBytes(value);
    return value;
  }
}
