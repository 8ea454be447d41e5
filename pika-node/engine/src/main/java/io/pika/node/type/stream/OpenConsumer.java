package io.pika.node.type.stream;

import io.pika.core.model.FeatureLevel;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A consumer of an {@link OpenGroup}, which writes it.
 *
 * <pre>| seenMs u64 | has activeMs u1 | pending u63 | firstPending | activeMs i64, if any | name |</pre>
 *
 * <p>Without an active time, it equals the seen time. One is written only from feature level 3.
 */
final class OpenConsumer {
  private static final int FIXED_BYTES = 2 * Long.BYTES + StreamId.BYTES;
  private static final long HAS_ACTIVE = Long.MIN_VALUE;

  final long number;
  final byte[] name;
  private long seenMs;
  private long activeMs = StreamConsumer.NEVER;
  private long pending;
  private final FirstPending first;
  private boolean changed;

  private OpenConsumer(long number, byte[] name, long seenMs, long pending, StreamId first) {
    this.number = number;
    this.name = name;
    this.seenMs = seenMs;
    this.pending = pending;
    this.first = new FirstPending(first);
  }

  static OpenConsumer make(long number, byte[] name) {
    OpenConsumer made = new OpenConsumer(number, name, 0, 0, FirstPending.NONE);
    made.changed = true;
    return made;
  }

  /** When it last tried to read or claim, Unix time in milliseconds. */
  long seenMs() {
    return seenMs;
  }

  void seen(long atMs) {
    seenMs = atMs;
    changed = true;
  }

  long activeMs() {
    return activeMs;
  }

  void active(long atMs) {
    activeMs = atMs;
    changed = true;
  }

  /** Count of entries that are pending for it. */
  long pending() {
    return pending;
  }

  FirstPending first() {
    return first;
  }

  void add(StreamId id) {
    pending++;
    first.added(id);
    changed = true;
  }

  void remove(StreamId id) {
    pending--;
    first.removed(id);
    changed = true;
  }

  boolean hasChanged() {
    return changed;
  }

  byte[] encode(int featureLevel) {
    boolean hasActive = activeMs != seenMs && featureLevel >= FeatureLevel.SAFEGUARDS;
    ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + (hasActive ? Long.BYTES : 0) + name.length)
        .putLong(seenMs).putLong(hasActive ? pending | HAS_ACTIVE : pending);
    first.id().write(out);
    if (hasActive) {
      out.putLong(activeMs);
    }
    return out.put(name).array();
  }

  static OpenConsumer decode(long number, byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    long seenMs = in.getLong();
    long pending = in.getLong();
    StreamId first = StreamId.read(in);
    long activeMs = (pending & HAS_ACTIVE) == 0 ? seenMs : in.getLong();
    OpenConsumer decoded = new OpenConsumer(number, Arrays.copyOfRange(bytes, in.position(), bytes.length),
        seenMs, pending & ~HAS_ACTIVE, first);
    decoded.activeMs = activeMs;
    return decoded;
  }
}
