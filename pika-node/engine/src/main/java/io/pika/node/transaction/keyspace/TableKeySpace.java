package io.pika.node.transaction.keyspace;

import io.pika.core.model.KeyRanges;
import io.pika.core.model.Partitioner;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.api.KeyRange;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.KeyVisitor;
import io.pika.node.store.api.ScanPage;
import io.pika.node.type.generic.AnyKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * All slots of a table during one attempt of a transaction, so that the ordinary command handlers work across slots. It locks a slot on
 * first use, reads from the slot's leader and buffers all writes. Calls block, and come from one thread at a time.
 *
 * <p>After a {@link TransactionLimitException} or an exception of the reader, it can only be closed.
 */
public final class TableKeySpace implements KeySpace, AutoCloseable {
  private final Scope scope;
  private final SlotReader reader;
  private final TransactionMemory.Account memory;
  private final Journal journal;
  private final VirtualCollections collections;
  private final NavigableMap<Integer, BufferedSlot> slots = new TreeMap<>();

  /** What stays fixed during an attempt. */
  public record Scope(int table, Partitioner partitioner, long nowMs, int featureLevel) {}

  public TableKeySpace(Scope scope, SlotReader reader, TransactionMemory nodeMemory) {
    this.scope = scope;
    this.reader = reader;
    this.memory = nodeMemory.open();
    this.journal = new Journal(memory);
    this.collections = new VirtualCollections(journal, memory);
  }

  /** Takes the reply to {@link SlotReads#initial} from a slot that the transaction has locked. */
  public void preload(int slot, byte[] reply) {
    slotAt(slot).preload(reply);
  }

  /** The encoded {@link WriteSet} of each written slot. All of these slots are locked. */
  public SortedMap<Integer, byte[]> writeSets() {
    SortedMap<Integer, byte[]> encoded = new TreeMap<>();
    forEachWriteSet((slot, writes) -> encoded.put(slot, writes.encode()));
    return encoded;
  }

  /** The same without encoding, in the order of the slots. */
  public void forEachWriteSet(BiConsumer<Integer, WriteSet> action) {
    journal.bySlot()
        .forEach((slot, writes) -> action.accept(slot, new WriteSet(collections.declare(writes), writes)));
  }

  /** Returns the transaction's memory to the node. */
  @Override
  public void close() {
    memory.close();
  }

  @Override
  public int table() {
    return scope.table;
  }

  /** Always {@link Partitioner#SEVERAL}. */
  @Override
  public int slot() {
    return Partitioner.SEVERAL;
  }

  @Override
  public Savepoint savepoint() {
    return journal.savepoint();
  }

  @Override
  public long nowMs() {
    return scope.nowMs;
  }

  @Override
  public int featureLevel() {
    return scope.featureLevel;
  }

  @Override
  public boolean isWorkBounded() { return false; }

  @Override
  public void work(int steps) {
    // A transaction has its own thread.
  }

  @Override
  public void requireRoomFor(long effects) {
    memory.requireRoomFor(effects * TransactionMemory.ITEM_BYTES);
  }

  @Override
  public @Nullable Entry find(byte[] key) {
    return slotOf(key).find(key);
  }

  @Override
  public void put(byte[] key, Entry entry) {
    slotOf(key).write(new Write.Put(key, entry), key, entry);
  }

  @Override
  public boolean delete(byte[] key) {
    return remove(new Write.Delete(key), key);
  }

  @Override
  public void deleteEmptied(byte[] key) {
    remove(new Write.DeleteEmptied(key), key);
  }

  private boolean remove(Write write, byte[] key) {
    boolean exists = find(key) != null;
    if (exists) {
      slotOf(key).write(write, key, null);
    }
    return exists;
  }

