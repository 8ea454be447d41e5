package io.pika.node.type.string;

import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.type.Expiry;
import io.pika.node.type.LongDouble;
import io.pika.node.type.Refusals;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.RefusalException;

/**
 * What INCREX means (Redis 8.8 {@code t_string.c}): an increment whose result stays within bounds, and a change of the expiry in the same step.
 *
 * @param saturates a result beyond a bound becomes that bound; otherwise nothing changes, not even the expiry
 * @param keepsExistingExpiry only a key without an expiry gets one
 */
public record BoundedIncrement(boolean saturates, Expiry expiry, boolean keepsExistingExpiry) {
  /** Both are inclusive. */
  public record Bounds<T>(T lower, T upper) {}

  /** The key's number afterwards, and by how much it has changed. */
  public record Result<T>(T value, T applied) {}

  public Result<Long> addLong(KeySpace keys, byte[] key, long increment, Bounds<Long> bounds) {
    Entry old = Strings.find(keys, key);
    long before = old == null ? 0 : Strings.number(old.value());
    long sum = before + increment;
    boolean overflows = ((before ^ sum) & (increment ^ sum)) < 0;
    if (overflows || sum > bounds.upper || sum < bounds.lower) {
      if (!saturates) {
        return new Result<>(before, 0L);
      }
      sum = (overflows ? increment > 0 : sum > bounds.upper) ? bounds.upper : bounds.lower;
    }
    long applied = sum - before;
    if (((sum ^ before) & (sum ^ applied)) < 0) {
      throw new RefusalException("ERR applied increment would overflow");
    }
    store(keys, key, Numbers.format(sum), Strings.expiryOf(old));
    return new Result<>(sum, applied);
  }

  public Result<LongDouble> addFloat(KeySpace keys, byte[] key, LongDouble increment,
      Bounds<LongDouble> bounds) {
    Entry old = Strings.find(keys, key);
    LongDouble before = old == null ? LongDouble.ZERO : LongDouble.parse(old.value());
    if (before == null) {
      throw Refusals.NOT_A_FLOAT;
    }
    if (!before.isFinite()) {
      throw new RefusalException("ERR value cannot be Infinity");
    }
    LongDouble sum = before.plus(increment);
    if (!sum.isFinite() || sum.isAbove(bounds.upper) || bounds.lower.isAbove(sum)) {
      if (!saturates) {
        return new Result<>(before, LongDouble.ZERO);
      }
      boolean above = sum.isFinite() ? sum.isAbove(bounds.upper) : increment.isAbove(LongDouble.ZERO);
      sum = above ? bounds.upper : bounds.lower;
    }
    LongDouble applied = sum.plus(before.negated());
    if (!applied.isFinite()) {
      throw new RefusalException("ERR applied increment would be Infinity");
    }
    store(keys, key, sum.format(), Strings.expiryOf(old));
    return new Result<>(sum, applied);
  }

  /** The expiry changes in a step of its own, which gives it its own keyspace event. */
  private void store(KeySpace keys, byte[] key, byte[] value, long oldExpiryMs) {
    boolean setsExpiry = expiry.kind() == Expiry.Kind.AT && !(keepsExistingExpiry && oldExpiryMs != 0);
    if (setsExpiry && expiry.atMs() <= keys.nowMs()) {
      keys.delete(key);
      return;
    }
    keys.put(key, Entry.string(value, oldExpiryMs));
    if (setsExpiry || (expiry.kind() == Expiry.Kind.NEVER && oldExpiryMs != 0)) {
      keys.expireAt(key, expiry.atMs());
    }
  }
}
