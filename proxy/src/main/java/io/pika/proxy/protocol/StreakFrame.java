package io.pika.proxy.protocol;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * The commands of a streak that one node leads, on their way there in the place of one command, and what came of them. Big endian.
 *
 * <pre>
 * there: | 0x00 | rows u16 | for each: slot u16, epoch u64 | requests as the client sent them |
 * back:  | replies | for each: where it ends, i32 | how many commands have run, u16 |
 * </pre>
 *
 * Those that have run are the first ones. A row is a key, see {@link StreakRequests}.
 */
public final class StreakFrame {
  /** No request in array form begins with it. */
  private static final byte MARK = 0;
  private static final int HEAD_BYTES = 1 + Short.BYTES;
  private static final int ROUTE_BYTES = Short.BYTES + Long.BYTES;

  private StreakFrame() {}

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
