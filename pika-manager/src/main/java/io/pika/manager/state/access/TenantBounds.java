package io.pika.manager.state.access;

import io.pika.core.model.ComputeSize;

/**
 * The most that a tenant may choose for itself.
 *
 * @param spendLimitCents 0: only operators set the spend limit
 * @param size of each table; the default: only operators set sizes
 */
public record TenantBounds(long spendLimitCents, ComputeSize size) {
  public static final TenantBounds NONE = new TenantBounds(0, ComputeSize.DEFAULT);
}
