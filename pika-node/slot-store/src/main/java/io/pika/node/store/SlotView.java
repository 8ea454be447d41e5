package io.pika.node.store;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.FeatureLevel;
import io.pika.node.store.api.Cleanup;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyAccesses;
import io.pika.node.store.api.KeyEvent;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.api.KeyHead;
import io.pika.node.store.api.KeyRange;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.KeyVisitor;
import io.pika.node.store.api.Notification;
import io.pika.node.store.api.Retry;
import io.pika.node.store.api.ScanPage;
import io.pika.node.store.api.TooMuchWorkException;
import io.pika.node.store.api.WatchStamp;
import io.pika.node.store.engine.KeyReader;
import io.pika.node.store.format.ExpiryField;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.slot.SlotLookup;
import io.pika.node.store.slot.SlotState;
import io.pika.node.store.slot.WatchLog;
import io.pika.node.store.undo.ChangedKeys;
import io.pika.node.store.undo.CounterUndo;
import io.pika.node.store.undo.ElementWrites;
import io.pika.node.store.undo.SlotChanges;
import io.pika.node.store.watch.SlotWatches;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One slot during one batch. Effects go into the memory tier at once, so whatever is read is there already;
 * the batch remembers how to take them back, and nobody else looks before it has let the slot's lock go.
 */
final class SlotView extends SlotState.RollbackPoint implements KeySpace {
  /** Keys that are looked at in one go to find those that are not the slot's own. */
  static final int STRAYS_AT_ONCE = 512;
  /** Of a page of keys, or of what is looked at for strays: fewer are taken where they are long. */
  static final int BYTES_AT_ONCE = 1 << 20;
  /** A command with more effects unpacks the collections that it changes repeatedly. */
  private static final int REWRITE_BYTES = 4 << 20;
  /** No epoch. */
  static final long NOT_ADMITTED = Long.MIN_VALUE;

  private final Batch batch;
  private final KeyReader engine;
  private final SlotState slot;
  /** The slot's, here too: who looks for a view goes no further. */
  private final int table;
  private final int number;
  /** The last metadata key read and what was found: a command that reads a key and writes it looks once. */
  private byte @Nullable [] lastKey;
  private byte @Nullable [] lastFound;
  /** Null until a command opens a packed or new collection. */
  private @Nullable OpenCollections collections;
  /** Null until a command uses a document that may be indexed. */
  @Nullable ChangedKeys documents;
  final ElementWrites elementWrites = new ElementWrites();
  /** See {@link #isRewrittenTooOften}. */
  private @Nullable Set<Long> rewritten;
  /** The epoch at which {@link StringsInPlace} may work here. */
  long admittedAt = NOT_ADMITTED;
  /** Records have moved since it looked ahead. */
  boolean isRearranged;
  /** Null unless a client tracks the table. */
  final @Nullable SlotChanges changes;
  /** Null unless the batch may miss. */
  final @Nullable CounterUndo counters;

  /** Null unless the table evicts. */
  final @Nullable KeyAccesses accesses;

  SlotView(Batch batch, KeyReader engine, SlotState slot) {
    super(slot);
    this.batch = batch;
    this.engine = engine;
    this.slot = slot;
    this.table = slot.table();
    this.number = slot.slot();
    this.changes = batch.changesOf(slot.table());
    this.accesses = batch.store.accesses(slot.table());
    this.counters = batch.mayMiss() ? new CounterUndo(slot) : null;
  }

  SlotState state() {
    return slot;
  }

  @Override
  public int table() {
    return table;
  }

  @Override
  public int slot() {
    return number;
  }

  @Override
  public Savepoint savepoint() {
    Batch.Savepoint point = batch.savepoint();
    return () -> batch.takeBack(point);
  }

  @Override
  public long nowMs() {
    return batch.nowMs();
  }

  @Override
  public int featureLevel() {
    return batch.featureLevel();
  }

  @Override
  public boolean isWorkBounded() { return batch.meter().isBounded(); }

  @Override
  public void work(int steps) {
    batch.meter().other(steps);
  }

  @Override
  public void requireRoomFor(long effects) {
    batch.checkLimit(effects);
  }

  @Override
  public @Nullable Retry retry() {
    return batch.attempt();
  }

  @Override
  public @Nullable Entry find(byte[] key) {
    byte[] found = use(key, read(key));
    return found == null ? null : open(key, found);
  }

  @Override
  public @Nullable KeyHead findHead(byte[] key) {
    byte[] head = use(key, readHead(key));
    return head == null ? null : new KeyHead(head[0], Layout.expireAt(head));
  }

