package io.pika.tests.bench.serverless;

import io.pika.tests.bench.apps.Traffic;
import java.util.List;

/**
 * A command that is sent to uniformly random keys.
 *
 * @param writtenBytes of the key, field and value of one command; 0 for a read
 * @param goals for its rate
 */
record LoadCase(Part part, String title, Traffic traffic, int writtenBytes, Goals goals) {
  static final int KEYS = 100_000;
  static final int KEY_BYTES = "s:00000000".length();
  private static final String SET = "SET s:{key} {value}";
  private static final String GET = "GET s:{key}";
  private static final int STRING_BYTES = KEY_BYTES + Traffic.VALUE_BYTES;

  static final Traffic PIPELINED_SET = Traffic.pipelined(SET);
  static final List<LoadCase> ALL = List.of(
      new LoadCase(Part.SET_SINGLE, "SET, one client", Traffic.serial(SET), STRING_BYTES,
          new Goals(2.5, 0.3)),
      new LoadCase(Part.SET_P1, "SET, 50 clients", Traffic.concurrent(SET), STRING_BYTES,
          new Goals(1.75, 0.4)),
      new LoadCase(Part.SET, "SET, P16", PIPELINED_SET, STRING_BYTES, new Goals(1.75, 0.5)),
      new LoadCase(Part.GET_SINGLE, "GET, one client", Traffic.serial(GET), 0, Goals.NONE),
      new LoadCase(Part.GET_P1, "GET, 50 clients", Traffic.concurrent(GET), 0, Goals.NONE),
      new LoadCase(Part.GET, "GET, P16", Traffic.pipelined(GET), 0, new Goals(1, 0.7)),
      new LoadCase(Part.HSET, "HSET, P16", Traffic.pipelined("HSET h:{key} field {value}"),
          STRING_BYTES + "field".length(), Goals.NONE));

  /** The ratio to the baseline that is required, and the ratio to Valkey that is the aim. 0 sets no goal. */
  record Goals(double baseline, double valkey) {
    static final Goals NONE = new Goals(0, 0);
  }

  boolean isPipelined() { return traffic.batch().size() > 1; }
}
