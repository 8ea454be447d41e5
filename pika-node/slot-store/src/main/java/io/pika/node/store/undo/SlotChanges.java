package io.pika.node.store.undo;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.api.ChangeListener;
import io.pika.node.store.format.Layout;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Collects the keys that the running command changes, for a {@link ChangeListener}. Lives as long as its batch. */
public final class SlotChanges {
  private final ChangeListener listener;
  private final Map<Long, Bytes> collections = new HashMap<>();
  private final Set<Bytes> keys = new LinkedHashSet<>();
  private boolean cleared;
  /** Of commands that have ended. A batch that may still miss and be undone reports them when it commits. */
  private final List<Runnable> unreported = new ArrayList<>();

  public SlotChanges(ChangeListener listener) {
    this.listener = listener;
  }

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

  public void cleared() {
    cleared = true;
  }

  public void report() {
    unreported.forEach(Runnable::run);
    unreported.clear();
  }

  public void undoBatch() {
    unreported.clear();
  }

  public void endCommand() {
    if (cleared) {
      unreported.add(listener::changedAll);
    } else {
      keys.forEach(key -> unreported.add(() -> listener.changed(key.array())));
    }
    discard();
  }

  public void discard() {
    keys.clear();
    cleared = false;
  }
}
