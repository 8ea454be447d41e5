package io.pika.node.replica;

import io.netty.buffer.ByteBuf;
import io.pika.core.model.NodeInfo;
import io.pika.core.rate.Backoff;
import io.pika.core.topology.Topology;
import io.pika.node.log.LogException;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.log.NodeLog;
import io.pika.proxy.peer.PeerStream;
import io.pika.proxy.peer.PeerStreams;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows one node in what it leads: connects to it, again when the connection is lost, and takes what it sends. A thread of its own. */
final class Follower {
  private static final Logger LOG = LoggerFactory.getLogger(Follower.class);
  /** Records, and room for what else there is. */
  private static final int MOST_UNREAD = 4 * LeaderStream.MOST_ON_THE_WAY;
  private static final Backoff RECONNECT_MS = new Backoff(50, 2_000);
  /** After a change, which the leader may hear of a moment later than this node; doubled up to the longest. */
  private static final Backoff RETRY_NANOS = new Backoff(TimeUnit.MILLISECONDS.toNanos(2),
      TimeUnit.MILLISECONDS.toNanos(250));

  /** How old what is read from a copy may be. */
  static final long MOST_STALE_NANOS = TimeUnit.SECONDS.toNanos(1);
  /** While somebody reads here the leader is asked so often whether it has more. */
  private static final long ASKED_EVERY_NANOS = MOST_STALE_NANOS / 5;
  private static final long READ_LATELY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final int leader;
  private final Topology topology;
  private final Epochs epochs;
  private final NodeLog log;
  private final Slots slots;
  private final Copies copies;
  private final FollowerStream.Counting counting;
  private final PeerStreams peers;
  private final Thread thread;
  private final CountDownLatch stop = new CountDownLatch(1);
  private volatile @Nullable Connection current;
  /** When somebody last read here, about. */
  private volatile long readNanos = System.nanoTime() - READ_LATELY_NANOS;

  private sealed interface Event {}

  private record Got(Message message) implements Event {}

  /** A slot is whole. */
  private record Copied(Slot slot) implements Event {}

  private enum Sign implements Event {
    /** Which slots are to be followed. */
    CHANGED, LOST
  }

  private final class Connection implements PeerStream.Receiver {
    private final ArrayBlockingQueue<Event> events = new ArrayBlockingQueue<>(MOST_UNREAD);
    private volatile @Nullable PeerStream stream;
    private volatile @Nullable FollowerStream follower;
    private volatile boolean lost;

    /** Called on the event loop. */
    PeerStream.Receiver begun(PeerStream opened) {
      follower = new FollowerStream(leader, log, slots, epochs, copies, counting,
          message -> ReplicationSender.send(opened, message));
      stream = opened;
      tell(Sign.CHANGED);
      return this;
    }

    void tell(Event event) {
      if (!events.offer(event)) {
        LOG.warn("Node {} sent more records than requested; closing its replication stream", leader);
        lost();
      }
    }

    @Override
    public void received(ByteBuf message) {
      tell(new Got(MessageCodec.read(message)));
    }

    @Override
    public void closed() {
      lost();
    }

    void lost() {
      lost = true;
      events.offer(Sign.LOST);
      PeerStream open = stream;
      if (open != null) {
        open.close();
      }
    }
  }

  Follower(int leader, Topology topology, Epochs epochs, NodeLog log, Slots slots, Copies copies,
      FollowerStream.Counting counting, PeerStreams peers) {
    this.leader = leader;
    this.topology = topology;
    this.epochs = epochs;
    this.log = log;
    this.slots = slots;
    this.copies = copies;
    this.counting = counting;
    this.peers = peers;
    this.thread = Thread.ofPlatform().name("follow-" + leader).daemon().unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  void changed() {
    Connection connection = current;
    if (connection != null) {
      connection.tell(Sign.CHANGED);
    }
  }

  /** A slot that needed a copy has got it. */
  void copied(Slot slot) {
    Connection connection = current;
    if (connection != null) {
      connection.tell(new Copied(slot));
    }
  }

  /** Null: not connected. */
  @Nullable
  FollowerStream stream() {
    Connection connection = current;
    return connection == null || connection.lost ? null : connection.follower;
  }

  /** Whether the slot here has all that its leader had a moment ago. Asked by who wants to read it: the first one hears no. */
  boolean isFresh(Slot slot, long epoch) {
    long now = System.nanoTime();
    if (now - readNanos > ASKED_EVERY_NANOS) {
      readNanos = now;
    }
    FollowerStream follower = stream();
    return follower != null && follower.has(slot, epoch, now - MOST_STALE_NANOS);
  }

  private void run() {
    long pauseMs = RECONNECT_MS.first();
    try {
      do {
        boolean worked = followOnce();
        pauseMs = worked ? RECONNECT_MS.first() : RECONNECT_MS.next(pauseMs);
      } while (!stop.await(pauseMs, TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns when the connection is lost. Whether there was one. */
  private boolean followOnce() throws InterruptedException {
    NodeInfo node = topology.node(leader);
    if (node == null) {
      return false;
    }
    Connection connection = new Connection();
    current = connection;
    try {
      peers.open(node, connection::begun, connection::lost);
      work(connection);
    } catch (LogException e) {
      LOG.error("Cannot apply records from node {}; retrying: {}", leader, e.getMessage());
    } catch (RuntimeException | OutOfMemoryError e) {
      LOG.error("Closing the replication stream from node {} after an unexpected error", leader, e);
    } finally {
      current = null;
      connection.lost();
    }
    return connection.stream != null;
  }

  private void work(Connection connection) throws InterruptedException, LogException {
    long retriedAt = System.nanoTime();
    long retryNanos = RETRY_NANOS.first();
    long askedAt = retriedAt;
    while (!connection.lost && stop.getCount() > 0) {
      Event event = connection.events.poll(retryNanos, TimeUnit.NANOSECONDS);
      FollowerStream follower = connection.follower;
      if (follower == null || connection.lost) {
        continue;
      }
      switch (event) {
        case Got got -> follower.receive(got.message());
        case Copied(Slot slot) -> follower.copied(slot);
        case Sign.CHANGED -> {
          follower.want(epochs.followedOf(leader));
          retriedAt = System.nanoTime();
          retryNanos = RETRY_NANOS.first();
        }
        case Sign.LOST -> LOG.info("Lost the replication stream from node {}", leader);
        case null -> {
        }
      }
      long now = System.nanoTime();
      if (now - askedAt > ASKED_EVERY_NANOS && now - readNanos < READ_LATELY_NANOS) {
        askedAt = now;
        follower.ask(now);
      }
      if (now - retriedAt > retryNanos) {
        retriedAt = now;
        retryNanos = RETRY_NANOS.next(retryNanos);
        follower.retry();
      }
    }
  }

  void stop() {
    stop.countDown();
    Connection connection = current;
    if (connection != null) {
      connection.lost();
    }
  }

  /** After {@link #stop}: returns when nothing is taken any more. */
  void awaitEnd() throws InterruptedException {
    thread.join();
  }
}
