package io.pika.manager.state.table;

import io.pika.core.model.BalancePolicy;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.ReadConsistency;
import io.pika.core.model.Tenancy;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a table that need feature level 2, whether it is classic or serverless.
 *
 * @param lineage null for a table that was created empty
 * @param unpublishedVersion topology version of the last change that the descriptor in the object store lacks; 0 if it is current
 * @param keyRanges null for a hash table
 * @param compute used only for a serverless table of the default tenant
 */
public record TableDetails(@Nullable Lineage lineage, long unpublishedVersion, Tenancy tenancy,
    @Nullable KeyRanges keyRanges, BalancePolicy balance, ReadConsistency readConsistency,
    ComputePolicy compute) {
  public static final TableDetails NONE = new TableDetails(null, 1, Tenancy.DEFAULT);

  /** Of a hash table without a balancing policy. */
  public TableDetails(@Nullable Lineage lineage, long unpublishedVersion, Tenancy tenancy) {
    this(lineage, unpublishedVersion, tenancy, null, BalancePolicy.OFF, ReadConsistency.STRONG,
        ComputePolicy.DEDICATED);
  }

  public TableDetails with(@Nullable Lineage changed) {
    return new TableDetails(changed, unpublishedVersion, tenancy, keyRanges, balance, readConsistency,
        compute);
  }

  public TableDetails withUnpublished(long version) {
    return new TableDetails(lineage, version, tenancy, keyRanges, balance, readConsistency, compute);
  }

  public TableDetails with(Tenancy changed) {
    return new TableDetails(lineage, unpublishedVersion, changed, keyRanges, balance, readConsistency,
        compute);
  }

  public TableDetails with(KeyRanges changed) {
    return new TableDetails(lineage, unpublishedVersion, tenancy, changed, balance, readConsistency, compute);
  }

  public TableDetails with(BalancePolicy changed) {
    return new TableDetails(lineage, unpublishedVersion, tenancy, keyRanges, changed, readConsistency,
        compute);
  }

  public TableDetails with(ReadConsistency changed) {
    return new TableDetails(lineage, unpublishedVersion, tenancy, keyRanges, balance, changed, compute);
  }

  public TableDetails with(ComputePolicy changed) {
    return new TableDetails(lineage, unpublishedVersion, tenancy, keyRanges, balance, readConsistency,
        changed);
  }
}
