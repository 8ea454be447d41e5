package io.pika.node.store;

import io.pika.core.bytes.Bytes;
import io.pika.node.fairness.FairPermits;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.cache.RowCache;
import io.pika.node.store.cache.RowCacheSegment;
import io.pika.node.store.cache.SlotRowCache;
import io.pika.node.store.engine.EngineReader;
import io.pika.node.store.engine.RemoteReader;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.slot.SlotState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keys that commands are about to ask for, and of which nothing is in memory. They are found under the slots' locks, read from RocksDB
 * without any, and kept in the read tier, where the commands find them.
 *
 * <p>Why what is kept then is what RocksDB has: at the first moment no layer of the slot said anything of the key. RocksDB's value of
 * it changes only when the flusher takes a layer away that the slot has got since, and then nothing is kept. A range that
 * was deleted since makes the entry worth nothing, because it goes in with the slot's moment of before; see {@link SlotRowCache}.
 *
 * <p>Which elements are asked for with a key is known when the key has been read, and says in which collection they are. Of them the layers
 * are asked at the end: they are read along only where nothing was on its way to RocksDB at the first moment, so that the only
 * layer since then is the one that is there now.
 */
public final class ColdKeys {
  /** For the locks of all keys together: a slot that a long command holds is left alone. */
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** Of waiting for the disk: with more, it is worth to hand it to other threads. */
  private static final long LONG_NANOS = 50_000;
  /** More is for another thread, which waits at the same time. */
  private static final long ENOUGH_NANOS = 10 * LONG_NANOS;

  /** Of values that are held between reading and keeping them, of keys and again of elements. Commands read the others themselves. */
  static final int MOST_BYTES = 2 << 20;
  /** A value that fills it is too long for the read tier, which keeps its head at most. */
  private static final ThreadLocal<byte[]> BUFFER = ThreadLocal
      .withInitial(() -> new byte[RowCacheSegment.MOST_ENTRY_BYTES]);

  private final Store store;
  private final List<Key> keys = new ArrayList<>();

  /**
   * @param rotations of the slot at that moment
   * @param names of elements to be read along
   */
  private record Key(SlotState slot, HashedKey key, boolean whole, SlotRowCache.Moment moment, int rotations,
      List<byte[]> names) {
    Key element(long collection, byte[] name) {
      return new Key(slot, HashedKey.of(Layout.element(collection, name)), true, moment, rotations,
          List.of());
    }
  }

  public ColdKeys(Store store) {
    this.store = store;
  }

  /** Whether whoever runs commands should not wait for so many. */
  public static boolean takeLong(Store store, int keys) {
    // A remote engine never makes a command wait: it misses.
    return !WorkingSet.isNeeded(store)
        && (keys * store.engine().usualReadNanos() >= LONG_NANOS || keys > 0 && store.engine().mayStall());
  }

  /** Whether they are on a storage server, and all of one {@link #table}. */
  public boolean areRemote() {
    return WorkingSet.isNeeded(store);
  }

  /** Of the first key. */
  public int table() {
    return keys.getFirst().slot.table();
  }

  /** Charges an account for the replies of a remote {@link #read}. Never blocks. Returns what ends the charge, or null if there is no room. */
  public @Nullable Runnable tryReserve(int account) {
    FairPermits<Integer> budget = store.slots().fetchLimits().prefetchBytes();
    long bytes = maxRemoteBytes();
    return budget.tryAcquire(account, bytes) ? () -> budget.release(account, bytes) : null;
  }

  /** Of one round of requests. Each slot's reply may exceed its part by one value. */
  private long maxRemoteBytes() {
    long values = keys.stream().mapToLong(key -> 1L + key.names.size()).sum();
    long slots = keys.stream().map(Key::slot).distinct().count();
    return Math.min(values * RowCacheSegment.MOST_ENTRY_BYTES,
        MOST_BYTES + slots * RowCacheSegment.MOST_ENTRY_BYTES);
  }

  /** Whether a single one usually takes that long. */
  static boolean isSlow(EngineReader engine) {
    return engine.usualReadNanos() >= LONG_NANOS && !(engine instanceof RemoteReader);
  }

  /** For one thread to read, one after the other. */
  public boolean areEnough() {
    return keys.size() * store.engine().usualReadNanos() >= ENOUGH_NANOS;
  }

