package io.pika.node.store;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.KeySpan;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.api.KeyHead;
import io.pika.node.store.api.KeyRange;
import io.pika.node.store.api.KeySamples;
import io.pika.node.store.api.KeyVisitor;
import io.pika.node.store.api.ScanPage;
import io.pika.node.store.engine.KeyReader;
import io.pika.node.store.format.EntryStub;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.KeyCursor;
import io.pika.node.store.slot.OrphanedKeys;
import io.pika.node.store.slot.RandomDraw;
import io.pika.node.store.slot.SlotCursor;
import io.pika.node.store.slot.SlotLookup;
import io.pika.node.store.slot.SlotState;
import io.pika.node.store.slot.WatchLog;
import io.pika.node.store.undo.BufferedVisitor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The operations of a {@link SlotView} on all its keys: scans, ordered walks, random picks and FLUSHDB. It also finds the lengths of values. */
final class SlotKeys {
  /** A page ends after this much work beyond one step per key, because event loops wait for its lock. */
  private static final int PAGE_WORK = 8192;
  /** Bound of the steps that look for a live key among expired ones. */
  private static final int RANDOM_TRIES = 128;

  private final Batch batch;
  private final SlotView view;
  private final SlotState slot;
  private final KeyReader engine;

  SlotKeys(Batch batch, SlotView view, KeyReader engine) {
    this.batch = batch;
    this.view = view;
    this.slot = view.state();
    this.engine = engine;
  }

  ScanPage scan(byte @Nullable [] after, KeyFilter filter, int limit) {
    List<byte[]> accepted = new ArrayList<>();
    byte[] start = after == null ? Layout.META_FROM : Layout.meta(Arrays.copyOf(after, after.length + 1));
    byte[] last = after;
    int looked = 0;
    if (slot.keys() == 0) {
      return new ScanPage(accepted, null, 0);
    }
    OrphanedKeys strays = OrphanedKeys.of(slot, engine);
    // A cursor must not rest on an orphaned key beyond the range: after a merge it would skip keys.
    KeySpan span = filter instanceof KeyFilter.Within narrow
        ? bounds(strays).intersect(narrow.span())
        : bounds(strays);
    try (SlotCursor cursor = SlotCursor.ofHeads(batch.meter(), slot, engine)) {
      long maxWork = batch.meter().spent() + PAGE_WORK;
      IntConsumer patternSteps = view::patternWork;
      cursor.seek(notBefore(span, start));
      for (long bytes = 0; looked < limit && bytes < SlotView.BYTES_AT_ONCE
          && batch.meter().spent() - looked < maxWork;) {
        if (!cursor.next()) {
          return new ScanPage(accepted, null, looked);
        }
        looked++;
        last = Layout.userKey(cursor.key());
        if (span.hasEnd() && !span.contains(last)) {
          return new ScanPage(accepted, null, looked);
        }
        bytes += last.length;
        byte[] found = view.withCleanup(last, cursor.value());
        if (found != null && isThere(strays, last, found) && filter.accepts(last, found[0], patternSteps)) {
          accepted.add(last);
        }
      }
    }
    return new ScanPage(accepted, last, looked);
  }

  byte @Nullable [] walk(KeyRange range, int limit, KeyVisitor visitor) {
    if (!batch.mayMiss()) {
      return visit(range, limit, visitor);
    }
    BufferedVisitor page = new BufferedVisitor();
    return page.replay(visitor, visit(range, limit, page));
  }

  private byte @Nullable [] visit(KeyRange range, int limit, KeyVisitor visitor) {
    if (slot.keys() == 0) {
      return null;
    }
    OrphanedKeys strays = OrphanedKeys.of(slot, engine);
    try (SlotCursor entries = new SlotCursor(batch.meter(), slot, engine, Layout.META_FROM, Layout.META_TO)) {
      KeyCursor cursor = new KeyCursor(entries, range);
      long maxWork = batch.meter().spent() + PAGE_WORK;
      for (int looked = 0; cursor.next(); looked++) {
        byte[] key = cursor.key();
        boolean live = isThere(strays, key, cursor.value());
        boolean full = looked == limit || (looked > 0 && batch.meter().spent() - looked >= maxWork);
        if (full || (live && !visitor.take(key, view.open(key, cursor.value())))) {
          return key;
        }
      }
    }
    return null;
  }

