package io.pika.proxy.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.pika.core.bytes.Bytes;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.Request;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An operation that only nodes send to each other. It is encoded as WAIT with at least three arguments, which no client can send, because
 * WAIT takes two. Nodes of different releases exchange these bytes.
 *
 * <pre>
 * WAIT PARK    ticket command [PROBE]
 * WAIT RESOLVE ticket command [PROBE]
 * WAIT UNPARK  ticket ""      [PROBE]
 * WAIT PIECE   reply  ""                reply: 8 bytes, big-endian
 * WAIT GIVEUP  reply  ""
 * WAIT BACK    ""     ""
 * WAIT feed    OPEN   id                id: decimal
 * WAIT feed    POLL   id
 * </pre>
 */
public sealed interface PeerOperation {
  /** The request that carries this operation. It is on the heap. */
  Request encode();

  /** An operation on a client's blocking command, which runs in the command's slot. */
  sealed interface Blocking extends PeerOperation {}

  /**
   * Runs a blocking command, which waits at the leader.
   *
   * @param ticket identifies this wait to {@link Unpark}
   * @param command in RESP
   * @param probe the leader takes nothing, and answers OK once the command could be served
   */
  record Park(Bytes ticket, Bytes command, boolean probe) implements Blocking {
    @Override
    public Request encode() {
      return blocking("PARK", ticket, command, probe);
    }
  }

  /** Asks for the command of a later {@link Park}, with explicit stream ids in place of {@code $}. */
  record Resolve(Park park) implements Blocking {
    @Override
    public Request encode() {
      return blocking("RESOLVE", park.ticket(), park.command(), park.probe());
    }
  }

  /** Cancels a {@link Park}. */
  record Unpark(Bytes ticket, boolean probe) implements Blocking {
    @Override
    public Request encode() {
      return blocking("UNPARK", ticket, Bytes.EMPTY, probe);
    }
  }

  /** Asks for the next piece of a long reply. */
  record NextPiece(long reply) implements PeerOperation {
    @Override
    public Request encode() {
      return request("PIECE", bigEndian(reply), Bytes.EMPTY);
    }
  }

  /** Discards the rest of a long reply. */
  record DiscardReply(long reply) implements PeerOperation {
    @Override
    public Request encode() {
      return request("GIVEUP", bigEndian(reply), Bytes.EMPTY);
    }
  }

  /** Asks the receiver to extend the sender's lease while the manager does not answer. */
  record ExtendLease() implements PeerOperation {
    @Override
    public Request encode() {
      return request("BACK", Bytes.EMPTY, Bytes.EMPTY);
    }
  }

  /** Starts reading a feed. The reply is 1 if earlier events may matter, otherwise 0. */
  record OpenFeed(String feed, long id) implements PeerOperation {
    @Override
    public Request encode() {
      return request(feed, Bytes.of("OPEN"), Bytes.of(Long.toString(id)));
    }
  }

  /** Reads an open feed. The reply is an array of events with nil for a gap, or an error if the id is not open. */
  record PollFeed(String feed, long id) implements PeerOperation {
    @Override
    public Request encode() {
      return request(feed, Bytes.of("POLL"), Bytes.of(Long.toString(id)));
    }
  }

  /** Null for any other request, and for a malformed operation. The result stays valid after the request is released. A hot path. */
  static @Nullable PeerOperation decode(Request request) {
    return request.command() == Command.WAIT && request.size() >= 4 ? decodeArguments(request) : null;
  }

  private static @Nullable PeerOperation decodeArguments(Request request) {
    String name = request.text(1).toUpperCase(Locale.ROOT);
    Bytes first = Bytes.of(request.arg(2));
    boolean probe = request.size() > 4 && request.argIs(4, "PROBE");
    return switch (name) {
      case "PARK" -> new Park(first, Bytes.of(request.arg(3)), probe);
      case "RESOLVE" -> new Resolve(new Park(first, Bytes.of(request.arg(3)), probe));
      case "UNPARK" -> new Unpark(first, probe);
      case "PIECE" -> first.size() == Long.BYTES ? new NextPiece(number(first)) : null;
      case "GIVEUP" -> first.size() == Long.BYTES ? new DiscardReply(number(first)) : null;
      case "BACK" -> new ExtendLease();
      default -> decodeFeed(name, request);
    };
  }

  private static @Nullable PeerOperation decodeFeed(String feed, Request request) {
    byte[] id = request.arg(3);
    if (request.size() != 4 || !Numbers.isLong(id)) {
      return null;
    }
    if (request.argIs(2, "OPEN")) {
      return new OpenFeed(feed, Numbers.parseLong(id));
    }
    return request.argIs(2, "POLL") ? new PollFeed(feed, Numbers.parseLong(id)) : null;
  }

  private static Request blocking(String name, Bytes ticket, Bytes command, boolean probe) {
    return probe ? request(name, ticket, command, Bytes.of("PROBE")) : request(name, ticket, command);
  }

  /** Whether these bytes are a {@link NextPiece} or a {@link DiscardReply}. */
  static boolean isAboutLongReply(ByteBuf command) {
    return Stream.of(new NextPiece(0), new DiscardReply(0)).map(operation -> operation.encode().raw())
        .anyMatch(sample -> sample.readableBytes() == command.readableBytes() && ByteBufUtil.equals(sample, 0,
            command, command.readerIndex(), sample.indexOf(0, sample.writerIndex(), (byte) 0)));
  }

  private static Request request(String name, Bytes... arguments) {
    byte[][] all = new byte[2 + arguments.length][];
    all[0] = Bytes.of(Command.WAIT.redisName()).array();
    all[1] = Bytes.of(name).array();
    for (int i = 0; i < arguments.length; i++) {
      all[2 + i] = arguments[i].array();
    }
    return Request.of(all);
  }

  private static Bytes bigEndian(long number) {
    return Bytes.of(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
  }

  private static long number(Bytes bigEndian) {
    return ByteBuffer.wrap(bigEndian.array()).getLong();
  }
}
