package io.pika.node.store.undo;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.format.Layout;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The keys that a command has changed, including those of which it has only written elements. */
public sealed class ChangedKeys permits SlotChanges {
  private final Map<Long, Bytes> collections = new HashMap<>();
  private final Set<Bytes> keys = new LinkedHashSet<>();

  public void found(byte[] key, byte @Nullable [] entry) {
    if (entry != null && Layout.isCollection(entry)) {
      collections.put(Layout.collectionOf(entry), Bytes.of(key));
    }
  }

  public void changed(byte[] key) {
    keys.add(Bytes.of(key));
  }

  /** A collection that was never looked up is new, and is reported when its key is written. */
  public void changed(long collection) {
    Bytes key = collections.get(collection);
    if (key != null) {
      keys.add(key);
    }
  }

  /** Returns the changed keys, and forgets them. */
  public List<Bytes> take() {
    List<Bytes> taken = keys.isEmpty() ? List.of() : List.copyOf(keys);
    keys.clear();
    return taken;
  }
}
