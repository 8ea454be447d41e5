package io.pika.node.storage;

import static io.pika.node.storage.ModelImage.key;
import static io.pika.node.storage.ModelTable.noise;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.FeatureLevel;
import io.pika.node.encryption.KeySource;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.DiskCache;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.image.LayerMerge;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Blocks of version 4 wait for feature level 4, and merges then convert the older ones. */
class FormatLevelTest {
  private static final int ROUNDS = 5;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void uploadsFoldsAndMergesWriteVersionFourOnlyFromLevelFour(boolean encrypted) throws Exception {
    FakeObjectStore store = new FakeObjectStore();
    ModelTable model = new ModelTable(1, new FakeWal());
    AtomicInteger level = new AtomicInteger(FeatureLevel.LARGE_TABLES - 1);
    ManualServer server = new ManualServer(directory, model, 1,
        cache -> new BlockStore(store, new DiskCache(cache, ManualServer.CACHE_BYTES))
            .withKeys(keys(encrypted)).atLevel(level::get));
    List<StoredBlock> written = new ArrayList<>();
    store.after = (method, key) -> {
      if (method.equals("PUT")) {
        written.addAll(StoredBlock.in(requireNonNull(store.objects.get(key))));
      }
    };

    overwriteUntilMerged(model, server);
    assertThat(written).allMatch(block -> block.version() < Block.SEGMENTED_VERSION)
        .extracting(StoredBlock::type)
        .contains(Block.DELTA, Block.CHUNK, Block.INDEX, Block.PACK_LIST)
        .doesNotContain(Block.KEYS, Block.VALUES);

    written.clear();
    level.set(FeatureLevel.LARGE_TABLES);
    overwriteUntilMerged(model, server);
    assertThat(written).filteredOn(block -> block.version() == Block.SEGMENTED_VERSION)
        .extracting(StoredBlock::type)
        .containsOnly(Block.DELTA, Block.KEYS, Block.VALUES, Block.INDEX, Block.PACK_LIST);
    assertThat(written).filteredOn(block -> block.version() < Block.SEGMENTED_VERSION)
        .extracting(StoredBlock::type)
        .contains(Block.MANIFEST).doesNotContain(Block.DELTA, Block.CHUNK, Block.INDEX, Block.PACK_LIST);
  }

  private static void overwriteUntilMerged(ModelTable model, ManualServer server) throws StorageException {
    for (int round = 0; round < ROUNDS; round++) {
      IntStream.range(0, 100).forEach(row -> model.put("key" + row, 1000));
      server.settle();
    }
    assertThat(server.table.fetchManifest().getImage().getLayersCount()).isBetween(1, ROUNDS - 1);
    server.assertLoadsTheModel();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFullMergeAtLevelFourRewritesUntouchedChunks(boolean encrypted) throws Exception {
    ModelImage model = new ModelImage(directory, keys(encrypted));
    model.featureLevel = FeatureLevel.LARGE_TABLES - 1;
    fold(model, 0);
    fold(model, 300);
    mergeAll(model);
    assertThat(model.store.objects).as("level 3 keeps the chunks where they are").containsKeys("1.pack",
        "2.pack");
    Set<String> oldPacks = Set.copyOf(model.store.objects.keySet());

    model.featureLevel = FeatureLevel.LARGE_TABLES;
    fold(model, 600);
    String newPack = model.image.getLayers(0).getRoot().getObject();
    mergeAll(model);

    assertThat(model.store.objects.keySet()).doesNotContainAnyElementsOf(oldPacks).contains(newPack);
    assertThat(StoredBlock.in(model.store)).extracting(StoredBlock::version)
        .containsOnly(Block.SEGMENTED_VERSION);
  }

  private static void fold(ModelImage model, int firstRow) throws StorageException {
    IntStream.range(firstRow, firstRow + 300).forEach(row -> model.put(0, key(row), noise(row, 1000)));
    model.fold();
  }

  private static void mergeAll(ModelImage model) throws StorageException {
    model.merge(new LayerMerge(model.image, 0, model.image.getLayersCount()));
    model.collect();
    model.assertContents();
  }

  private static KeySource keys(boolean encrypted) {
    return encrypted ? new FixedKeys() : KeySource.NONE;
  }
}
