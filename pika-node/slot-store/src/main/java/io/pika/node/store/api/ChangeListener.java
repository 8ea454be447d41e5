package io.pika.node.store.api;

/** Told under the slot's lock what each record changes, before the record is committed. Must not block. */
public interface ChangeListener {
  /** Once per record for each key that was written, deleted or expired. */
  void changed(byte[] key);

  /** Any key of the slot may have changed. */
  void changedAll();
}
