package io.pika.node.compute;

import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.ViewNames;
import io.pika.node.engine.background.BigKeySearch;
import io.pika.node.engine.background.Expirer;
import io.pika.node.engine.background.ReplySweeper;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.transfer.AttachedTable;
import io.pika.node.wal.Wal;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What runs beside the commands of the attached tables: expiry of keys and saved replies, prewarming and the search for big keys. */
final class BackgroundWork implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundWork.class);
  /** Up to this size, a table deletes its expired keys before it serves. In larger ones they are invisible, but count in DBSIZE for a while. */
  private static final int MAX_KEYS_AT_WAKE = 10_000;
  private static final int MAX_SLOTS_AT_WAKE = 16;
  private static final Duration MAX_EXPIRY_AT_WAKE = Duration.ofSeconds(2);
  /** The requests that woke the table go first. */
  private static final Duration PREWARM_DELAY = Duration.ofMillis(100);

  private final ComputeParts parts;
  private final Expirer expirer;
  private final ReplySweeper replies;
  /** The search for big keys reads every key, which for a large table would download it after each wake. */
  private final Set<Integer> fullyCached = ConcurrentHashMap.newKeySet();
  private final BigKeySearch bigKeys;

  BackgroundWork(ComputeParts parts) {
    this.parts = parts;
    this.expirer = new Expirer(parts.executor(), parts.clock(), this::isBeingCreated);
    this.replies = new ReplySweeper(parts.executor(), parts.clock());
    this.bigKeys = new BigKeySearch(parts.executor(), () -> fullyCached);
  }

  /** The source of a reshard may still extend an expiry time that has passed in its copy. */
  private boolean isBeingCreated(int id) {
    Table table = parts.topology().table(id);
    return table != null && table.state() == TableState.CREATING;
  }

  void expireIfSmall(Wal.Writer writer, AttachedTable table) {
    if (writer.toSlot() - writer.fromSlot() >= MAX_SLOTS_AT_WAKE
        || parts.store().keys(writer.table(), writer.fromSlot(), writer.toSlot()) > MAX_KEYS_AT_WAKE) {
      return;
    }
    try {
      table.findDue();
      expirer.catchUp(writer.table(), MAX_EXPIRY_AT_WAKE);
    } catch (StoreException error) {
      LOG.warn("expired keys will be deleted later: {}", error.getMessage());
    }
  }

  /** For a suspend: see {@link io.pika.core.model.Serverless.Activation#nextExpiryMs}. The queue's own time may be that of a retry. */
  long nextExpiryMs(Wal.Writer writer) {
    try {
      parts.store().findDue(writer.table(), writer.fromSlot(), writer.toSlot());
      return expirer.nextExpiryMs(writer.table(), writer.fromSlot(), writer.toSlot());
    } catch (StoreException unreadable) {
      return Serverless.Activation.UNKNOWN_EXPIRY;
    }
  }

  void start() {
    expirer.start();
    replies.start();
    bigKeys.start();
  }

  /** Finds one table's expiring keys and fills its cache. */
  final class Loader implements AutoCloseable {
    private final int id;
    private final AttachedTable table;
    private final Thread thread = Thread.ofVirtual().name("prewarm").unstarted(this::run);

    private Loader(int id, AttachedTable table) {
      this.id = id;
      this.table = table;
    }

    void start() {
      thread.start();
    }

    private void run() {
      try {
        Thread.sleep(PREWARM_DELAY);
        parts.store().findDue(id);
        if (!isView() && table.prewarm()) {
          fullyCached.add(id);
          bigKeys.leadersChanged();
        }
      } catch (StoreException error) {
        LOG.info("prewarming stopped: {}", error.getMessage());
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
      }
    }

    /** A view mostly serves a few reads, which prewarming would only delay. */
    private boolean isView() {
      Table found = parts.topology().table(id);
      return found != null && ViewNames.isView(found.name());
    }

    @Override
    public void close() {
      thread.interrupt();
      try {
        thread.join();
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
      }
      fullyCached.remove(id);
    }
  }

  Loader loader(int id, AttachedTable table) {
    return new Loader(id, table);
  }

  @Override
  public void close() {
    expirer.close();
    replies.close();
    bigKeys.close();
  }
}
