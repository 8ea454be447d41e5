package io.pika.node.storage;

import static io.pika.node.storage.ModelImage.usage;
import static io.pika.node.storage.ModelTable.bytes;
import static io.pika.node.storage.ModelTable.noise;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.model.FeatureLevel;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.DiskCache;
import io.pika.node.storage.file.OpenFiles;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.image.ImageReader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the index of an encrypted layer costs in memory, local reads and requests. Only the even keys exist. */
class IndexCostTest {
  private static final int ROWS = 12_000;

  @TempDir Path directory;
  private ModelImage model;

  @BeforeEach
  void createModel() {
    model = new ModelImage(directory, new FixedKeys());
  }

  private static byte[] key(int number) {
    return bytes("\1key:" + (100_000_000_000L + number));
  }

  private void foldKilobytes() throws StorageException {
    for (int row = 0; row < ROWS; row++) {
      model.put(0, key(2 * row), noise(row, 1000));
    }
    model.fold();
  }

  /** Each has a chunk and 1 KB of the index, which thus has several batches of leaves. */
  private void foldLongKeys() throws StorageException {
    for (int row = 0; row < 700; row++) {
      model.put(0, longKey(2 * row), noise(-1 - row, 64 << 10));
    }
    model.fold();
  }

  private static byte[] longKey(int number) {
    return ByteBuffer.wrap(noise(number, 600)).putInt(0, number).array();
  }

  @Test
  void aChunkOfKilobyteValuesTakesAtMost300BytesOfHeap() throws Exception {
    foldKilobytes();
    BlockStore cold = model.coldBlocks(0, 8 << 20);

    new ImageReader(cold, model.image).warm();

    long chunks = model.image.getRawBytes() / (64 << 10);
    assertThat(cold.indexPages().usedBytes() / chunks).isBetween(200L, 300L);
    assertThat(usage(cold).gets()).as("the root comes with its leaves").isOne();
  }

  @Test
  void anUncachedLeafIsOneSmallReadOfADirectoryStore() throws Exception {
    foldKilobytes();
    try (OpenFiles files = OpenFiles.in(directory.resolve("store"))) {
      BlockStore blocks = model.blocksInPlace(files, new DiskCache(directory.resolve("cache"), 0));
      ImageReader reader = new ImageReader(blocks, model.image);

      model.assertHead(reader, 0, key(1));
      assertThat(files.readBytes()).as("the root and a leaf").isBetween(1000L, 6000L);

      for (int number = 4001; number < 2 * ROWS; number += 4000) {
        long before = files.readBytes();
        model.assertHead(reader, 0, key(number));
        assertThat(files.readBytes() - before).isBetween(1000L, 4600L);
      }
      assertThat(usage(blocks).gets()).isZero();
    }
  }

  @Test
  void smallLeavesNeedNoMoreRequestsThanLargeOnes() throws Exception {
    model.featureLevel = FeatureLevel.LARGE_TABLES - 1;
    foldLongKeys();
    List<Long> earlier = List.of(getsOfLookups(), getsOfAScan());
    createModel();
    foldLongKeys();

    assertThat(getsOfLookups()).isBetween(2L, earlier.getFirst());
    assertThat(getsOfAScan()).isBetween(2L, earlier.getLast());
  }

  /** Without a memory cache, so that every page comes from the disk cache or the store. */
  private long getsOfLookups() throws StorageException {
    BlockStore cold = model.coldBlocks(16 << 20, 0);
    for (int row = 0; row < 700; row++) {
      model.assertHead(new ImageReader(cold, model.image), 0, longKey(2 * (row * 333 % 700) + 1));
    }
    return usage(cold).gets();
  }

  private long getsOfAScan() throws StorageException {
    BlockStore cold = model.coldBlocks(0, 0);
    int rows = 0;
    try (var cursor = new ImageReader(cold, model.image).scanAll()) {
      while (cursor.next()) {
        rows++;
      }
    }
    assertThat(rows).isEqualTo(700);
    return usage(cold).gets();
  }

  @Test
  void aScanReadsAheadAcrossLeaves() throws Exception {
    foldKilobytes();
    BlockStore cold = model.coldBlocks(0, 1 << 20);

    model.assertScans(new ImageReader(cold, model.image), 0, key(0), null);

    assertThat(usage(cold).gets()).as("12 MB twice, in two packs").isLessThanOrEqualTo(1 + 2 * 9);
    assertThat(usage(cold).downloadedBytes()).isLessThanOrEqualTo(2 * model.store.bytes());
  }

  @Test
  void aDamagedLeafIsAnErrorOnlyForItsOwnKeys() throws Exception {
    foldKilobytes();
    byte[] pack = requireNonNull(model.store.objects.get("2.pack"));
    StoredBlock.in(pack, Block.INDEX).getFirst().damage(pack);
    ImageReader reader = new ImageReader(model.coldBlocks(1 << 20, 1 << 20), model.image);

    assertThatThrownBy(() -> reader.get(0, key(1))).hasMessageContaining("2.pack is damaged");
    model.assertGet(reader, 0, key(4000));
  }
}
