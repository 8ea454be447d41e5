package io.pika.node.storage;

import static io.pika.node.storage.ModelImage.element;
import static io.pika.node.storage.ModelImage.key;
import static io.pika.node.storage.ModelImage.usage;
import static io.pika.node.storage.ModelTable.bytes;
import static io.pika.node.storage.ModelTable.noise;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.DiskCache;
import io.pika.node.storage.format.Spool;
import io.pika.node.storage.image.ImageBuilder;
import io.pika.node.storage.image.ImageCursor;
import io.pika.node.storage.image.ImageReader;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.image.LayerMerge;
import io.pika.node.storage.table.FoldPolicy;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What reads, folds and merges cost in requests and bytes, and how they fail. */
class ImageTest {
  @TempDir Path directory;
  private final Random random = new Random(1);
  private ModelImage model;

  @BeforeEach
  void createModel() {
    model = new ModelImage(directory);
  }

  /** Writes 1 KB that does not compress under each key. */
  private void put(IntStream keys) {
    keys.forEach(number -> model.put(0, key(number), noise(random.nextLong(), 1000)));
  }

  private void fold(IntStream keys) throws StorageException {
    put(keys);
    model.fold();
  }

  @Test
  void filtersLeaveOneRequestForAColdKeyOrCollection() throws Exception {
    model.put(0, element(500, "field"), bytes("value"));
    fold(IntStream.range(0, 2000));
    for (int layer = 0; layer < 10; layer++) {
      model.deleteRange(0, element(layer, ""), element(layer + 1, ""));
      model.deleteRange(0, element(900 + layer, ""), element(901 + layer, ""));
      fold(random.ints(20, 0, 2000));
    }
    BlockStore cold = model.coldBlocks(0, 60_000);
    ImageReader reader = new ImageReader(cold, model.image);
    reader.warm();
    assertThat(usage(cold).gets()).isEqualTo(model.image.getLayersCount());
    model.store.requests.set(0);
    for (int number = 0; number < 2000; number += 10) {
      model.assertGet(reader, 0, key(number));
      assertThat(model.store.requests.getAndSet(0)).isLessThanOrEqualTo(2);
    }
    assertThat(usage(cold).downloadedBytes()).isLessThan(200 * 70_000);
    model.assertGet(reader, 0, key(5000));
    assertThat(model.store.requests).hasValue(0);
    model.assertGet(reader, 0, element(500, "field"));
    model.assertScans(reader, 0, element(500, ""), element(501, ""));
    assertThat(model.store.requests).hasValueLessThanOrEqualTo(3);
  }

  @Test
  void theRootOfALargeLayerComesWithItsLastIndexPages() throws Exception {
    fold(IntStream.range(0, 40_000));
    fold(IntStream.of(20_000));
    BlockStore cold = model.coldBlocks(8 << 20, 8 << 20);
    ImageReader reader = new ImageReader(cold, model.image);
    reader.warmLargeRoots();
    assertThat(usage(cold).gets()).isOne();
    model.assertGet(reader, 0, key(0));
    assertThat(usage(cold).gets()).as("also the small layer's root, and a chunk").isEqualTo(3);
    model.assertGet(reader, 0, key(39_000));
    assertThat(usage(cold).gets()).isEqualTo(4);
  }

  @Test
  void scansReadAheadInBothDirections() throws Exception {
    fold(IntStream.range(0, 4000));
    BlockStore cold = model.coldBlocks(0, 1 << 20);
    model.assertScans(new ImageReader(cold, model.image), 0, key(0), null);
    assertThat(usage(cold).gets()).isLessThanOrEqualTo(10);
    assertThat(usage(cold).downloadedBytes()).isLessThanOrEqualTo(2 * model.store.bytes());
  }