  /** Looks at up to {@code limit} keys, and at fewer long ones: the engine still passes over their values. */
  KeySamples sample(byte[] from, int limit) {
    List<KeySamples.Sample> samples = new ArrayList<>();
    if (slot.keys() == 0) {
      return new KeySamples(samples, null);
    }
    OrphanedKeys strays = OrphanedKeys.of(slot, engine);
    try (SlotCursor cursor = SlotCursor.ofStubs(batch.meter(), slot, engine)) {
      cursor.seek(Layout.meta(from));
      long bytes = 0;
      for (int looked = 0; cursor.next(); looked++) {
        byte[] key = Layout.userKey(cursor.key());
        if (looked == limit || bytes > SlotView.BYTES_AT_ONCE) {
          return new KeySamples(samples, Bytes.of(key));
        }
        byte[] found = wholeIfItHasRows(key, cursor.value());
        byte[] head = EntryStub.head(found);
        bytes += (long) key.length + EntryStub.valueBytes(found);
        if (isThere(strays, key, head)) {
          samples.add(new KeySamples.Sample(Bytes.of(key), new KeyHead(head[0], Layout.expireAt(head)),
              EntryStub.valueBytes(found), EntryStub.isStub(found) ? null : view.open(key, found)));
        }
      }
    }
    return new KeySamples(samples, null);
  }

  /** A stub does not lead to the rows that a key has outside its entry. */
  private byte[] wholeIfItHasRows(byte[] key, byte[] found) {
    byte[] head = EntryStub.head(found);
    return EntryStub.isStub(found) && (Layout.hasSeparateRows(head) || Layout.hasCleanup(head))
        ? Objects.requireNonNull(view.read(key))
        : found;
  }

  /** See {@link SlotView#peekStringLength}. */
  int stringLength(byte[] key) {
    if (!batch.mayMiss()) {
      return -1;
    }
    byte[] found = batch.meter().read(SlotLookup.readStub(slot, batch.metaKey(slot, key), engine));
    if (found == null) {
      return -1;
    }
    byte[] head = EntryStub.head(found);
    return head[0] == Entry.STRING && view.use(key, head) != null ? EntryStub.valueBytes(found) : -1;
  }

  /** Deletes the search indexes too, as Redis does. */
  void clear() {
    if (slot.keys() == 0 && !new DerivedWrites(batch, view).hasIndexes()) {
      return;
    }
    new DerivedWrites(batch, view).catalogChanged();
    slot.reads().forgetAll();
    if (batch.mayMiss() || new InternalKeys(batch, slot.table(), slot.slot()).hasTransactionRows()) {
      batch.deleteRange(slot, Layout.DATA_FROM, Layout.INTERNAL_FROM);
      batch.deleteRange(slot, Layout.INTERNAL_TO, Layout.DATA_TO);
    } else {
      batch.deleteRange(slot, Layout.DATA_FROM, Layout.DATA_TO);
    }
    slot.resetKeyCount(0);
    slot.touchAll();
    if (view.changes != null) {
      view.changes.cleared();
    }
    WatchLog log = slot.watchLog();
    if (log != null) {
      log.cleared(slot.index() + 1);
    }
    view.forgetRead();
  }

  private KeySpan bounds(@Nullable OrphanedKeys strays) {
    return strays == null ? KeySpan.ALL : strays.bounds(slot.slot());
  }

  private static byte[] notBefore(KeySpan span, byte[] metaKey) {
    byte[] first = Layout.meta(span.start().array());
    return Layout.ORDER.compare(metaKey, first) < 0 ? first : metaKey;
  }

  /** Whether clients see a key. */
  private boolean isThere(@Nullable OrphanedKeys strays, byte[] key, byte[] entry) {
    return !Layout.expired(entry, view.nowMs()) && (strays == null || strays.isOwn(slot.slot(), key));
  }

  byte @Nullable [] randomKey(RandomGenerator random) {
    if (slot.keys() == 0) {
      return null;
    }
    try (SlotCursor cursor = SlotCursor.ofHeads(batch.meter(), slot, engine)) {
      byte[] drawn = RandomDraw.draw(cursor, Layout.META_FROM, Layout.META_TO, random);
      byte[] live = firstLive(cursor, drawn);
      return live == null ? firstLive(cursor, Layout.META_FROM) : live;
    }
  }

  private byte @Nullable [] firstLive(SlotCursor cursor, byte[] from) {
    OrphanedKeys strays = OrphanedKeys.of(slot, engine);
    cursor.seek(notBefore(bounds(strays), from));
    for (int i = 0; i < (strays == null ? RANDOM_TRIES : SlotView.STRAYS_AT_ONCE) && cursor.next(); i++) {
      byte[] key = Layout.userKey(cursor.key());
      byte[] found = view.withCleanup(key, cursor.value());
      if (found != null && isThere(strays, key, found)) {
        return key;
      }
    }
    return null;
  }
}
