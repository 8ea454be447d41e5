package io.pika.node.store.collection;

import io.pika.node.store.api.ElementSnapshot;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of a hash that hides expired fields until the expirer deletes them. Reads therefore write nothing, and work on
 * followers and with a full disk.
 */
record LiveFields(Elements fields, FieldExpiries expiries, Elements times, long nowMs) implements Elements {
  @Override
  public byte @Nullable [] get(byte[] name) {
    return expiries.isExpired(name) ? null : fields.get(name);
  }

  @Override
  public void put(byte[] name, byte[] value) {
    throw readOnly();
  }

  @Override
  public void add(byte[] name, byte[] value) {
    throw readOnly();
  }

  @Override
  public void delete(byte[] name) {
    throw readOnly();
  }

  @Override
  public void deleteRange(byte[] from, byte @Nullable [] to) {
    throw readOnly();
  }

  private static IllegalStateException readOnly() {
    return new IllegalStateException("a hash is written through its read-only view");
  }

  @Override
  public ElementWalk walk(byte[] from, byte @Nullable [] to) {
    return new Walk(fields.walk(from, to),
        () -> times.walk(FieldExpiries.byField(from), FieldExpiries.byField(to)), nowMs);
  }

  @Override
  public ElementWalk walkBack(byte[] from, byte @Nullable [] to) {
    return new Walk(fields.walkBack(from, to),
        () -> times.walkBack(FieldExpiries.byField(from), FieldExpiries.byField(to)), nowMs);
  }

  /** A place to start a walk at; the field there may have expired. */
  @Override
  public byte @Nullable [] random(byte[] from, byte @Nullable [] to, RandomGenerator random) {
    return fields.random(from, to, random);
  }

  @Override
  public @Nullable ElementSnapshot snapshot(byte[] from, byte @Nullable [] to) {
    ElementSnapshot ofFields = fields.snapshot(from, to);
    if (ofFields == null) {
      return null;
    }
    ElementSnapshot ofTimes = null;
    try {
      ofTimes = times.snapshot(FieldExpiries.byField(from), FieldExpiries.byField(to));
      return ofTimes == null ? null : new Snapshot(ofFields, ofTimes, nowMs);
    } finally {
      if (ofTimes == null) {
        ofFields.close();
      }
    }
  }

  private record Snapshot(ElementSnapshot fields, ElementSnapshot times,
      long nowMs) implements ElementSnapshot {
    @Override
    public ElementWalk walk(byte[] from, byte @Nullable [] to) {
      return new Walk(fields.walk(from, to),
          () -> times.walk(FieldExpiries.byField(from), FieldExpiries.byField(to)), nowMs);
    }

    @Override
    public ElementWalk walkBack(byte[] from, byte @Nullable [] to) {
      return new Walk(fields.walkBack(from, to),
          () -> times.walkBack(FieldExpiries.byField(from), FieldExpiries.byField(to)), nowMs);
    }

    @Override
    public void close() {
      fields.close();
      times.close();
    }
  }

  /** A merge join: both walks are in field order, and every time belongs to a stored field. */
  private static final class Walk implements ElementWalk {
    private final ElementWalk fields;
    private final Supplier<ElementWalk> openTimes;
    private final long nowMs;
    /** Opened by the first step, so that a failure to open it does not leak the other walk. */
    private @Nullable ElementWalk times;
    private boolean hasTime;

    Walk(ElementWalk fields, Supplier<ElementWalk> openTimes, long nowMs) {
      this.fields = fields;
      this.openTimes = openTimes;
      this.nowMs = nowMs;
    }

    @Override
    public boolean next() {
      if (times == null) {
        times = openTimes.get();
        hasTime = times.next();
      }
      while (fields.next()) {
        if (!hasTime || !Arrays.equals(times.name(), FieldExpiries.byField(fields.name()))) {
          return true;
        }
        long atMs = ByteBuffer.wrap(times.value()).getLong();
        hasTime = times.next();
        if (atMs > nowMs) {
          return true;
        }
      }
      return false;
    }

    @Override
    public byte[] name() {
      return fields.name();
    }

    @Override
    public byte[] value() {
      return fields.value();
    }

    @Override
    public void close() {
      fields.close();
      if (times != null) {
        times.close();
      }
    }
  }
}
