package io.pika.node.store.transfer;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.SlotSplit;
import io.pika.node.log.LogException;
import io.pika.node.log.LogRecord;
import io.pika.node.log.RecordBuffer;
import io.pika.node.log.position.Digest;
import io.pika.node.log.position.Position;
import io.pika.node.log.position.SlotSummary;
import io.pika.node.store.SlotImage;
import io.pika.node.store.Store;
import io.pika.node.store.api.SlotEntry;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.StoreException.Kind;
import io.pika.node.store.format.Layout;
import io.pika.node.store.format.Layout.SlotHeader;
import io.pika.node.store.slot.OrphanedKeys;
import io.pika.node.store.slot.SlotState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes the slot that a table is to get next, the twin, out of the replica that this node has of its origin: an image of all contents, then
 * what the log brings. Every replica of the origin makes its own, and since records are the same everywhere, so are the twins.
 *
 * <p>It ends with one record in the origin, which {@link #close} writes at its leader while nobody is served there: with it both slots have
 * the same contents, position and past, and {@link OrphanedKeys}. Until the twin is {@link #finish finished} it is in copy, and counts for nothing
 * after any crash. One thread; the leader's {@link #close} may come from another one.
 *
 * <p>Elements lie under numbers that only their keys' entries know, so that half of the contents cannot be told from the other half without a
 * look at all entries: hence all is copied, and the strays are deleted later. See
 * docs/internals/replication.md.
 */
public final class SplitChild implements AutoCloseable {
  private final Store store;
  /** A copy from another node takes its place without any record. */
  private final SlotState originState;
  private final SlotImage image;
  private final SlotRebuild rebuild;
  private final byte[] prefix;
  private final SlotSplit split;
  private volatile Progress progress;

  /**
   * What the twin has by now.
   *
   * @param summary of its origin then, with all keys
   * @param own keys that are the twin's
   * @param closed the record has come that ends it
   */
  private record Progress(SlotSummary summary, long own, boolean closed) {}

  /** What was written of the origin is not all here, or was replaced: the twin has to be begun anew. */
  public static final class GapException extends Exception {
    private static final long serialVersionUID = 1L;

    public GapException(String message) {
      super(message);
    }
  }

  private SplitChild(Store store, SlotSplit split, SlotState originState, SlotImage image,
      SlotRebuild rebuild) {
    this.store = store;
    this.originState = originState;
    this.split = split;
    this.prefix = Layout.prefix(originState.table(), split.child());
    this.image = image;
    this.rebuild = rebuild;
    this.progress = new Progress(image.summary(), 0, false);
  }

  /**
   * Begins a twin, over whatever is here of an earlier try.
   *
   * @param leave asked under the twin's lock: false if the table has the slot already
   * @return null: it may not be begun now
   * @throws TableGoneException the table is being dropped, or the origin is in copy
   */
  public static @Nullable SplitChild begin(Store store, int table, SlotSplit split, BooleanSupplier leave) {
    int origin = split.parent();
    OrphanedKeys strays = strays(store, table, origin);
    if (strays != null && !strays.areFrom(split)) {
      return null;
    }
    SlotState originState = state(store, table, origin);
    SlotImage image = store.images().take(table, origin);
    SlotRebuild rebuild = null;
    try {
      rebuild = SlotRebuild.mark(store, table, split.child(), epoch -> leave.getAsBoolean());
      return rebuild == null ? null : new SplitChild(store, split, originState, image, rebuild);
    } finally {
      if (rebuild == null) {
        image.close();
      }
    }
  }

  private static SlotState state(Store store, int table, int slot) {
    int stripe = store.locks().stripe(table, slot);
    store.locks().lock(stripe);
    try {
      return store.slots().state(table, slot);
    } finally {
      store.locks().unlock(stripe);
    }
  }

  static @Nullable OrphanedKeys strays(Store store, int table, int slot) {
    int[] stripes = {store.locks().stripe(table, slot)};
    store.locks().lock(stripes);
    try {
      return OrphanedKeys.of(store.slots().state(table, slot), store.engine());
    } finally {
      store.locks().unlock(stripes);
    }
  }

  /** Whether keys of a slot are still to be deleted from when the table got more slots before. */
  public static boolean hasStraysOfBefore(Store store, int table, SlotSplit split) {
    OrphanedKeys strays = strays(store, table, split.parent());
    return strays != null && !strays.areFrom(split);
  }

  /** What a finished twin begins with, if its origin is still as it was closed; null: there is none here. */
  public static @Nullable SlotSummary made(Store store, int table, SlotSplit split) {
    SlotSummary twin = closed(store, table, split.child());
    SlotSummary origin = twin == null ? null : closed(store, table, split.parent());
    return twin != null && origin != null && twin.newest().equals(origin.newest())
        && twin.digest() == origin.digest() ? twin : null;
  }

  private static @Nullable SlotSummary closed(Store store, int table, int slot) {
    int[] stripes = {store.locks().stripe(table, slot)};
    store.locks().lock(stripes);
    try {
      SlotHeader header = store.slots().peek(table, slot);
      if (!header.copied().whole() || header.index() == 0) {
        return null;
      }
      OrphanedKeys strays = OrphanedKeys.of(store.slots().state(table, slot), store.engine());
      return strays != null && strays.since().equals(header.summary().newest()) ? header.summary() : null;
    } finally {
      store.locks().unlock(stripes);
    }
  }

  /**
   * Copies some of what the origin had when this was begun.
   *
   * @return how many bytes that were; 0: there is nothing left of it
   */
  public long copy(int mostBytes) {
    List<SlotEntry> entries = new ArrayList<>();
    long[] bytes = {0};
    image.read(rebuild.last(), (key, value) -> {
      entries.add(new SlotEntry(key, value));
      bytes[0] += key.length + value.length;
      return bytes[0] < mostBytes;
    });
    if (entries.isEmpty()) {
      image.close();
      return 0;
    }
    rebuild.write(entries);
    Progress now = progress;
    long own = entries.stream().filter(each -> isOwn(each.key())).count();
    boolean closed = entries.stream().anyMatch(each -> isEnd(each.key(), each.value(), now.summary.newest()));
    progress = new Progress(now.summary, now.own + own, now.closed || closed);
    return bytes[0];
  }

  private boolean isOwn(byte[] key) {
    return key[0] == Layout.META && split.goesToChild(Layout.userKey(key));
  }

  private boolean isEnd(byte[] key, byte[] value, Position at) {
    if (key[0] != Layout.STRAYS) {
      return false;
    }
    OrphanedKeys strays = OrphanedKeys.decode(value);
    return strays.areFrom(split) && strays.since().equals(at);
  }

  /**
   * Takes what has come to the origin since, when all is copied. Older records are passed over.
   *
   * @param records of the origin, as the log has them
   */
  public void follow(List<LogRecord> records) throws GapException {
    Progress now = progress;
    List<LogRecord.Effect> effects = new ArrayList<>();
    SlotSummary at = now.summary;
    boolean closed = now.closed;
    for (LogRecord record : records) {
      if (record.index() <= at.newest().index() && record.epoch() <= at.newest().epoch()) {
        continue;
      }
      if (record.index() != at.newest().index() + 1 || record.epoch() < at.newest().epoch()) {
        throw new GapException("the parent slot has record " + record.index() + " after "
            + at.newest().index());
      }
      if (closed) {
        throw new GapException("the parent slot is still receiving records");
      }
      at = new SlotSummary(new Position(record.epoch(), record.index()),
          Digest.after(at.digest(), record.checksum()), at.history().with(record.epoch(), record.index()),
          record.keys());
      for (LogRecord.Effect effect : record.effects()) {
        closed |= effect instanceof LogRecord.Put(byte[] key, byte[] value) && isEnd(key, value, at.newest());
      }
      effects.addAll(record.effects());
    }
    if (!at.equals(now.summary)) {
      long own = now.own + countOwn(effects, now.own);
      rebuild.change(effects);
      progress = new Progress(at, own, closed);
    }
  }

  /** How many more keys of the twin's own there are with these effects. */
  private long countOwn(List<LogRecord.Effect> effects, long before) {
    Map<Bytes, Boolean> known = new HashMap<>();
    boolean emptied = false;
    long more = 0;
    for (LogRecord.Effect effect : effects) {
      byte[] key = switch (effect) {
        case LogRecord.Put put -> put.key();
        case LogRecord.Delete delete -> delete.key();
        case LogRecord.DeleteRange range -> range.from();
        case LogRecord.DropTable drop -> throw new IllegalStateException("a drop in a record of one slot");
      };
      if (effect instanceof LogRecord.DeleteRange && key[0] == Layout.META) {
        // All keys at once: nothing else deletes a range of them.
        more = -before;
        known.clear();
        emptied = true;
      } else if (!(effect instanceof LogRecord.DeleteRange) && isOwn(key)) {
        Boolean there = known.put(Bytes.of(key), effect instanceof LogRecord.Put);
        boolean was = there == null
            ? !emptied && store.engine().get(Layout.key(prefix, key)) != null
            : there;
        more += (effect instanceof LogRecord.Put ? 1 : 0) - (was ? 1 : 0);
      }
    }
    return more;
  }

  /** To be called now and then by who waits for records. */
  public void checkOrigin() throws GapException {
    if (state(store, originState.table(), originState.slot()) != originState) {
      throw new GapException("the parent slot was replaced");
    }
  }

  /** False while a raft leader could still roll back a record that the child has. */
  public boolean isCommitted() {
    Position newest = progress.summary.newest();
    return originState.isCommitted(newest.epoch(), newest.index());
  }

  /** Whether it has the last record that it shares with its origin. */
  public boolean isClosed() {
    return progress.closed;
  }

  /**
   * At the origin's leader, while nobody is served there: writes the record with which both slots begin. Any thread.
   *
   * @param epoch at which the origin is led here
   * @param leave asked under the origin's lock: whether it is closed, and led here at that epoch
   * @return false: the twin does not have everything yet, or it may not be
   */
  public boolean close(long epoch, BooleanSupplier leave) {
    int table = Layout.tableOf(prefix);
    int origin = split.parent();
    int[] stripes = {store.locks().stripe(table, origin)};
    store.locks().lock(stripes);
    try {
      SlotState state = store.slots().state(table, origin);
      Progress now = progress;
      if (now.closed) {
        return true;
      }
      if (!leave.getAsBoolean() || now.summary.newest().index() != state.index()
          || now.summary.digest() != state.digest()) {
        return false;
      }
      writeEnd(state, epoch, now.own);
      return true;
    } catch (LogException e) {
      throw new StoreException(Kind.DISK, "a slot cannot be closed: " + e.getMessage(), e);
    } finally {
      store.locks().unlock(stripes);
    }
  }

  private void writeEnd(SlotState state, long epoch, long own) throws LogException {
    OrphanedKeys strays = OrphanedKeys.begun(split, new Position(epoch, state.index() + 1));
    LogRecord.Put put = new LogRecord.Put(Layout.STRAYS_KEY, strays.encode());
    RecordBuffer record = new RecordBuffer();
    record.begin(state.table(), state.slot(), epoch, state.index() + 1, store.nowMs());
    record.put(put.key(), put.value());
    int checksum = record.end(state.keys() - own);
    store.markDirty(state);
    long position = store.log().append(record);
    store.slots().apply(state, put);
    state.recordApplied(epoch, checksum, state.keys() - own);
    state.appendedAt(position);
    store.flusher().grew(store.flusher().takeGrowth(state), position);
  }

  /**
   * Twins that are closed are whole from now on, and will be after any crash.
   *
   * @throws GapException an origin has other contents by now than its twin was made from
   */
  public static void finish(Store store, List<SplitChild> twins) throws GapException {
    try {
      // RocksDB must not have what the log could lose.
      store.log().sync();
    } catch (LogException e) {
      throw new StoreException(Kind.DISK, "new slots cannot be finished: " + e.getMessage(), e);
    }
    Map<SplitChild, SlotHeader> headers = new LinkedHashMap<>();
    for (SplitChild twin : twins) {
      headers.put(twin, twin.writeHeader());
    }
    store.engine().flush();
    headers.forEach((twin, header) -> twin.rebuild.open(header));
  }

  private SlotHeader writeHeader() throws GapException {
    Progress now = progress;
    int table = Layout.tableOf(prefix);
    int origin = split.parent();
    int[] stripes = {store.locks().stripe(table, origin)};
    store.locks().lock(stripes);
    try {
      SlotHeader there = store.slots().peek(table, origin);
      if (!now.closed || !there.summary().newest().equals(now.summary.newest())
          || there.digest() != now.summary.digest()) {
        throw new GapException("the parent slot was replaced");
      }
    } finally {
      store.locks().unlock(stripes);
    }
    return rebuild.writeHeader(new SlotSummary(now.summary.newest(), now.summary.digest(),
        now.summary.history(), now.own));
  }

  /** What is not finished stays in copy. */
  @Override
  public void close() {
    image.close();
  }
}
