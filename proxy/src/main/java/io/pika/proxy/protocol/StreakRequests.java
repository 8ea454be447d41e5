package io.pika.proxy.protocol;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Requests of streaks, without an object for any of them: a copy of the bytes that clients have sent, and columns that say where keys and
 * values lie in it. As {@link ShortRequests} it judges nothing: whatever is otherwise is left to the {@link RequestParser}. It is used again
 * and again, by one thread. A hot path.
 */
public final class StreakRequests {
  /** Requests that there is room for. */
  public static final int MOST = 1024;
  /** Of a key or a value. */
  public static final int LONGEST = 6_000;
  /** So much is copied of what one client has sent. */
  public static final int READ_BYTES = 128 << 10;
  /** What is read behind the end, and means nothing. */
  private static final int SLACK_BYTES = 2 * Long.BYTES;
  private static final int NONE = -1;
  private static final Form[] FORMS = Stream
      .of(Command.GET, Command.SET, Command.INCR, Command.DECR, Command.INCRBY, Command.DECRBY).map(Form::of)
      .toArray(Form[]::new);

  private final byte[] bytes = new byte[2 * READ_BYTES + SLACK_BYTES];
  private final byte[] forms = new byte[MOST];
  private final int[] keysFrom = new int[MOST];
  private final int[] keysTo = new int[MOST];
  private final int[] valuesFrom = new int[MOST];
  private final int[] ends = new int[MOST];
  private int size;
  /** Up to where bytes have been copied. */
  private int limit;

  /**
   * How a command with a key, and perhaps a value, begins: {@code *2 $3 GET} and their line ends.
   *
   * @param head the first two lines
   * @param name the third one in upper case, as far as the mask leaves it
   */
  private record Form(Command command, boolean hasValue, long head, long name, long mask, int bytes) {
    private static final int LOWER_CASE = 'a' ^ 'A';

    static Form of(Command command) {
      String name = command.redisName().toUpperCase(Locale.ROOT);
      boolean hasValue = !command.spec().hasArity(2);
      long mask = -1L >>> Long.SIZE - Byte.SIZE * (name.length() + ShortLines.END_BYTES);
      return new Form(command, hasValue, word("*" + (hasValue ? 3 : 2) + "\r\n$" + name.length() + "\r\n"),
          word(name + "\r\n"), mask & ~word(Character.toString(LOWER_CASE).repeat(name.length())),
          Long.BYTES + name.length() + ShortLines.END_BYTES);
    }

    private static long word(String text) {
      return ShortLines.word(Arrays.copyOf(text.getBytes(StandardCharsets.US_ASCII), Long.BYTES), 0);
    }
  }

  /** Whether what is at the reader index begins as one of these requests does. */
  public static boolean mayBegin(ByteBuf in) {
    int at = in.readerIndex();
    return in.readableBytes() >= 2 * Long.BYTES
        && form(in.getLongLE(at), in.getLongLE(at + Long.BYTES)) != NONE;
  }

  private static int form(long head, long name) {
    for (int i = 0; i < FORMS.length; i++) {
      Form form = FORMS[i];
      if (head == form.head && (name & form.mask) == form.name) {
        return i;
      }
    }
    return NONE;
  }

  /** Whether all that {@link #open} may copy has room. */
  public boolean hasRoom() {
    return from(size) <= READ_BYTES && size < MOST;
  }

  /** The next requests are those from the reader index on, which does not move. There must be room. */
  public void open(ByteBuf in) {
    int length = Math.min(in.readableBytes(), READ_BYTES);
    in.getBytes(in.readerIndex(), bytes, from(size), length);
    limit = from(size) + length;
  }

  /** Takes one more. False: there is no room, or what follows is not all there, or is of another kind. */
  public boolean next() {
    int at = from(size);
    int form = size == MOST
        ? NONE
        : form(ShortLines.word(bytes, at), ShortLines.word(bytes, at + Long.BYTES));
    if (form == NONE) {
      return false;
    }
    int end = bulk(at + FORMS[form].bytes, keysFrom);
    keysTo[size] = end - ShortLines.END_BYTES;
    if (end != NONE && FORMS[form].hasValue) {
      end = bulk(end, valuesFrom);
    }
    if (end == NONE) {
      return false;
    }
    forms[size] = (byte) form;
    ends[size++] = end;
    return true;
  }

  /** Notes where the argument there begins, and returns where the next one does. */
  private int bulk(int at, int[] column) {
    int length = at < limit ? ShortLines.number(ShortLines.word(bytes, at), '$') : ShortLines.NONE;
    int from = at + ShortLines.bytes(length);
    int end = from + length + ShortLines.END_BYTES;
    if (length == ShortLines.NONE || length > LONGEST || end > limit
        || !ShortLines.isEnd(ShortLines.word(bytes, from + length))) {
      return NONE;
    }
    column[size] = from;
    return end;
  }

  /** Forgets all but so many. Nothing more is taken before the next {@link #open}. */
  public void keep(int count) {
    size = count;
    limit = 0;
  }

  public int size() {
    return size;
  }

  /** In which all requests lie, one behind the other. The byte before a key may be written over. */
  public byte[] bytes() {
    return bytes;
  }

  /** Where a request begins, and the one before it ends. */
  public int from(int request) {
    return request == 0 ? 0 : ends[request - 1];
  }

  public Command command(int request) {
    return FORMS[forms[request]].command;
  }

  public int keyFrom(int request) {
    return keysFrom[request];
  }

  public int keyTo(int request) {
    return keysTo[request];
  }

  /** Of the argument behind the key, if there is one. */
  public int valueFrom(int request) {
    return valuesFrom[request];
  }

  public int valueTo(int request) {
    return ends[request] - ShortLines.END_BYTES;
  }
}
