package io.pika.node.store.undo;

import io.pika.node.store.api.Cleanup;
import io.pika.node.store.format.Layout;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the collections of which a command has written elements, but not the entry. An element's row does not name its key, so the change
 * feed needs the entry in the same record. A hot path.
 */
public final class ElementWrites {
  /** By collection id. Null until a command opens a collection with separate rows. */
  private @Nullable Map<Long, Opened> opened;

  private static final class Opened {
    final byte[] key;
    boolean elementWritten;
    boolean entryWritten;

    Opened(byte[] key) {
      this.key = key;
    }
  }

  public void open(byte[] key, byte[] entry) {
    if (Layout.hasSeparateRows(entry)) {
      opened = opened == null ? new HashMap<>() : opened;
      Opened collection = opened.computeIfAbsent(Layout.collectionOf(entry), _ -> new Opened(key));
      if (Layout.cleanup(entry) instanceof Cleanup.ExpiringFields fields) {
        opened.put(fields.index(), collection);
      }
    }
  }

  public void elementWritten(long id) {
    Opened collection = opened == null ? null : opened.get(id);
    if (collection != null) {
      collection.elementWritten = true;
    }
  }

  public void entryWritten(byte[] entry) {
    Opened collection = opened != null && Layout.isCollection(entry)
        ? opened.get(Layout.collectionOf(entry))
        : null;
    if (collection != null) {
      collection.entryWritten = true;
    }
  }

  /** Returns their keys, and forgets all collections. */
  public List<byte[]> take() {
    if (opened == null) {
      return new ArrayList<>();
    }
    List<byte[]> keys = new ArrayList<>();
    for (Opened collection : opened.values()) {
      if (collection.elementWritten && !collection.entryWritten) {
        collection.entryWritten = true;
        keys.add(collection.key);
      }
    }
    opened = null;
    return keys;
  }
}
