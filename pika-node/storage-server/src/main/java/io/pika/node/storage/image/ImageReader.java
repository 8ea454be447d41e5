package io.pika.node.storage.image;

import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.Access;
import io.pika.node.storage.cache.BlockReader;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.entry.EntryKind;
import io.pika.node.storage.entry.Keys;
import io.pika.node.storage.entry.SlotKey;
import io.pika.node.storage.file.ReadMode;
import io.pika.node.storage.tree.Bounds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lookups and scans of one image. Thread-safe and blocking; it holds no resources. A block that is missing or damaged is an error that
 * names its object, never an absent key. Keys in buffers start at position 0.
 */
public final class ImageReader {
  /** These two are shared by the layers of one cursor. */
  private static final int SCAN_READ_AHEAD_BYTES = 2 << 20;
  private static final int BULK_READ_AHEAD_BYTES = 8 << 20;
  private static final int INDEX_READ_AHEAD_BYTES = 1 << 20;

  private final BlockStore blocks;
  private final List<Layer> layers;
  private final int maxValueBytes;

  public ImageReader(BlockStore blocks, Image image) {
    this(blocks, Images.layers(image));
  }

  ImageReader(BlockStore blocks, List<Layer> layers) {
    this(blocks, layers, Integer.MAX_VALUE);
  }

  private ImageReader(BlockStore blocks, List<Layer> layers, int maxValueBytes) {
    this.blocks = blocks;
    this.layers = layers;
    this.maxValueBytes = maxValueBytes;
  }

  /** A reader whose values may be cut after so many bytes, which can spare it the value blocks. */
  public ImageReader wanting(int valueBytes) {
    return new ImageReader(blocks, layers, valueBytes);
  }

  /** Null if the key is absent. */
  public byte @Nullable [] get(int slot, byte[] key) throws StorageException {
    try (ImageCursor found = find(slot, ByteBuffer.wrap(key))) {
      return found.next() ? found.valueBytes() : null;
    }
  }

  /** A cursor over the key's entry, if it has one. Unlike {@link #get}, it keeps a large value off the heap. */
  public ImageCursor find(int slot, ByteBuffer key) throws StorageException {
    SlotKey target = new SlotKey(slot, key);
    int hash = BloomFilter.hash(target.key());
    IndexPrefetch prefetch = new IndexPrefetch(target);
    for (Layer layer : layers) {
      if (!Bounds.covers(layer, target)) {
        continue;
      }
      LayerReader reader = new LayerReader(blocks, layer, Access.POINT, prefetch);
      if (reader.mayAffect(target, target, hash)) {
        LayerSource source = new LayerSource(reader, Scan.ALL, Access.POINT, 0, maxValueBytes);

        EntryKind kind = lookUp(source, target);
        if (kind == EntryKind.PUT) {
          return new ImageCursor(List.of(source), Scan.ALL, 1);
        }
        source.close();
        if (kind == EntryKind.DELETE) {
          break;
        }
      }
    }
    return new ImageCursor(List.of(), Scan.ALL, 0);
  }

  private static EntryKind lookUp(LayerSource source, SlotKey target) throws StorageException {
    try {
      return source.lookup(target);
    } catch (StorageException | RuntimeException e) {
      source.close();
      throw e;
    }
  }

  /** Reads [from, to) in ascending order. A null bound is the end of the slot. */
  public ImageCursor scan(int slot, byte[] from, byte @Nullable [] to) throws StorageException {
    return scan(slot, ByteBuffer.wrap(from), to == null ? null : ByteBuffer.wrap(to));
  }

  public ImageCursor scan(int slot, ByteBuffer from, @Nullable ByteBuffer to) throws StorageException {
    return scan(Scan.of(slot, from, to, Scan.Direction.FORWARD));
  }

  /** Reads [from, to) in descending order. */
  public ImageCursor scanReverse(int slot, byte[] from, byte @Nullable [] to) throws StorageException {
    return scanReverse(slot, ByteBuffer.wrap(from), to == null ? null : ByteBuffer.wrap(to));
  }

