package io.pika.node.replica;

import io.netty.buffer.ByteBuf;
import io.pika.core.rate.WorkKind;
import io.pika.node.admission.Pacer;
import io.pika.node.copy.Chunk;
import io.pika.node.copy.CopySource;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.store.SlotImage;
import io.pika.node.store.Store;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.TableGoneException;
import io.pika.proxy.peer.PeerStream;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives slots that this node leads to nodes that cannot go on from its log: piece by piece, as they ask for them, each connection on
 * a thread of its own. Admission control paces them together.
 */
final class CopyServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CopyServer.class);
  /** Connections at once: each has an image open, for which RocksDB keeps what was overwritten since. */
  private static final int MOST = 4;
  /** Half of a megabyte is a large object for G1, which searches the whole heap when there are many: so not even its buffer may grow to that. */
  private static final int CHUNK_BYTES = 192 << 10;
  /** More is never on the way of what may be asked for. */
  private static final int MOST_UNREAD = 4;

  /** Somebody who asks for nothing for so long is gone. */
  private static final long PATIENCE_SECONDS = 60;
  private static final long LINGER_SECONDS = 10;

  private final Store store;
  private final IntFunction<LeaderStream.Leading> leading;

  private final LongSupplier nanoTime;
  private final Set<Session> sessions = ConcurrentHashMap.newKeySet();
  private final LongAdder bytes = new LongAdder();
  private volatile boolean closed;

  /** @param leading what this node leads of which another one, that is named, has a replica */
  CopyServer(Store store, IntFunction<LeaderStream.Leading> leading, LongSupplier nanoTime) {
    this.store = store;
    this.leading = leading;

    this.nanoTime = nanoTime;
  }

  /** Bytes of contents that were given, since the start. */
  long bytes() {
    return bytes.sum();
  }

  /** A node's connection, whose first message is still to be given to the receiver. */
  PeerStream.Receiver accept(int node, PeerStream connection) {
    Session session = new Session(node, connection);
    if (closed || sessions.size() >= MOST) {
      CopyMessage.send(connection, new CopyMessage.Sorry(CopyMessage.Why.BUSY));
      session.ended = true;
      return session;
    }
    sessions.add(session);
    Thread.ofPlatform().name("copy-to-" + node).daemon().start(session);
    return session;
  }

  private final class Session implements PeerStream.Receiver, Runnable {
    private final int node;
    private final PeerStream connection;
    private final ArrayBlockingQueue<CopyMessage> unread = new ArrayBlockingQueue<>(MOST_UNREAD);
    private volatile boolean ended;
    private long newestFrom = Long.MAX_VALUE;
    private @Nullable CopySource source;
    private @Nullable Pacer pacer;
    private TargetPace pace = new TargetPace(nanoTime);
    /** Read while the previous chunk is on its way. */
    private @Nullable Chunk readAhead;

    Session(int node, PeerStream connection) {
      this.node = node;
      this.connection = connection;
    }

    @Override
    public void received(ByteBuf message) {
      if (!ended && !unread.offer(CopyMessage.read(message))) {
        LOG.warn("Node {} sent too many full sync requests; closing its stream", node);
        ended = true;
        connection.close();
      }
    }

    @Override
    public void closed() {
      ended = true;
      // Who waits for the next one wakes up, and makes room for another connection.
      unread.offer(new CopyMessage.Sorry(CopyMessage.Why.FAILED));
    }

    @Override
    public void run() {
      try {
        CopyMessage next = unread.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        while (next != null && !ended) {
          answer(next);
          next = poll();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (SlotImage.ClosedException | TableGoneException | StoreException e) {
        LOG.warn("A full sync to node {} was aborted: {}", node, e.getMessage());
        CopyMessage.send(connection, new CopyMessage.Sorry(CopyMessage.Why.FAILED));
      } catch (RuntimeException e) {
        LOG.error("Closing the full sync stream to node {} after an internal error", node, e);
      } finally {
        closeSource();
        sessions.remove(this);
        connection.close();
        letLogGo();
      }
    }

    /** Who has its last copy hangs up, and asks for the log only then. */
    private void letLogGo() {
      if (newestFrom != Long.MAX_VALUE) {
        CompletableFuture.delayedExecutor(LINGER_SECONDS, TimeUnit.SECONDS, Runnable::run)
            .execute(() -> store.log().hold(this, Long.MAX_VALUE));
      }
    }

    private @Nullable CopyMessage poll() throws InterruptedException {
      for (int second = 0; second < PATIENCE_SECONDS && !ended; second++) {
        CopyMessage next = unread.poll(1, TimeUnit.SECONDS);
        if (next != null) {
          return next;
        }
      }
      return null;
    }

    private void answer(CopyMessage asked) {
      switch (asked) {
        case CopyMessage.Want(Slot slot, long epoch) -> begin(slot, epoch);
        case CopyMessage.Next _ -> give();
        case CopyMessage.Begin _,CopyMessage.Piece _,CopyMessage.Given _,CopyMessage.Sorry _ ->
          throw new IllegalArgumentException(
              "a follower sent a full sync message that only a leader may send");
      }
    }

    private void begin(Slot slot, long epoch) {
      closeSource();
      if (!leading.apply(node).leads(slot, epoch)) {
        CopyMessage.send(connection, new CopyMessage.Sorry(CopyMessage.Why.NOT_LED));
        return;
      }
      // What is written from now on is wanted next; and what was copied before this may not follow the log yet.
      long end = store.log().endPosition();
      store.log().hold(this, Math.min(newestFrom, end));
      newestFrom = end;
      CopySource opened = new CopySource(store.images().take(slot.table(), slot.slot()), CHUNK_BYTES);
      source = opened;
      pacer = store.admission().pacer(WorkKind.COPY);
      pace = new TargetPace(nanoTime);
      CopyMessage.send(connection, new CopyMessage.Begin(opened.summary()));
    }

    private void give() {
      CopySource open = source;
      if (open == null || pacer == null) {
        throw new IllegalArgumentException("no full sync is in progress");
      }
      pace.asked();
      if (pace.isTooSlow()) {
        LOG.warn("Node {} is receiving a full sync too slowly and must restart it", node);
        CopyMessage.send(connection, new CopyMessage.Sorry(CopyMessage.Why.FAILED));
        closeSource();
        return;
      }
      Chunk chunk = readAhead == null ? open.next(null) : readAhead;
      bytes.add(chunk.bytes().length);
      pacer.endSlice(chunk.bytes().length);
      pace.given();
      CopyMessage.send(connection, new CopyMessage.Piece(chunk));
      if (chunk.last()) {
        CopyMessage.send(connection, new CopyMessage.Given(open.given()));
        closeSource();
      } else {
        readAhead = open.next(open.furthest());
      }
    }

    private void closeSource() {
      CopySource open = source;
      source = null;
      readAhead = null;
      if (open != null) {
        open.close();
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    sessions.forEach(session -> {
      session.ended = true;
      session.connection.close();
    });
  }
}
