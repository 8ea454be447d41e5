package io.pika.node.transaction.keyspace;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.api.ScanPage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The keys of one slot as a transaction sees them: its buffered writes over the stored entries. */
final class BufferedSlot {
  private static final int MAX_PAGE_KEYS = 1000;
  private static final State ABSENT = new State(null);

  private final int number;
  private final Shared shared;
  private final SlotReads leader;
  private final Map<Bytes, State> stored = new HashMap<>();
  /** For stored keys that read as absent: whether the leader still counts an expired entry. */
  private final Map<Bytes, Boolean> countedAsExpired = new HashMap<>();
  private NavigableMap<Bytes, State> written = new TreeMap<>();
  private boolean cleared;
  private boolean locked;
  /** Negative until it is read. */
  private long storedKeys = -1;

  /** What the slots of one transaction have in common. */
  record Shared(long nowMs, TransactionMemory.Account memory, Journal journal,
      VirtualCollections collections) {}

  private record State(@Nullable Entry entry) {}

  BufferedSlot(int number, SlotReader reader, Shared shared) {
    this.number = number;
    this.shared = shared;
    this.leader = new SlotReads((slot, request) -> {
      byte[] reply = reader.read(slot, request);
      locked = true;
      return reply;
    }, number);
  }

  void preload(byte[] reply) {
    locked = true;
    if (!shared.memory.isHalfFull()) {
      SlotReads.decodeEntries(reply)
          .forEach(found -> stored.computeIfAbsent(Bytes.of(found.key()), _ -> open(found)));
    }
  }

  void lock() {
    if (!locked) {
      leader.lock();
    }
  }

  @Nullable
  Entry find(byte[] key) {
    Bytes name = Bytes.of(key);
    State state = written.get(name);
    return live(state == null ? stored(name) : state);
  }

  private State stored(Bytes key) {
    return cleared ? ABSENT : stored.computeIfAbsent(key, _ -> {
      List<SlotReads.Found> found = leader.entry(key.array(), shared.memory.limitBytes());
      if (found.isEmpty()) {
        throw shared.memory.exceeded();
      }
      return open(found.getFirst());
    });
  }

  private State open(SlotReads.Found found) {
    Entry entry = found.entry();
    shared.memory.reserve((long) TransactionMemory.ITEM_BYTES + found.key().length
        + (entry == null ? 0 : entry.value().length));
    if (entry == null) {
      return ABSENT;
    }
    Entry virtual = shared.collections.open(leader, found.key(), entry, found.pages());
    shared.collections.assign(virtual, number);
    return new State(virtual);
  }

  private @Nullable Entry live(State state) {
    Entry entry = state.entry;
    if (entry == null || entry.expiredAt(shared.nowMs)) {
      return null;
    }
    long emptyAtMs = entry.type() == Entry.HASH ? entry.head().emptyAtMs() : 0;
    return emptyAtMs != 0 && emptyAtMs <= shared.nowMs ? null : entry;
  }

  /** Buffers a write that leaves the key with this entry, or absent. */
  void write(Write write, byte[] key, @Nullable Entry entry) {
    log(write, set(key, entry));
  }

  void rename(byte[] from, byte[] to, Entry entry) {
    Runnable restoreSource = set(from, null);
    Runnable restoreTarget = set(to, entry);
    log(new Write.Rename(from, to), () -> {
      restoreTarget.run();
      restoreSource.run();
    });
  }

  /** Even a slot without keys may have search indexes to drop. */
  void clear() {
    NavigableMap<Bytes, State> writtenBefore = written;
    boolean clearedBefore = cleared;
    written = new TreeMap<>();
    cleared = true;
    log(new Write.Clear(), () -> {
      written = writtenBefore;
      cleared = clearedBefore;
    });
  }

  void log(Write write, Runnable undo) {
    lock();
    shared.journal.add(() -> number, write, undo);
  }

  private Runnable set(byte[] key, @Nullable Entry entry) {
    if (entry != null) {
      shared.collections.assign(entry, number);
    }
    Bytes name = Bytes.of(key);
    State before = written.put(name, new State(entry));
    return () -> written.compute(name, (_, _) -> before);
  }

  long keys() {
    long present = written.values().stream().filter(state -> state.entry != null).count();
    return cleared ? present : present + unwrittenKeys();
  }

  /** The stored keys that the transaction has neither replaced nor deleted. */
  private long unwrittenKeys() {
    List<Bytes> unknown = written.keySet().stream()
        .filter(key -> stored(key).entry == null && !countedAsExpired.containsKey(key)).toList();
    if (storedKeys < 0 || !unknown.isEmpty()) {
      SlotReads.KeyCount count = leader.keyCount(unknown);
      storedKeys = count.keys();
      unknown.forEach(key -> countedAsExpired.put(key, false));
      count.expired().forEach(key -> countedAsExpired.put(key, true));
    }
    return storedKeys - written.keySet().stream()
        .filter(key -> stored(key).entry != null || countedAsExpired.getOrDefault(key, false)).count();
  }

  /** The limit applies to stored keys. Written keys among them come on top. */
  ScanPage scan(byte @Nullable [] after, KeyFilter filter, int limit) {
    SlotReads.KeyPage page = cleared
        ? new SlotReads.KeyPage(null, 0, new TreeMap<>())
        : leader.keys(after, Math.min(limit, MAX_PAGE_KEYS));
    byte[] last = page.last();
    NavigableMap<Bytes, State> changed = last == null ? written : written.headMap(Bytes.of(last), true);
    (after == null ? changed : changed.tailMap(Bytes.of(after), false)).forEach((key, state) -> {
      Entry entry = live(state);
      if (entry == null) {
        page.types().remove(key);
      } else {
        page.types().put(key, entry.type());
      }
    });
    List<byte[]> accepted = page.types().entrySet().stream()
        .filter(each -> filter.accepts(each.getKey().array(), each.getValue()))
        .map(each -> each.getKey().array()).toList();
    return new ScanPage(accepted, last, Math.max(page.looked(), page.types().size()));
  }

  byte @Nullable [] randomKey(RandomGenerator random) {
    if (written.isEmpty()) {
      return cleared ? null : leader.randomKey(random.nextLong());
    }
    List<byte[]> candidates = new ArrayList<>();
    written.keySet().forEach(key -> candidates.add(key.array()));
    byte[] drawn = cleared ? null : leader.randomKey(random.nextLong());
    if (drawn != null) {
      candidates.add(drawn);
    }
    candidates.removeIf(key -> find(key) == null);
    byte[] after = null;
    while (candidates.isEmpty()) {
      ScanPage page = scan(after, KeyFilter.ALL, MAX_PAGE_KEYS);
      candidates.addAll(page.keys());
      after = page.last();
      if (after == null && candidates.isEmpty()) {
        return null;
      }
    }
    return candidates.get(random.nextInt(candidates.size()));
  }
}