  /**
   * Under the slot's lock. It is left out if a layer says anything of it.
   *
   * @param whole its value is wanted, and not only what it is
   * @param names of elements that are wanted too if it is a collection
   */
  void add(SlotState slot, HashedKey key, boolean whole, List<byte[]> names) {
    if (!slot.isInLayers(key)) {
      keys.add(new Key(slot, key, whole, slot.reads().moment(), slot.rotations(),
          slot.flushing() == null ? names : List.of()));
    }
  }

  int size() {
    return keys.size();
  }

  /**
   * Waits for the disk. With no lock held.
   *
   * @throws StoreException the disk cannot be read
   */
  public Found read() {
    List<byte @Nullable []> values = read(keys);
    List<Key> wanted = new ArrayList<>(keys.subList(0, values.size()));
    List<Key> elements = new ArrayList<>(0);
    for (int i = 0; i < values.size(); i++) {
      Key each = keys.get(i);
      byte[] entry = values.get(i);
      if (entry != null && entry.length > 0 && !each.names.isEmpty() && Layout.hasSeparateRows(entry)) {
        long collection = Layout.collectionOf(entry);
        each.names.forEach(name -> elements.add(each.element(collection, name)));
      }
    }
    if (!elements.isEmpty()) {
      wanted.addAll(elements);
      values.addAll(read(elements));
    }
    return new Found(wanted, values);
  }

  /** One request for each slot, which names each key once. */
  private static List<byte @Nullable []> readRemote(RemoteReader remote, List<Key> wanted) {
    List<byte @Nullable []> values = new ArrayList<>(
        Collections.nCopies(wanted.size(), RemoteReader.NOT_READY));
    Map<SlotState, List<Integer>> bySlot = IntStream.range(0, wanted.size()).boxed()
        .collect(Collectors.groupingBy(at -> wanted.get(at).slot));
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Executor requests = bySlot.size() == 1 ? Runnable::run : threads;
      bySlot.forEach((slot, places) -> requests.execute(() -> {
        boolean whole = places.stream().anyMatch(at -> wanted.get(at).whole);
        Map<Bytes, Integer> positions = HashMap.newHashMap(places.size());
        List<byte[]> distinct = new ArrayList<>(places.size());
        int[] answers = places.stream()
            .mapToInt(at -> positions.computeIfAbsent(Bytes.of(wanted.get(at).key.bytes()), key -> {
              distinct.add(Layout.key(slot.prefix(), key.array()));
              return distinct.size() - 1;
            })).toArray();
        try {
          List<byte @Nullable []> read = remote.fetchReady(distinct, MOST_BYTES / bySlot.size(),
              whole ? RowCacheSegment.MOST_ENTRY_BYTES : Layout.HEAD_BYTES);
          IntStream.range(0, places.size()).forEach(i -> values.set(places.get(i), read.get(answers[i])));
        } catch (StoreException _) {
          // Each command fetches its own keys next, and reports the error.
        }
      }));
    }
    return values;
  }

  private List<byte @Nullable []> read(List<Key> wanted) {
    if (store.engine() instanceof RemoteReader remote) {
      return readRemote(remote, wanted);
    }
    return store.engine().getSome(
        wanted.stream().map(each -> Layout.key(each.slot.prefix(), each.key.bytes())).toList(), BUFFER.get(),
        MOST_BYTES);
  }

  /** What RocksDB had of them. */
  public final class Found {
    private final List<Key> wanted;
    /** Of the first ones. */
    private final List<byte @Nullable []> values;

    private Found(List<Key> wanted, List<byte @Nullable []> values) {
      this.wanted = wanted;
      this.values = values;
    }

    /**
     * Brings it into the read tier; with no lock held. Best by the thread that runs the commands next: those that read are more than there are
     * processors, and one that lost its turn with a slot's lock would hold up an event loop.
     */
    @SuppressWarnings("ReferenceEquality") // NOT_READY is a sentinel array.
    public void keep() {
      long until = System.nanoTime() + PATIENCE_NANOS;
      for (int i = 0; i < values.size(); i++) {
        SlotState slot = wanted.get(i).slot;
        if (values.get(i) != RemoteReader.NOT_READY
            && store.locks().tryLock(slot, until - System.nanoTime())) {
          try {
            offer(wanted.get(i), values.get(i));
          } finally {
            store.locks().unlock(slot);
          }
        }
      }
    }

    private void offer(Key each, byte @Nullable [] value) {
      if (each.slot.rotations() == each.rotations && !each.slot.isInLayers(each.key)) {
        store.slots().rowCache().offerAhead(each.moment, RowCache.hash(each.moment.life(), each.key.hash()),
            each.key.bytes(), value, each.whole);
      }
    }
  }
}