  public ImageCursor scanReverse(int slot, ByteBuffer from, @Nullable ByteBuffer to) throws StorageException {
    return scan(Scan.of(slot, from, to, Scan.Direction.REVERSE));
  }

  private ImageCursor scan(Scan scan) throws StorageException {
    if (scan.from().compareTo(scan.to()) >= 0) {
      return new ImageCursor(List.of(), scan, 0);
    }
    List<Scan> parts = split(scan);
    return new ImageCursor(within(parts.getFirst()).seekSources(parts.getFirst()), parts.getFirst(),
        Long.MAX_VALUE)
        .followedBy(parts.subList(1, parts.size()), part -> within(part).seekSources(part))
        .passingAtMost(blocks.mode().maxSteps());
  }

  /** Cuts a scan at the bounds of open merges, so that each part has one list of layers. The parts are in the scan's order. */
  private List<Scan> split(Scan scan) {
    List<Scan> parts = new ArrayList<>(1);
    SlotKey from = scan.from();
    if (hasOpenMerge()) {
      for (SlotKey bound : layers.stream().flatMap(layer -> Stream.of(Bounds.from(layer), Bounds.to(layer)))
          .sorted().toList()) {
        if (bound.compareTo(from) > 0 && bound.compareTo(scan.to()) < 0) {
          parts.add(new Scan(from, bound, scan.direction()));
          from = bound;
        }
      }
    }
    parts.add(new Scan(from, scan.to(), scan.direction()));
    return scan.isForward() ? parts : parts.reversed();
  }

  private boolean hasOpenMerge() {
    for (Layer layer : layers) {
      if (layer.hasFrom()) {
        return true;
      }
    }
    return false;
  }

  private ImageReader within(Scan part) {
    return hasOpenMerge()
        ? new ImageReader(blocks, layers.stream().filter(layer -> Bounds.covers(layer, part.from())).toList(),
            maxValueBytes)
        : this;
  }

  private List<LayerSource> seekSources(Scan scan) throws StorageException {
    IndexPrefetch prefetch = new IndexPrefetch(scan.start());
    boolean filtered = Keys.inOneCollection(scan.from().key(), scan.to().key());
    List<LayerReader> relevant = new ArrayList<>();
    for (Layer layer : layers) {
      LayerReader reader = new LayerReader(blocks, layer, Access.POINT, prefetch);
      if (!filtered
          || reader.mayAffect(scan.from(), scan.to(), BloomFilter.collectionHash(scan.from().key()))) {
        relevant.add(reader);
      }
    }

    prefetchChunks(relevant, scan);
    return relevant.stream()
        .map(
            layer -> new LayerSource(layer, scan, Access.SEEK, SCAN_READ_AHEAD_BYTES / relevant.size(),
                maxValueBytes))
        .toList();
  }

  /** Reads the whole table without filling the caches. */
  public ImageCursor scanAll() {
    return bulkScan(Scan.ALL, List.of());
  }

  /** Also applies newer changes, which it consumes. */
  public ImageCursor scanAll(SortedChanges newer) {
    return overlay(newer, Scan.ALL);
  }

  /** Reads a whole slot without filling the caches. */
  public ImageCursor scanSlot(int slot) {
    return bulkScan(Scan.ofSlot(slot), List.of());
  }

  /** Also applies newer changes. It consumes those up to the slot, so they can serve several slots in ascending order. */
  public ImageCursor scanSlot(int slot, SortedChanges newer) {
    return overlay(newer, Scan.ofSlot(slot));
  }

  private ImageCursor overlay(SortedChanges newer, Scan scan) {
    return bulkScan(scan, List.of(new ChangeSource(newer, scan)));
  }

