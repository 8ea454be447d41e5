package io.pika.node.server.stats;

import io.pika.core.model.Latency;
import io.pika.node.copy.CopyThrottle.Requests;
import io.pika.proxy.protocol.Flag;
import java.util.Arrays;
import java.util.List;

/**
 * How long clients' requests took since that was asked last, without those that wait for other clients. Costs commands nothing: it looks
 * at their counters. Used by one thread.
 */
public final class RequestTimes {
  private static final double MOST = 0.99;
  private static final Requests NONE = new Requests(0, 0);

  private final Counters counters;
  private long[] before = {};

  public RequestTimes(Counters counters) {
    this.counters = counters;
  }

  public Requests next() {
    long[] now = new long[Latency.BUCKETS];
    counters.forEach((command, counted) -> {
      if (!command.has(Flag.BLOCKING)) {
        counted.latency.addTo(now);
      }
    });
    if (Arrays.equals(before, now)) {
      return NONE;
    }
    List<Long> grown = Arrays.stream(LoadMeter.since(before, now)).boxed().toList();
    before = now;
    return new Requests(Latency.sum(grown), Latency.withinMicros(grown, MOST));
  }
}
