package io.pika.proxy.protocol;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads, for a {@link RequestParser}, what nearly all requests are: short, all there, and written as client libraries write them. It
 * judges nothing: whatever is otherwise is left to the parser.
 *
 * <p>Each look into a buffer of Netty's is checked several times over. So the bytes of some requests are copied into an array at once,
 * and arguments are cut from there. A hot path.
 */
final class ShortRequests {
  /** Bytes of a request. One that waits for its reply takes about as much of the heap in any case. */
  static final int LONGEST = 512;
  private static final int WINDOW_BYTES = 2 * LONGEST;
  /** An argument without any bytes: its length and two ends of lines. */
  private static final int LEAST_ARGUMENT_BYTES = 6;
  private static final byte[] NOTHING = {};

  /** From {@link #at} to {@link #end}, what follows the buffer's reader index. Eight more bytes may be read, and mean nothing. */
  private byte[] window = NOTHING;
  private int at;
  private int end;

  /** Of the last request: the next one mostly has the same. */
  private byte[] name = NOTHING;
  private @Nullable Command command;

  /** Whether no short request can be beyond these limits. */
  static boolean areWithin(RequestLimits limits) {
    return limits.arguments() >= LONGEST && limits.bulkBytes() >= LONGEST && limits.lineBytes() >= LONGEST;
  }

  /** The request at the reader index, which is behind it then. Null: it is of another kind, and nothing was taken. */
  @Nullable
  Request next(ByteBuf in) {
    if (end - at < LONGEST && end - at < in.readableBytes()) {
      fill(in);
    }
    Request request = read(Math.min(end, at + LONGEST));
    if (request == null) {
      forget();
    } else {
      in.skipBytes(request.rawLength());
    }
    return request;
  }

  /** Somebody else is about to move the reader index. */
  void forget() {
    at = 0;
    end = 0;
  }

  private void fill(ByteBuf in) {
    at = 0;
    end = Math.min(in.readableBytes(), WINDOW_BYTES);
    if (window.length < end + Long.BYTES) {
      window = new byte[Math.min(2 * end, WINDOW_BYTES) + Long.BYTES];
    }
    in.getBytes(in.readerIndex(), window, 0, end);
  }

  private @Nullable Request read(int limit) {
    int start = at;
    int count = readNumber('*');
    if (count <= 0 || at + count * LEAST_ARGUMENT_BYTES > limit) {
      return null;
    }
    byte[][] arguments = new byte[count][];
    for (int i = 0; i < count; i++) {
      int length = readNumber('$');
      int to = at + length;
      if (length == ShortLines.NONE || to + 2 > limit || !ShortLines.isEnd(ShortLines.word(window, to))) {
        return null;
      }
      arguments[i] = i == 0 ? name(to) : Arrays.copyOfRange(window, at, to);
      at = to + 2;
    }
    return new Request(command, arguments, at - start);
  }

  private byte[] name(int to) {
    if (!Arrays.equals(window, at, to, name, 0, name.length)) {
      name = Arrays.copyOfRange(window, at, to);
      command = Command.find(window, at, name.length);
    }
    return name;
  }

  /** See {@link ShortLines#number}. */
  private int readNumber(char type) {
    int number = ShortLines.number(ShortLines.word(window, at), type);
    at += ShortLines.bytes(number);
    return number;
  }
}
