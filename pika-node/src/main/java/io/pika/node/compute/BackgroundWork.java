package io.pika.node.compute;

import io.pika.node.engine.background.BigKeySearch;
import io.pika.node.engine.background.Expirer;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.transfer.AttachedTable;
import io.pika.node.wal.Wal;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What runs beside the commands of an attached table: expiry, prewarming and the search for big keys. */
final class BackgroundWork implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundWork.class);
  /** Up to this size, a table deletes its expired keys before it serves. In larger ones they are invisible, but count in DBSIZE for a while. */
  private static final int MAX_KEYS_AT_WAKE = 10_000;
  private static final int MAX_SLOTS_AT_WAKE = 16;
  private static final Duration MAX_EXPIRY_AT_WAKE = Duration.ofSeconds(2);
  /** The requests that woke the table go first. */
  private static final Duration PREWARM_DELAY = Duration.ofMillis(100);

  private final ComputeParts parts;
  private final AttachedTable table;
  private final Expirer expirer;
  private final BigKeySearch bigKeys;
  private final Thread prewarm = Thread.ofPlatform().daemon().name("prewarm").unstarted(this::prewarm);

  BackgroundWork(ComputeParts parts, AttachedTable table) {
    this.parts = parts;
    this.table = table;
    this.expirer = new Expirer(parts.executor(), parts.clock());
    this.bigKeys = new BigKeySearch(parts.executor());
  }

  void expireIfSmall(Wal.Writer writer) {
    if (writer.toSlot() - writer.fromSlot() >= MAX_SLOTS_AT_WAKE
        || parts.store().keys(writer.table(), writer.fromSlot(), writer.toSlot()) > MAX_KEYS_AT_WAKE) {
      return;
    }
    try {
      table.findDue();
      expirer.catchUp(MAX_EXPIRY_AT_WAKE);
    } catch (StoreException error) {
      LOG.warn("expired keys will be deleted later: {}", error.getMessage());
    }
  }

  void start() {
    expirer.start();
    prewarm.start();
  }

  private void prewarm() {
    try {
      Thread.sleep(PREWARM_DELAY);
      // The search reads every key, which for a large table would download it after each wake.
      if (table.prewarm()) {
        bigKeys.start();
      }
    } catch (StoreException error) {
      LOG.info("prewarming stopped: {}", error.getMessage());
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    prewarm.interrupt();
    expirer.close();
    try {
      prewarm.join();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
    bigKeys.close();
  }
}
