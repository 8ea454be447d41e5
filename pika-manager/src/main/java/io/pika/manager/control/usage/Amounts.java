package io.pika.manager.control.usage;

import io.pika.core.rpc.UsageSums;

/** What was used in a period. The free cost is the price of the part that was used at the free baseline. */
public record Amounts(long requestUnits, long computeMs, double storedByteHours, long egressBytes,
    double freeCost, long capacityUnitMs, long storeWrites, long storeReads) {
  public static final Amounts ZERO = new Amounts(0, 0, 0, 0, 0, 0, 0, 0);

  /** The amounts of a period that has lasted so long, and ends with so many stored bytes. */
  static Amounts of(UsageSums sums, long storedBytes, long elapsedMs) {
    double byteSeconds = storedBytes * (elapsedMs / 1000.0) - sums.getUnheldByteSeconds();
    return new Amounts(sums.getRequestUnits(), sums.getComputeMs(), Math.max(0, byteSeconds) / 3600,
        sums.getEgressBytes(), sums.getFreeCost(), sums.getCapacityUnitMs(), sums.getStoreWrites(),
        sums.getStoreReads());
  }

  public Amounts plus(Amounts other) {
    return new Amounts(requestUnits + other.requestUnits, computeMs + other.computeMs,
        storedByteHours + other.storedByteHours, egressBytes + other.egressBytes, freeCost + other.freeCost,
        capacityUnitMs + other.capacityUnitMs, storeWrites + other.storeWrites,
        storeReads + other.storeReads);
  }
}
