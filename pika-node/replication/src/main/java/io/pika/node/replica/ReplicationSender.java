package io.pika.node.replica;

import io.netty.buffer.ByteBuf;
import io.pika.node.log.LogSignal;
import io.pika.node.log.NodeLog;
import io.pika.proxy.peer.PeerStream;
import java.io.IOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One follower's connection to this node, with a thread of its own that reads the log for it. */
final class ReplicationSender implements PeerStream.Receiver {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicationSender.class);
  private static final int MOST_UNREAD = 16_384;
  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final int node;
  private final NodeLog log;
  private final PeerStream connection;
  private final LeaderStream stream;
  private final Runnable progressed;
  private final Consumer<ReplicationSender> ended;
  private final ArrayBlockingQueue<Message> unread = new ArrayBlockingQueue<>(MOST_UNREAD);
  private final AtomicReference<@Nullable Comparison> comparison = new AtomicReference<>();
  private final LogSignal news = new LogSignal();
  private volatile boolean closed;
  private volatile boolean leadershipChanged;

  /** @param progressed called when the follower may have acknowledged something */
  ReplicationSender(int node, NodeLog log, Slots slots, LeaderStream.Leading leading, PeerStream connection,
      Runnable progressed, Consumer<ReplicationSender> ended) {
    this.node = node;
    this.log = log;
    this.connection = connection;
    this.progressed = progressed;
    this.ended = ended;
    this.stream = new LeaderStream(log, slots, leading, LeaderStream.Limits.DEFAULT,
        message -> send(connection, message));
  }

  static void send(PeerStream connection, Message message) {
    connection.write(bytes -> MessageCodec.write(message, bytes));
  }

  void start() {
    Thread.ofPlatform().name("ship-to-" + node).daemon().start(this::run);
  }

  int node() {
    return node;
  }

  LeaderStream stream() {
    return stream;
  }

  /** One at a time: an earlier one that the stream has not seen yet comes to nothing. */
  void compare(Comparison asked) {
    giveUp(comparison.getAndSet(asked));
    if (closed) {
      asked.isNotPossible();
    }
    wake();
  }

  private static void giveUp(@Nullable Comparison unseen) {
    if (unseen != null) {
      unseen.isNotPossible();
    }
  }

  void leadershipChanged() {
    leadershipChanged = true;
    wake();
  }

  @Override
  public void received(ByteBuf bytes) {
    if (!unread.offer(MessageCodec.read(bytes))) {
      LOG.warn("Node {} sends messages faster than they are read; closing its stream", node);
      connection.close();
    }
    wake();
  }

  @Override
  public void closed() {
    closed = true;
    wake();
  }

  void close() {
    connection.close();
    closed();
  }

  private void run() {
    try (stream) {
      while (!closed) {
        if (!turn()) {
          awaitWork();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      LOG.error("Cannot read the log for node {}; it will reconnect", node, e);
    } catch (RuntimeException e) {
      LOG.error("Closing the stream to node {} after an internal error", node, e);
    } finally {
      close();
      giveUp(comparison.getAndSet(null));
      ended.accept(this);
    }
  }

  /** An append is no matter of a follower that follows nothing here now. */
  private void awaitWork() throws InterruptedException {
    if (stream.subscribed() == 0) {
      news.await(this::hasNews, LOOK_NANOS);
    } else {
      log.awaitAppend(() -> hasNews() || stream.hasWork(), LOOK_NANOS);
    }
  }

  private void wake() {
    log.wakeReaders();
    news.tell();
  }

  private boolean hasNews() {
    return closed || leadershipChanged || comparison.get() != null || !unread.isEmpty();
  }

  private boolean turn() throws IOException {
    boolean any = false;
    for (Message next = unread.poll(); next != null; next = unread.poll()) {
      stream.receive(next);
      any = true;
    }
    if (leadershipChanged) {
      leadershipChanged = false;
      stream.checkLeadership();
    }
    Comparison asked = comparison.getAndSet(null);
    if (asked != null) {
      stream.compare(asked);
    }
    any |= stream.pump();
    progressed.run();
    return any;
  }
}
