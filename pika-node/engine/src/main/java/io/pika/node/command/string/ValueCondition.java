package io.pika.node.command.string;

import io.pika.node.type.string.Xxh3;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The condition of SET and DELEX on a string's current value or its digest. */
final class ValueCondition {
  private static final int DIGEST_DIGITS = 16;

  enum Kind {
    IFEQ, IFNE, IFDEQ, IFDNE
  }

  private final Kind kind;
  private final byte[] operand;

  private ValueCondition(Kind kind, byte[] operand) {
    this.kind = kind;
    this.operand = operand;
  }

  Kind kind() {
    return kind;
  }

  /** Takes a condition if one comes next. */
  static @Nullable ValueCondition take(Args args) {
    for (Kind kind : Kind.values()) {
      if (args.takeIf(kind.name())) {
        return new ValueCondition(kind, args.takeBytes());
      }
    }
    return null;
  }

  /** @param value null: the key does not exist, which equals nothing */
  boolean isMet(byte @Nullable [] value) {
    return switch (kind) {
      case IFEQ -> Arrays.equals(value, operand);
      case IFNE -> !Arrays.equals(value, operand);
      case IFDEQ -> value != null && isDigestOf(value);
      case IFDNE -> value == null || !isDigestOf(value);
    };
  }

  private boolean isDigestOf(byte[] value) {
    if (operand.length != DIGEST_DIGITS) {
      throw new RefusalException("ERR must be exactly 16 hexadecimal characters");
    }
    return Xxh3.hex(value).equalsIgnoreCase(new String(operand, StandardCharsets.ISO_8859_1));
  }
}
