package io.pika.tests.bench.run;

import io.pika.tests.bench.load.Outcome;
import io.pika.tests.bench.server.ProcessFigures;
import java.util.List;

/**
 * What one server did in one turn, and what it took for it, until it was quiet again.
 *
 * @param rssBytes at the end
 * @param writtenBytes to the disk
 * @param pausesMs of its collector, if it has one
 * @param stolenSeconds from the machine by its host, while the load ran
 */
public record Turn(Outcome outcome, double cpuSeconds, long rssBytes, long writtenBytes,
    List<Double> pausesMs, double stolenSeconds) {
  static Turn of(Outcome outcome, ProcessFigures before, ProcessFigures after, List<Double> pausesMs,
      double stolenSeconds) {
    return new Turn(outcome, after.cpuSeconds() - before.cpuSeconds(), after.rssBytes(),
        after.writtenBytes() - before.writtenBytes(), pausesMs, stolenSeconds);
  }

  double perSecond() {
    return outcome.perSecond();
  }
}
