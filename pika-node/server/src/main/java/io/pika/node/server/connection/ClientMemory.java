package io.pika.node.server.connection;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.pika.core.memory.Charge;
import io.pika.core.memory.Holder;
import io.pika.core.memory.TenantMemory;
import io.pika.core.model.Tenant;
import io.pika.node.fairness.CommandWindow;
import io.pika.node.gateway.region.Translator;
import io.pika.node.server.session.Session;
import io.pika.node.server.socket.ClientFailures;
import io.pika.node.server.socket.ClientInput;
import io.pika.node.server.socket.ReadBuffers;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Charges one connection's requests and replies to its tenant, and decides whether it may read and dispatch more. A large request is
 * reserved before it is read. While the tenant has no room, the connection runs one command at a time, and only after the client has
 * taken the previous reply. On the connection's event loop, except for the methods of {@link Holder}.
 */
public final class ClientMemory implements Holder {
  /** For the reply and the bookkeeping of each command in flight. */
  private static final int COMMAND_BYTES = 2 << 10;
  /** Input up to this size is read without a reservation. */
  public static final int UNRESERVED_BYTES = 16 << 10;
  /** A connection that waits for memory while it holds this much may be part of a deadlock between tenants. */
  public static final int BLOCKING_BYTES = 512 << 10;
  /** Nobody reads ahead once this part of the budget is used. */
  private static final int READ_AHEAD_DIVISOR = 8;
  /** What a client may send ahead while it waits, or before it has logged in. */
  static final int MAX_AHEAD_BYTES = 1 << 20;
  private static final long RETRY_MS = 20;
  /** How long a large request may wait for its reservation. */
  static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** What a connection would read from its socket, if its tenant's memory allows it. */
  enum Reading {
    NOTHING,
    /** The next requests, or the rest of an unfinished one. */
    REQUESTS,
    /** A little, while a command waits: only reading tells that the client has left. */
    AHEAD,
    /** All that comes, because the client sends a long pipeline before it reads any reply. */
    BACKLOG,
    /** All that comes, because closing with unread input could lose the last reply. */
    TO_DISCARD
  }

  private final TenantMemory memory;
  private final CommandWindow window;
  private final CommandWindow.Pipeline pipeline;
  private final ClientConnection connection;
  private final ClientInput input;
  private final Channel channel;
  private final Runnable retry = this::retryReading;
  /** A client that sends before it reads may never take its replies unless its requests are read. */
  private final Runnable whenRoom = this::resumeSoon;
  /** Null while the connection holds too little to be counted. */
  private @Nullable Charge charge;
  private boolean closed;
  private boolean isTranslated;
  private boolean isWaiting;
  private boolean awaitsRest;
  private boolean awaitsFlush;
  private long tlsBytes;
  private volatile long requestBytes;
  /** Of the requests, what has not been dispatched. */
  private volatile long keptBytes;
  private long progress;
  private long progressNanos;
  private volatile long stalledMs;

  ClientMemory(TenantMemory memory, CommandWindow window, ClientConnection connection, ClientInput input) {
    this.memory = memory;
    this.window = window;
    this.pipeline = window.new Pipeline();
    this.connection = connection;
    this.input = input;
    this.channel = connection.channel();
  }

  /** The same as {@code WorkerShares.shareOf}: each table of the default tenant has its own account. */
  public static int accountOf(Session session) {
    return session.tenant() == Tenant.DEFAULT_ID ? Math.max(0, session.table()) : -session.tenant();
  }

  /** Counts what the connection holds now. A hot path. */
  public void update() {
    if (closed) {
      return;
    }
    Session session = connection.session();
    ReplyQueue replies = connection.replies();
    long kept = input.allocatedBytes() + tlsBytes + session.channels().bytes() + session.transactionBytes();
    long requests = kept + connection.pendingBytes;
    if (requests != requestBytes) {
      keptBytes = kept;
      requestBytes = requests;
    }
    long unsent = replies.unsentBytes();
    int commands = replies.size() + connection.streaks().commandsAway();
    // The commands of a client that does not read soon wait in no shared queue, and it sends no more.
    boolean isQueued = commands > CommandWindow.UNCOUNTED_COMMANDS && channel.isWritable()
        && connection.streaks().isServerless();
    pipeline.set(accountOf(session), isQueued ? commands : 0);
    long bytes = requests + unsent + replies.waitingBytes() + (long) COMMAND_BYTES * commands;
    if (bytes > ReadBuffers.TINY_BYTES) {
      charge().set(bytes);
    } else if (charge != null) {
      charge.set(0);
    }
    if (unsent > ReadBuffers.MAX_BYTES) {
      resumeAfterFlush();
    }
  }

  /** For callers in the middle of a write, which an eviction must not interrupt. */
  void updateSoon() {
    later(this::update);
  }

  private Charge charge() {
    int account = accountOf(connection.session());
    if (charge == null || (charge.tenant() != account && !charge.isClosed())) {
      if (charge != null) {
        charge.close();
      }
      charge = memory.open(account, this);
    }
    return charge;
  }

  /** Counts the buffer of a TLS record that has not arrived whole. */
  void holdsTls(long bytes) {
    if (bytes != tlsBytes) {
      tlsBytes = bytes;
      update();
    }
  }

  /** A hot path. */
  boolean hasRoom() {
    return closed || memory.isPlentiful() || charge().hasRoom();
  }

  /** Whether the connection may have more than one command in flight. A hot path. */
  boolean mayPipeline() {
    return hasRoom() && window.hasRoom(accountOf(connection.session()));
  }

  /** Whether more may be written to the client. If not, the connection is resumed when it may. */
  boolean maySend() {
    if (hasRoom() || connection.replies().unsentBytes() == 0 || memory.hasRoom(charge().tenant(), whenRoom)) {
      return true;
    }
    resumeAfterFlush();
    return false;
  }

