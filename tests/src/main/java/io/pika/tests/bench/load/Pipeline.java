package io.pika.tests.bench.load;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.HdrHistogram.Histogram;

/**
 * One connection with a sliding window of requests. Unlike a connection of {@link Load}, it sends further batches while it waits for
 * replies, so the server never runs out of input. An error reply ends a run with an exception.
 */
public final class Pipeline implements AutoCloseable {
  private static final int READ_BYTES = 64 << 10;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Selector selector;
  private final Connection connection;
  private final int window;
  private final ByteBuffer replies = ByteBuffer.allocateDirect(READ_BYTES);
  private long sent;
  private long answered;

  private Pipeline(Selector selector, Connection connection, int window) {
    this.selector = selector;
    this.connection = connection;
    this.window = window;
  }

  /**
   * Connects to a server on this machine.
   *
   * @param window how many requests may be unanswered; at least one batch
   */
  public static Pipeline open(int port, int window) throws IOException {
    Selector selector = Selector.open();
    try {
      return new Pipeline(selector, Connection.open(0, port, selector), window);
    } catch (IOException failure) {
      selector.close();
      throw failure;
    }
  }

  /**
   * Sends and waits for all replies.
   *
   * @param latency gets the nanoseconds from sending each batch to its last reply
   */
  public void run(Requests requests, Extent extent, Histogram latency) throws IOException {
    int batch = requests.batch();
    long first = sent;
    long endNs = System.nanoTime() + extent.time().toNanos();
    Deque<Long> sentNs = new ArrayDeque<>();
    while (true) {
      long nowNs = System.nanoTime();
      while (sentNs.size() > Math.ceilDiv(sent - answered, batch)) {
        latency.recordValue(nowNs - sentNs.removeFirst());
      }
      while (connection.isSent() && sent - answered + batch <= window && sent - first < extent.requests()
          && nowNs - endNs < 0) {
        sent += batch;
        sentNs.addLast(nowNs);
        connection.send(requests.next(0), batch, nowNs);
      }
      if (sent == answered) {
        return;
      }
      exchange();
    }
  }

  private void exchange() throws IOException {
    if (selector.select(TIMEOUT.toMillis()) == 0) {
      throw new SocketTimeoutException("no reply for " + TIMEOUT.toSeconds() + " s");
    }
    selector.selectedKeys().clear();
    connection.sendRest();
    answered += connection.receive(replies);
  }

  /** The requests of all runs that may have reached the server. */
  public long sent() {
    return sent;
  }

  /** How many of them, from the first on, are known to have succeeded. */
  public long answered() {
    return answered;
  }

  @Override
  public void close() throws IOException {
    connection.close();
    selector.close();
  }
}
