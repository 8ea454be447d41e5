package io.pika.node.storage;

import static io.pika.node.storage.ModelTable.bytes;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.FeatureLevel;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.encryption.KeySource;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.objectstore.ObjectStores;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.DiskCache;
import io.pika.node.storage.cache.TableUsage;
import io.pika.node.storage.file.OpenFiles;
import io.pika.node.storage.image.ImageCursor;
import io.pika.node.storage.image.ImageEdit;
import io.pika.node.storage.image.ImageReader;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.image.LayerMerge;
import io.pika.node.storage.image.SortedChanges;
import io.pika.node.storage.table.FoldPolicy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An image in a fake object store, and the entries that it must have after the next fold. */
final class ModelImage {
  static final int SLOTS = 3;
  static final int HEAD_BYTES = 128;
  private static final int RECORD_HEADER_BYTES = 42;

  final FakeObjectStore store = new FakeObjectStore();
  final BlockStore blocks;
  Image image = Image.getDefaultInstance();
  int featureLevel = FeatureLevel.MAX;
  private final Path directory;
  private final KeySource keys;
  private final List<TreeMap<Bytes, Bytes>> slots = Stream.generate(TreeMap<Bytes, Bytes>::new).limit(SLOTS)
      .toList();
  private final List<ByteBuffer> tail = new ArrayList<>();
  private long walEnd;
  private int packs;

  private record Head(Bytes key, Bytes start, int valueLength) {
    static Head of(Bytes key, byte[] value, int valueLength) {
      return new Head(key, Bytes.of(Arrays.copyOf(value, Math.min(value.length, HEAD_BYTES))), valueLength);
    }
  }

  ModelImage(Path directory) {
    this(directory, KeySource.NONE);
  }

  ModelImage(Path directory, KeySource keys) {
    this.directory = directory;
    this.keys = keys;
    blocks = coldBlocks(0, 4 << 20);
  }

  /** Counts its work for table 1. */
  BlockStore coldBlocks(long diskBytes, long memoryBytes) {
    return new BlockStore(store, new DiskCache(directory.resolve(UUID.randomUUID().toString()), diskBytes),
        memoryBytes,
        Runnable::run).withKeys(keys).atLevel(() -> featureLevel).forTable(1);
  }

  /** Copies the objects to a directory store, and reads them there in place. Counts its work for table 1. */
  BlockStore blocksInPlace(OpenFiles files, DiskCache cache) throws ObjectStoreException {
    ObjectStore local = ObjectStores.open(files.directory().toString(), "", "");
    for (Map.Entry<String, byte[]> object : store.objects.entrySet()) {
      assertThat(local.putIfAbsent(object.getKey(), ByteBuffer.wrap(object.getValue()))).isTrue();
    }
    return new BlockStore(local, cache, 8 << 20, Runnable::run, files).withKeys(keys).forTable(1);
  }

  static TableUsage usage(BlockStore counted) {
    return requireNonNull(counted.usage().get(1));
  }

  static byte[] key(int number) {
    return ByteBuffer.allocate(5).put((byte) 1).putInt(number).array();
  }

  static byte[] element(long collection, String name) {
    return ByteBuffer.allocate(9 + name.length()).put((byte) 2).putLong(collection).put(bytes(name)).array();
  }

  String newPack() {
    return ++packs + ".pack";
  }

  void put(int slot, byte[] key, byte[] value) {
    slots.get(slot).put(Bytes.of(key), Bytes.of(value));
    log(slot, 1, key, value);
  }

  void delete(int slot, byte[] key) {
    slots.get(slot).remove(Bytes.of(key));
    log(slot, 2, key);
  }

  void deleteRange(int slot, byte[] from, byte[] to) {
    slots.get(slot).subMap(Bytes.of(from), Bytes.of(to)).clear();
    log(slot, 3, from, to);
  }

  private void log(int slot, int operation, byte[]... fields) {
    ByteBuffer record = ByteBuffer
        .allocate(RECORD_HEADER_BYTES + 1 + Stream.of(fields).mapToInt(field -> 4 + field.length).sum());
    record.putInt(record.capacity() - 4).putInt(1).putShort((short) slot).putLong(1).putLong(1)
        .position(RECORD_HEADER_BYTES).put((byte) operation);
    Stream.of(fields).forEach(field -> record.putInt(field.length).put(field));
    tail.add(record.flip());
    walEnd += record.limit();
  }

