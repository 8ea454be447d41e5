package io.pika.proxy.protocol;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Requests of streaks, without an object for any of them: a copy of the bytes that clients have sent, and columns that say where keys and
 * values lie in it. A row is one key, so a request may have several. As {@link ShortRequests} it judges nothing: whatever is otherwise is left to the {@link RequestParser}. It is used again
 * and again, by one thread. A hot path.
 */
public final class StreakRequests {
  /** Rows that there is room for. */
  public static final int MOST = 1024;
  /** Of a key or a value. */
  public static final int LONGEST = 6_000;
  /** So much is copied of what one client has sent. */
  public static final int READ_BYTES = 128 << 10;
  /** What is read behind the end, and means nothing. */
  private static final int SLACK_BYTES = 3 * Long.BYTES;
  private static final int NONE = -1;
  private static final Form[] FORMS = Stream
      .of(Command.GET, Command.SET, Command.INCR, Command.DECR, Command.INCRBY, Command.DECRBY, Command.MGET,
          Command.MSET)
      .map(Form::of)
      .toArray(Form[]::new);

  private final byte[] bytes = new byte[2 * READ_BYTES + SLACK_BYTES];
  private final byte[] forms = new byte[MOST];
  /** In the first row of a request, how many it has; else 0. */
  private final int[] rows = new int[MOST];
  private final int[] keysFrom = new int[MOST];
  private final int[] keysTo = new int[MOST];
  private final int[] valuesFrom = new int[MOST];
  private final int[] ends = new int[MOST];
  private int size;
  /** Up to where bytes have been copied. */
  private int limit;

  /**
   * A command whose arguments are keys, each perhaps with a value.
   *
   * @param name with the end of its line, in upper case, as far as the mask leaves it
   */
  private record Form(Command command, long name, long mask, int letters, boolean hasValues, int mostKeys) {
    private static final int LOWER_CASE = 'a' ^ 'A';

    static Form of(Command command) {
      String name = command.redisName().toUpperCase(Locale.ROOT);
      long line = -1L >>> Long.SIZE - Byte.SIZE * (name.length() + ShortLines.END_BYTES);
      return new Form(command, word(name + "\r\n"),
          line & ~word(Character.toString(LOWER_CASE).repeat(name.length())), name.length(),
          !command.spec().hasArity(2), command.onlyKey() > 0 ? 1 : MOST);
    }

    private static long word(String text) {
      return ShortLines.word(Arrays.copyOf(text.getBytes(StandardCharsets.US_ASCII), Long.BYTES), 0);
    }

    /** Of a request with so many words; 0: it is not of this form. */
    int keys(int words) {
      int keys = hasValues ? words / 2 : words - 1;
      return keys > mostKeys || hasValues && words % 2 == 0 ? 0 : keys;
    }
  }

  /** Whether what is at the reader index begins as one of these requests does. */
  public static boolean mayBegin(ByteBuf in) {
    int words = ShortLines.number(word(in, 0), '*');
    int at = ShortLines.bytes(words);
    int form = words == ShortLines.NONE ? NONE : form(word(in, at), word(in, at + ShortLines.bytes(1)));
    return form != NONE && FORMS[form].keys(words) > 0;
  }

  /** So far behind the reader index; 0: it is not all there. None of these requests is that short. */
  private static long word(ByteBuf in, int at) {
    return at + Long.BYTES <= in.readableBytes() ? in.getLongLE(in.readerIndex() + at) : 0;
  }

  /** Of the argument that begins with this line and goes on with this name. */
  private static int form(long line, long name) {
    int letters = ShortLines.number(line, '$');
    for (int i = 0; i < FORMS.length; i++) {
      Form form = FORMS[i];
      if (letters == form.letters && (name & form.mask) == form.name) {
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

  /** Takes one more request. False: there is no room, or what follows is not all there, or is of another kind. */
  public boolean next() {
    int at = from(size);
    int words = ShortLines.number(ShortLines.word(bytes, at), '*');
    at += ShortLines.bytes(words);
    int number = words == ShortLines.NONE
        ? NONE
        : form(ShortLines.word(bytes, at), ShortLines.word(bytes, at + ShortLines.bytes(1)));
    int keys = number == NONE ? 0 : FORMS[number].keys(words);
    if (keys <= 0 || size + keys > MOST) {
      return false;
    }
    Form form = FORMS[number];
    at += ShortLines.bytes(1) + form.letters + ShortLines.END_BYTES;
    for (int row = size; row < size + keys; row++) {
      at = bulk(at, keysFrom, row);
      keysTo[row] = at - ShortLines.END_BYTES;
      at = at != NONE && form.hasValues ? bulk(at, valuesFrom, row) : at;
      if (at == NONE) {
        return false;
      }
      forms[row] = (byte) number;
      rows[row] = 0;
      ends[row] = at;
    }
    rows[size] = keys;
    size += keys;
    return true;
  }

  /** Notes where the argument there begins, and returns where the next one does. */
  private int bulk(int at, int[] column, int row) {
    int length = at < limit ? ShortLines.number(ShortLines.word(bytes, at), '$') : ShortLines.NONE;
    int from = at + ShortLines.bytes(length);
    int end = from + length + ShortLines.END_BYTES;
    if (length == ShortLines.NONE || length > LONGEST || end > limit
        || !ShortLines.isEnd(ShortLines.word(bytes, from + length))) {
      return NONE;
    }
    column[row] = from;
    return end;
  }

  /** Forgets all but so many rows, with which a request ends. Nothing more is taken before the next {@link #open}. */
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

  /** Of the request that begins with this row. */
  public int rows(int first) {
    return rows[first];
  }

  /** The first row of the request that has this one. */
  public int first(int row) {
    int first = row;
    while (rows[first] == 0) {
      first--;
    }
    return first;
  }

  /** Where a request begins, and the one before it ends. */
  public int from(int row) {
    return row == 0 ? 0 : ends[row - 1];
  }

  public Command command(int row) {
    return FORMS[forms[row]].command;
  }

  public int keyFrom(int row) {
    return keysFrom[row];
  }

  public int keyTo(int row) {
    return keysTo[row];
  }

  /** Of the argument behind the key, if there is one. */
  public int valueFrom(int row) {
    return valuesFrom[row];
  }

  public int valueTo(int row) {
    return ends[row] - ShortLines.END_BYTES;
  }
}
