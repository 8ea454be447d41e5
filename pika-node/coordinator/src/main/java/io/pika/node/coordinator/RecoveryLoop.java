package io.pika.node.coordinator;

import io.pika.node.engine.background.UnfinishedTransactions;
import io.pika.node.engine.task.Slot;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the unfinished transactions of this node's slots to {@link Recovery}. */
public final class RecoveryLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryLoop.class);
  private static final long RESOLVE_INTERVAL_MS = 200;
  private static final long SWEEP_INTERVAL_MS = 5000;

  private final UnfinishedTransactions unfinished;
  private final Recovery recovery;
  private final CountDownLatch stopped = new CountDownLatch(1);

  public RecoveryLoop(UnfinishedTransactions unfinished, Recovery recovery) {
    this.unfinished = unfinished;
    this.recovery = recovery;
  }

  /** The sweep reads storage, so it has its own thread. */
  public void start() {
    repeat(RESOLVE_INTERVAL_MS, () -> unfinished.inDoubt()
        .forEach(each -> recovery.resolve(new Slot(each.table(), each.slot()), each.row())));
    repeat(SWEEP_INTERVAL_MS, () -> unfinished.decisions(Completions.TIMEOUT_MS)
        .forEach(each -> recovery.sweep(new Slot(each.table(), each.slot()), each.row())));
  }

  private void repeat(long intervalMs, Runnable round) {
    Thread.ofVirtual().name("transaction-recovery").start(() -> {
      try {
        while (!stopped.await(intervalMs, TimeUnit.MILLISECONDS)) {
          runLogged(round);
        }
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
      }
    });
  }

  private static void runLogged(Runnable round) {
    try {
      round.run();
    } catch (RuntimeException error) {
      LOG.error("A round of transaction recovery failed, and will be repeated", error);
    }
  }

  @Override
  public void close() {
    stopped.countDown();
    unfinished.stop();
  }
}