  SortedChanges changes() {
    ByteBuffer records = ByteBuffer.allocate(tail.stream().mapToInt(ByteBuffer::limit).sum());
    tail.forEach(record -> records.put(record.duplicate()));
    SortedChanges changes = new SortedChanges(blocks);
    changes.add(records.flip());
    return changes;
  }

  ImageEdit startFold() throws StorageException {
    try (SortedChanges changes = changes()) {
      tail.clear();
      return Images.fold(blocks, Manifest.newBuilder().setImage(image).setWalEnd(walEnd).build(), changes,
          this::newPack, () -> {});
    }
  }

  void fold() throws StorageException {
    image = startFold().applyTo(image);
  }

  void merge(LayerMerge merge) throws StorageException {
    image = merge.run(blocks, this::newPack, () -> {}).applyTo(image);
  }

  /** Folds, runs the merges that are due, and collects garbage. */
  void settle(FoldPolicy policy) throws StorageException {
    fold();
    Optional<LayerMerge> due = policy.nextMerge(image, List.of());
    while (due.isPresent()) {
      merge(due.get());
      due = policy.nextMerge(image, List.of());
    }
    collect();
  }

  void collect() throws StorageException {
    store.objects.keySet().retainAll(Images.objects(blocks, image).keySet());
    assertThat(store.bytes()).isEqualTo(Images.storedBytes(image));
  }

  void assertGet(ImageReader reader, int slot, byte[] key) throws StorageException {
    byte[] value = reader.get(slot, key);
    assertThat(value == null ? null : Bytes.of(value)).isEqualTo(slots.get(slot).get(Bytes.of(key)));
  }

  void assertScans(ImageReader reader, int slot, byte[] from, byte @Nullable [] to) throws StorageException {
    NavigableMap<Bytes, Bytes> range = range(slot, from, to);
    assertEntries(reader.scan(slot, from, to), range);
    assertEntries(reader.scanReverse(slot, from, to), range.reversed());
  }

  private NavigableMap<Bytes, Bytes> range(int slot, byte[] from, byte @Nullable [] to) {
    NavigableMap<Bytes, Bytes> rest = slots.get(slot).tailMap(Bytes.of(from), true);
    return to == null ? rest : rest.headMap(Bytes.of(to), false);
  }

  /** Asks for the first bytes of a value, and compares those and its length. */
  void assertHead(ImageReader reader, int slot, byte[] key) throws StorageException {
    assertHeads(reader.wanting(HEAD_BYTES).find(slot, ByteBuffer.wrap(key)),
        range(slot, key, Arrays.copyOf(key, key.length + 1)));
  }

  void assertHeadScans(ImageReader reader, int slot, byte[] from, byte @Nullable [] to)
      throws StorageException {
    assertHeads(reader.wanting(HEAD_BYTES).scan(slot, from, to), range(slot, from, to));
    assertHeads(reader.wanting(HEAD_BYTES).scanReverse(slot, from, to), range(slot, from, to).reversed());
  }

  private static void assertHeads(ImageCursor cursor, Map<Bytes, Bytes> expected) throws StorageException {
    List<Head> read = new ArrayList<>();
    try (cursor) {
      while (cursor.next()) {
        read.add(Head.of(Bytes.of(cursor.keyBytes()), cursor.valueBytes(), cursor.valueLength()));
      }
    }
    Object[] heads = expected.entrySet().stream()
        .map(row -> Head.of(row.getKey(), row.getValue().array(), row.getValue().array().length)).toArray();
    assertThat(Arrays.mismatch(read.toArray(), heads))
        .as("first difference between %d read and %d expected heads", read.size(), heads.length)
        .isEqualTo(-1);
  }

  /** Includes the changes that are not folded yet. */
  void assertContents() throws StorageException {
    try (SortedChanges changes = changes()) {
      for (int slot = 0; slot < SLOTS; slot++) {
        assertEntries(new ImageReader(blocks, image).scanSlot(slot, changes), slots.get(slot));
      }
    }
  }

  private static void assertEntries(ImageCursor cursor, Map<Bytes, Bytes> expected) throws StorageException {
    List<Map.Entry<Bytes, Bytes>> read = new ArrayList<>();
    try (cursor) {
      while (cursor.next()) {
        read.add(Map.entry(Bytes.of(cursor.keyBytes()), Bytes.of(cursor.valueBytes())));
      }
    }
    assertThat(Arrays.mismatch(read.toArray(), expected.entrySet().toArray()))
        .as("first difference between %d read and %d expected entries", read.size(), expected.size())
        .isEqualTo(-1);
  }
}