  @Override
  public int peekStringLength(byte[] key) {
    return slot.hugeValues().contains(key) ? -1 : new SlotKeys(batch, this, engine).stringLength(key);
  }

  /** Counts an access. Returns the entry unless it has expired. */
  byte @Nullable [] use(byte[] key, byte @Nullable [] entry) {
    if (accesses != null && entry != null) {
      accesses.used(SlotStatistics.hash(key), nowMs());
    }
    return entry == null || Layout.expired(entry, nowMs()) ? null : entry;
  }

  @Override
  public OptionalInt frequency(byte[] key) {
    return accesses == null ? OptionalInt.empty() : accesses.frequency(SlotStatistics.hash(key), nowMs());
  }

  /** Decodes an entry, and makes the elements in it available. */
  Entry open(byte[] key, byte[] entry) {
    new DerivedWrites(batch, this).open(key, entry);
    if (Layout.isPacked(entry)) {
      collections().open(key, entry);
    }
    return Layout.entry(entry);
  }

  private OpenCollections collections() {
    if (collections == null) {
      collections = new OpenCollections(batch, this);
    }
    return collections;
  }

  private @Nullable PackedElements opened(long collection) {
    return collections == null ? null : collections.find(collection);
  }

  private @Nullable PackedElements opened(byte[] entry) {
    return collections != null && Layout.isCollection(entry) ? opened(Layout.collectionOf(entry)) : null;
  }

  @Nullable
  ChangedKeys documentsIfIndexed(byte @Nullable [] entry) {
    if (entry == null || (entry[0] != Entry.HASH && !Entry.isJson(entry[0]))
        || !slot.mayBeIndexed(batch.epoch)) {
      return null;
    }
    documents = documents == null ? new ChangedKeys() : documents;
    return documents;
  }

  /** A key has or had this entry, and its index rows may have to change. */
  void reindex(byte[] key, byte @Nullable [] entry) {
    ChangedKeys tracked = documentsIfIndexed(entry);
    if (tracked != null) {
      tracked.changed(key);
    }
  }

  /** Adds the derived writes, and writes and closes the open collections, at a savepoint or at the end of a command. */
  void flushCollections() {
    new DerivedWrites(batch, this).flush();
    if (collections != null) {
      collections.flush();
      closeCollections();
    }
  }

  private void closeCollections() {
    if (collections != null) {
      collections.close();
      collections = null;
    }
  }

  /** Writes an entry whose head has not changed. */
  void replaceEntry(byte[] key, byte[] entry) {
    batch.put(slot, batch.metaKey(slot, key), entry);
    lastKey = key;
    lastFound = entry;
  }

  /** Notes a rewrite of a packed entry. A long script that kept logging whole entries would exceed its effect limit. */
  boolean isRewrittenTooOften(long collection) {
    if (batch.effectBytes() < REWRITE_BYTES) {
      return false;
    }
    if (rewritten == null) {
      rewritten = new HashSet<>();
    }
    return !rewritten.add(collection);
  }

  /** The encoded entry of a key, expired or not. */
  byte @Nullable [] read(byte[] key) {
    if (key == lastKey) {
      return lastFound;
    }
    leaveEventLoopIfHuge(key);
    byte[] found = SlotLookup.read(slot, batch.metaKey(slot, key), engine);
    slot.hugeValues().update(key, found);
    batch.meter().read(found);
    if (changes != null) {
      changes.found(key, found);
    }
    lastKey = key;
    lastFound = found;
    return found;
  }

  private void leaveEventLoopIfHuge(byte[] key) {
    if (slot.hugeValues().contains(key) && isWorkBounded()) {
      throw new TooMuchWorkException();
    }
  }

  /** Of an entry that is about to go: its value is not asked for. */
  byte @Nullable [] readHead(byte[] key) {
    leaveEventLoopIfHuge(key);
    return key == lastKey
        ? lastFound
        : withCleanup(key, batch.meter().read(SlotLookup.readHead(slot, batch.metaKey(slot, key), engine)));
  }

  /** Reads the whole entry if its head was cut off before a {@link Cleanup}. */
  byte @Nullable [] withCleanup(byte[] key, byte @Nullable [] head) {
    return head != null && head.length == Layout.HEAD_BYTES && Layout.hasCleanup(head)
        ? batch.meter().read(SlotLookup.read(slot, HashedKey.of(Layout.meta(key)), engine))
        : head;
  }