  /** If not, an earlier reply, the client or a timer resumes the connection. */
  boolean mayDispatch() {
    if (hasRoom()) {
      return connection.replies().isEmpty() || window.hasRoom(accountOf(connection.session()));
    }
    if (memory.isExhausted()) {
      connection.pause.forMs(RETRY_MS);
      return false;
    }
    return connection.replies().isEmpty() && maySend();
  }

  private void resumeAfterFlush() {
    if (!awaitsFlush) {
      awaitsFlush = true;
      later(() -> channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> later(() -> {
        awaitsFlush = false;
        connection.drained();
      })));
    }
  }

  /** From now on a {@link Translator} or a relay controls the reading, and bounds what it reads. */
  public void leaveReadingToTranslator() {
    isTranslated = true;
    awaitsRest = false;
  }

  /** Starts or stops reading the socket. A hot path. */
  void read(Reading wanted) {
    if (isTranslated) {
      return;
    }
    if (wanted != Reading.REQUESTS && wanted != Reading.BACKLOG) {
      awaitsRest = false;
      stopWaiting();
    }
    boolean reads = switch (wanted) {
      case NOTHING -> false;
      case REQUESTS -> mayReadRest();
      case AHEAD -> input.size() < MAX_AHEAD_BYTES && mayReadAhead();
      case BACKLOG -> !closed && reserve(charge().bytes() + 2 * ReadBuffers.MAX_BYTES);
      case TO_DISCARD -> true;
    };
    if (channel.config().isAutoRead() != reads) {
      channel.config().setAutoRead(reads);
    }
  }

  boolean mayReadAhead() {
    return input.size() <= UNRESERVED_BYTES || memory.usedBytes() <= memory.limitBytes() / READ_AHEAD_DIVISOR;
  }

  /** Makes room for the rest of an unfinished request. */
  private boolean mayReadRest() {
    awaitsRest = input.size() > UNRESERVED_BYTES;
    long needed = awaitsRest && !closed ? input.neededCapacity() : 0;
    if (needed == 0) {
      stopWaiting();
      return true;
    }
    // A request of many arguments announces little at a time, and is copied less often if its buffer doubles.
    long capacity = Math.max(needed,
        Math.min(2 * input.size(), Math.max(memory.maxReservationBytes() / 2, needed + needed / 8)));
    long others = charge().bytes() - input.allocatedBytes();
    boolean granted = reserve(others + capacity);
    try {
      if (granted) {
        input.resize(channel.alloc(), Math.toIntExact(capacity));
      } else if (input.size() < BLOCKING_BYTES && input.allocatedBytes() > 2 * input.size()) {
        // Hundreds may wait, and their spare capacity would take the memory that they wait for.
        input.resize(channel.alloc(), (int) input.size());
        update();
      }
      return granted;
    } catch (OutOfMemoryError full) {
      connection.refuse(ClientFailures.NO_MEMORY);
      return false;
    }
  }

  private boolean reserve(long bytes) {
    isWaiting = !charge().tryReserve(bytes, retry);
    if (isWaiting && bytes > memory.maxReservationBytes()) {
      stopWaiting();
      connection.refuse(ClientFailures.NO_MEMORY);
      return false;
    }
    return !isWaiting;
  }

  private void stopWaiting() {
    if (isWaiting && charge != null) {
      isWaiting = false;
      charge.stopWaiting();
    }
  }

  private void resumeSoon() {
    later(connection::drained);
  }

  private void retryReading() {
    later(() -> EventLoopBatcher.guarded(connection, ClientConnection::updateAutoRead));
  }

  /** Any thread. */
  void later(Runnable work) {
    try {
      channel.eventLoop().execute(work);
    } catch (RejectedExecutionException stopping) {
      connection.cut();
    }
  }

  /** Whether {@link #tick} has anything to do. Any thread, which may see an older state. */
  boolean isCharged() {
    Charge current = charge;
    return current != null && current.bytes() > 0;
  }

  /** Called about once a second while the connection holds anything. */
  void tick(long nowNanos) {
    update();
    ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
    long seen = connection.lastActiveNanos() + connection.replies().unsentBytes()
        - (unsent == null ? 0 : unsent.currentProgress());
    boolean isClientsTurn = connection.replies().unsentBytes() > 0
        || (isWaiting ? keptBytes >= BLOCKING_BYTES : awaitsRest);
    if (seen != progress || !isClientsTurn) {
      progress = seen;
      progressNanos = nowNanos;
    }
    stalledMs = TimeUnit.NANOSECONDS.toMillis(nowNanos - progressNanos);
    if (isWaiting && awaitsRest && nowNanos - connection.lastActiveNanos() > MAX_WAIT_NANOS) {
      stopWaiting();
      connection.refuse(ClientFailures.NO_MEMORY);
    }
  }

  /** Bytes of requests that were read and not answered. Any thread. */
  long requestBytes() {
    return requestBytes;
  }

  @Override
  public long evictableBytes() {
    return keptBytes + connection.replies().unsentBytes() + connection.replies().waitingBytes();
  }

  @Override
  public long largestItemBytes() {
    return Math.max(keptBytes, connection.replies().longestBytes());
  }

  @Override
  public long stalledMs() {
    return stalledMs;
  }

  @Override
  public void evict() {
    if (connection.replies().unsentBytes() + connection.replies().waitingBytes() > keptBytes) {
      connection.outputWatch().evict();
    } else {
      later(() -> connection.refuse(ClientFailures.NO_MEMORY));
    }
  }

  void close() {
    closed = true;
    requestBytes = 0;
    pipeline.set(0, 0);
    if (charge != null) {
      charge.close();
    }
  }
}
