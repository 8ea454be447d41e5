package io.pika.node.store;

import io.pika.node.store.format.Layout;
import io.pika.node.store.format.PackedRows;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The packed and new collections that a command has opened since its last savepoint, by id. Each savepoint flushes them, so a rollback
 * only has to discard this object. A hot path: most commands open one collection, which needs no map.
 */
final class OpenCollections {
  /** Bounds the entries in memory for commands such as SUNION and SORT BY. Older ones are read again when needed. */
  static final int MAX_LOADED = 256;

  private final Batch batch;
  private final SlotView view;
  private @Nullable PackedElements first;
  private @Nullable Map<Long, PackedElements> others;
  private @Nullable ArrayDeque<PackedElements> loaded;
  private boolean changed;
  private boolean closed;

  OpenCollections(Batch batch, SlotView view) {
    this.batch = batch;
    this.view = view;
  }

  @Nullable
  PackedElements find(long id) {
    if (first != null && first.id() == id) {
      return first;
    }
    return others == null ? null : others.get(id);
  }

  void create(long id) {
    add(id, PackedRows.EMPTY);
  }

  /** Opens the collection in a packed entry, unless it is open. */
  void open(byte[] key, byte[] entry) {
    long id = Layout.collectionOf(entry);
    if (find(id) == null) {
      add(id, PackedRows.of(entry)).attach(key, entry);
    }
  }

  private PackedElements add(long id, PackedRows rows) {
    PackedElements elements = new PackedElements(this, batch, view, id, rows);
    if (first == null) {
      first = elements;
      return elements;
    }
    if (others == null) {
      others = new LinkedHashMap<>();
      loaded = new ArrayDeque<>();
    }
    others.put(id, elements);
    return elements;
  }

  void loaded(PackedElements elements) {
    if (loaded != null) {
      if (loaded.size() == MAX_LOADED) {
        loaded.removeFirst().evict();
      }
      loaded.addLast(elements);
    }
  }

  /** Called before each change that stays in memory. */
  void changing() {
    if (closed) {
      throw new IllegalStateException("a collection is changed that was opened before the last savepoint");
    }
    batch.checkLimit(0);
    if (!changed) {
      changed = true;
      batch.onUndo(view::forgetRead);
    }
  }

  /** Writes the pending changes. Their command has already passed its limits, so this is not refused. */
  void flush() {
    if (changed) {
      batch.unlimited(() -> {
        if (first != null) {
          first.flush();
        }
        if (others != null) {
          others.values().forEach(PackedElements::flush);
        }
      });
    }
  }

  void close() {
    closed = true;
  }
}
