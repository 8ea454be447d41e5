package io.pika.node.store;

import io.pika.node.log.position.SlotSummary;
import io.pika.node.store.engine.EngineSnapshot;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.SlotCursor;
import io.pika.node.store.slot.SlotState;
import io.pika.node.store.slot.WorkMeter;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All contents of one slot at one position, to be read piece by piece without the slot's lock: what there was of the write tier, and
 * a snapshot of RocksDB of the same moment. Any thread, one at a time.
 */
public final class SlotImage implements AutoCloseable {
  /** It was closed: what was not yet read cannot be had any more. */
  public static final class ClosedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ClosedException() {
      super("the slot image is closed: its table was dropped or the store was closed", null, false, false);
    }
  }

  /** Is given entries in the order of their keys. */
  public interface Taker {
    /** Whether it takes the next one too. */
    boolean take(byte[] key, byte[] value);
  }

  /** An open iterator pins files and memtables, so it is renewed after this many pieces. */
  private static final int PIECES_PER_ITERATOR = 32;

  private final SlotImages all;
  private final SlotState part;
  private final SlotSummary summary;
  private final EngineSnapshot base;
  private boolean closed;
  /** Kept between calls of {@link #stream}; it stands on {@link #streamedKey}. */
  private @Nullable SlotCursor streaming;
  private byte @Nullable [] streamedKey;
  private int streamedPieces;

  SlotImage(SlotImages all, SlotState part, SlotSummary summary, EngineSnapshot base) {
    this.all = all;
    this.part = part;
    this.summary = summary;
    this.base = base;
  }

  public SlotSummary summary() {
    return summary;
  }

  int table() {
    return part.table();
  }

  /**
   * Gives what comes behind a key, until no more is taken. The iterator is made anew each time: one that lives keeps whole files.
   *
   * @param after null: from the begin
   * @return whether all was given
   * @throws ClosedException it is closed
   */
  public synchronized boolean read(byte @Nullable [] after, Taker taker) {
    try {
      return stream(after, taker);
    } finally {
      endStream();
    }
  }

  /** Like {@link #read}, for a caller that continues soon. It keeps the iterator, because a new one starts with small disk reads. */
  public synchronized boolean stream(byte @Nullable [] after, Taker taker) {
    if (closed) {
      throw new ClosedException();
    }
    SlotCursor cursor = cursorAfter(after);
    while (cursor.next()) {
      byte[] key = cursor.key();
      if (!taker.take(key, cursor.value())) {
        streamedKey = key;
        return false;
      }
    }
    return true;
  }

  private SlotCursor cursorAfter(byte @Nullable [] after) {
    boolean continues = after != null && Arrays.equals(after, streamedKey);
    streamedKey = null;
    if (streaming != null && continues && ++streamedPieces < PIECES_PER_ITERATOR) {
      return streaming;
    }
    endStream();
    byte[] from = after == null ? Layout.DATA_FROM : Arrays.copyOf(after, after.length + 1);
    streaming = new SlotCursor(WorkMeter.unbounded(), part, base, from, Layout.DATA_TO);
    streaming.seek(from);
    return streaming;
  }

  private void endStream() {
    if (streaming != null) {
      streaming.close();
      streaming = null;
      streamedPieces = 0;
    }
  }

  /** Lends a cursor over slot-relative keys, for one short read. */
  synchronized void withCursor(byte[] from, byte[] to, Consumer<SlotCursor> reader) {
    if (closed) {
      throw new ClosedException();
    }
    try (SlotCursor cursor = new SlotCursor(WorkMeter.unbounded(), part, base, from, to)) {
      reader.accept(cursor);
    }
  }

  /** Waits for a read that is under way. */
  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      endStream();
      base.close();
      all.closed(this);
    }
  }
}
