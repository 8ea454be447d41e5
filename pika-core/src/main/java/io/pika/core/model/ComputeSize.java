package io.pika.core.model;

/**
 * How much compute an active serverless table has.
 *
 * @param halfUnits capacity of each writer and reader, in half units; 0: not limited
 */
public record ComputeSize(int halfUnits, int readers, int writers) {
  public static final ComputeSize DEFAULT = new ComputeSize(0, 0, 1);
  public static final int MAX_HALF_UNITS = 512;
  public static final int MAX_READERS = 15;
  public static final int MAX_WRITERS = 16;

  /** Whether no field exceeds that of the other size. */
  public boolean isAtMost(ComputeSize other) {
    return halfUnits <= other.halfUnits && readers <= other.readers && writers <= other.writers;
  }

  public ComputeSize clamp(ComputeSize min, ComputeSize max) {
    return new ComputeSize(Math.clamp(halfUnits, min.halfUnits, max.halfUnits),
        Math.clamp(readers, min.readers, max.readers),
        Math.clamp(writers, min.writers, max.writers));
  }
}
