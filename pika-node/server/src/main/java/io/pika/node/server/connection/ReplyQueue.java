package io.pika.node.server.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOutboundBuffer;
import io.pika.node.notification.pubsub.Message;
import io.pika.node.quota.ConnectionMeter;
import io.pika.node.server.session.Session;
import io.pika.node.server.session.TransactionWindow;
import io.pika.proxy.protocol.PieceSource;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.ReplySize;
import io.pika.proxy.routing.RouteErrors;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The replies of one connection, in the order of its requests, whatever order they come in and on whatever thread. All
 * but {@link #replied} runs on the connection's event loop. What is ready leaves in one flush.
 */
final class ReplyQueue implements PendingReply.Heard, LongReplyFetch.Owner {
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int FIRST_PIECE_BYTES = 256 << 10;
  private static final int FIRST_BYTES = 512;
  private static final int MOST_ROOM_PER_BYTE = 4;
  private static final int MOST_AT_ONCE = 32;
  /** How long a refused client has to finish sending and read its error. */
  private static final int LINGER_SECONDS = 3;
  /** Bytes of replies that wait for an earlier one at which no more are made. */
  private static final long MAX_HELD_BYTES = 8L << 20;

  /** Told on the event loop. */
  interface Owner {
    /** A reply is about to leave; the request is released after it. */
    void leaving(PendingReply pending, Reply reply);

    /** Routes a request again whose table was restored or swapped. Any thread. */
    default void routeAgain(PendingReply pending) {
      pending.complete(RouteErrors.DROPPED);
    }

    /** Those that were ready have left, for now. */
    void left();

    /** Replies have left outside of the owner's own turn: there may be room for more requests. */
    void drained();

    /** The client has taken some of a long reply. */
    void progressed();

    /** A reply that was begun cannot be completed. */
    void broken(String why);
  }

  private final Channel channel;
  private final Owner owner;
  private final Session session;
  private final ConnectionMeter meter;
  private final ArrayDeque<PendingReply> pending = new ArrayDeque<>();
  private final AtomicBoolean drainDue = new AtomicBoolean();
  /** Adds invalidations between the replies; null while CLIENT TRACKING is off. Read by any thread. */
  volatile @Nullable TrackedConnection tracking;
  /** Bytes of replies that came on the loop, less those of all that have left. */
  private long ownBytes;
  /** Bytes of replies that came on other threads, with those that have left. */
  private final AtomicLong othersBytes = new AtomicLong();
  private volatile long longestBytes;
  /** So many of the first replies are there for sure, and wait for the turn's end. */
  private int settled;
  private long added;
  private boolean inTurn;
  private boolean closeAfterLast;
  private boolean closed;
  /** Replies have been written that the channel keeps until it is flushed. */
  private boolean isFlushDue;
  private @Nullable ByteBuf out;
  /** The number of a request that later ones must not overtake; 0 if there has been none. */
  private long barrier;
  /** The exceptions to the barrier. */
  final TransactionWindow window = new TransactionWindow();
  /** The first of the replies, on its way in pieces; null: it is not. */
  private @Nullable LongReplyFetch fetch;
  /** What is left of a long message whose beginning has been written; null: there is none. Nothing else is written meanwhile. */
  private @Nullable ByteBuf messageRest;

  ReplyQueue(Channel channel, Session session, ConnectionMeter meter, Owner owner) {
    this.meter = meter;
    this.channel = channel;
    this.session = session;
    this.owner = owner;
  }

  void add(PendingReply place) {
    pending.add(place);
    added++;
  }

  /** Requests are counted from 1. */
  long newestRequest() {
    return added;
  }

  boolean hasRoom() {
    return heldBytes() < MAX_HELD_BYTES && channel.isWritable() && messageRest == null;
  }

  /** Replies that are held do not stand in the way of the one that they wait for. @param request see {@link #newestRequest} */
  boolean hasRoomFor(long request) {
    return hasRoom() || request <= added - pending.size() + 1 && channel.isWritable();
  }

  /** Whether all replies before this one have left. */
  boolean isNext(PendingReply place) {
    return pending.peek() == place;
  }

  int size() {
    return pending.size();
  }

  boolean isEmpty() { return pending.isEmpty(); }

  /** Whether every request has its reply, even if that has not left yet. */
  boolean isAllAnswered() {
    return pending.stream().allMatch(place -> place.reply() != null);
  }

  /** Makes an unanswered request the barrier if it is the newest and the only one. Returns whether it is the barrier. */
  boolean tryBarrier(PendingReply place) {
    if (pending.peekLast() == place
        && pending.stream().allMatch(other -> other == place || other.reply() != null)) {
      setBarrier();
      window.close();
    }
    return isBehindBarrier();
  }

  /** Holds back all requests after the newest one until its reply has left. */
  void setBarrier() {
    barrier = added;
  }

  /** One at a time: the other table may have other slots, and an earlier request may still be waiting for its outcome. */
  @Override
  public boolean switched(PendingReply place) {
    place.awaitsRerun = true;
    drainSoon();
    return true;
  }

  boolean isBehindBarrier() { return added - pending.size() < barrier; }

  /** Whether a reply may still have to come. */
  boolean isUnsettled() { return pending.size() > settled; }

  /**
   * Whether the last reply, of a command that ran when all others had been answered, has come too, and the next one may follow at once: after some
   * of them it is other clients' turn.
   */
  boolean isSettledBy(PendingReply last) {
    settled = last.reply() == null ? settled : pending.size();
    return last.reply() != null && settled < MOST_AT_ONCE;
  }

  /** Bytes of replies that are there but must wait for an earlier one. */
  long heldBytes() {
    return ownBytes + othersBytes.get();
  }

  /** The same in memory: a reply in pieces has at most its first piece. Any thread, which may see an older figure. */
  long waitingBytes() {
    long held = heldBytes();
    // To the nearest: a reply may leave a moment before it is counted.
    long inPieces = Math.round((double) held / ReplySize.IN_PIECES);
    return Math.max(0, held - inPieces * (ReplySize.IN_PIECES - FIRST_PIECE_BYTES));
  }

  /** Bytes that the socket has not taken. Any thread. */
  long unsentBytes() {
    ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
    return buffer == null ? 0 : buffer.totalPendingWriteBytes();
  }

  /** Of all replies so far, if it was a long one. Any thread. */
  long longestBytes() {
    return longestBytes;
  }

  /** Replies that come from now on until {@link #endTurn} wait for it. */
  void beginTurn() {
    inTurn = !closed;
  }

  /** Sends all that is ready. */
  void endTurn() {
    inTurn = false;
    drain();
  }

  /** Takes over replies that need no place in the order, for none is expected. Within a turn, with whose end they leave. */
  void writeAtOnce(ByteBuf encoded) {
    if (closed) {
      encoded.release();
    } else {
      isFlushDue = true;
      writeEncoded(encoded);
    }
  }

  /** Nothing is added any more; the connection closes when the last reply has left. */
  void closeAfterLast() {
    closeAfterLast = true;
  }

  /** A reply has come. Any thread. */
  @Override
  public void replied(Reply reply) {
    boolean onLoop = channel.eventLoop().inEventLoop();
    long size = ReplySize.of(reply);
    if (onLoop) {
      ownBytes += size;
    } else {
      othersBytes.addAndGet(size);
    }
    if (size >= CHUNK_BYTES && size < ReplySize.IN_PIECES) {
      longestBytes = Math.max(longestBytes, size);
    }
    if (!onLoop || !inTurn) {
      drainSoon();
    }
  }

  /** There may be something to send. Any thread. */
  void drainSoon() {
    if (!drainDue.compareAndSet(false, true)) {
      return;
    }
    try {
      channel.eventLoop().execute(this::drainLater);
    } catch (RejectedExecutionException stopping) {
      drainDue.set(false);
    }
  }

  /**
   * Messages go out behind the replies that are ready, before those that are still to come, and no faster than the
   * client takes them. Returns whether it has stopped because it has written about maxBytes.
   */
  boolean write(MessageQueue messages, long maxBytes) {
    drain();
    long written = 0;
    while (!closed && fetch == null && channel.isWritable() && written < maxBytes) {
      if (messageRest != null) {
        written += writeSliceOf(messageRest);
        continue;
      }
      Message message = messages.next(session);
      if (message == null) {
        break;
      }
      written += write(message, CHUNK_BYTES);
    }
    if (written > 0) {
      isFlushDue = true;
      drain();
    }
    return written >= maxBytes;
  }

  boolean isWithinMessage() { return messageRest != null; }

  /** The socket copies what it is given, so a long message goes in slices: its subscribers share it until they take it. */
  private int writeSliceOf(ByteBuf rest) {
    int bytes = Math.min(CHUNK_BYTES, rest.readableBytes());
    channel.write(rest.readRetainedSlice(bytes), channel.voidPromise());
    if (!rest.isReadable()) {
      messageRest = null;
      isFlushDue = true;
      drain();
    }
    return bytes;
  }

  /** Returns how many bytes it has written. Of a message of slicedBytes or more, that is only the first. */
  private int write(Message message, int slicedBytes) {
    byte[] encoded = message.resp2().array();
    meter.pushed(encoded.length);
    out = out == null ? channel.alloc().directBuffer(FIRST_BYTES) : out;
    out.writeByte(session.protocol() == 3 && message.kind() != null ? Message.RESP3_TYPE : encoded[0]);
    if (encoded.length >= slicedBytes) {
      writeOut();
      messageRest = Unpooled.wrappedBuffer(encoded, 1, encoded.length - 1);
      return 1;
    }
    out.writeBytes(encoded, 1, encoded.length - 1);
    if (out.readableBytes() >= CHUNK_BYTES) {
      writeOut();
    }
    return encoded.length;
  }

  private void drainLater() {
    drainDue.set(false);
    if (!inTurn) {
      drain();
      owner.drained();
    }
  }

  private void drain() {
    try {
      drainReady();
    } catch (RuntimeException | Error e) {
      // Such as no memory for a reply. The client cannot be answered past it.
      closed = true;
      if (out != null) {
        out.release();
        out = null;
      }
      channel.pipeline().fireExceptionCaught(e);
    }
  }

  private void drainReady() {
    TrackedConnection tracked = tracking;
    boolean written = isFlushDue;
    isFlushDue = false;
    settled = 0;
    for (PendingReply first = pending.peek(); first != null; first = pending.peek()) {
      Reply reply = first.reply();
      if (reply == null && first.awaitsRerun) {
        first.awaitsRerun = false;
        owner.routeAgain(first);
      }
      if (reply == null || (messageRest != null && !closed) || !hasBeenFetched(first, reply)) {
        break;
      }
      pending.remove();
      if (tracked != null) {
        tracked.answered(added - pending.size(), reply);
      }
      long size = ReplySize.of(reply);
      ownBytes -= size;
      try {
        if (fetch == null) {
          owner.leaving(first, reply);
        }
        written |= deliver(first, reply, size);
      } finally {
        fetch = null;
        first.request().release();
      }
    }
    if (closed) {
      dropBehindFirst();
    } else if (tracked != null && fetch == null && messageRest == null && channel.isWritable()) {
      for (Message push : tracked.pushesAfter(added - pending.size())) {
        write(push, Integer.MAX_VALUE);
        written = true;
      }
    }
    owner.left();
    meter.flush();
    writeOut();
    if (closeAfterLast && pending.isEmpty() && messageRest == null && !closed) {
      closed = true;
      channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    } else if (written) {
      channel.flush();
    }
  }

  /** Writes or drops a reply, and bills its command. Returns whether there is something to flush. */
  private boolean deliver(PendingReply place, Reply reply, long size) {
    boolean billed = place.isBilled(reply);
    boolean dropped = closed || place.isSilent();
    long sentBytes = fetch != null && reply instanceof Reply.InPieces ? fetch.writtenBytes() : 0;
    if (dropped) {
      reply.release();
    } else if (fetch == null) {
      sentBytes = write(reply, size);
    }
    if (billed) {
      place.bill(meter, dropped && size < ReplySize.IN_PIECES ? size : sentBytes);
      meter.sent(sentBytes);
    } else {
      place.waive(meter);
    }
    return !dropped && fetch == null;
  }

  /** Begins to fetch a long reply, which leaves when all of it has been written. True for others. */
  private boolean hasBeenFetched(PendingReply first, Reply reply) {
    if (closed || first.isSilent() || !(reply instanceof Reply.InPieces(PieceSource source))) {
      return true;
    }
    if (fetch == null) {
      owner.leaving(first, reply);
      fetch = new LongReplyFetch(source, session.protocol(), channel, this);
      fetch.goOn();
    }
    return fetch.isEnded();
  }

  /** The client has made room. */
  void writable() {
    if (tracking != null) {
      drainSoon();
    }
    if (fetch != null) {
      fetch.goOn();
    }
  }

  /** Whether the client has to take something of a long reply before that goes on. */
  boolean isFetchHeldUp() {
    return fetch != null && fetch.isHeldUp();
  }

  @Override
  public void progressed() {
    owner.progressed();
  }

  @Override
  public void fetched() {
    if (!inTurn) {
      drain();
      owner.drained();
    }
  }

  @Override
  public void broken(String why) {
    owner.broken(why);
  }

  /** Nobody counts them any more, and the first one may be long in coming: a client that is cut for its memory must give that up at once. */
  private void dropBehindFirst() {
    PendingReply first = pending.peek();
    pending.removeIf(place -> {
      Reply reply = place.reply();
      if (place == first || reply == null) {
        return false;
      }
      ownBytes -= ReplySize.of(reply);
      try {
        owner.leaving(place, reply);
      } finally {
        deliver(place, reply, ReplySize.of(reply));
        place.request().release();
      }
      return true;
    });
  }

  /** Small replies share a buffer; a big one gets its own, and one that came encoded goes out as it is. Returns its encoded length. */
  private int write(Reply reply, long size) {
    int length;
    if (reply instanceof Reply.Raw(ByteBuf bytes) && (size >= CHUNK_BYTES || isAllThereIs(bytes))) {
      writeOut();
      length = bytes.readableBytes();
      writeEncoded(bytes);
    } else if (size < CHUNK_BYTES) {
      if (out == null) {
        // As it looks, for all that is there.
        out = bufferFor(reply, Math.clamp(heldBytes() + size, FIRST_BYTES, 2 * CHUNK_BYTES));
      }
      length = encode(reply, out);
      if (out.readableBytes() >= CHUNK_BYTES) {
        writeOut();
      }
    } else {
      writeOut();
      out = bufferFor(reply, Math.min(size + FIRST_BYTES, Integer.MAX_VALUE - 8));
      length = encode(reply, out);
      writeOut();
    }
    return length;
  }

  private int encode(Reply reply, ByteBuf buffer) {
    int start = buffer.writerIndex();
    ReplyEncoder.write(reply, session.protocol(), buffer);
    return buffer.writerIndex() - start;
  }

  ConnectionMeter meter() {
    return meter;
  }

  private ByteBuf bufferFor(Reply reply, long bytes) {
    try {
      return channel.alloc().directBuffer((int) bytes);
    } catch (OutOfMemoryError full) {
      reply.release();
      throw full;
    }
  }

  /** Limits of output count bytes, not the room around them: a streak's buffer was made for replies as long as the last ones. */
  private void writeEncoded(ByteBuf encoded) {
    ByteBuf fitting = encoded;
    if (encoded.capacity() > MOST_ROOM_PER_BYTE * Math.max(FIRST_BYTES, (long) encoded.readableBytes())) {
      try {
        fitting = encoded.copy();
      } finally {
        encoded.release();
      }
    }
    channel.write(fitting, channel.voidPromise());
  }

  /** A slice would keep all that a peer has sent with it for as long as this client takes. */
  private boolean isAllThereIs(ByteBuf encoded) {
    return out == null && pending.isEmpty() && encoded.unwrap() == null;
  }

  private void writeOut() {
    ByteBuf full = out;
    out = null;
    if (full != null) {
      channel.write(full, channel.voidPromise());
    }
  }

  /** Sends an error past all replies that are expected, and closes the connection. */
  void writeAndClose(String error) {
    if (fetch != null || messageRest != null) {
      // The client would take the error for an item of the long reply.
      ClientTls.closeNow(channel);
      return;
    }
    closed = true;
    channel.writeAndFlush(Unpooled.copiedBuffer("-" + error + "\r\n", StandardCharsets.UTF_8))
        .addListener(ChannelFutureListener.CLOSE);
    if (!channel.isWritable() && channel.isOpen()) {
      channel.eventLoop().schedule(() -> ClientTls.closeNow(channel), LINGER_SECONDS, TimeUnit.SECONDS);
    }
  }

  /** The connection is gone: replies that are there are let go; those that come later are too, when they come. */
  void close() {
    closed = true;
    // The turn in which it closed may never end, and later replies would keep their buffers.
    inTurn = false;
    messageRest = null;
    if (fetch != null) {
      fetch.giveUp();
    }
    drain();
  }
}
