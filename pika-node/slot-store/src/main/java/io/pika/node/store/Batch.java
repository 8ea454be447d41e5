package io.pika.node.store;

import io.pika.node.log.LogException;
import io.pika.node.log.RecordBuffer;
import io.pika.node.log.SpareBuffers;
import io.pika.node.log.position.History;
import io.pika.node.store.api.ChangeListener;
import io.pika.node.store.api.KeyListener;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.Notification;
import io.pika.node.store.api.TooManyEffectsException;
import io.pika.node.store.api.WatchStamp;
import io.pika.node.store.engine.KeyReader;
import io.pika.node.store.engine.RemoteReader;
import io.pika.node.store.format.CollectionIds;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.memtable.Memtable;
import io.pika.node.store.slot.Fetcher;
import io.pika.node.store.slot.HeavyKeys;
import io.pika.node.store.slot.NonBlockingReader;
import io.pika.node.store.slot.SlotLookup;
import io.pika.node.store.slot.SlotState;
import io.pika.node.store.slot.Snapshots;
import io.pika.node.store.slot.WorkMeter;
import io.pika.node.store.undo.SlotChanges;
import io.pika.node.store.undo.UndoEntry;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A group of commands on slots whose locks the caller holds, from before the first {@link #slot} until after
 * {@link #commit} or {@link #undo}. Effects are visible at once and become durable in one append; a command, or
 * the whole batch, can be taken back until then. One thread.
 */
public final class Batch {
  /** An effect counts as so much, however short: to be able to take it back takes memory too. */
  private static final int LEAST_EFFECT_BYTES = 64;

  /** See {@link #bound}. */
  public static final long UNBOUNDED = WorkMeter.UNBOUNDED;
  /** What a record takes beside what the request says. */
  private static final int RECORD_BYTES = 64;
  private static final long MOST_EXPECTED = 1 << 20;
  private static final int MAX_SHARED_RECORD_BYTES = 256 << 10;

  final Store store;
  private final InstantSource clock;
  private long nowMs;
  private final RecordBuffer records;
  private final SlotViews views = new SlotViews();
  private final ArrayList<Runnable> undos = new ArrayList<>();
  private final WorkMeter meter;
  private @Nullable Prefetch prefetch;
  private final @Nullable RemoteReader remote;
  private @Nullable Attempt attempt;
  /** What is to be told when all is safe. */
  private final List<Notification> announcements = new ArrayList<>();

  /** The command that runs. */
  private @Nullable SlotView current;
  long epoch;
  private boolean changed;
  private int undosBefore;
  private int recordBefore;
  private long effectLimit = Long.MAX_VALUE;
  private long keysBefore;
  /** Of what it has published. */
  private long messageBytes;
  /** Collections that it has made. */
  private int collections;
  private @Nullable OpenRecord open;

  /** See {@link #keepRecordOpen}. It starts at an offset in {@link #records}. */
  private record OpenRecord(SlotView view, long epoch, int start, Object series, Runnable lastWrites) {}

  /** A point within a command. */
  public record Savepoint(boolean changed, int recordBytes, int undos, long keys) {}

  Batch(Store store, InstantSource clock, SpareBuffers spares) {
    this.records = new RecordBuffer(spares);
    this.store = store;
    this.remote = store.slots().remote();
    this.clock = clock;
    this.nowMs = clock.millis();
    this.meter = new WorkMeter(clock);
  }

  public long nowMs() {
    return nowMs;
  }

  void nowMs(long timeMs) {
    nowMs = timeMs;
  }

  /** Null unless the batch belongs to a {@link WorkingSet}. */
  public @Nullable Attempt attempt() {
    return attempt;
  }

  void attempt(Attempt repeated) {
    attempt = repeated;
  }

  public boolean mayMiss() {
    return remote != null;
  }

  KeyReader reader(SlotState slot) {
    Fetcher fetcher = attempt == null ? null : attempt.fetcher();
    return remote == null ? store.engine() : new NonBlockingReader(remote, slot, fetcher, meter);
  }

  WorkMeter meter() {
    return meter;
  }

  /**
   * From here on commands get {@code TooMuchWorkException} when they have taken so many steps together, see
   * {@link WorkMeter}.
   */
  public void bound(long steps) {
    meter.bound(steps);
  }

  public void watchRows(LongConsumer touchedBytes) {
    meter.watch(touchedBytes);
  }

  /** For {@link #bound}: limits only the time. */
  public static long within(long millis) {
    return WorkMeter.within(millis);
  }

  /** So many commands are to come, whose requests have so many bytes together: their records will have little more. */
  public void expect(int commands, long requestBytes) {
    records.expect(Math.min((long) RECORD_BYTES * commands + requestBytes, MOST_EXPECTED));
  }

  /** Begins to tell what commands are about to look up: they get it sooner then. @param keys about how many */
  public Prefetch prefetch(int keys) {
    views.expect(keys);
    prefetch = new Prefetch(store, this, keys);
    return prefetch;
  }

  /** So many keys are about to be asked for, in a batch that has not begun or has been {@linkplain #forget forgotten}. Its time is now. */
  void renew(int keys) {
    nowMs = clock.millis();
    views.expect(keys);
    undos.ensureCapacity(keys);
  }

  /** It has been committed, and lets go of all that it has seen. */
  void forget() {
    views.clear();
    undos.clear();
    announcements.clear();
    records.release();
  }

  /** Under which a user's key has its entry. */
  HashedKey metaKey(SlotState slot, byte[] key) {
    HashedKey known = prefetch == null ? null : prefetch.take(slot, key);
    return known == null ? HashedKey.of(Layout.meta(key)) : known;
  }

  /** Runs something that is not counted. */
  public void unbounded(Runnable work) {
    meter.pause(work);
  }

  /** Runs writes that neither the work bound nor the effect limit may refuse. */
  void unlimited(Runnable writes) {
    long limit = effectLimit;
    effectLimit = Long.MAX_VALUE;
    meter.pause(writes);
    effectLimit = limit;
  }

  /**
   * A slot whose lock is held.
   *
   * @throws TableGoneException its table is being dropped
   */
  public KeySpace slot(int table, int slot) {
    return view(table, slot);
  }

  /** Null: the batch has not looked at it yet. */
  @Nullable
  SlotView knownView(int table, int slot) {
    return views.find(table, slot);
  }

  SlotView view(int table, int slot) {
    SlotView known = views.find(table, slot);
    if (known != null) {
      return known;
    }
    SlotState state = store.slots().state(table, slot);
    return addView(state, reader(state));
  }

  SlotView addView(SlotState state, KeyReader reader) {
    SlotView view = new SlotView(this, reader, state);
    views.add(view);
    return view;
  }

  /** The epoch of the newest record of a slot. A command of a smaller epoch must not run. */
  public long epoch(int table, int slot) {
    return view(table, slot).state().epoch();
  }

  /** Whether all records that a slot has ever had were made by this process, and at this epoch. */
  public boolean isAllMadeHere(int table, int slot, long atEpoch) {
    SlotState state = view(table, slot).state();
    return state.made().records() == state.index() && state.history().equals(History.NONE.with(atEpoch, 1));
  }

  /** Whether another leader may have come between a slot's newest record and this epoch, with records that are not here. */
  public boolean mayHaveRivals(int table, int slot, long atEpoch) {
    SlotState state = view(table, slot).state();
    return state.index() > 0 && state.epoch() + 1 < atEpoch;
  }

  /** Adds a record without effects: whoever has it is ahead of all whose records are of earlier epochs. */
  public void confirm(int table, int slot, long atEpoch) {
    begin(table, slot, atEpoch);
    record(running().state());
    end();
  }

  /** Begins a command, or a transaction, on a slot. Its effects will be one record. */
  public KeySpace begin(int table, int slot, long atEpoch) {
    return begin(view(table, slot), atEpoch);
  }

  /** The same, but continues a record that a command of this series has {@linkplain #keepRecordOpen kept open}. */
  public KeySpace begin(int table, int slot, long atEpoch, @Nullable Object series) {
    SlotView view = view(table, slot);
    boolean continues = open != null && open.series.equals(series) && open.view == view
        && open.epoch == atEpoch && records.size() - open.start < MAX_SHARED_RECORD_BYTES;
    return continues ? beginCommand(view, atEpoch) : begin(view, atEpoch);
  }

  KeySpace begin(SlotView view, long atEpoch) {
    closeRecord();
    return beginCommand(view, atEpoch);
  }

  /**
   * The running command has effects and is about to end. Its record stays open until a command of another series begins, or the batch
   * commits. Then the latest {@code lastWrites} runs, as the record's last command.
   */
  public void keepRecordOpen(Object series, Runnable lastWrites) {
    open = new OpenRecord(running(), epoch, open == null ? recordBefore : open.start, series, lastWrites);
  }

  private void closeRecord() {
    if (open != null) {
      beginCommand(open.view, open.epoch);
      open.lastWrites.run();
      open = null;
      changed = true;
      end();
    }
  }

  private KeySpace beginCommand(SlotView view, long atEpoch) {
    if (current != null) {
      throw new IllegalStateException("the command before has not ended");
    }
    current = view;
    epoch = atEpoch;
    changed = false;
    undosBefore = undos.size();
    recordBefore = records.size();
    effectLimit = Long.MAX_VALUE;
    keysBefore = view.state().keys();
    collections = open == null ? 0 : collections;
    messageBytes = 0;
    if (view.counters != null) {
      view.counters.beginCommand();
    }
    return view;
  }

  /**
   * A number that no other collection of the slot has or had: the index of the record that makes it, and a count
   * within the record.
   */
  long newCollection(SlotState slot) {
    if (collections == CollectionIds.MAX_PER_RECORD) {
      throw new IllegalStateException(
          "one command makes more than " + CollectionIds.MAX_PER_RECORD + " collections");
    }
    return CollectionIds.of(slot.index() + 1, collections++);
  }

  /** Ends the command and keeps its effects. Returns whether there are any. */
  public boolean end() {
    running().flushCollections();
    SlotChanges changes = running().changes;
    SlotState slot = running().state();
    current = null;
    if (changed && open == null) {
      int checksum = records.end(slot.keys());
      slot.recordCreated(epoch, checksum, records.newestBytes());
    }
    if (changes != null) {
      changes.endCommand();
      if (remote == null) {
        changes.report();
      }
    }
    return changed;
  }

  /** Ends the command and takes its effects back, and what it announced. Returns whether there was any of these. */
  public boolean drop() {
    SlotView view = running();
    current = null;
    view.undoCommandReports();
    boolean any = changed || undos.size() > undosBefore;
    discardEffects();
    takeBack(undosBefore);
    view.state().resetKeyCount(keysBefore);
    if (open == null) {
      view.forgetTouches();
    }
    view.forgetRead();
    if (!view.hasRecord()) {
      view.state().takenBack();
    }
    return any;
  }

  private void discardEffects() {
    if (changed && open == null) {
      records.abandon();
    } else if (changed) {
      records.truncate(recordBefore);
    }
    changed = false;
  }

  /** Where the running command is: what it changes from here on can be taken back alone. */
  public Savepoint savepoint() {
    running().flushCollections();
    return new Savepoint(changed, records.size(), undos.size(), running().state().keys());
  }

  /** Takes back what the running command has changed since the savepoint. Keys count as touched all the same. */
  public void takeBack(Savepoint to) {
    SlotView view = running();
    if (undos.size() == to.undos) {
      return;
    }
    if (to.changed) {
      records.truncate(to.recordBytes);
    } else {
      discardEffects();
    }
    takeBack(to.undos);
    view.state().resetKeyCount(to.keys);
    view.forgetRead();
  }

  /** Runs the action if the batch is rolled back to before this point. */
  public void onUndo(Runnable action) {
    undos.add(action);
  }

  /** From now on the listener, and no other, is told of keys that are written in the running command's slot. */
  public void listen(KeyListener listener) {
    running().state().listen(listener);
  }

  boolean isRunning() { return current != null; }

  boolean isRecordOpen() { return open != null; }

  /** Ends the command unless it was dropped. */
  public void endIfBegun() {
    if (current != null) {
      end();
    }
  }

  /** Watches a key of the running command's slot from here on. */
  public WatchStamp watch(byte[] key) {
    return running().watch(key, epoch);
  }

  /** Whether a key of the running command's slot may have been changed, or has expired, since it was watched. */
  public boolean isTouched(byte[] key, WatchStamp stamp) {
    return running().watches().isTouched(key, stamp, epoch);
  }

  private SlotView running() {
    if (current == null) {
      throw new IllegalStateException("no command has begun");
    }
    return current;
  }

  /** Deletes keys of the slot of the running command that are due. See {@code DueSlots}. */
  public int expireDue(int limit) {
    return running().expireDue(limit, epoch);
  }

  void put(SlotState slot, HashedKey key, byte[] value) {
    Memtable layer = recordPut(slot, key, value);
    undos.add(UndoEntry.of(slot, key, layer.put(key, value)));
  }

  /** The same of a key that the slot does not have: see {@link Memtable#add}. */
  void add(SlotState slot, HashedKey key, byte[] value) {
    // The index of expiry may have an entry twice where clocks differ; the expirer takes out what is left of that.
    assert mayMiss() || key.bytes()[0] == Layout.EXPIRY || !SlotLookup.has(slot, key.bytes(), store.engine())
        : "a key is added that is there";
    Memtable layer = recordPut(slot, key, value);
    undos.add(UndoEntry.of(slot, key, layer.add(key, value)));
  }

  /** What was kept last is about to be written over in this layer. */
  void overwrites(Memtable layer, Overwritten kept) {
    undos.add(() -> kept.restore(layer));
  }

  private Memtable recordPut(SlotState slot, HashedKey key, byte[] value) {
    meter.step(value);
    record(slot).put(key.bytes(), value);
    return slot.writable();
  }

  void delete(SlotState slot, byte[] key) {
    meter.step();
    record(slot).delete(key);
    Memtable layer = slot.writable();
    HashedKey hashed = HashedKey.of(key);
    undos.add(UndoEntry.of(slot, hashed, layer.put(hashed, Memtable.DELETED)));
  }

  void deleteRange(SlotState slot, byte[] from, byte[] to) {
    meter.remove(slot.active(), from, to);
    record(slot).deleteRange(from, to);
    slot.requestFlush();
    Memtable layer = slot.writable();
    Memtable.Removed removed = layer.deleteRange(from, to);
    slot.ranges().decoded().changed(from, to);
    undos.add(() -> {
      layer.restore(removed);
      slot.ranges().decoded().changed(from, to);
    });
  }

  /** May turn out too early if the effect is taken back; that is allowed. */
  void due(SlotState slot, long atMs) {
    store.slots().due(slot, atMs);
  }

  void oneMoreWillExpire() {
    store.due().oneMoreWillExpire();
  }

  /** The running command may have effects of so many bytes, and one more whatever its length. */
  public void limit(long effectBytes) {
    effectLimit = effectBytes;
  }

  /** To which an effect of the running command is added. */
  RecordBuffer record(SlotState slot) {
    checkLimit(0);
    if (current == null || current.state() != slot) {
      throw new IllegalStateException("a key space is written outside its command");
    }
    if (!changed && open == null) {
      records.begin(slot.table(), slot.slot(), epoch, slot.index() + 1, nowMs);
    }
    changed = true;
    return records;
  }

  /** Taken back with the effects of the command that announces it. */
  void announce(Notification announcement) {
    announcements.add(announcement);
    undos.add(announcements::removeLast);
  }

  /** Counts as an effect of the running command. */
  void publish(Notification.Published message) {
    messageBytes += message.channel().size() + message.content().size();
    checkLimit(0);
    announce(message);
  }

  /** Whether the running command has used a quarter of its limit, and should prefer range deletes. */
  boolean isLarge() {
    return effectBytes() > effectLimit / 4;
  }

  public long effectBytes() {
    return Math.max(records.size() - recordBefore + messageBytes,
        (long) LEAST_EFFECT_BYTES * (undos.size() - undosBefore));
  }

  /** @param moreEffects that the running command is certain to add */
  void checkLimit(long moreEffects) {
    if (effectBytes() > effectLimit || moreEffects * LEAST_EFFECT_BYTES > effectLimit) {
      throw new TooManyEffectsException(effectLimit);
    }
  }

  int featureLevel() {
    return store.featureLevel.getAsInt();
  }

  @Nullable
  SlotChanges changesOf(int table) {
    ChangeListener listener = store.changeListeners.apply(table);
    return listener == null ? null : new SlotChanges(listener);
  }

  /** The running command writes elements of a collection. */
  void touch(long collection) {
    new DerivedWrites(this, running()).touch(collection);
  }

  HeavyKeys heavyKeys() {
    return store.heavyKeys();
  }

  Snapshots snapshots() {
    return store.snapshots();
  }

  boolean tellsExpired() {
    return store.tellsExpired();
  }

  /** What is to be told when the batch is safe. */
  public List<Notification> announcements() {
    return announcements.isEmpty() ? List.of() : List.copyOf(announcements);
  }

  /**
   * One append for all commands.
   *
   * @return what everybody who saw these slots must wait for: the end of the newest frame with a record of one
   * @throws LogException nothing is in the log; the caller must {@link #undo}
   */
  public long commit() throws LogException {
    closeRecord();
    if (!records.isEmpty()) {
      views.beforeAppend(store);
      views.appended(store, store.log().append(records));
      records.release();
    }
    return seen();
  }

  /** The end of the newest frame with a record of one of the batch's slots. */
  public long seen() {
    return views.newestPosition();
  }

  /** A slot, and the end of the newest frame with a record of it. */
  public interface SlotPositions {
    void accept(int table, int slot, long position);
  }

  /** All slots that the batch has looked into. */
  public void forEachSlot(SlotPositions action) {
    views.forEach(view -> action.accept(view.state().table(), view.state().slot(), view.state().position()));
  }

  /** Takes back everything. Afterwards the batch is as new. */
  public void undo() {
    if (current != null) {
      drop();
    }
    takeBack(0);
    views.forEach(SlotView::undoBatch);
    open = null;
    records.clear();
  }

  private void takeBack(int downTo) {
    while (undos.size() > downTo) {
      undos.removeLast().run();
    }
  }
}
