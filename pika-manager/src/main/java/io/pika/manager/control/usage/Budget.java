package io.pika.manager.control.usage;

import io.pika.core.model.Limits;
import io.pika.core.rpc.UsageMonth;

/** A tenant's usage in the current month, against its limits. A percentage is 0 without a limit. */
public record Budget(long monthStartMs, Amounts used, long storedBytes, long allowancePercent,
    long spendPercent) {
  /** Keeps a cost that is exactly at its limit from falling below it. */
  private static final double ROUNDING_ERROR = 1e-6;

  static Budget of(UsageMonth month, Limits limits, Prices prices, long nowMs) {
    Amounts used = Amounts.of(month.getSums(), month.getStoredBytes(), nowMs - month.getStartMs());
    return new Budget(month.getStartMs(), used, month.getStoredBytes(),
        percent((double) used.requestUnits(), limits.monthlyRequestUnits()),
        percent(100 * prices.cost(used), limits.spendLimitCents()));
  }

  private static long percent(double used, long limit) {
    return limit == 0 ? 0 : (long) (100 * used / limit + ROUNDING_ERROR);
  }

  long percent() {
    return Math.max(allowancePercent, spendPercent);
  }

  public boolean isExhausted() { return percent() >= 100; }
}