  @Test
  void scansAndMergesKeepTheHotSet() throws Exception {
    fold(IntStream.range(0, 4000));
    fold(random.ints(200, 0, 4000));
    BlockStore small = model.coldBlocks(5 << 20, 0);
    ImageReader reader = new ImageReader(small, model.image);
    model.assertGet(reader, 0, key(1500));
    assertThat(usage(small).misses()).isEqualTo(1);
    model.assertScans(reader, 0, key(0), null);
    new LayerMerge(model.image, 0, 2).run(small, model::newPack, () -> {});
    model.store.before = FakeObjectStore::refuse;
    long hits = usage(small).hits();
    model.assertGet(reader, 0, key(1500));
    assertThat(usage(small).hits()).isEqualTo(hits + 1);
  }

  @Test
  void temporaryFilesCountAgainstTheCache() throws Exception {
    DiskCache cache = new DiskCache(directory.resolve("cache"), 2 << 20);
    BlockStore blocks = new BlockStore(model.store, cache).forTable(1);
    blocks.putLocal("note", bytes("kept"));
    blocks.upload("object", ByteBuffer.allocate(3 << 20));
    assertThat(usage(blocks).hotBytes()).isBetween(3L << 19, 2L << 20);
    try (Spool spool = blocks.newSpool()) {
      spool.write(ByteBuffer.allocate(3 << 19));
      spool.spill();
      assertThat(cache.usedBytes()).isBetween(3L << 19, 2L << 20);
      assertThat(usage(blocks).hotBytes()).isLessThan(1 << 19);
    }
    assertThat(blocks.getLocal("note")).isEqualTo(bytes("kept"));
    blocks.evict("note");
    blocks.delete("object");
    assertThat(blocks.getLocal("note")).isNull();
    assertThat(cache.usedBytes()).isZero();
    assertThat(directory.resolve("cache")).isEmptyDirectory();
  }

  @Test
  void uniformOverwritesUploadLessThanFourTimesTheirSize() throws Exception {
    fold(IntStream.range(0, 2000));
    long before = usage(model.blocks).uploadedBytes() + model.image.getWalEnd();
    for (int i = 0; i < 60; i++) {
      put(random.ints(250, 0, 2000));
      model.settle(FoldPolicy.ACTIVE);
      assertThat(model.image.getLayersCount()).isLessThanOrEqualTo(8);
      assertThat(model.store.bytes()).isLessThan(8_000_000);
    }
    assertThat(usage(model.blocks).uploadedBytes() + model.image.getWalEnd() - before)
        .isLessThan(4 * 60 * 250 * 1000);
    model.assertContents();
  }

  @Test
  void mergeNeitherReadsNorWritesUnchangedChunks() throws Exception {
    fold(IntStream.range(0, 2000));
    fold(IntStream.concat(IntStream.of(700), IntStream.range(2000, 4000)));
    BlockStore cold = model.coldBlocks(0, 0);
    model.image = new LayerMerge(model.image, 0, 2).run(cold, model::newPack, () -> {}).applyTo(model.image);
    assertThat(usage(cold).uploadedBytes()).isLessThan(200_000);
    assertThat(usage(cold).downloadedBytes()).isLessThan(200_000);
    model.assertContents();
  }

  @Test
  void deletesGiveTheirSpaceBack() throws Exception {
    fold(IntStream.range(0, 4000));
    model.deleteRange(0, key(0), key(3500));
    model.settle(FoldPolicy.ACTIVE);
    assertThat(model.store.bytes()).isLessThan(550_000);
    IntStream.range(3500, 4000).filter(number -> number % 10 > 0)
        .forEach(number -> model.delete(0, key(number)));
    model.settle(FoldPolicy.ACTIVE);
    assertThat(model.store.bytes()).isLessThan(55_000);
    model.assertContents();
    model.deleteRange(0, new byte[]{1}, new byte[]{(byte) 0x80});
    model.settle(FoldPolicy.ACTIVE);
    assertThat(model.store.objects).isEmpty();
  }

