package io.pika.node.command.hash;

import io.pika.node.command.args.ExpireTime;
import io.pika.node.command.args.RawArguments;
import io.pika.node.type.Expiry;
import io.pika.node.type.Presence;
import io.pika.node.type.generic.AnyKey;
import io.pika.node.type.hash.OpenHash;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The arguments of the hash commands that take {@code FIELDS count field...}, with the error texts of Redis 8. */
final class FieldOptions {
  private static final Reply.Err COUNT_OF_LIST = Reply
      .error("ERR Number of fields must be a positive integer");
  private static final Reply.Err COUNT_OF_EXPIRE = Reply
      .error("ERR Parameter `numFields` should be greater than 0");
  private static final Reply.Err NO_FIELDS_OF_EXPIRE = Reply
      .error("ERR FIELDS requires at least numfields and one field argument");
  private static final Reply.Err COUNT_OF_ACCESS = Reply.error("ERR invalid number of fields");

  private final Args args;
  private final String command;
  private final long nowMs;
  private final List<byte[]> fields = new ArrayList<>();
  private @Nullable Expiry expiry;
  private AnyKey.@Nullable ExpireCondition condition;
  private Presence fieldPresence = Presence.ANY;
  private Presence keyPresence = Presence.ANY;

  private FieldOptions(Args args, long nowMs) {
    this.args = args;
    this.command = Objects.requireNonNull(args.request().command()).redisName();
    this.nowMs = nowMs;
  }

  /** For commands without options. */
  static List<byte[]> fieldsOnly(Args args) {
    if (!args.takeIf("FIELDS")) {
      throw new RefusalException("ERR Mandatory argument FIELDS is missing or not at the right position");
    }
    if (args.takeLong(1, Long.MAX_VALUE, COUNT_OF_LIST) != args.remaining()) {
      throw new RefusalException("ERR The `numfields` parameter must match the number of arguments");
    }
    return RawArguments.rest(args);
  }

  /** {@code time [NX | XX | GT | LT] FIELDS ...} */
  static FieldOptions ofExpire(Args args, ExpireTime unit, long nowMs) {
    FieldOptions options = new FieldOptions(args, nowMs);
    options.expiry = options.takeTime(unit);
    return options.parse(1, COUNT_OF_EXPIRE,
        NO_FIELDS_OF_EXPIRE, options::takeCondition);
  }

  /** {@code [EX | PX | EXAT | PXAT time | PERSIST] FIELDS ...} */
  static FieldOptions ofGet(Args args, long nowMs) {
    FieldOptions options = new FieldOptions(args, nowMs);
    return options.parse(1, COUNT_OF_ACCESS, Reply.wrongArity("hgetex"),
        () -> options.takeExpiry("PERSIST", Expiry.NEVER));
  }

  /** {@code [NX | XX] [FNX | FXX] [EX | PX | EXAT | PXAT time | KEEPTTL] FIELDS ...}; NX and XX come from Valkey. */
  static FieldOptions ofSet(Args args, long nowMs) {
    FieldOptions options = new FieldOptions(args, nowMs);
    return options.parse(2, COUNT_OF_ACCESS, Reply.wrongArity("hsetex"),
        () -> options.takeExpiry("KEEPTTL", Expiry.KEEP) || options.takePresence());
  }

  /** For HSETEX, fields and values in turn. */
  List<byte[]> fields() {
    return fields;
  }

  Expiry expiryOr(Expiry unspecified) {
    return expiry == null ? unspecified : expiry;
  }

  boolean allowsChange(long oldMs, long newMs) {
    return condition == null || condition.isMet(oldMs, newMs);
  }

  Presence fieldPresence() {
    return fieldPresence;
  }

  Presence keyPresence() {
    return keyPresence;
  }

  private FieldOptions parse(int wordsPerField, Reply.Err badCount, Reply.Err truncated,
      BooleanSupplier takeOption) {
    while (args.hasNext()) {
      if (args.takeIf("FIELDS")) {
        require(fields.isEmpty(), "ERR FIELDS keyword specified multiple times");
        // Only the HEXPIRE family reports a missing field here.
        require(args.remaining() >= (truncated.equals(NO_FIELDS_OF_EXPIRE) ? 2 : 1), truncated.text());
        long words = wordsPerField * args.takeLong(1, Integer.MAX_VALUE, badCount);
        require(words <= args.remaining(), "ERR wrong number of arguments");
        fields.addAll(RawArguments.next(args, (int) words));
      } else if (!takeOption.getAsBoolean()) {
        throw RawArguments.quoting("ERR unknown argument: ", args.takeBytes());
      }
    }
    require(!fields.isEmpty(), "ERR missing FIELDS argument");
    return this;
  }

  private boolean takeCondition() {
    return takeCondition("NX", AnyKey.ExpireCondition.NONE_BEFORE)
        || takeCondition("XX", AnyKey.ExpireCondition.SOME_BEFORE)
        || takeCondition("GT", AnyKey.ExpireCondition.LATER)
        || takeCondition("LT", AnyKey.ExpireCondition.EARLIER);
  }

  private boolean takeCondition(String word, AnyKey.ExpireCondition meaning) {
    if (!args.takeIf(word)) {
      return false;
    }
    require(condition == null || condition == meaning, "ERR Multiple condition flags specified");
    condition = meaning;
    return true;
  }

  private boolean takeExpiry(String word, Expiry meaning) {
    ExpireTime unit = ExpireTime.take(args);
    if (unit == null && !args.takeIf(word)) {
      return false;
    }
    if (expiry != null) {
      throw new RefusalException(
          "ERR Only one of EX, PX, EXAT, PXAT or " + word + " arguments can be specified");
    }
    expiry = unit == null ? meaning : takeTime(unit);
    return true;
  }

  private Expiry takeTime(ExpireTime unit) {
    require(args.hasNext(), "ERR missing expire time");
    long time = args.takeLong();
    require(time >= 0, "ERR invalid expire time, must be >= 0");
    long atMs = unit.instantMs(time, command, nowMs);
    if (atMs > OpenHash.MAX_EXPIRY_MS) {
      throw ExpireTime.invalid(command);
    }
    return Expiry.at(Math.max(atMs, 1));
  }

  private boolean takePresence() {
    boolean absent = args.takeIf("FNX");
    if (absent || args.takeIf("FXX")) {
      require(fieldPresence == Presence.ANY, "ERR Only one of FXX or FNX arguments can be specified");
      fieldPresence = absent ? Presence.ABSENT : Presence.PRESENT;
      return true;
    }
    absent = args.takeIf("NX");
    if (absent || args.takeIf("XX")) {
      require(keyPresence == Presence.ANY, Reply.SYNTAX_ERROR.text());
      keyPresence = absent ? Presence.ABSENT : Presence.PRESENT;
      return true;
    }
    return false;
  }

  private static void require(boolean condition, String error) {
    if (!condition) {
      throw new RefusalException(error);
    }
  }
}
