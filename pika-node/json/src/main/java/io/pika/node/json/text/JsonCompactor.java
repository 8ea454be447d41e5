package io.pika.node.json.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Makes the stored form of an ordinary document in one pass, by dropping white space. It gives up on anything that is invalid or that
 * {@link JsonWriter} might spell differently, so errors and normalization are defined in one place. A hot path.
 */
public final class JsonCompactor {
  /** Too short to exceed {@link JsonLimits#MAX_VALUES}. */
  private static final int MAX_BYTES = JsonLimits.MAX_VALUES;
  private static final int MAX_OPEN_NAMES = 128;
  private static final int MAX_NAME_BYTES = 1024;
  /** A double keeps so many decimal digits, and a long holds them. */
  private static final int MAX_DIGITS = 15;
  /** Smaller numbers are written with an exponent. */
  private static final String TINY = "0.00000";

  private final byte[] in;
  private final byte[] out;
  /** Hashes of the names in the open objects, which reveal duplicates. */
  private final int[] names = new int[MAX_OPEN_NAMES];
  private int at;
  private int copied;
  private int length;
  private int stringHash;
  private boolean isAscii = true;

  private JsonCompactor(byte[] text) {
    this.in = text;
    this.out = new byte[text.length];
  }

  /** Null if the text needs {@link JsonReader}. */
  public static byte @Nullable [] compact(byte[] text) {
    return text.length > MAX_BYTES ? null : new JsonCompactor(text).run();
  }

  private byte @Nullable [] run() {
    boolean isPlain = value(1, 0);
    next();
    if (!isPlain || at != in.length || !(isAscii || ByteBufUtil.isText(Unpooled.wrappedBuffer(in), UTF_8))) {
      return null;
    }
    copy();
    return length == out.length ? out : Arrays.copyOf(out, length);
  }

  private void copy() {
    System.arraycopy(in, copied, out, length, at - copied);
    length += at - copied;
  }

  private int peek() {
    return at < in.length ? in[at] & 0xff : 0;
  }

  /** Skips white space. */
  private int next() {
    int letter = peek();
    while (letter <= ' ' && (letter == ' ' || letter == '\n' || letter == '\t' || letter == '\r')) {
      copy();
      copied = ++at;
      letter = peek();
    }
    return letter;
  }

  private boolean take(char expected) {
    boolean found = next() == expected;
    at += found ? 1 : 0;
    return found;
  }

  private boolean value(int depth, int openNames) {
    return depth <= JsonLimits.MAX_DEPTH && switch (next()) {
      case '{' -> take('{') && (take('}') || members(depth, openNames));
      case '[' -> take('[') && (take(']') || elements(depth, openNames));
      case '"' -> string(MAX_BYTES);
      case 't' -> word("true");
      case 'f' -> word("false");
      case 'n' -> word("null");
      default -> number();
    };
  }

  private boolean elements(int depth, int openNames) {
    do {
      if (!value(depth + 1, openNames)) {
        return false;
      }
    } while (take(','));
    return take(']');
  }

  private boolean members(int depth, int first) {
    int open = first;
    do {
      if (open == MAX_OPEN_NAMES || !string(MAX_NAME_BYTES)) {
        return false;
      }
      for (int i = first; i < open; i++) {
        if (names[i] == stringHash) {
          return false;
        }
      }
      names[open++] = stringHash;
      if (!take(':') || !value(depth + 1, open)) {
        return false;
      }
    } while (take(','));
    return take('}');
  }

  private boolean string(int maxBytes) {
    if (!take('"')) {
      return false;
    }
    int hash = 0;
    for (int i = at, end = Math.min(in.length, at + maxBytes); i < end; i++) {
      byte letter = in[i];
      if (letter == '"') {
        at = i + 1;
        stringHash = hash;
        return true;
      } else if (letter < 0) {
        isAscii = false;
      } else if (letter < ' ' || (letter == '\\' && (++i == end || "\"\\bfnrt".indexOf(in[i]) < 0))) {
        return false;
      }
      hash = 31 * hash + letter;
    }
    return false;
  }

  private boolean word(String expected) {
    int matched = 0;
    while (matched < expected.length() && at + matched < in.length
        && in[at + matched] == expected.charAt(matched)) {
      matched++;
    }
    at += matched == expected.length() ? matched : 0;
    return matched == expected.length();
  }

  private boolean number() {
    boolean isNegative = take('-');
    boolean startsWithZero = peek() == '0';
    int whole = word(TINY) ? 0 : digits();
    if (whole == 0 || whole > (startsWithZero ? 1 : MAX_DIGITS)) {
      return false;
    }
    if (!word(".")) {
      return !(isNegative && startsWithZero);
    }
    int fraction = digits();
    return fraction > 0 && whole + fraction <= MAX_DIGITS && (fraction == 1 || in[at - 1] != '0');
  }

  private int digits() {
    int from = at;
    while (peek() >= '0' && peek() <= '9') {
      at++;
    }
    return at - from;
  }
}
