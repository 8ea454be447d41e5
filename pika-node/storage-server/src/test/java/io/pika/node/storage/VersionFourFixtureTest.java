package io.pika.node.storage;

import static io.pika.node.storage.ModelTable.bytes;
import static io.pika.node.storage.ModelTable.noise;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.bytes.Bytes;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.encryption.KeySource;
import io.pika.node.log.LogRecord;
import io.pika.node.storage.CollectedRows.Found;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.read.TableReader;
import io.pika.node.storage.read.TailBudget;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The fixtures hold the objects that format version 4 wrote for {@link #writeRecords}. They must never be regenerated. */
class VersionFourFixtureTest {
  static final String UNENCRYPTED = "objects-v4.txt";
  static final String ENCRYPTED = "encrypted-v4.txt";
  private static final int TINY_ROWS = 600;

  @TempDir Path directory;
  private final FakeObjectStore store = new FakeObjectStore();
  private final ModelTable model = new ModelTable(1, new FakeWal());

  interface Fold {
    void run() throws StorageException;
  }

  /** Commits the records of two layers and a delta. */
  static void writeRecords(ModelTable model, Fold fold) throws StorageException {
    model.write(0, IntStream.range(0, TINY_ROWS)
        .mapToObj(row -> new LogRecord.Put(row(row), bytes("v" + row))).toArray(LogRecord.Effect[]::new));
    model.write(0, put("empty", new byte[0]), put("inline", noise(1, 256)), put("shared1", noise(2, 257)),
        put("shared2", noise(3, 1000)),
        put("shared3", noise(4, 1000)), put("alone", noise(5, 9000)),
        put("two segments", bytes("0123456789".repeat(20_000))));
    model.write(3, put("k".repeat(600), noise(6, 300)));
    fold.run();
    model.write(0, new LogRecord.Delete(row(7)), new LogRecord.DeleteRange(row(200), row(260)),
        new LogRecord.Put(row(230), noise(7, 400)),
        put("compressed", bytes("abcdefg".repeat(10_000))));
    fold.run();
    model.write(0, new LogRecord.Delete(row(8)), put("shared2", noise(8, 500)));
  }

  private static byte[] row(int number) {
    return bytes("row" + (1000 + number));
  }

  private static LogRecord.Put put(String key, byte[] value) {
    return new LogRecord.Put(bytes(key), value);
  }

  static KeySource keysOf(String resource) {
    return resource.equals(ENCRYPTED) ? new FixedKeys() : KeySource.NONE;
  }

  @ParameterizedTest
  @ValueSource(strings = {UNENCRYPTED, ENCRYPTED})
  void versionFourStaysReadable(String resource) throws Exception {
    restore(resource);
    ManualServer server = new ManualServer(directory, store, model, 2, keysOf(resource));
    server.assertLoadsTheModel();
    assertLookups(server);
    assertThat(Images.verify(server.blocks, server.table.fetchManifest().getImage(), _ -> {}))
        .isGreaterThan(TINY_ROWS);

    model.put("new", 70_000);
    server.settle();
    assertThat(store.keysEndingIn(".delta")).isEmpty();
    new ManualServer(directory, store, model, 3, keysOf(resource)).assertLoadsTheModel();
  }

  @ParameterizedTest
  @ValueSource(strings = {UNENCRYPTED, ENCRYPTED})
  void theFixtureHasEveryKindOfBlock(String resource) throws Exception {
    restore(resource);
    Manifest manifest = new ManualServer(directory, store, model, 2, keysOf(resource)).table.fetchManifest();
    assertThat(manifest.getDeltasCount()).isOne();
    assertThat(manifest.getImage().getLayersCount()).isEqualTo(2);
    assertThat(manifest.getImage().getLayers(0).getHasTombstones()).isTrue();

    List<StoredBlock> blocks = StoredBlock.in(store).stream()
        .filter(block -> block.version() == Block.SEGMENTED_VERSION).toList();
    assertThat(blocks).extracting(StoredBlock::type).containsOnly(Block.DELTA, Block.KEYS, Block.VALUES,
        Block.INDEX, Block.PACK_LIST);
    assertThat(blocks).as("the sections of five chunks").filteredOn(block -> block.type() == Block.KEYS)
        .hasSizeGreaterThanOrEqualTo(7);
    assertThat(blocks).as("a stored segment")
        .anyMatch(block -> block.type() == Block.VALUES && block.length() > 9000 - ModelImage.HEAD_BYTES);
    assertThat(store.bytes()).as("compressed segments").isLessThan(40_000);
  }

  @Test
  void theEncryptedFixtureNeedsItsKey() throws Exception {
    restore(ENCRYPTED);
    assertThatThrownBy(new ManualServer(directory, store, model, 2)::assertLoadsTheModel)
        .hasMessageContaining("is not available");
    assertThat(store.objects.values())
        .noneMatch(object -> new String(object, StandardCharsets.ISO_8859_1).contains("shared2"));
  }

  private void assertLookups(ManualServer server) throws StorageException {
    Map<Bytes, Bytes> expected = requireNonNull(model.copyOfSlots().get(0));
    List<Bytes> keys = new ArrayList<>(expected.keySet());
    IntStream.of(7, 8, 200, 259).forEach(deleted -> keys.add(Bytes.of(row(deleted))));
    try (TableReader reader = server.newReader(new TailBudget(ManualServer.CACHE_BYTES))) {
      for (Bytes key : keys) {
        CollectedRows found = new CollectedRows(TableReads.Limits.NONE);
        assertThat(reader.get(new TableReads.At(0, model.extent().end()),
            List.of(ByteBuffer.wrap(key.array())), found)).isTrue();
        Bytes value = expected.get(key);
        assertThat(found.rows).containsExactly(
            value == null ? CollectedRows.ABSENT : new Found(key, value, value.array().length));
      }
    }
  }

  private void restore(String resource) throws Exception {
    writeRecords(model, () -> {});
    model.wal().trim(1, model.extent().end());
    try (InputStream fixture = requireNonNull(getClass().getResourceAsStream(resource))) {
      new String(fixture.readAllBytes(), StandardCharsets.US_ASCII).lines().map(line -> line.split(" ", -1))
          .forEach(line -> store.objects.put(line[0], Base64.getDecoder().decode(line[1])));
    }
  }
}
