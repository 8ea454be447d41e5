package io.pika.proxy.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * One command of a client. A short one, and one that is made here, has its arguments as arrays. A long one stays in the bytes that were
 * read: nothing of it is copied until an argument is asked for, and if it is forwarded it goes out as the very bytes that came in.
 *
 * <p>A request may hold the buffer it lies in, so it must be released exactly once by each holder. It may be read from any thread, one at
 * a time.
 */
public final class Request {
  /** See {@link Flag#LONG_IF_LARGE}. */
  private static final int LARGE = 64 << 10;
  private static final int LINE_END_BYTES = 2;

  private final @Nullable Command command;
  private final int size;
  private final int rawLength;
  /** All of them, or of a request in a buffer just the first behind the name, once it was asked for: mostly the key, which many ask for. */
  private final byte[][] arguments;
  private final @Nullable InBuffer inBuffer;

  /**
   * @param spans pairs of offset from the start and length, one for each argument
   * @param isWhole whether it lies there in array form; false: only its arguments do, among those of another request
   */
  private record InBuffer(ByteBuf bytes, int start, int[] spans, boolean isWhole) {
    int length(int index) {
      return spans[2 * index + 1];
    }

    byte[] copy(int index) {
      byte[] copy = new byte[length(index)];
      bytes.getBytes(start + spans[2 * index], copy);
      return copy;
    }
  }

  /** Takes over one reference of the buffer, in which array form lies from start to end. */
  Request(ByteBuf bytes, int start, int end, int[] spans) {
    this(Command.find(bytes, start + spans[0], spans[1]), new InBuffer(bytes, start, spans, true),
        end - start);
  }

  private Request(@Nullable Command command, InBuffer inBuffer, int rawLength) {
    this.command = command;
    this.size = inBuffer.spans.length / 2;
    this.rawLength = rawLength;
    this.arguments = new byte[2][];
    this.inBuffer = inBuffer;
  }

  Request(@Nullable Command command, byte[][] arguments, int rawLength) {
    this.command = command;
    this.size = arguments.length;
    this.rawLength = rawLength;
    this.arguments = arguments;
    this.inBuffer = null;
  }

  /** A request made here, for example by a script. The arguments are shared, not copied: nobody changes them. */
  public static Request of(byte[]... arguments) {
    if (arguments.length == 0) {
      throw new IllegalArgumentException("a request has at least its name");
    }
    return new Request(Command.find(arguments[0], 0, arguments[0].length), arguments.clone(),
        rawLength(arguments));
  }

  /** A request made here from texts. */
  public static Request of(String... arguments) {
    byte[][] bytes = new byte[arguments.length][];
    for (int i = 0; i < arguments.length; i++) {
      bytes[i] = arguments[i].getBytes(StandardCharsets.UTF_8);
    }
    return of(bytes);
  }

  /**
   * The same command with some of its arguments, which stay where they are: one more holder of the buffer.
   *
   * @param places which of the groups of arguments behind the name, from 0
   * @param step arguments in a group
   * @param first a copy of the first one that is taken
   */
  public Request part(int[] places, int step, byte[] first) {
    if (inBuffer != null) {
      Request part = part(inBuffer, places, step);
      part.arguments[1] = first;
      return part;
    }
    byte[][] parts = new byte[1 + places.length * step][];
    parts[0] = arguments[0];
    int next = 1;
    for (int place : places) {
      for (int i = 1; i <= step; i++) {
        parts[next++] = arguments[place * step + i];
      }
    }
    return new Request(command, parts, rawLength(parts));
  }

  private Request part(InBuffer whole, int[] places, int step) {
    int[] parts = new int[2 * (1 + places.length * step)];
    parts[0] = whole.spans[0];
    parts[1] = whole.spans[1];
    int next = 2;
    for (int place : places) {
      System.arraycopy(whole.spans, 2 * (1 + place * step), parts, next, 2 * step);
      next += 2 * step;
    }
    int length = headerLength(parts.length / 2);
    for (int i = 1; i < parts.length; i += 2) {
      length += bulkLength(parts[i]);
    }
    return new Request(command, new InBuffer(whole.bytes.retain(), whole.start, parts, false), length);
  }

  private static int rawLength(byte[][] arguments) {
    int length = headerLength(arguments.length);
    for (byte[] argument : arguments) {
      length = Math.addExact(length, bulkLength(argument.length));
    }
    return length;
  }

  private static int bulkLength(int bytes) {
    return headerLength(bytes) + bytes + LINE_END_BYTES;
  }

