package io.pika.tests.elastic;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import java.time.Duration;
import java.util.Optional;
import org.awaitility.Awaitility;

/** A node's counters of replica reads and cache misses. */
public enum ReadCounter {
  ANSWERED("pika_replica_reads_total"), SERVED("pika_replica_reads_served_total"),
  HOT("pika_replica_hot_reads_total"),
  FALLBACKS("pika_replica_read_fallbacks_total"), BARRIERS("pika_read_barriers_total"),
  CACHE_MISSES("pika_compute_cache_misses_total");

  private final String metric;

  ReadCounter(String metric) {
    this.metric = metric;
  }

  public long of(Member node) {
    return Awaitility.await(metric).atMost(ServerlessCluster.TIMEOUT).pollDelay(Duration.ZERO)
        .until(() -> node.says("/metrics").lines().filter(line -> line.startsWith(metric)).findFirst(),
            Optional::isPresent)
        .map(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ')))).orElseThrow();
  }
}
