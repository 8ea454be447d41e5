package io.pika.node.history;

import io.pika.core.model.Table;
import io.pika.node.fairness.Share;
import io.pika.node.storage.StorageException;
import io.pika.node.wal.WalException;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.routing.Waits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One PKCHANGES: it reads on the feed's threads, and holds none while it waits. Thread-safe. */
public final class ChangeCall implements Waits.Handle {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeCall.class);
  /** A blocked call returns its cursor after this many, so that they are billed and count against the rate limit. */
  private static final int MAX_SKIPPED = 1_000_000;

  /** The reply, and how many changes were read but not returned. */
  public record Result(Reply reply, long skipped) {}

  private interface Step {
    void run() throws StorageException, WalException;
  }

  private final ChangeFeed feed;
  private final LogId log;
  private final ChangeReader reader;
  private final CompletableFuture<Result> result = new CompletableFuture<>();
  private volatile boolean blocks;
  private volatile @Nullable Future<?> wait;

  ChangeCall(ChangeFeed feed, LogId log, ChangeQuery query, ChangeReader reader) {
    this.feed = feed;
    this.log = log;
    this.reader = reader;
    this.blocks = query.blockMs().isPresent();
  }

  public CompletableFuture<Result> result() {
    return result;
  }

  void start() {
    submit(() -> {
      boolean resumed = reader.resume(log.current(feed.topology));
      if (reader.endsWithinPage()) {
        finish(reader.reply(Long.MAX_VALUE));
      } else if (resumed && blocks && reader.isEmpty()) {
        await();
      } else {
        read(null);
      }
    });
  }

  private void read(@Nullable Long knownEnd) throws StorageException, WalException {
    Table table = log.current(feed.topology);
    long end = knownEnd == null ? feed.source.committedEnd(table) : knownEnd;
    reader.read(table, end);
    if (reader.isEmpty() && blocks && reader.skipped() < MAX_SKIPPED) {
      await();
    } else {
      finish(reader.reply(end));
    }
  }

  /** After a timeout or a failed watch, a last read finds what there is, or the error. */
  private void await() {
    CompletableFuture<Long> grown = feed.watches.after(log, reader.offset());
    wait = grown;
    if (!blocks) {
      grown.cancel(false);
    }
    var _ = grown.whenComplete((end, failure) -> {
      if (failure != null) {
        blocks = false;
      }
      submit(() -> read(end));
    });
  }

  private void submit(Step step) {
    if (!feed.queue.offer(Share.of(feed.topology, log.table()), () -> run(step))) {
      finish(Reply.error("TRYAGAIN too many consumers are reading changes on this node"));
    }
  }

  private void run(Step step) {
    try {
      step.run();
    } catch (RefusalException refused) {
      feed.staleCursors.add(refused.reply().code().equals("STALECURSOR") ? 1 : 0);
      finish(refused.reply());
    } catch (StorageException | WalException e) {
      LOG.warn("Cannot read the changes of table {}: {}", log.table(), e.getMessage());
      finish(
          Reply.error(e instanceof StorageException failure && failure.kind() == StorageException.Kind.BROKEN
              ? "ERR the table's log is damaged; its operator can see the cause"
              : "TRYAGAIN the table's log cannot be read now; repeat the call with the same cursor"));
    } catch (RuntimeException | OutOfMemoryError bug) {
      LOG.error("Internal error in PKCHANGES", bug);
      finish(Reply.error("ERR internal error, see the node's log"));
    }
  }

  private void finish(Reply reply) {
    result.complete(new Result(reply, reader.skipped()));
  }

  @Override
  public void cancel() {
    expire();
  }

  @Override
  public void expire() {
    blocks = false;
    Future<?> current = wait;
    if (current != null) {
      current.cancel(false);
    }
  }
}