  @Override
  public void put(byte[] key, Entry entry) {
    byte[] before = readHead(key);
    if (accesses != null) {
      accesses.stored(SlotStatistics.hash(key), nowMs());
      accesses.written();
    }
    ExpiryPass.announceIfExpired(batch, this, key, before);
    byte[] after = Layout.encode(entry);
    if (before != null && Layout.isPacked(before) && sameCollection(before, after) && opened(after) == null) {
      collections().open(key, Objects.requireNonNull(read(key)));
    }
    PackedElements open = opened(after);
    write(key, before, open == null ? after : open.toEntry(after));
  }

  @Override
  public void announce(char type, String name, byte[] key) {
    batch.announce(new KeyEvent(slot.table(), slot.slot(), type, name, Bytes.of(key)));
  }

  @Override
  public void publish(boolean toShard, byte[] channel, byte[] content) {
    batch.publish(
        new Notification.Published(slot.table(), slot.slot(), toShard, Bytes.of(channel), Bytes.of(content)));
  }

  private void write(byte[] key, byte @Nullable [] before, byte[] after) {
    write(key, batch.metaKey(slot, key), before, after);
  }

  /**
   * @param before the key's entry, or the head of it; null: it has none
   * @param after is changed, if it expires
   */
  void write(byte[] key, HashedKey metaKey, byte @Nullable [] before, byte[] after) {
    reindex(key, before);
    reindex(key, after);
    elementWrites.entryWritten(after);
    changeExpiry(key, Layout.expiryField(before, 0), after);
    if (Layout.hasCleanup(after) || before != null && Layout.hasCleanup(before)) {
      Cleanups.relist(batch, this, key, before, after);
    }
    if (before == null) {
      slot.keyAdded();
      batch.add(slot, metaKey, after);
    } else {
      if (!sameCollection(before, after)) {
        dropElements(before);
      }
      batch.put(slot, metaKey, after);
    }
    PackedElements open = opened(after);
    if (open != null) {
      open.attach(key, after);
    }
    if (!isDryRun()) {
      batch.heavyKeys().written(slot, key, before, after);
      slot.hugeValues().update(key, after);
    }
    slot.touch(key);
    if (changes != null) {
      changes.found(key, after);
      changes.changed(key);
    }
    lastKey = key;
    lastFound = after;
  }

  /** Keeps the index in step with an entry that is about to be written, and has that say where it is listed. */
  private void changeExpiry(byte[] key, long before, byte[] entry) {
    long after = ExpiryField.changed(before, Layout.expireAt(entry), nowMs());
    if (ExpiryField.listedAtMs(after) != ExpiryField.listedAtMs(before)) {
      unlist(key, before);
      if (after != ExpiryField.NEVER) {
        batch.add(slot, newListing(key, ExpiryField.listedAtMs(after)), Layout.NO_VALUE);
      }
      if (before == ExpiryField.NEVER) {
        batch.oneMoreWillExpire();
      }
    }
    if (after != ExpiryField.NEVER) {
      Layout.setExpiryField(entry, 0, after);
    }
  }

  /** The entry of the index that is about to be written; the expirer will come for it. */
  HashedKey newListing(byte[] key, long atMs) {
    byte[] listing = Layout.expiry(atMs, key);
    slot.addedExpiry(listing);
    batch.due(slot, atMs);
    return HashedKey.of(listing);
  }

  /** @param field see {@link ExpiryField} */
  void unlist(byte[] key, long field) {
    if (field != ExpiryField.NEVER) {
      batch.delete(slot, Layout.expiry(ExpiryField.listedAtMs(field), key));
    }
    if (ExpiryField.mayBeListedAnew(field, nowMs())) {
      batch.delete(slot, Layout.expiry(ExpiryField.expireAtMs(field), key));
    }
  }

  @Override
  public boolean delete(byte[] key) {
    byte[] before = readHead(key);
    return before != null && delete(key, before);
  }

  boolean delete(byte[] key, byte[] before) {
    dropElements(before);
    ExpiryPass.announceIfExpired(batch, this, key, before);
    remove(key, before);
    return !Layout.expired(before, nowMs());
  }

  @Override
  public void deleteEmptied(byte[] key) {
    byte[] before = readHead(key);
    if (before != null) {
      remove(key, before);
    }
  }

  @Override
  public void rename(byte[] from, byte[] to) {
    byte[] moved = read(from);
    if (moved == null || Layout.expired(moved, nowMs())) {
      throw new IllegalStateException("a key that is renamed is there");
    }
    if (Arrays.equals(from, to)) {
      return;
    }
    remove(from, moved);
    write(to, readHead(to), Layout.expireAt(moved) == 0 ? moved : moved.clone());
  }

