package io.pika.manager.state;

import io.pika.core.model.Tenancy;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a table that need feature level 2, whether it is classic or serverless.
 *
 * @param lineage null for a table that was created empty
 * @param unpublishedVersion topology version of the last change that the descriptor in the object store lacks; 0 if it is current
 */
public record TableDetails(@Nullable Lineage lineage, long unpublishedVersion, Tenancy tenancy) {
  public static final TableDetails NONE = new TableDetails(null, 1, Tenancy.DEFAULT);

  TableDetails with(Lineage changed) {
    return new TableDetails(changed, unpublishedVersion, tenancy);
  }

  TableDetails withUnpublished(long version) {
    return new TableDetails(lineage, version, tenancy);
  }

  TableDetails with(Tenancy changed) {
    return new TableDetails(lineage, unpublishedVersion, changed);
  }
}
