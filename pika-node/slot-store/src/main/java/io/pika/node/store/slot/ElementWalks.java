package io.pika.node.store.slot;

import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.format.Layout;
import org.jspecify.annotations.Nullable;

/** Presents a {@link SlotCursor} as a walk over the elements of a collection. The walk closes the cursor. */
public final class ElementWalks {
  private ElementWalks() {}

  /** From before the first key at or after this one. */
  public static ElementWalk upwards(SlotCursor cursor, byte[] from) {
    boolean begun = false;
    try {
      cursor.seek(from);
      begun = true;
      return new Upwards(cursor);
    } finally {
      if (!begun) {
        cursor.close();
      }
    }
  }

  /** From behind the last key before this one. */
  public static ElementWalk downwards(SlotCursor cursor, byte[] to) {
    return new Downwards(cursor, to);
  }

  public static byte[] bound(long collection, byte @Nullable [] to) {
    return to == null ? Layout.elementsTo(collection) : Layout.element(collection, to);
  }

  private record Upwards(SlotCursor cursor) implements ElementWalk {
    @Override
    public boolean next() {
      return cursor.next();
    }

    @Override
    public byte[] name() {
      return Layout.nameOf(cursor.key());
    }

    @Override
    public byte[] value() {
      return cursor.value();
    }

    @Override
    public void close() {
      cursor.close();
    }
  }

  private static final class Downwards implements ElementWalk {
    private final SlotCursor cursor;
    private byte[] at;

    Downwards(SlotCursor cursor, byte[] from) {
      this.cursor = cursor;
      this.at = from;
    }

    @Override
    public boolean next() {
      if (!cursor.previous(at)) {
        return false;
      }
      at = cursor.key();
      return true;
    }

    @Override
    public byte[] name() {
      return Layout.nameOf(cursor.key());
    }

    @Override
    public byte[] value() {
      return cursor.value();
    }

    @Override
    public void close() {
      cursor.close();
    }
  }
}
