package io.pika.node.server.connection;

import io.pika.core.memory.Charge;
import io.pika.core.memory.Holder;
import io.pika.core.memory.SharedCharge;
import io.pika.core.memory.TenantMemory;
import io.pika.node.notification.pubsub.ChannelKind;
import io.pika.node.notification.pubsub.Message;
import io.pika.node.server.session.Session;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Messages on their way to one subscriber, until its socket takes them. Any thread adds, the connection's event loop takes. Its tenant
 * is charged once for a message that waits for lagging subscribers, and for each of their entries.
 */
final class MessageQueue implements Holder {
  /** Up to here a subscriber does not lag. */
  private static final int UNCHARGED_BYTES = 16 << 10;
  private static final int ENTRY_BYTES = 48;
  private static final int ENTRIES_PER_UPDATE = 256;

  private record Entry(Message message, boolean isCharged) {}

  private final TenantMemory memory;
  private final ClientConnection connection;
  private final ConcurrentLinkedQueue<Entry> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicInteger entries = new AtomicInteger();
  private final AtomicBoolean writeDue = new AtomicBoolean();
  /** Opened when the subscriber first lags, which makes it a candidate for eviction. */
  private volatile @Nullable Charge charge;
  /** That of the message that was taken last, which may be written in slices. On the event loop. */
  private @Nullable SharedCharge taken;
  private volatile boolean closed;

  MessageQueue(TenantMemory memory, ClientConnection connection) {
    this.memory = memory;
    this.connection = connection;
  }

  /** Whether somebody must see to it that it is written: the first message since {@link #writing}. */
  boolean add(Message message) {
    if (closed) {
      return false;
    }
    boolean lags = bytes.addAndGet(message.size()) > UNCHARGED_BYTES;
    if (lags) {
      message.charge().acquire(memory, ClientMemory.accountOf(connection.session()), message.size());
    }
    waiting.add(new Entry(message, lags));
    int count = entries.incrementAndGet();
    if (count % ENTRIES_PER_UPDATE == 0 || (lags && charge == null)) {
      chargeEntries(count);
    }
    if (closed) {
      // Closed meanwhile: whoever closed may not have seen it.
      close();
    }
    return writeDue.compareAndSet(false, true);
  }

  private void chargeEntries(int count) {
    Charge current;
    synchronized (this) {
      if (charge == null) {
        charge = memory.open(ClientMemory.accountOf(connection.session()), this);
      }
      current = charge;
    }
    current.set((long) ENTRY_BYTES * (count - count % ENTRIES_PER_UPDATE));
  }

  /** What is added from now on asks to be written again. */
  void writing() {
    writeDue.set(false);
  }

  /** The next message of what the session is subscribed to now: what it has left is dropped. */
  @Nullable
  Message next(Session session) {
    releaseTaken();
    for (Entry entry = poll(); entry != null; entry = poll()) {
      Message next = entry.message;
      taken = entry.isCharged ? next.charge() : null;
      if ((next.table() == session.table() || next.table() == session.scope() || session.sharesServer())
          && isWanted(next, session)) {
        return next;
      }
      releaseTaken();
    }
    return null;
  }

  /** The message that was taken last has been written, or never will be. On the event loop. */
  void releaseTaken() {
    if (taken != null) {
      taken.release();
      taken = null;
    }
  }

  private @Nullable Entry poll() {
    Entry entry = waiting.poll();
    if (entry != null) {
      bytes.addAndGet(-entry.message.size());
      int count = entries.decrementAndGet();
      if (count % ENTRIES_PER_UPDATE == 0 && charge != null) {
        chargeEntries(count);
      }
    }
    return entry;
  }

  private static boolean isWanted(Message message, Session session) {
    ChannelKind kind = message.kind();
    if (kind != null) {
      return session.channels().has(kind, message.name());
    }
    return message.resp2().array()[0] == Message.RESP3_TYPE ? session.protocol() == 3 : session.isMonitor();
  }

  boolean isEmpty() { return waiting.isEmpty(); }

  long bytes() {
    return bytes.get();
  }

  @Override
  public long evictableBytes() {
    return bytes() + (long) ENTRY_BYTES * entries.get();
  }

  @Override
  public long stalledMs() {
    return connection.memory().stalledMs();
  }

  @Override
  public void evict() {
    connection.outputWatch().evict();
  }

  /** Takes nothing any more. */
  void close() {
    closed = true;
    for (Entry entry = poll(); entry != null; entry = poll()) {
      if (entry.isCharged) {
        entry.message.charge().release();
      }
    }
    Charge current = charge;
    if (current != null) {
      current.close();
    }
  }
}
