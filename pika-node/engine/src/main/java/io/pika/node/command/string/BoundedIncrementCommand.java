package io.pika.node.command.string;

import io.pika.node.command.args.ExpireTime;
import io.pika.node.command.args.RawArguments;
import io.pika.node.store.api.KeySpace;
import io.pika.node.type.Expiry;
import io.pika.node.type.LongDouble;
import io.pika.node.type.string.BoundedIncrement;
import io.pika.node.type.string.BoundedIncrement.Bounds;
import io.pika.node.type.string.BoundedIncrement.Result;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * {@code INCREX key [BYINT n | BYFLOAT x] [LBOUND low] [UBOUND high] [SATURATE] [EX s | PX ms | EXAT s | PXAT ms | PERSIST] [ENX]}. Each option may
 * come once. The order of checks is Redis's.
 */
final class BoundedIncrementCommand {
  private static final Reply.Err CROSSED_BOUNDS = Reply.error("ERR LBOUND can't be greater than UBOUND");

  private @Nullable Long byInt;
  private @Nullable LongDouble byFloat;
  private byte @Nullable [] lower;
  private byte @Nullable [] upper;
  private boolean saturates;
  private boolean keepsExistingExpiry;
  private boolean persists;
  private @Nullable ExpireTime timeUnit;
  private byte[] time = {};

  private BoundedIncrementCommand() {}

  static Reply run(Args args, KeySpace keys) {
    byte[] key = args.takeBytes();
    BoundedIncrementCommand command = new BoundedIncrementCommand();
    while (args.hasNext()) {
      command.takeOption(args);
    }
    return command.byFloat == null
        ? command.addLong(keys, key)
        : command.addFloat(keys, key, command.byFloat);
  }

  private void takeOption(Args args) {
    boolean hasIncrement = byInt != null || byFloat != null;
    if (!hasIncrement && args.takeIf("BYINT")) {
      byInt = integer(args.takeBytes(), "Increment");
    } else if (!hasIncrement && args.takeIf("BYFLOAT")) {
      byFloat = real(args.takeBytes(), "Increment");
      if (!byFloat.isFinite()) {
        throw new RefusalException("ERR BYFLOAT increment cannot be Infinity");
      }
    } else if (lower == null && args.takeIf("LBOUND")) {
      lower = args.takeBytes();
    } else if (upper == null && args.takeIf("UBOUND")) {
      upper = args.takeBytes();
    } else if (!saturates && args.takeIf("SATURATE")) {
      saturates = true;
    } else if (!keepsExistingExpiry && !persists && args.takeIf("ENX")) {
      keepsExistingExpiry = true;
    } else if (!keepsExistingExpiry && !persists && timeUnit == null && args.takeIf("PERSIST")) {
      persists = true;
    } else {
      timeUnit = persists || timeUnit != null ? null : ExpireTime.take(args);
      if (timeUnit == null) {
        throw new RefusalException(Reply.SYNTAX_ERROR);
      }
      time = args.takeBytes();
    }
  }

  private Reply addLong(KeySpace keys, byte[] key) {
    Bounds<Long> bounds = new Bounds<>(lower == null ? Long.MIN_VALUE : integer(lower, "LBOUND"),
        upper == null ? Long.MAX_VALUE : integer(upper, "UBOUND"));
    if (bounds.lower() > bounds.upper()) {
      throw new RefusalException(CROSSED_BOUNDS);
    }
    Result<Long> result = increment(keys.nowMs()).addLong(keys, key, byInt == null ? 1 : byInt, bounds);
    return Reply.array(Reply.of(result.value()), Reply.of(result.applied()));
  }

  private Reply addFloat(KeySpace keys, byte[] key, LongDouble by) {
    Bounds<LongDouble> bounds = new Bounds<>(lower == null ? LongDouble.MAX.negated() : real(lower, "LBOUND"),
        upper == null ? LongDouble.MAX : real(upper, "UBOUND"));
    if (bounds.lower().isAbove(bounds.upper())) {
      throw new RefusalException(CROSSED_BOUNDS);
    }
    Result<LongDouble> result = increment(keys.nowMs()).addFloat(keys, key, by, bounds);
    return Reply.array(decimal(result.value()), decimal(result.applied()));
  }

  private BoundedIncrement increment(long nowMs) {
    if (timeUnit != null) {
      return new BoundedIncrement(saturates, timeUnit.positive(RawArguments.number(time), "increx", nowMs),
          keepsExistingExpiry);
    }
    if (keepsExistingExpiry) {
      throw new RefusalException("ERR ENX flag requires an expiration");
    }
    return new BoundedIncrement(saturates, persists ? Expiry.NEVER : Expiry.KEEP, false);
  }

  private static long integer(byte[] text, String name) {
    if (!Numbers.isLong(text)) {
      throw new RefusalException("ERR " + name + " is not an integer or out of range");
    }
    return Numbers.parseLong(text);
  }

  private static LongDouble real(byte[] text, String name) {
    LongDouble number = LongDouble.parse(text);
    if (number == null) {
      throw new RefusalException("ERR " + name + " is not a valid float");
    }
    return number;
  }

  private static Reply decimal(LongDouble number) {
    return new Reply.Decimal(new String(number.format(), StandardCharsets.US_ASCII));
  }
}
