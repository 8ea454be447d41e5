package io.pika.manager.control.usage;

/** In units of the operator's currency, which has 100 cents. */
public record Prices(double millionRequestUnits, double computeHour, double storedGbMonth, double egressGb,
    double millionStoreWrites, double millionStoreReads, String currency) {
  private static final double GB = 1 << 30;
  private static final int HOURS_PER_MONTH = 730;

  public double cost(Amounts used) {
    double listPrice = millionRequestUnits * used.requestUnits() / 1e6
        + computeHour * used.computeMs() / Periods.HOUR_MS
        + storedGbMonth * used.storedByteHours() / GB / HOURS_PER_MONTH + egressGb * used.egressBytes() / GB;
    return Math.max(0, listPrice - used.freeCost());
  }

  /** What the object store charges the operator. It is no part of the tenant's bill. */
  public double storeCost(Amounts used) {
    return (millionStoreWrites * used.storeWrites() + millionStoreReads * used.storeReads()) / 1e6;
  }
}
