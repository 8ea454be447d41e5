package io.pika.node.server.peer;

import io.netty.buffer.Unpooled;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.protocol.PieceSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The long replies that are made here for one other node, over one connection, and end with it. Any thread. */
final class PeerLongReplies {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLongReplies.class);

  private final AtomicLong lastNumber;
  private final Map<Long, PieceSource> open = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /** @param lastNumber shared by all connections: a number that was given on another one means nothing here */
  PeerLongReplies(AtomicLong lastNumber) {
    this.lastNumber = lastNumber;
  }

  /** Takes over a reply, and answers with its first piece. */
  void begin(PieceSource source, int protocol, PeerService.Answer answer) {
    send(register(source), source, protocol, answer);
  }

  /** Takes over a reply, and returns the number under which the peer asks for its pieces. */
  long register(PieceSource source) {
    long number = lastNumber.incrementAndGet();
    open.put(number, source);
    if (closed) {
      source.close();
    }
    return number;
  }

  /** Answers with the next piece of a reply. */
  void next(long number, int protocol, PeerService.Answer answer) {
    PieceSource source = open.get(number);
    if (source == null) {
      answer.refuse(PeerStatus.TROUBLE, 0);
    } else {
      send(number, source, protocol, answer);
    }
  }

  void discard(long number, PeerService.Answer answer) {
    PieceSource source = open.remove(number);
    if (source != null) {
      source.close();
    }
    answer.reply(Unpooled.EMPTY_BUFFER);
  }

  private void send(long number, PieceSource source, int protocol, PeerService.Answer answer) {
    source.next(protocol, piece -> {
      switch (piece) {
        case PieceSource.Piece.Next(var bytes) -> answer.continues(number, bytes);
        case PieceSource.Piece.Last(var bytes) -> {
          open.remove(number);
          answer.reply(bytes);
        }
        case PieceSource.Piece.Broken(String why) -> {
          open.remove(number);
          LOG.warn("a long reply for another node cannot be completed: {}", why);
          answer.refuse(PeerStatus.TROUBLE, 0);
        }
      }
    });
  }

  /** The connection is gone. */
  void close() {
    closed = true;
    open.values().forEach(PieceSource::close);
    open.clear();
  }
}
