package io.pika.cli.mirror;

import io.pika.proxy.rdb.RdbType.Kind;
import java.util.List;
import java.util.Map;

/** What a server has under a key. */
sealed interface Content {
  Content ABSENT = new Absent();

  record Absent() implements Content {}

  /** A type that cannot be copied, as TYPE reports it. */
  record Unsupported(String type) implements Content {}

  /** The server refused to read it, or its type changed during the read. */
  record Unreadable(String error) implements Content {}

  /** A value that can be copied. */
  sealed interface Value extends Content {
    Kind kind();

    /** Unix time; 0: it stays. */
    long expireAtMs();
  }

  /** A value in memory: the string, or the reply to LRANGE, SMEMBERS, HGETALL or ZRANGE WITHSCORES. */
  record Small(Kind kind, long expireAtMs, List<byte[]> words, List<Map.Entry<byte[], Long>> fieldDeadlines)
      implements
        Value {}

  /** A value that is not in memory, and needs round trips of its own. */
  record Large(Kind kind, long expireAtMs) implements Value {}
}
