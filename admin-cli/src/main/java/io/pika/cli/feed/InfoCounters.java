package io.pika.cli.feed;

import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.source.ServerInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Watches the fields of INFO that reveal changes which a feed does not report, such as evictions or flushes. For one thread. */
final class InfoCounters {
  private static final long INTERVAL_NANOS = Duration.ofMillis(200).toNanos();

  /** A field of INFO, and the gap that a change of its first value means. */
  record Counter(String section, String field, String meaning) {}

  static final Counter RESYNC = new Counter("replication", "master_replid",
      "the source's replication history changed");

  private final List<Counter> counters;
  private final Map<Counter, String> values = new HashMap<>();
  private long readAtNanos;

  InfoCounters(List<Counter> counters) {
    this.counters = List.copyOf(counters);
  }

  /** Reads the counters, unless it has just done so. */
  void check(RedisConnection connection, ChangeFeed.Listener listener) throws IOException {
    if (!values.isEmpty() && System.nanoTime() - readAtNanos < INTERVAL_NANOS) {
      return;
    }
    readAtNanos = System.nanoTime();
    Map<String, RedisReply> sections = new HashMap<>();
    for (Counter counter : counters) {
      RedisReply section = sections.get(counter.section());
      if (section == null) {
        section = connection.call("INFO", counter.section());
        sections.put(counter.section(), section);
      }
      if (section.isError() || section.text().isBlank()) {
        listener.unreliable("the source does not report INFO " + counter.section());
      }
      String value = new ServerInfo(section.text()).field(counter.field()).split(",", 2)[0];
      String before = values.put(counter, value);
      if (before != null && !before.equals(value)) {
        listener.gap(counter.meaning());
      }
    }
  }
}
