package io.pika.node.storage.image;

import io.pika.core.rpc.StorageProto.IndexPageRef;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.entry.Entry;
import io.pika.node.storage.entry.EntryKind;
import io.pika.node.storage.entry.Keys;
import io.pika.node.storage.entry.SlotKey;
import io.pika.node.storage.tree.Bounds;
import io.pika.node.storage.tree.PackTree;
import io.pika.node.storage.tree.Partitioning;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Merges the next key range of some layers into self-contained packs. A pack that no other input touches is moved unread. One thread. */
final class MergeStep implements AutoCloseable {
  private static final int KEYS_PER_CHECK = 256;

  private final BlockStore blocks;
  private final Supplier<String> names;
  private final Partitioning sizes;
  private final boolean keepsTombstones;
  private final List<IndexPageRef> packs = new ArrayList<>();
  private @Nullable LayerWriter open;
  private long inputBytes;
  /** Whether the output has an entry for the key that was passed last. */
  private boolean wroteLastKey;

  MergeStep(BlockStore blocks, Supplier<String> names, Partitioning sizes,
      LayerWriter.Tombstones tombstones) {
    this.blocks = blocks;
    this.names = names;
    this.sizes = sizes;
    this.keepsTombstones = tombstones == LayerWriter.Tombstones.KEEP;
  }

  /** The sources are newest first. Their bounds differ only if tombstones are dropped, and a step then ends at the next one. */
  LayerMerge.Step run(List<Layer> sources, Cancellation cancellation) throws StorageException {
    SlotKey from = sources.stream().map(Bounds::from).min(Comparator.naturalOrder()).orElseThrow();
    SlotKey to = sources.stream().flatMap(layer -> Stream.of(Bounds.from(layer), Bounds.to(layer)))
        .filter(bound -> bound.compareTo(from) > 0).min(Comparator.naturalOrder()).orElseThrow();
    List<Layer> inputs = sources.stream().filter(layer -> Bounds.covers(layer, from)).toList();
    List<Deque<IndexPageRef>> upcoming = new ArrayList<>();
    for (Layer layer : inputs) {
      upcoming.add(new ArrayDeque<>(
          PackTree.isPartitioned(layer)
              ? PackTree.of(blocks, layer).firstPacks(sizes.stepPacks())
              : List.of()));
    }

    SlotKey limit = upcoming.stream().filter(ahead -> ahead.size() == sizes.stepPacks())
        .map(ahead -> Bounds.last(ahead.getLast()))
        .filter(last -> Keys.isWhole(last.key()) && last.compareTo(from) >= 0 && last.compareTo(to) < 0)
        .min(Comparator.naturalOrder()).orElse(null);
    Scan scan = new Scan(from, limit == null ? to : Bounds.successor(limit), Scan.Direction.FORWARD);
    try (MergingIterator input = new MergingIterator(new ImageReader(blocks, inputs).bulkSources(scan),
        scan)) {
      SlotKey end = copy(input, upcoming, limit, cancellation);
      endPack();
      return new LayerMerge.Step(packs, end != null || to.equals(SlotKey.MAX) ? end : to);
    }
  }

  /** Returns the key at which the next step starts; null if that is the end of the scan. */
  private @Nullable SlotKey copy(MergingIterator input, List<Deque<IndexPageRef>> upcoming,
      @Nullable SlotKey limit,
      Cancellation cancellation) throws StorageException {
    // The start of the previous key, once the step may end there.
    SlotKey previous = null;
    for (long keys = 0; input.next(); keys++) {
      if (keys % KEYS_PER_CHECK == 0 || open == null) {
        cancellation.check();
      }
      if (previous != null && Keys.isWhole(previous.key())) {
        return endAfter(previous, input);
      }
      if (previous != null && !isInGap(input) && start(input.key()).compareTo(previous) > 0) {
        return start(input.key());
      }
      IndexPageRef unchanged = takePack(input, upcoming.get(input.newestSource()));
      if (unchanged != null) {
        endPack();
        packs.add(unchanged);
        wroteLastKey = true;
      } else {
        addEntry(input);
      }
      SlotKey passed = unchanged == null ? input.key() : Bounds.last(unchanged);
      boolean mayEnd = inputBytes >= sizes.stepBytes() || (limit != null && passed.compareTo(limit) == 0);
      previous = mayEnd ? start(passed) : null;
    }
    // A range delete may have hidden the limit.
    wroteLastKey &= previous != null && previous.equals(limit);
    return limit == null ? null : endAfter(limit, input);
  }

  private static SlotKey start(SlotKey key) {
    return SlotKey.of(key.slot(), Keys.bound(key.key()));
  }

  private boolean isInGap(MergingIterator input) {
    return keepsTombstones && input.hasDeletedGap();
  }

  /** A deleted gap counts only up to an entry, so one that goes on in the next step gets an entry here. */
  private SlotKey endAfter(SlotKey last, MergingIterator input) throws StorageException {
    if (isInGap(input) && !wroteLastKey) {
      add(new Entry(last, EntryKind.DELETE, Entry.NO_VALUE, true, true));
    }
    return Bounds.successor(last);
  }

  private @Nullable IndexPageRef takePack(MergingIterator input, Deque<IndexPageRef> upcoming)
      throws StorageException {
    for (IndexPageRef pack = upcoming.peek(); pack != null; pack = upcoming.peek()) {
      int order = Bounds.first(pack).compareTo(input.key());
      if (order > 0) {
        break;
      }
      upcoming.remove();
      SlotKey last = Bounds.last(pack);
      // A small pack is joined with its neighbors.
      if (order == 0 && Keys.isWhole(input.key().key()) && Keys.isWhole(last.key())
          && 4 * pack.getRawBytes() >= sizes.packBytes()
          && (keepsTombstones || !pack.getHasTombstones()) && input.takeThrough(last)) {
        return pack;
      }
    }
    return null;
  }

  private void addEntry(MergingIterator input) throws StorageException {
    Entry entry = keepsTombstones ? input.merged() : input.newest();
    inputBytes += entry.rawBytes() * input.versions();
    wroteLastKey = keepsTombstones ? !entry.isRedundant() : entry.kind() == EntryKind.PUT;
    if (wroteLastKey) {
      add(keepsTombstones ? entry : Entry.put(input.key(), entry.value()));
    }
  }

  /** A large entry gets its own pack, so that its neighbors are rewritten without it. */
  private void add(Entry entry) throws StorageException {
    boolean large = 2 * entry.rawBytes() >= sizes.packBytes();
    if (large) {
      endPack();
    }
    if (open == null) {
      open = LayerWriter.ofOnePack(blocks, names);
    }
    open.addAlways(entry);
    if (large || open.rawBytes() >= sizes.packBytes()) {
      endPack();
    }
  }

  private void endPack() throws StorageException {
    if (open != null) {
      packs.add(open.finishPack());
      close();
    }
  }

  @Override
  public void close() {
    if (open != null) {
      open.close();
      open = null;
    }
  }
}
