package io.pika.node.export;

import io.pika.proxy.protocol.RefusalException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a bounded number of exports, each on a thread of its own. Nothing is queued, because an export can take hours. */
public final class ExportThreads implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ExportThreads.class);
  private static final int MAX_PER_NODE = 8;
  private static final int MAX_PER_TABLE = 4;
  /** Longer than the deadlines of the router and of commits, which give better errors. */
  private static final long REPLY_TIMEOUT_MINUTES = 5;

  private final Supplier<Duration> idleTimeout;
  /** The table of each running export. */
  private final Map<PiecePipe, Integer> running = new HashMap<>();

  public ExportThreads(Supplier<Duration> idleTimeout) {
    this.idleTimeout = idleTimeout;
  }

  /**
   * Starts a producer and returns its pipe, which is closed when the producer ends.
   *
   * @throws RefusalException too many exports are running
   */
  public synchronized PiecePipe start(int table, Consumer<PiecePipe> producer) {
    if (running.size() >= MAX_PER_NODE || Collections.frequency(running.values(), table) >= MAX_PER_TABLE) {
      throw new RefusalException("TRYAGAIN too many exports are running");
    }
    PiecePipe pipe = new PiecePipe(idleTimeout.get());
    Thread.ofPlatform().daemon().name("export-" + table).start(() -> {
      try {
        producer.accept(pipe);
      } catch (CancellationException abandoned) {
        LOG.info("An export of table {} was abandoned by its client", table);
      } catch (RuntimeException | OutOfMemoryError failure) {
        LOG.error("An export of table {} failed", table, failure);
      } finally {
        pipe.close();
        ended(pipe);
      }
    });
    running.put(pipe, table);
    return pipe;
  }

  /** Waits for a reply on an export's thread. */
  public static <T> T await(CompletableFuture<T> reply) {
    try {
      return reply.orTimeout(REPLY_TIMEOUT_MINUTES, TimeUnit.MINUTES).join();
    } catch (CompletionException timeout) {
      throw new RefusalException("TRYAGAIN a slot's leader did not answer");
    }
  }

  private synchronized void ended(PiecePipe pipe) {
    running.remove(pipe);
  }

  synchronized int count() {
    return running.size();
  }

  @Override
  public synchronized void close() {
    running.keySet().forEach(PiecePipe::close);
  }
}