  @Test
  void aFullMergeThatCannotFitGivesWayToASmallerOne() throws Exception {
    for (int i = 0; i < 9; i++) {
      fold(IntStream.range(0, 100));
    }
    var image = model.image.toBuilder().setLiveBytes(model.image.getRawBytes() * 2 / 5).build();
    long roomBytes = Images.storedBytes(image) * 3 / 10;

    assertThat(FoldPolicy.LOW_DISK.nextMerge(image, List.of()).orElseThrow().inputs()).hasSize(9);
    assertThat(FoldPolicy.LOW_DISK.nextMerge(image, List.of(), roomBytes).orElseThrow().inputs()).hasSize(2);
    var flushed = image.toBuilder().setLiveBytes(0).build();
    assertThat(FoldPolicy.LOW_DISK.nextMerge(flushed, List.of(), 0).orElseThrow().inputs()).hasSize(9);
  }

  @Test
  void newLayersAreMergedDuringALongMerge() throws Exception {
    fold(IntStream.of(1));
    fold(IntStream.of(2));
    LayerMerge slow = new LayerMerge(model.image, 0, 2);
    model.delete(0, key(1));
    for (int i = 0; i < 9; i++) {
      assertThat(FoldPolicy.ACTIVE.nextMerge(model.image, List.of(slow))).isEmpty();
      fold(IntStream.of(10 + i));
    }
    model.merge(FoldPolicy.ACTIVE.nextMerge(model.image, List.of(slow)).orElseThrow());
    model.merge(slow);
    assertThat(model.image.getLayersCount()).isEqualTo(2);
    model.assertContents();
  }

  @Test
  void missingOrDamagedLayerDoesNotRevealADeletedKey() throws Exception {
    fold(IntStream.of(1));
    model.delete(0, key(1));
    model.fold();
    BlockStore warm = model.coldBlocks(1 << 20, 1 << 20);
    model.assertGet(new ImageReader(warm, model.image), 0, key(1));
    ImageReader cold = new ImageReader(model.coldBlocks(0, 0), model.image);
    byte[] pack = requireNonNull(model.store.objects.get("2.pack"));
    for (int at = 0; at < pack.length; at++) {
      pack[at] ^= 1;
      assertThatThrownBy(() -> Images.verify(warm, model.image, done -> {}))
          .hasMessageContaining("2.pack is damaged");
      if (at < model.image.getLayers(0).getPackList().getOffset()) {
        assertThatThrownBy(() -> cold.get(0, key(1))).hasMessageContaining("2.pack is damaged");
      }
      pack[at] ^= 1;
    }
    model.store.objects.remove("2.pack");
    assertThatThrownBy(() -> cold.get(0, key(1))).hasMessageContaining("2.pack is missing");
    assertThatThrownBy(() -> model.assertScans(cold, 0, key(0), null))
        .hasMessageContaining("2.pack is missing");
  }

  @Test
  void keysWithALongCommonPrefixAreFoundByBinarySearch() throws Exception {
    String prefix = "p".repeat(40_000);
    IntStream.range(100, 400).forEach(number -> model.put(0, bytes(prefix + number), key(number)));
    model.fold();
    BlockStore cold = model.coldBlocks(0, 8 << 20);
    ImageReader reader = new ImageReader(cold, model.image);
    model.assertGet(reader, 0, bytes(prefix + 333));
    assertThat(usage(cold).gets()).isLessThan(16);
    model.assertScans(reader, 0, bytes(prefix + 150), bytes(prefix + 300));
  }

