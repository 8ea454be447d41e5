package io.pika.node.search.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.core.bytes.Bytes;
import io.pika.node.json.path.JsonPath;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.Request;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Argument forms and errors that the search commands share. */
public final class Syntax {
  private static final MathContext SHOWN_DIGITS = new MathContext(12, RoundingMode.HALF_EVEN);
  /** As in C's {@code %g}. */
  private static final int MIN_PLAIN_EXPONENT = -4;
  private static final int MAX_QUOTED = 128;

  private Syntax() {}

  /** A count, and that many arguments. */
  public static Args counted(Args args) {
    int count = (int) args.takeLong(0, args.remaining() - 1L, Reply.error("ERR Bad argument count"));
    return argsOf(Stream.generate(() -> Bytes.of(args.takeBytes())).limit(count).toList());
  }

  public static Args argsOf(List<Bytes> words) {
    return new Args(
        Request.of(
            Stream.concat(Stream.of(Bytes.EMPTY), words.stream()).map(Bytes::array).toArray(byte[][]::new)),
        1);
  }

  public static List<Bytes> rest(Args args) {
    return Stream.generate(() -> Bytes.of(args.takeBytes())).limit(args.remaining()).toList();
  }

  public static <E extends Enum<E>> E choice(Class<E> type, String what, String word) {
    return Arrays.stream(type.getEnumConstants())
        .filter(each -> each.name().equalsIgnoreCase(word.replace('.', '_')))
        .findAny().orElseThrow(() -> unsupported(what, word));
  }

  public static RefusalException unsupported(String what, String word) {
    return new RefusalException("ERR Unknown or unsupported " + what + " " + quoted(word));
  }

  public static String quoted(String word) {
    return "`" + word.substring(0, Math.min(word.length(), MAX_QUOTED)) + "`";
  }

  public static void checkLimit(long value, long max, String what) {
    if (value > max) {
      throw new RefusalException("ERR the limit of " + max + " " + what + " is exceeded");
    }
  }

  /** In search commands, {@code $name} means {@code $.name}. */
  public static JsonPath path(String text) {
    boolean lacksDot = text.length() > 1 && text.charAt(0) == '$' && Character.isLetter(text.charAt(1));
    return JsonPath.parse(lacksDot ? "$." + text.substring(1) : text);
  }

  public static double number(String text) {
    double number = Numbers.parseDouble(text.getBytes(UTF_8));
    if (Double.isNaN(number)) {
      throw new RefusalException("ERR Invalid numeric value " + quoted(text));
    }
    return number;
  }

  /** Whole numbers in full, and others with twelve digits, as Redis shows them in results. */
  public static String format(double number) {
    if (!Double.isFinite(number)) {
      return Double.isNaN(number) ? "nan" : ReplyEncoder.formatDouble(number);
    }
    if (number == Math.rint(number) && Math.abs(number) < 0x1p63) {
      return Long.toString((long) number);
    }
    BigDecimal shown = new BigDecimal(number, SHOWN_DIGITS).stripTrailingZeros();
    int exponent = shown.precision() - shown.scale() - 1;
    return exponent >= MIN_PLAIN_EXPONENT && exponent < SHOWN_DIGITS.getPrecision()
        ? shown.toPlainString()
        : shown.movePointLeft(exponent).stripTrailingZeros().toPlainString()
            + String.format(Locale.ROOT, "e%+03d", exponent);
  }
}
