package io.pika.node.storage;

import static io.pika.node.storage.ModelTable.bytes;
import static io.pika.node.storage.ModelTable.noise;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.FeatureLevel;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.image.ImageEdit;
import io.pika.node.storage.image.ImageReader;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.image.LayerMerge;
import io.pika.node.storage.tree.Partitioning;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * After random writes, folds and merges of any adjacent layers, every read equals the model, also if the feature level rises meanwhile. More
 * seeds: {@code -Dpika.image.seeds=200}.
 */
class ImagePropertyTest {
  private static final int KEYS = 600;
  private static final int ROUNDS = 25;
  private static final List<Partitioning> SIZES = List.of(Partitioning.DEFAULT,
      new Partitioning(20_000, 3, 4000, 3),
      new Partitioning(600, 2, 100, 2));
  /** The head, the longest inline value, and the longest value that shares a value block, without and with its head. */
  private static final List<Integer> LENGTH_LIMITS = List.of(128, 256, 8192, 8192 + 128);

  @TempDir Path directory;
  private final Random random = new Random();

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Integer.getInteger("pika.image.seeds", 12));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyReadEqualsTheModel(int seed) throws Exception {
    random.setSeed(seed);
    ModelImage model = new ModelImage(directory);
    BlockStore readers = model.coldBlocks(seed % 2 << 20, 2 << 20);
    int upgradeRound = seed % 4 < 2 ? 0 : ROUNDS / 2;
    for (int round = 0; round < ROUNDS; round++) {
      model.featureLevel = round < upgradeRound ? FeatureLevel.LARGE_TABLES - 1 : FeatureLevel.LARGE_TABLES;
      if (seed % 8 > 4 && round % 8 == 0) {
        writeTinyRows(model);
      }
      write(model, List.of(20, 3000, 20_000).get(seed % 3));
      model.assertContents();
      List<ImageEdit> edits = new ArrayList<>(List.of(model.startFold()));
      Partitioning sizes = SIZES.get(seed <= 4 ? 0 : 1 + seed / 3 % 2);
      Optional<LayerMerge> merge = randomMerge(model.image);
      if (merge.isPresent()) {
        edits.add(random.nextInt(2), merge.get().run(model.blocks, model::newPack, sizes, () -> {}));
      }
      edits.forEach(edit -> model.image = edit.applyTo(model.image));
      model.collect();
      runSteps(model, sizes, random.nextInt(8));
      read(model, new ImageReader(readers, model.image));
      if (seed % 2 == 1) {
        readHeads(model, new ImageReader(readers, model.image));
      }
    }
    runSteps(model, SIZES.get(1), Integer.MAX_VALUE);
    model.assertContents();
    AtomicLong verified = new AtomicLong();
    Images.verify(readers, model.image, verified::addAndGet);
    assertThat(verified).hasValue(model.image.getRawBytes());
  }

  private Optional<LayerMerge> randomMerge(Image image) {
    int layers = image.getLayersCount();
    if (layers == 0 || random.nextBoolean()) {
      return Optional.empty();
    }
    int from = random.nextInt(layers);
    int to = random.nextInt(from, layers) + 1;
    return image.getLayersList().subList(from, to).stream().allMatch(layer -> layer.getMerge() == 0)
        ? Optional.of(new LayerMerge(image, from, to))
        : Optional.of(new LayerMerge(image, 0, layers)).filter(_ -> random.nextInt(3) == 0);
  }

  /** A step lists exactly the objects that the image loses. */
  private void runSteps(ModelImage model, Partitioning sizes, int steps) throws StorageException {
    for (int step = 0; step < steps && !LayerMerge.open(model.image).isEmpty(); step++) {
      List<LayerMerge> open = LayerMerge.open(model.image);
      Set<String> lost = new HashSet<>(model.store.objects.keySet());
      model.image = open.get(random.nextInt(open.size())).run(model.blocks, model::newPack, sizes, () -> {})
          .applyTo(model.image);
      model.collect();
      lost.removeAll(model.store.objects.keySet());
      assertThat(model.image.getRetired().getObjectsList()).containsExactlyInAnyOrderElementsOf(lost);
    }
  }

  private void write(ModelImage model, int maxValueBytes) {
    int width = random.nextBoolean() ? 40 : KEYS;
    int region = random.nextInt(KEYS);
    for (int i = random.nextInt(100); i > 0; i--) {
      int number = (region + random.nextInt(width)) % KEYS;
      int dice = random.nextInt(200);
      if (dice < 16) {
        model.deleteRange(slot(), key(number), key(number + random.nextInt(dice == 0 ? 300 : 12)));
      } else if (dice < 40) {
        model.delete(slot(), key(number));
      } else {
        model.put(slot(), key(number),
            dice < 190 ? compressible(dice == 40 ? 20 * maxValueBytes : maxValueBytes) : nearALimit());
      }
    }
  }

  private byte[] compressible(int maxBytes) {
    return Arrays.copyOf(noise(random.nextLong(), 16), random.nextInt(maxBytes));
  }

  private byte[] nearALimit() {
    return noise(random.nextLong(),
        LENGTH_LIMITS.get(random.nextInt(LENGTH_LIMITS.size())) + random.nextInt(-1, 2));
  }

  /** Enough for a chunk of about ten sections. */
  private void writeTinyRows(ModelImage model) {
    for (int i = 0; i < 3000; i++) {
      model.put(1, tinyKey(), noise(random.nextLong(), random.nextInt(4)));
    }
  }

  /** Between the short keys, so that range deletes and scans reach it. */
  private byte[] tinyKey() {
    return ByteBuffer.allocate(6).put(ModelImage.key(random.nextInt(1, 100)))
        .put((byte) (4 * random.nextInt(64))).array();
  }

  private void readHeads(ModelImage model, ImageReader reader) throws StorageException {
    for (int i = 0; i < 30; i++) {
      model.assertHead(reader, slot(), key(random.nextInt(KEYS)));
    }
    for (int i = 0; i < 5; i++) {
      int from = random.nextInt(KEYS);
      model.assertHeadScans(reader, slot(), key(from), key(from + random.nextInt(50)));
    }
  }

  private void read(ModelImage model, ImageReader reader) throws StorageException {
    for (int i = 0; i < 100; i++) {
      model.assertGet(reader, slot(), key(random.nextInt(KEYS)));
    }
    for (int i = 0; i < 20; i++) {
      model.assertGet(reader, 1, tinyKey());
    }
    for (int i = 0; i < 20; i++) {
      int from = random.nextInt(KEYS);
      model.assertScans(reader, slot(), key(from),
          i == 0 ? null : key(from + random.nextInt(i < 4 ? 100 : 10)));
    }
  }

  private int slot() {
    return random.nextInt(4) > 0 ? 1 : random.nextInt(ModelImage.SLOTS);
  }

  /** Ascending: the empty key, short keys, collections, keys that extend each other around both bound lengths, and long keys. */
  private static byte[] key(int number) {
    if (number < 100) {
      return number == 0 ? new byte[0] : ModelImage.key(number);
    }
    if (number < 400) {
      return ModelImage.element(number / 10, "x".repeat(number % 10));
    }
    if (number < 500) {
      return bytes("k".repeat(8 * (number - 399)));
    }
    return ByteBuffer.allocate(700).put((byte) 0xf0).putInt(696, number).array();
  }
}
