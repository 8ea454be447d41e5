package io.pika.proxy.protocol;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;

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
  private static final long SECOND_MS = 1000;
  /** Of a time to live: with more it might overflow. */
  private static final int LIFE_DIGITS = 12;
  private static final Word EX = Word.of("$2\r\n", "EX");
  private static final Word PX = Word.of("$2\r\n", "PX");
  /** The usual ones first. */
  private static final Form[] FORMS = {Form.of(Command.GET, Shape.KEYS), Form.of(Command.SET, Shape.PAIRS),
      Form.of(Command.INCR, Shape.KEYS), Form.of(Command.SET, Shape.VALUE_UNIT_LIFE),
      Form.of(Command.SETEX, Shape.LIFE_VALUE),
      Form.of(Command.EXPIRE, Shape.LIFE), Form.of(Command.MGET, Shape.KEYS),
      Form.of(Command.MSET, Shape.PAIRS),
      Form.of(Command.INCRBY, Shape.PAIRS), Form.of(Command.DECR, Shape.KEYS),
      Form.of(Command.DECRBY, Shape.PAIRS),
      Form.of(Command.PSETEX, Shape.LIFE_VALUE)};

  private final byte[] bytes = new byte[2 * READ_BYTES + SLACK_BYTES];
  private final byte[] forms = new byte[MOST];
  /** In the first row of a request, how many it has; else 0. */
  private final int[] rows = new int[MOST];
  private final int[] keysFrom = new int[MOST];
  private final int[] keysTo = new int[MOST];
  private final int[] valuesFrom = new int[MOST];
  private final int[] valuesTo = new int[MOST];
  private final int[] livesFrom = new int[MOST];
  private final long[] livesMs = new long[MOST];
  private final int[] ends = new int[MOST];
  private int size;
  /** Up to where bytes have been copied. */
  private int limit;

  /** Decides which requests may take the fast path. A batch ends before the first that may not. */
  public interface Filter {
    Filter ALL = (_, _) -> true;

    /** @param first the request's first row */
    boolean admits(StreakRequests requests, int first);
  }

  /** What follows a key. */
  private enum Shape {
    KEYS(0), PAIRS(1), LIFE(1), LIFE_VALUE(2), VALUE_UNIT_LIFE(3);

    private final int arguments;

    Shape(int arguments) {
      this.arguments = arguments;
    }
  }

  /** Up to eight bytes that end a line, with letters in either case. */
  private record Word(long upperCase, long mask) {
    private static final int LOWER_CASE = 'a' ^ 'A';

    static Word of(String before, String letters) {
      String text = before + letters + "\r\n";
      long all = -1L >>> Long.SIZE - Byte.SIZE * text.length();
      return new Word(word(text),
          all & ~(word(Character.toString(LOWER_CASE).repeat(letters.length())) << Byte.SIZE
              * before.length()));
    }

    private static long word(String text) {
      return ShortLines.word(Arrays.copyOf(text.getBytes(StandardCharsets.US_ASCII), Long.BYTES), 0);
    }

    boolean begins(long word) {
      return (word & mask) == upperCase;
    }
  }

  /** One way to write a command. */
  private record Form(Command command, Word name, int letters, Shape shape, boolean hasOneKey) {
    static Form of(Command command, Shape shape) {
      String name = command.redisName().toUpperCase(Locale.ROOT);
      return new Form(command, Word.of("", name), name.length(), shape, command.onlyKey() > 0);
    }

    /** Of a request with so many words; 0: it is not of this form. */
    int keys(int words) {
      if (hasOneKey) {
        return words == 2 + shape.arguments ? 1 : 0;
      }
      if (shape == Shape.KEYS) {
        return words - 1;
      }
      return words % 2 == 0 ? 0 : words / 2;
    }
  }

  /** Whether what is at the reader index begins as one of these requests does. */
  public static boolean mayBegin(ByteBuf in) {
    return firstForm(in) != NONE;
  }

  /** Whether the request at the reader index is a GET or MGET. */
  public static boolean beginsWithRead(ByteBuf in) {
    int form = firstForm(in);
    return form != NONE && FORMS[form].command.access() == Access.READ;
  }

  private static int firstForm(ByteBuf in) {
    int words = ShortLines.number(word(in, 0), '*');
    int at = ShortLines.bytes(words);
    return words == ShortLines.NONE ? NONE : form(words, word(in, at), word(in, at + ShortLines.bytes(1)));
  }

  /** So far behind the reader index; 0: it is not all there. None of these requests is that short. */
  private static long word(ByteBuf in, int at) {
    return at + Long.BYTES <= in.readableBytes() ? in.getLongLE(in.readerIndex() + at) : 0;
  }

  /** Of a request of so many words, the first of which begins with this line and goes on with this name. */
  private static int form(int words, long line, long name) {
    int letters = ShortLines.number(line, '$');
    for (int i = 0; i < FORMS.length; i++) {
      Form form = FORMS[i];
      if (letters == form.letters && form.name.begins(name) && form.keys(words) > 0) {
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
        : form(words, ShortLines.word(bytes, at), ShortLines.word(bytes, at + ShortLines.bytes(1)));
    int keys = number == NONE ? 0 : FORMS[number].keys(words);
    if (keys <= 0 || size + keys > MOST) {
      return false;
    }
    Form form = FORMS[number];
    at += ShortLines.bytes(1) + form.letters + ShortLines.END_BYTES;
    for (int row = size; row < size + keys; row++) {
      at = bulk(at, keysFrom, row);
      keysTo[row] = at - ShortLines.END_BYTES;
      livesMs[row] = 0;
      at = at == NONE || form.shape == Shape.KEYS ? at : behindKey(at, form, row);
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

  /** Notes the arguments that follow a key, and returns where they end. */
  private int behindKey(int at, Form form, int row) {
    return switch (form.shape) {
      case KEYS -> at;
      case PAIRS -> value(at, row);
      case LIFE -> life(at, SECOND_MS, row);
      case LIFE_VALUE -> {
        int next = life(at, form.command == Command.PSETEX ? 1 : SECOND_MS, row);
        yield next == NONE ? NONE : value(next, row);
      }
      case VALUE_UNIT_LIFE -> {
        int next = value(at, row);
        long unit = next == NONE ? 0 : ShortLines.word(bytes, next);
        yield EX.begins(unit) || PX.begins(unit)
            ? life(next + Long.BYTES, EX.begins(unit) ? SECOND_MS : 1, row)
            : NONE;
      }
    };
  }

  private int value(int at, int row) {
    int end = bulk(at, valuesFrom, row);
    valuesTo[row] = end - ShortLines.END_BYTES;
    return end;
  }

  /** Only one that is above zero, and far from overflowing. */
  private int life(int at, long unitMs, int row) {
    int end = bulk(at, livesFrom, row);
    int from = livesFrom[row];
    int to = end - ShortLines.END_BYTES;
    if (end == NONE || to - from > LIFE_DIGITS || !Numbers.isLong(bytes, from, to)) {
      return NONE;
    }
    livesMs[row] = Numbers.parseLong(bytes, from, to) * unitMs;
    return livesMs[row] > 0 ? end : NONE;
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

  /** As {@link KeyFinder} reports it. No form of SET here has the GET option. */
  public KeyAccess access(int row) {
    Command command = command(row);
    return command == Command.SET ? KeyAccess.OW_UPDATE : command.keys().getFirst().access();
  }

  public int keyFrom(int row) {
    return keysFrom[row];
  }

  public int keyTo(int row) {
    return keysTo[row];
  }

  /** Of the value or step, if the request has one. */
  public int valueFrom(int row) {
    return valuesFrom[row];
  }

  public int valueTo(int row) {
    return valuesTo[row];
  }

  /** The time to live that the request gives its key, in milliseconds; 0: none. */
  public long lifeMs(int row) {
    return livesMs[row];
  }
}
