package io.pika.proxy.protocol;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The commands of a streak that one node leads, on their way there in the place of one command, and what came of them. Big endian.
 *
 * <pre>
 * there: | 0x00 | rows u16 | for each: slot u16, epoch u64 | requests as the client sent them |
 * back:  | replies | for each: where it ends, i32 | how many commands have run, u16 |
 * </pre>
 *
 * A row is a key of MGET or MSET, or any other command. The answer covers the first commands; the others have not run.
 *
 * <p>A frame whose peer request has a client number may hold any command of one slot, and its answer may have two markers in place of a
 * reply: {@code | 0x00 |} for a command that has not run, and {@code | 0x00 | number 8 |} for a reply that is fetched in pieces. A leader
 * of an earlier release answers only the first commands that {@link StreakRequests} reads, so the sender need not know its version.
 */
public final class StreakFrame {
  /** No request in array form begins with it, and no reply. */
  private static final byte MARK = 0;
  private static final int HEAD_BYTES = 1 + Short.BYTES;
  private static final int ROUTE_BYTES = Short.BYTES + Long.BYTES;
  /** The sender has applied the client's limits. */
  private static final RequestLimits LIMITS = RequestLimits.of(1 << 30);

  /** A command of a frame, with its slot. */
  public record Routed(Request request, int slot, long epoch) {}

  private StreakFrame() {}

  /** How many rows a request takes. */
  public static int rowsOf(Request request) {
    if (request.command() == Command.MGET) {
      return request.size() - 1;
    }
    return request.command() == Command.MSET ? (request.size() - 1) / 2 : 1;
  }

  /** Parses a frame up to its first malformed request. The caller releases the requests. */
  public static List<Routed> commands(ByteBuf frame) {
    int rows = rows(frame);
    List<Routed> commands = new ArrayList<>(rows);
    RequestParser parser = new RequestParser(LIMITS);
    ByteBuf requests = requests(frame);
    try {
      for (int row = 0; row < rows;) {
        Request request = parser.next(requests);
        if (request == null) {
          break;
        }
        commands.add(new Routed(request, slot(frame, row), epoch(frame, row)));
        row += rowsOf(request);
      }
      return commands;
    } catch (ProtocolException malformed) {
      return commands;
    }
  }

  public static void writeSkipped(ByteBuf replies) {
    replies.writeByte(MARK);
  }

  public static void writeLongReply(long number, ByteBuf replies) {
    replies.writeByte(MARK).writeLong(number);
  }

  /** Whether an entry of an answer that starts with this byte is a marker. */
  public static boolean isMarker(byte first) {
    return first == MARK;
  }

  /** The number of the long reply that these bytes of an answer stand for, if they do. */
  public static OptionalLong longReply(ByteBuf answer, int index, int length) {
    return length == 1 + Long.BYTES && isMarker(answer.getByte(index))
        ? OptionalLong.of(answer.getLong(index + 1))
        : OptionalLong.empty();
  }

  /** Of what comes before the requests. */
  public static int routeBytes(int rows) {
    return HEAD_BYTES + ROUTE_BYTES * rows;
  }

  /** Into an empty buffer with room for the routes; the requests are appended. */
  public static void begin(ByteBuf frame, int rows) {
    frame.writeByte(MARK).writeShort(rows).writerIndex(routeBytes(rows));
  }

  public static void route(ByteBuf frame, int row, int slot, long epoch) {
    frame.setShort(routeBytes(row), slot).setLong(routeBytes(row) + Short.BYTES, epoch);
  }

  /** Whether a peer has sent one, with all its routes, and no single command. */
  public static boolean is(ByteBuf frame) {
    return frame.readableBytes() >= HEAD_BYTES && frame.getByte(frame.readerIndex()) == MARK
        && frame.readableBytes() >= routeBytes(rows(frame));
  }

  public static int rows(ByteBuf frame) {
    return frame.getUnsignedShort(frame.readerIndex() + 1);
  }

  public static int slot(ByteBuf frame, int row) {
    return frame.getUnsignedShort(frame.readerIndex() + routeBytes(row));
  }

  public static long epoch(ByteBuf frame, int row) {
    return frame.getLong(frame.readerIndex() + routeBytes(row) + Short.BYTES);
  }

  /** A view that lives as long as the frame. */
  public static ByteBuf requests(ByteBuf frame) {
    int routes = routeBytes(rows(frame));
    return frame.slice(frame.readerIndex() + routes, frame.readableBytes() - routes);
  }

  /** Makes an answer of replies. @param ends of each of them */
  public static ByteBuf answer(ByteBuf replies, int[] ends) {
    for (int end : ends) {
      replies.writeInt(end);
    }
    return replies.writeShort(ends.length);
  }

  /** Of the replies in an answer, from its reader index on. Null: it is no answer to so many commands. */
  public static int @Nullable [] ends(ByteBuf answer, int commands) {
    int ran = answer.readableBytes() < Short.BYTES
        ? Integer.MAX_VALUE
        : answer.getUnsignedShort(answer.writerIndex() - Short.BYTES);
    long replyBytes = answer.readableBytes() - Short.BYTES - (long) Integer.BYTES * ran;
    if (ran > commands || replyBytes < 0) {
      return null;
    }
    int[] ends = new int[ran];
    int last = 0;
    for (int i = 0; i < ran; i++) {
      ends[i] = answer.getInt(answer.readerIndex() + (int) replyBytes + Integer.BYTES * i);
      if (ends[i] <= last) {
        return null;
      }
      last = ends[i];
    }
    return last == replyBytes ? ends : null;
  }
}