  private static int headerLength(int number) {
    int length = 2 + LINE_END_BYTES;
    for (int rest = number; rest > 9; rest /= 10) {
      length++;
    }
    return length;
  }

  /** The row of the command table; null = there is no command of that name. */
  public @Nullable Command command() {
    return command;
  }

  /** The row of the sub-command that the first argument names; null = the command has none of that name. */
  public @Nullable SubCommand subCommand() {
    if (command == null || size < 2 || command.subCommands().isEmpty()) {
      return null;
    }
    return SubCommand.find(command, arg(1));
  }

  /** Whether it may change data, or what others see; by its sub-command where it has one. */
  public boolean mayWrite() {
    if (command == null) {
      return false;
    }
    SubCommand subCommand = command.has(Flag.LEADS) ? subCommand() : null;
    return subCommand == null ? command.spec().mayWrite() : subCommand.spec().mayWrite();
  }

  /** Whether it must not run on a thread that others wait for. */
  public boolean mayTakeLong() {
    if (command == null || !command.spec().mayTakeLong()) {
      return false;
    }
    return command.has(Flag.LONG) || rawLength() > LARGE;
  }

  /** Count of arguments, with the name. */
  public int size() {
    return size;
  }

  /** An argument, which nobody changes: it may be another caller's too. 0 is the name as the client wrote it. */
  public byte[] arg(int index) {
    if (inBuffer == null || index == 1 && arguments[1] != null) {
      return arguments[index];
    }
    byte[] copy = inBuffer.copy(index);
    if (index == 1) {
      arguments[1] = copy;
    }
    return copy;
  }

  /** All arguments, the name first, in an array that is the caller's. */
  public byte[][] args() {
    byte[][] all = new byte[size()][];
    for (int i = 0; i < all.length; i++) {
      all[i] = arg(i);
    }
    return all;
  }

  /** An argument as text, malformed UTF-8 replaced: for names and messages, not for keys. */
  public String text(int index) {
    return new String(arg(index), StandardCharsets.UTF_8);
  }

  public int argLength(int index) {
    return inBuffer == null ? arguments[index].length : inBuffer.length(index);
  }

  /** True if an argument is this word, in upper or lower case. */
  public boolean argIs(int index, String upperCaseWord) {
    if (argLength(index) != upperCaseWord.length()) {
      return false;
    }
    byte[] argument = arg(index);
    for (int i = 0; i < upperCaseWord.length(); i++) {
      int letter = argument[i];
      int upper = letter >= 'a' && letter <= 'z' ? letter - 32 : letter;
      if (upper != upperCaseWord.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /** Bytes of the whole request in array form. */
  public int rawLength() {
    return rawLength;
  }

  /** The exact bytes of the request in array form, as a view that lives as long as the request. */
  public ByteBuf raw() {
    return inBuffer != null && inBuffer.isWhole ? inBuffer.bytes.slice(inBuffer.start, rawLength) : encoded();
  }

  /** The same for who keeps it longer, or hands it to something that releases: it has to be released. */
  public ByteBuf retainedRaw() {
    return inBuffer != null && inBuffer.isWhole
        ? inBuffer.bytes.retainedSlice(inBuffer.start, rawLength)
        : encoded();
  }

  private ByteBuf encoded() {
    byte[] out = new byte[rawLength];
    int at = writeHeader('*', size, out, 0);
    for (int i = 0; i < size; i++) {
      byte[] argument = arg(i);
      at = writeHeader('$', argument.length, out, at);
      System.arraycopy(argument, 0, out, at, argument.length);
      at = writeLineEnd(out, at + argument.length);
    }
    return Unpooled.wrappedBuffer(out);
  }

  /** Returns where to go on. */
  private static int writeHeader(char type, int number, byte[] out, int at) {
    byte[] digits = Numbers.format(number);
    out[at] = (byte) type;
    System.arraycopy(digits, 0, out, at + 1, digits.length);
    return writeLineEnd(out, at + 1 + digits.length);
  }

  private static int writeLineEnd(byte[] out, int at) {
    out[at] = '\r';
    out[at + 1] = '\n';
    return at + LINE_END_BYTES;
  }

  /** One more holder: the request is then released once more. */
  public Request retain() {
    if (inBuffer != null) {
      inBuffer.bytes.retain();
    }
    return this;
  }

  /** Lets go of the buffer; the request is not to be used any more. */
  public void release() {
    if (inBuffer != null) {
      inBuffer.bytes.release();
    }
  }

  /** The command's name only: arguments are nobody's business in a log. */
  @Override
  public String toString() {
    return (command == null ? "unknown command" : command.redisName()) + " with " + (size - 1) + " arguments";
  }
}