  private ImageCursor bulkScan(Scan scan, List<EntrySource> newer) {
    return new ImageCursor(List.of(), scan, Long.MAX_VALUE).followedBy(split(scan),
        part -> Stream.concat(newer.stream(), within(part).bulkSources(part).stream()).toList());
  }

  /** Each layer must count for the whole scan, and reads ahead in proportion to its size. */
  List<LayerSource> bulkSources(Scan scan) {
    double total = Images.rawBytes(layers);
    return layers.stream()
        .map(layer -> new LayerSource(new LayerReader(blocks, layer, Access.BULK), scan, Access.BULK,
            Math.clamp((long) (layer.getRawBytes() / total * BULK_READ_AHEAD_BYTES), 4 * Chunk.TARGET_BYTES,
                BlockReader.MAX_GET_BYTES),
            maxValueBytes))
        .toList();
  }

  /** Loads index pages and their filters, newest layer first, until they would fill their memory cache. */
  public void warm() throws StorageException {
    long budgetBytes = blocks.indexPages().capacityBytes();
    for (Layer layer : layers) {
      LayerReader reader = open(layer);
      budgetBytes -= layer.hasFrom() ? 0 : warm(reader, reader.root(), budgetBytes);
    }
  }

  /** Loads the roots of the large layers in parallel. A lookup there needs more requests in sequence than in a small layer. */
  public void warmLargeRoots() throws StorageException {
    blocks.prefetch(layers.stream().map(this::open).filter(LayerReader::isLarge)
        .<Callable<?>>map(reader -> reader::root).toList());
  }

  private static long warm(LayerReader reader, IndexNode node, long budgetBytes) throws StorageException {
    long usedBytes = node.heapBytes();
    for (int i = 0; !node.isLeaf() && i < node.entries().size() && usedBytes < budgetBytes; i++) {
      IndexNode child = reader.page(node.entries().get(i).block(),
          node.readAhead(i, Scan.ALL, INDEX_READ_AHEAD_BYTES));
      usedBytes += warm(reader, child, budgetBytes - usedBytes);
    }
    return usedBytes;
  }

  private LayerReader open(Layer layer) {
    return new LayerReader(blocks, layer, Access.POINT);
  }

  /** At the first index page that a read misses, loads those of all layers for its key. */
  private final class IndexPrefetch implements LayerReader.MissListener {
    private final SlotKey key;
    private boolean done;

    IndexPrefetch(SlotKey key) {
      this.key = key;
    }

    @Override
    public void beforeRead() throws StorageException {
      if (done || blocks.mode() != ReadMode.BLOCKING) {
        return;
      }
      done = true;
      List<Callable<?>> reads = new ArrayList<>();
      for (Layer layer : layers) {
        LayerReader reader = open(layer);
        if (Bounds.covers(layer, key) && !reader.hasCachedPath(key)) {
          reads.add(() -> reader.chunkFrom(key) != null);
        }
      }
      prefetch(reads);
    }
  }

  private void prefetchChunks(List<LayerReader> relevant, Scan scan) throws StorageException {
    if (relevant.size() < 2 || blocks.mode() != ReadMode.BLOCKING) {
      return;
    }
    List<Callable<?>> reads = new ArrayList<>();
    for (LayerReader layer : relevant) {
      IndexCursor index = new IndexCursor(layer, scan);
      IndexEntry chunk = index.seek(scan.start());
      if (chunk != null && !scan.endsBefore(scan.near(chunk)) && chunk.rawBytes() <= Chunk.MAX_HEAP_BYTES
          && !blocks.isCached(chunk.block())) {
        reads.add(() -> {
          try (Chunk first = index.read(Access.SEEK, 0)) {
            return first.stepsTo(scan.start(), scan);
          }
        });
      }
    }
    prefetch(reads);
  }

  /** Reads cold layers in parallel, so that latency does not grow with their number. */
  private void prefetch(List<Callable<?>> reads) throws StorageException {
    if (reads.size() > 1) {
      blocks.prefetch(reads);
    }
  }
}