  @Override
  public long newCollection() {
    long id = batch.newCollection(slot);
    if (featureLevel() >= FeatureLevel.SERVERLESS) {
      collections().create(id);
    }
    return id;
  }

  @Override
  public Elements elements(long collection) {
    PackedElements open = opened(collection);
    return open == null ? separateRows(collection) : open;
  }

  SlotElements separateRows(long collection) {
    return new SlotElements(batch, engine, slot, collection);
  }

  private static boolean sameCollection(byte[] before, byte[] after) {
    return Layout.isCollection(before) && Layout.isCollection(after)
        && Layout.collectionOf(before) == Layout.collectionOf(after);
  }

  /** The elements of what the entry says; those of a string are none. */
  void dropElements(byte[] entry) {
    if (Layout.hasSeparateRows(entry) || opened(entry) != null) {
      dropElements(Layout.collectionOf(entry));
    }
    if (Layout.cleanup(entry) instanceof Cleanup.ExpiringFields fields) {
      dropElements(fields.index());
    }
  }

  private void dropElements(long collection) {
    PackedElements open = opened(collection);
    if (open == null) {
      separateRows(collection).clear();
    } else {
      open.clear();
    }
  }

  /** Deletes a key whose elements have gone, or are to stay. */
  private void remove(byte[] key, byte[] before) {
    reindex(key, before);
    PackedElements open = opened(before);
    if (open != null) {
      open.detach(key);
    }
    unlist(key, Layout.expiryField(before, 0));
    Cleanups.relist(batch, this, key, before, null);
    batch.delete(slot, Layout.meta(key));
    if (Layout.expired(before, nowMs())) {
      slot.touchExpired(key);
    } else {
      slot.touch(key);
    }
    slot.keyRemoved();
    slot.hugeValues().update(key, null);
    if (changes != null) {
      changes.changed(key);
    }
    lastKey = key;
    lastFound = null;
  }

  @Override
  public boolean expireAt(byte[] key, long atMs) {
    byte[] before = read(key);
    if (before == null || Layout.expired(before, nowMs())) {
      return false;
    }
    if (atMs != 0 && atMs <= nowMs()) {
      dropElements(before);
      remove(key, before);
    } else if (Layout.expireAt(before) != atMs) {
      write(key, before, Layout.withExpiry(before, atMs));
    }
    return true;
  }

  @Override
  public long keys() {
    return slot.keys();
  }

  @Override
  public boolean hasExpiredEntry(byte[] key) {
    byte[] head = readHead(key);
    return head != null && Layout.expired(head, nowMs());
  }

  @Override
  public ScanPage scan(byte @Nullable [] after, KeyFilter filter, int limit) {
    return new SlotKeys(batch, this, engine).scan(after, filter, limit);
  }

  @Override
  public byte @Nullable [] walk(KeyRange range, int limit, KeyVisitor visitor) {
    return new SlotKeys(batch, this, engine).walk(range, limit, visitor);
  }

  @Override
  public byte @Nullable [] randomKey(RandomGenerator random) {
    return new SlotKeys(batch, this, engine).randomKey(random);
  }

  @Override
  public void clear() {
    new SlotKeys(batch, this, engine).clear();
  }

  WatchStamp watch(byte[] key, long epoch) {
    batch.store.watchLogs().watch(slot);
    return watches().watch(key, read(key), epoch);
  }

  SlotWatches watches() {
    return new SlotWatches(slot, batch.mayMiss(), nowMs());
  }

  int expireDue(int limit, long epoch) {
    return new ExpiryPass(batch, this, engine).expireDue(limit, epoch);
  }

  /** What was read is not to be trusted after effects were taken back. */
  void forgetRead() {
    elementWrites.take();
    documents = null;
    closeCollections();
    lastKey = null;
  }

  void reportChanges() {
    if (changes != null) {
      changes.report();
    }
  }

  void forgetTouches() {
    WatchLog log = slot.watchLog();
    if (log != null) {
      log.forgetAfter(slot.index());
    }
  }

  void undoCommandReports() {
    if (changes != null) {
      changes.discard();
    }
    if (counters != null) {
      counters.undoCommand();
    }
  }

  /** The batch has taken back its effects. */
  void undoBatch() {
    restore();
    if (changes != null) {
      changes.undoBatch();
    }
    if (counters != null) {
      counters.undoBatch();
    }
    slot.takenBack();
    forgetTouches();
    forgetRead();
  }
}
