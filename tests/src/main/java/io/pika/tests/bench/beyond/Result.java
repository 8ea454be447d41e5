package io.pika.tests.bench.beyond;

import java.util.List;

/**
 * One case on one server.
 *
 * @param loadedBytes of keys and values; 0 unless it is a load
 * @param notes what a reader must know to interpret it
 */
record Result(Kind kind, Sample sample, Usage usage, long loadedBytes, List<String> notes) {
  enum Kind {
    REQUESTS, SCAN, LOAD
  }

  Result {
    notes = List.copyOf(notes);
  }

  /** Requests, keys or megabytes per second. */
  double rate() {
    return (kind == Kind.LOAD ? loadedBytes / 1048576.0 : (double) sample.count()) / sample.seconds();
  }

  /** Divides by the requests, or the keys of a scan. */
  double each(double total) {
    return total / sample.count();
  }

  double perByteLoaded(double bytes) {
    return bytes / loadedBytes;
  }
}
