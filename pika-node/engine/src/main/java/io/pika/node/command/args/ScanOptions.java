package io.pika.node.command.args;

import io.pika.node.engine.scan.ScanQuery;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.type.generic.AnyKey;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Glob;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.nio.charset.StandardCharsets;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What follows the cursor in SCAN: {@code [MATCH pattern] [COUNT n] [TYPE name] [WITHTYPE]}. The last of each kind counts.
 *
 * @param count about how many keys to look at, above 0
 * @param filter what the options let through; a type that does not exist lets nothing through
 */
public record ScanOptions(long count, KeyFilter filter, boolean withType) {
  private static final long COUNT = 10;

  public static ScanOptions parse(Args args) {
    long count = COUNT;
    Glob pattern = null;
    String type = null;
    boolean withType = false;
    while (args.hasNext()) {
      boolean hasValue = args.remaining() > 1;
      if (hasValue && args.takeIf("COUNT")) {
        count = args.takeLong();
        if (count < 1) {
          throw new RefusalException(Reply.SYNTAX_ERROR);
        }
      } else if (hasValue && args.takeIf("MATCH")) {
        pattern = new Glob(args.takeBytes());
      } else if (hasValue && args.takeIf("TYPE")) {
        type = new String(args.takeBytes(), StandardCharsets.ISO_8859_1);
      } else if (args.takeIf("WITHTYPE")) {
        withType = true;
      } else {
        throw new RefusalException(Reply.SYNTAX_ERROR);
      }
    }
    return new ScanOptions(count, filter(pattern, type), withType);
  }

  /** Keys of any type that match a pattern. */
  public static KeyFilter matching(byte[] pattern) {
    return filter(new Glob(pattern), null);
  }

  /** The arguments of KEYS: {@code pattern [type]}. The type is Pika's addition, and anything else gets Redis's error. */
  public static KeyFilter ofKeys(Args args) {
    byte[] pattern = args.takeBytes();
    if (!args.hasNext()) {
      return matching(pattern);
    }
    Byte type = KeyRangeOptions.typeOrNull(args.takeText());
    if (type == null || args.hasNext()) {
      throw new RefusalException(Reply.wrongArity("keys"));
    }
    return filter(new Glob(pattern), AnyKey.typeName(type));
  }

  static KeyFilter filter(@Nullable Glob pattern,
      @Nullable String type) {
    if (pattern == null && type == null) {
      return KeyFilter.ALL;
    }
    return new Filter(pattern, type);
  }

  private record Filter(@Nullable Glob pattern, @Nullable String type) implements KeyFilter {
    @Override
    public boolean accepts(byte[] key, byte code) {
      return accepts(key, code, steps -> {});
    }

    @Override
    public boolean accepts(byte[] key, byte code, IntConsumer patternSteps) {
      return (type == null || AnyKey.typeName(code).equalsIgnoreCase(type))
          && (pattern == null || pattern.matches(key, patternSteps));
    }
  }

  /** The cursor and the options. */
  public static ScanQuery query(Args args) {
    long cursor;
    try {
      cursor = Long.parseUnsignedLong(args.takeText());
    } catch (NumberFormatException notANumber) {
      throw new RefusalException("ERR invalid cursor");
    }
    ScanOptions options = parse(args);
    if (!options.withType) {
      return new ScanQuery(cursor, options.count(), options.filter());
    }
    KeyTypes types = new KeyTypes(options.filter());
    return new ScanQuery(cursor, options.count(), types, types::of);
  }
}
