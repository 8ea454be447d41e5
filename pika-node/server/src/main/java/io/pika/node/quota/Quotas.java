package io.pika.node.quota;

import io.pika.proxy.protocol.Reply;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What limits one table's requests on this node.
 *
 * @param rates the table's and its tenant's, where set
 * @param lowestRate in request units per second
 * @param storageError null unless the table or its tenant is over its storage quota
 */
record Quotas(List<RateLimit> rates, long lowestRate, Reply.@Nullable Err storageError) {
  static final Quotas NONE = new Quotas(List.of(), Long.MAX_VALUE, null);

  boolean limitsRate() {
    return !rates.isEmpty();
  }

  /** {@link RateLimit#take} on every limit. Returns the longest wait. */
  long take(long units, long nowNanos) {
    long waitNanos = 0;
    for (int i = 0; i < rates.size(); i++) {
      waitNanos = Math.max(waitNanos, rates.get(i).take(units, nowNanos));
    }
    return waitNanos;
  }

  /** Takes from all limits or none. */
  boolean tryTake(long units, long nowNanos) {
    for (int i = 0; i < rates.size(); i++) {
      if (!rates.get(i).tryTake(units, nowNanos)) {
        rates.subList(0, i).forEach(taken -> taken.take(-units, nowNanos));
        return false;
      }
    }
    return true;
  }

  Reply.Err rateError() {
    return Collections.max(rates, Comparator.comparingLong(RateLimit::waitNanos)).error();
  }
}
