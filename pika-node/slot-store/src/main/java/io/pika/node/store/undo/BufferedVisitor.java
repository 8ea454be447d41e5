package io.pika.node.store.undo;

import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyVisitor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Holds a page of a walk until all of it has been read, so that a visitor sees no key twice when the walk misses and repeats. */
public final class BufferedVisitor implements KeyVisitor {
  private static final int MAX_BYTES = 1 << 20;

  private final List<Map.Entry<byte[], Entry>> page = new ArrayList<>();
  private long bytes;

  @Override
  public boolean take(byte[] key, Entry entry) {
    if (bytes > MAX_BYTES) {
      return false;
    }
    bytes += (long) key.length + entry.value().length;
    return page.add(Map.entry(key, entry));
  }

  /** Returns the first key that the visitor did not take, or {@code next} if it took all. */
  public byte @Nullable [] replay(KeyVisitor visitor, byte @Nullable [] next) {
    for (int i = 0; i < page.size(); i++) {
      byte[] key = page.get(i).getKey();
      try {
        if (!visitor.take(key, page.get(i).getValue())) {
          return key;
        }
      } catch (CacheMissException miss) {
        if (i == 0) {
          throw miss;
        }
        return key;
      }
    }
    return next;
  }
}
