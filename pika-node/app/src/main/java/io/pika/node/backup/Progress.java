package io.pika.node.backup;

import io.pika.core.rpc.BackupProto.BackupAnswer;
import io.pika.node.admission.Pacer;
import io.pika.node.storage.StorageException;
import io.pika.node.store.format.Layout;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;

/** How far an operation is. It also carries cancellation, because an interrupt would close the node log's files. Thread-safe. */
final class Progress {
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong total = new AtomicLong();
  /** Empty for the operation's usual unit. */
  private volatile String unit = "";
  private volatile boolean cancelled;
  private volatile Runnable checkpoint = () -> {};

  /** Makes the calling thread, which runs the operation, yield to clients whenever it reports progress. */
  void paceBy(Pacer pacer) {
    Thread owner = Thread.currentThread();
    checkpoint = () -> {
      if (Thread.currentThread().equals(owner)) {
        pacer.checkpoint();
      }
    };
  }

  void restart(String newUnit) {
    done.set(0);
    total.set(0);
    unit = newUnit;
  }

  long done() {
    return done.get();
  }

  void expect(long amount) {
    total.addAndGet(amount);
  }

  void advance(long amount) throws StorageException {
    checkNotCancelled();
    done.addAndGet(amount);
    checkpoint.run();
  }

  /** Counts Redis keys, not the elements of collections. */
  void copied(ByteBuffer slotRelativeKey) throws StorageException {
    advance(slotRelativeKey.get(0) == Layout.META ? 1 : 0);
  }

  void checkNotCancelled() throws StorageException {
    if (cancelled) {
      throw StorageException.unavailable("the operation was cancelled");
    }
  }

  void cancel() {
    cancelled = true;
  }

  BackupAnswer addTo(BackupAnswer.Builder answer) {
    return answer.setUnit(unit).setDone(done.get()).setTotal(Math.max(answer.getDone(), total.get())).build();
  }
}
