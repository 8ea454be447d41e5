package io.pika.node.server.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.pika.core.memory.Charge;
import io.pika.core.memory.Holder;
import io.pika.core.memory.TenantMemory;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.PieceSource;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.ReplySize;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Large replies for the clients of gateways. Each stays on this node, charged to its tenant, and leaves in pieces as its client reads. It
 * therefore neither fills the gateway nor occupies the link that other clients share. Thread-safe.
 */
public final class HeldReplies {
  /** Both the size from which a reply is held, and that of a piece. */
  static final int PIECE_BYTES = 256 << 10;
  /** Up to this size the reply of a write survives a failover, which it could not once a piece had reached the client. */
  private static final int MAX_REPLAYED_BYTES = 1 << 20;
  /** Its buffers are left to the garbage collector. */
  private static final ByteBufAllocator GROWING = new UnpooledByteBufAllocator(false, true);
  private static final byte[] LINE_END = {'\r', '\n'};

  private final TenantMemory memory;
  private final IntUnaryOperator accountOf;
  private final LongSupplier nanoTime;
  private final Set<Held> open = ConcurrentHashMap.newKeySet();
  /** By table. */
  private final Map<Integer, Charge> delayed = new HashMap<>();

  /** The operator gives the account of a table. */
  public HeldReplies(TenantMemory memory, IntUnaryOperator accountOf, LongSupplier nanoTime) {
    this.memory = memory;
    this.accountOf = accountOf;
    this.nanoTime = nanoTime;
  }

  /** Whether the table's commands may run. If not, the task runs once, on any thread, when they may. */
  boolean hasRoom(int table, Runnable whenRoom) {
    return memory.isPlentiful() || memory.hasRoom(accountOf.applyAsInt(table), whenRoom);
  }

  boolean isPlentiful() { return memory.isPlentiful(); }

  /** Counts a reply while it waits for the commit: its size at the start, and the negated size at the end. */
  void delayed(int table, long change) {
    if (Math.abs(change) >= PIECE_BYTES) {
      synchronized (delayed) {
        Charge charge = delayed.computeIfAbsent(table,
            _ -> memory.open(accountOf.applyAsInt(table), Holder.NOT_EVICTABLE));
        charge.set(charge.bytes() + change);
        if (charge.bytes() == 0) {
          delayed.remove(table);
          charge.close();
        }
      }
    }
  }

  /** Takes over a reply that goes to a client unchanged, and returns it either as it is or in pieces. */
  Reply holdIfLarge(PeerRequest request, Command command, Reply reply) {
    long size = ReplySize.of(reply);
    if (size < PIECE_BYTES || size > Integer.MAX_VALUE / 2 || reply instanceof Reply.Err
        || (size <= MAX_REPLAYED_BYTES && command.spec().mayWrite())) {
      return reply;
    }
    Held held = new Held(request.table(), request.client(), encode(reply, request.protocol(), (int) size));
    open.add(held);
    held.charge(size);
    return new Reply.InPieces(held);
  }

  /** On the heap, so that a reply can be dropped while a piece of it is being sent. A string is not copied. */
  private static ByteBuf encode(Reply reply, int protocol, int size) {
    if (reply instanceof Reply.Bulk(byte[] bytes)) {
      byte[] head = ("$" + bytes.length + "\r\n").getBytes(StandardCharsets.US_ASCII);
      return Unpooled.wrappedBuffer(head, bytes, LINE_END);
    }
    ByteBuf out = GROWING.heapBuffer(size);
    ReplyEncoder.write(reply, protocol, out);
    return out;
  }

  public boolean hasAny(int table) {
    return open.stream().anyMatch(held -> held.table == table);
  }

  /** Frees the replies whose gateways have lost track of them. */
  public void closeUnread(Duration timeout) {
    open.stream().filter(held -> held.idleMs() > timeout.toMillis() && held.stalledMs() > timeout.toMillis())
        .forEach(Held::close);
  }

  private final class Held implements PieceSource, Holder {
    private final int table;
    private final int client;
    private final int size;
    private volatile @Nullable Charge charge;
    private @Nullable ByteBuf rest;
    private volatile long readNanos = nanoTime.getAsLong();

    Held(int table, int client, ByteBuf bytes) {
      this.table = table;
      this.client = client;
      this.size = bytes.readableBytes();
      this.rest = bytes;
    }

    void charge(long bytes) {
      Charge opened = memory.open(accountOf.applyAsInt(table), this);
      charge = opened;
      opened.set(bytes);
    }

    @Override
    public void next(int protocol, Receiver receiver) {
      long now = nanoTime.getAsLong();
      readNanos = now;
      Piece piece = take();
      if (piece instanceof Piece.Last) {
        close();
        // The client's next reply has waited behind this one.
        open.stream().filter(this::hasSameClient).forEach(next -> next.readNanos = now);
      }
      receiver.take(piece);
    }

    private synchronized Piece take() {
      if (rest == null) {
        return new Piece.Broken("its client did not read it, and its tenant's memory was needed");
      }
      ByteBuf piece = rest.readRetainedSlice(Math.min(PIECE_BYTES, rest.readableBytes()));
      return rest.isReadable() ? new Piece.Next(piece) : new Piece.Last(piece);
    }

    @Override
    public void close() {
      synchronized (this) {
        rest = null;
      }
      open.remove(this);
      Charge current = charge;
      if (current != null) {
        current.close();
      }
    }

    private boolean hasSameClient(Held other) {
      return other.table == table && other.client == client;
    }

    private long idleMs() {
      return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - readNanos);
    }

    @Override
    public long evictableBytes() {
      return size;
    }

    /** A reply is not stalled while its client reads an earlier one. */
    @Override
    public long stalledMs() {
      return open.stream().filter(this::hasSameClient).mapToLong(Held::idleMs).min().orElse(0);
    }

    @Override
    public void evict() {
      close();
    }
  }
}
