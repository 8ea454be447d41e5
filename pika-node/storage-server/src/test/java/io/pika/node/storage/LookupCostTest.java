package io.pika.node.storage;

import static io.pika.node.storage.ModelImage.key;
import static io.pika.node.storage.ModelImage.usage;
import static io.pika.node.storage.ModelTable.noise;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.DiskCache;
import io.pika.node.storage.file.OpenFiles;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.image.ImageReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bytes and requests of a lookup after a restart, in an encrypted image of 1,000-byte values under the even keys. */
class LookupCostTest {
  private static final int LAYERS = 4;
  private static final int ROWS = 2000;
  private static final long MAX_GET_BYTES = 16 << 10;
  private static final long MAX_KEY_BLOCK_BYTES = 4500;

  @TempDir Path directory;
  private final FixedKeys keys = new FixedKeys();
  private ModelImage model;
  private OpenFiles storeFiles;
  private OpenFiles cacheFiles;
  private DiskCache cache;

  private interface Lookup {
    void run(int row) throws StorageException;
  }

  @BeforeEach
  void writeLayers() throws Exception {
    model = new ModelImage(directory, keys);
    for (int layer = 0; layer < LAYERS; layer++) {
      for (int row = layer; row < ROWS; row += LAYERS) {
        model.put(0, key(2 * row), noise(row, 1000));
      }
      model.fold();
    }
    storeFiles = OpenFiles.in(directory.resolve("store"));
    cacheFiles = OpenFiles.in(directory.resolve("cache"));
    cache = new DiskCache(cacheFiles, 64 << 20, DiskCache.Placement.APART, () -> Long.MAX_VALUE);
  }

  @AfterEach
  void closeFiles() {
    storeFiles.close();
    cacheFiles.close();
  }

  @Test
  void aGetFromADirectoryStoreReads16KilobytesAndWritesNothing() throws Exception {
    BlockStore blocks = model.blocksInPlace(storeFiles, cache);
    ImageReader reader = withCachedIndex(blocks);

    assertGetsAreSmall(bytesRead(row -> model.assertGet(reader, 0, key(2 * row))));

    assertThat(usage(blocks).gets() + usage(blocks).lists() + usage(blocks).puts()).isZero();
    assertThat(cache.usedBytes()).isZero();
    assertThat(cacheFiles.directory()).isEmptyDirectory();
  }

  @Test
  void aGetFromTheDiskCacheReads16Kilobytes() throws Exception {
    ImageReader reader = withCachedIndex(remoteBlocks());
    model.assertScans(reader, 0, key(0), null);
    long requests = model.store.requests.get();
    long cachedBytes = cache.usedBytes();

    assertGetsAreSmall(bytesRead(row -> model.assertGet(reader, 0, key(2 * row))));

    assertThat(model.store.requests).hasValue(requests);
    assertThat(cache.usedBytes()).isEqualTo(cachedBytes);
  }

  @Test
  void aLookupOfANewKeyUsuallyReadsNothing() throws Exception {
    BlockStore blocks = model.blocksInPlace(storeFiles, cache);
    ImageReader reader = withCachedIndex(blocks);

    List<Long> bytes = bytesRead(row -> model.assertHead(reader, 0, key(2 * row + 1)));

    assertThat(bytes).filteredOn(read -> read == 0).hasSizeGreaterThanOrEqualTo(ROWS * 95 / 100);
    assertThat(usage(blocks).gets()).isZero();
  }

  /** Every value block is damaged, so a read of one would fail. */
  @Test
  void headLookupsAndScansOfKeysReadNoValueBlock() throws Exception {
    model.put(0, key(1001), noise(1, 3 << 20));
    model.fold();
    long keyBlockBytes = StoredBlock.in(model.store).stream().filter(block -> block.type() == Block.KEYS)
        .mapToLong(StoredBlock::length).sum();
    model.store.objects.values()
        .forEach(pack -> StoredBlock.in(pack, Block.VALUES).forEach(block -> block.damage(pack)));
    ImageReader reader = withCachedIndex(model.blocksInPlace(storeFiles, cache));

    assertThat(bytesRead(row -> model.assertHead(reader, 0, key(2 * row))))
        .filteredOn(read -> read <= MAX_KEY_BLOCK_BYTES)
        .hasSizeGreaterThanOrEqualTo(ROWS * 99 / 100);
    long before = storeFiles.readBytes();
    model.assertHead(reader, 0, key(1001));
    assertThat(storeFiles.readBytes() - before).isBetween(1L, 500L);

    before = storeFiles.readBytes();
    model.assertHeadScans(reader, 0, key(0), null);
    assertThat(storeFiles.readBytes() - before).as("once in each direction").isBetween(keyBlockBytes,
        2 * keyBlockBytes);
    assertThatThrownBy(() -> reader.get(0, key(1001))).hasMessageContaining("5.pack is damaged");
  }

  @Test
  void theHeadOfALargeValueIsDownloadedAlone() throws Exception {
    model.put(0, key(1001), noise(1, 3 << 20));
    model.fold();
    BlockStore blocks = remoteBlocks();
    ImageReader reader = withCachedIndex(blocks);
    long before = usage(blocks).downloadedBytes();

    model.assertHead(reader, 0, key(1001));
    assertThat(usage(blocks).downloadedBytes() - before).isBetween(1L, 500L);
    model.assertHeadScans(reader, 0, key(0), null);
    assertThat(usage(blocks).downloadedBytes()).isLessThan(3 << 20);
  }

  private BlockStore remoteBlocks() {
    return new BlockStore(model.store, cache, 8 << 20, Runnable::run).withKeys(keys).forTable(1);
  }

  private ImageReader withCachedIndex(BlockStore blocks) throws StorageException {
    ImageReader reader = new ImageReader(blocks, model.image);
    reader.warm();
    return reader;
  }

  /** The bytes of local files that the lookup of each row reads. */
  private List<Long> bytesRead(Lookup lookup) throws StorageException {
    List<Long> bytes = new ArrayList<>();
    for (int row = 0; row < ROWS; row++) {
      long before = storeFiles.readBytes() + cacheFiles.readBytes();
      lookup.run(row);
      bytes.add(storeFiles.readBytes() + cacheFiles.readBytes() - before);
    }
    return bytes;
  }

  /** A false positive in the filter of a newer layer adds a key block, or two if the key lies between them. */
  private static void assertGetsAreSmall(List<Long> bytes) {
    for (int row = 0; row < ROWS; row++) {
      boolean isInNewestLayer = row % LAYERS == LAYERS - 1;
      assertThat(bytes.get(row)).as("row %d", row).isBetween(1000L,
          isInNewestLayer ? MAX_GET_BYTES : MAX_GET_BYTES + 2 * MAX_KEY_BLOCK_BYTES);
    }
    assertThat(bytes).filteredOn(read -> read <= MAX_GET_BYTES).hasSizeGreaterThanOrEqualTo(ROWS * 99 / 100);
  }
}
