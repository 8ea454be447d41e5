package io.pika.cli.mirror;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pika.cli.source.ServerInfo;
import java.util.Arrays;
import java.util.Optional;

/** The kinds of server whose commands differ in ways that matter to a copy. */
enum Dialect {
  TABLE,
  /** Redis 7.0 or later, and Valkey. */
  REDIS,
  OLD_REDIS,
  KVROCKS,
  PIKA;

  static Dialect of(ServerInfo info) {
    if (info.isTable()) {
      return TABLE;
    }
    if (info.isClassicPika()) {
      return PIKA;
    }
    if (info.isKvrocks()) {
      return KVROCKS;
    }
    return info.field("redis_version").matches("[1-6]\\..*") ? OLD_REDIS : REDIS;
  }

  /** Whether it has a cheap MULTI and RENAME, and an exact DBSIZE. */
  boolean isRedisLike() {
    return this != KVROCKS && this != PIKA;
  }

  String deleteCommand() {
    return this == TABLE || this == REDIS ? "UNLINK" : "DEL";
  }

  /** A command of {@link StreamWrites} without the options that this server lacks; empty if it lacks XSETID. */
  Optional<byte[][]> adaptStreamCommand(byte[][] words) {
    String name = new String(words[0], ISO_8859_1);
    if (this == PIKA && name.equals("XSETID")) {
      return Optional.empty();
    }
    int length = switch (name) {
      case "XCLAIM" -> this == TABLE ? words.length : words.length - 1;
      case "XSETID" -> this == OLD_REDIS ? 3 : words.length;
      case "XGROUP" -> this == OLD_REDIS ? 5 : words.length;
      default -> words.length;
    };
    return Optional.of(Arrays.copyOf(words, length));
  }
}