  /** Copies the elements if the keys are in different slots. */
  @Override
  public void rename(byte[] from, byte[] to) {
    Entry entry = find(from);
    if (entry == null) {
      throw new IllegalStateException("the key to rename does not exist");
    }
    if (scope.partitioner.slot(from) != scope.partitioner.slot(to)) {
      slotOf(to).lock();
      put(to, !entry.isCollection() ? entry : AnyKey.copied(this, entry));
      delete(from);
    } else if (!Arrays.equals(from, to)) {
      slotOf(from).rename(from, to, entry);
    }
  }

  @Override
  public long newCollection() {
    return collections.create();
  }

  @Override
  public Elements elements(long collection) {
    return collections.get(collection);
  }

  @Override
  public boolean expireAt(byte[] key, long atMs) {
    Entry entry = find(key);
    if (entry == null) {
      return false;
    }
    if (atMs != 0 && atMs <= nowMs()) {
      delete(key);
    } else if (atMs != entry.expireAtMs()) {
      slotOf(key).write(new Write.Expire(key, atMs), key, new Entry(entry.type(), atMs, entry.value()));
    }
    return true;
  }

  @Override
  public long keys() {
    return Arrays.stream(allSlots()).mapToLong(slot -> slotAt(slot).keys()).sum();
  }

  @Override
  public List<Integer> slots() {
    return scope.partitioner instanceof KeyRanges ranges
        ? ranges.ranges().stream().map(KeyRanges.Range::slot).toList()
        : IntStream.range(0, scope.partitioner.slots()).boxed().toList();
  }

  @Override
  public ScanPage scanSlot(int slot, byte @Nullable [] after, KeyFilter filter, int limit) {
    return slotAt(slot).scan(after, filter, limit);
  }

  /** Keys come in order of their slots, and in byte order within a slot. */
  @Override
  public ScanPage scan(byte @Nullable [] after, KeyFilter filter, int limit) {
    int first = after == null ? 0 : scope.partitioner.slot(after);
    List<byte[]> accepted = new ArrayList<>();
    byte[] last = after;
    int looked = 0;
    for (int slot : Arrays.stream(allSlots()).filter(each -> each >= first).toArray()) {
      do {
        ScanPage page = slotAt(slot).scan(last, filter, Math.max(1, limit - looked));
        accepted.addAll(page.keys());
        looked += page.looked();
        last = page.last();
        // A key that a split has orphaned would resume the scan in another slot.
        if (last != null && scope.partitioner.slot(last) == slot) {
          return new ScanPage(accepted, last, looked);
        }
      } while (last != null);
    }
    return new ScanPage(accepted, null, looked);
  }

  @Override
  public byte @Nullable [] walk(KeyRange range, int limit, KeyVisitor visitor) {
    throw new IllegalStateException("ordered key scans do not run in transactions");
  }

  @Override
  public byte @Nullable [] randomKey(RandomGenerator random) {
    int[] all = allSlots();
    int start = random.nextInt(all.length);
    byte[] key = null;
    for (int i = 0; i < all.length && key == null; i++) {
      key = slotAt(all[(start + i) % all.length]).randomKey(random);
    }
    return key;
  }

  @Override
  public void clear() {
    Arrays.stream(allSlots()).forEach(slot -> slotAt(slot).clear());
  }

  @Override
  public void announce(char type, String name, byte[] key) {
    slotOf(key).log(new Write.Announce(type, name, key), () -> {});
  }

  @Override
  public void publish(boolean toShard, byte[] channel, byte[] content) {
    if (slots.isEmpty()) {
      slotOf(channel).lock();
    }
    journal.add(slots::firstKey, new Write.Publish(toShard, channel, content), () -> {});
  }

  /** The slots that own keys, in lock order. */
  private int[] allSlots() {
    return slots().stream().mapToInt(Integer::intValue).sorted().toArray();
  }

  private BufferedSlot slotOf(byte[] key) {
    return slotAt(scope.partitioner.slot(key));
  }

  private BufferedSlot slotAt(int slot) {
    return slots.computeIfAbsent(slot, _ -> new BufferedSlot(slot, reader,
        new BufferedSlot.Shared(scope.nowMs, memory, journal, collections)));
  }
}