  /** One long key in each of many slots makes an index of three levels. */
  @Test
  void partsWithInterleavedSlotsCombine() throws Exception {
    byte[] key = new byte[500];
    List<Image> parts = new ArrayList<>();
    for (int part = 0; part < 2; part++) {
      try (ImageBuilder builder = new ImageBuilder(model.blocks, model::newPack)) {
        for (int slot = part; slot < 1200; slot += 2) {
          builder.add(slot, ByteBuffer.wrap(key), ByteBuffer.wrap(key(slot)));
          builder.endSlot(SlotCheckpoint.newBuilder().setSlot(slot).build());
        }
        assertThatThrownBy(() -> builder.add(0, ByteBuffer.wrap(key), ByteBuffer.wrap(key)))
            .hasMessageContaining("ascending");
        parts.add(builder.finish());
      }
    }
    model.image = Images.combine(model.blocks, parts, model::newPack);
    model.collect();
    assertThat(Images.verify(model.blocks, model.image, done -> {})).isEqualTo(1200);
    ImageReader reader = new ImageReader(model.blocks, model.image);
    for (int slot = 0; slot < 1200; slot++) {
      assertThat(reader.get(slot, key)).isEqualTo(key(slot));
      try (ImageCursor cursor = reader.scanReverse(slot, new byte[0], null)) {
        assertThat(cursor.next() && cursor.slot() == slot && !cursor.next()).isTrue();
      }
    }
  }

  @Test
  void threadsShareAReaderAndTinyCaches() throws Exception {
    for (int layer = 0; layer < 4; layer++) {
      fold(random.ints(500, 0, 1000));
    }
    DiskCache cache = new DiskCache(directory.resolve("cache"), 500_000);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      ImageReader reader = new ImageReader(new BlockStore(model.store, cache, 300_000, threads), model.image);
      List<Callable<Long>> reads = random.ints(100, 0, 1000).<Callable<Long>>mapToObj(number -> () -> {
        model.assertGet(reader, 0, key(number));
        model.assertScans(reader, 0, key(number), key(number + 50));
        return cache.usedBytes();
      }).toList();
      for (Future<Long> usedBytes : threads.invokeAll(reads)) {
        assertThat(usedBytes.get()).isLessThanOrEqualTo(500_000);
      }
    }
  }

  /** The fixture holds what format version 2 wrote for these changes. It must never be regenerated. */
  @Test
  void versionTwoStaysReadable() throws Exception {
    List<byte[]> keys = List.of(key(1), key(2), key(3), key(4), key(5), element(7, "a"), element(9, "a"),
        bytes("k".repeat(600)));
    keys.forEach(each -> model.put(1, each, each));
    model.fold();
    model.delete(1, key(1));
    model.deleteRange(1, key(2), key(5));
    model.put(1, key(3), new byte[70_000]);
    model.deleteRange(1, element(7, ""), element(8, ""));
    model.fold();
    ImageReader reader = restore("objects-v2.txt");
    for (byte[] each : keys) {
      model.assertGet(reader, 1, each);
    }
    model.assertScans(reader, 1, key(0), null);
    model.assertScans(reader, 1, element(9, ""), element(10, ""));
    assertThat(Images.verify(model.coldBlocks(0, 0), model.image, done -> {})).isEqualTo(14);
  }

  @Test
  void versionOneImageServesLookupsBelowNewLayersAndAfterAMerge() throws Exception {
    byte[] longKey = bytes("d".repeat(200));
    assertThat(restore("objects-v1.txt").get(3, longKey)).isEmpty();
    model.delete(0, bytes("a"));
    model.fold();
    Image layered = model.image;
    model.merge(new LayerMerge(layered, 0, 2));
    for (Image image : List.of(layered, model.image)) {
      ImageReader reader = new ImageReader(model.blocks, image);
      assertThat(reader.get(0, bytes("a"))).isNull();
      assertThat(reader.get(0, bytes("b"))).hasSize(70_000);
      assertThat(reader.get(3, longKey)).isEmpty();
      assertThat(reader.get(4, longKey)).isNull();
    }
  }

  private ImageReader restore(String resource) throws Exception {
    model.store.objects.clear();
    try (InputStream fixture = requireNonNull(getClass().getResourceAsStream(resource))) {
      new String(fixture.readAllBytes(), StandardCharsets.US_ASCII).lines().map(line -> line.split(" "))
          .forEach(line -> model.store.objects.put(line[0], Base64.getDecoder().decode(line[1])));
    }
    model.image = model.blocks.readManifest(model.store.keysEndingIn(".manifest").getLast()).getImage();
    return new ImageReader(model.coldBlocks(0, 0), model.image);
  }
}
