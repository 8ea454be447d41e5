package io.pika.node.store.undo;

import io.pika.node.store.api.ChangeListener;
import java.util.ArrayList;
import java.util.List;

/** Collects the keys that the running command changes, for a {@link ChangeListener}. Lives as long as its batch. */
public final class SlotChanges extends ChangedKeys {
  private final ChangeListener listener;
  private boolean cleared;
  /** Of commands that have ended. A batch that may still miss and be undone reports them when it commits. */
  private final List<Runnable> unreported = new ArrayList<>();

  public SlotChanges(ChangeListener listener) {
    this.listener = listener;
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
      take().forEach(key -> unreported.add(() -> listener.changed(key.array())));
    }
    discard();
  }

  public void discard() {
    take();
    cleared = false;
  }
}
