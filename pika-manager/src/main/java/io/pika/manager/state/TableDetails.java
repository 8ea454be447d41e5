package io.pika.manager.state;

import org.jspecify.annotations.Nullable;

/**
 * The fields of a table that nodes are not told. All need feature level 2.
 *
 * @param lineage null for a table that was created empty
 * @param unpublishedVersion topology version of the last change that the descriptor in the object store lacks; 0 if it is current
 */
public record TableDetails(@Nullable Lineage lineage, long unpublishedVersion) {
  public static final TableDetails NONE = new TableDetails(null, 1);

  TableDetails with(Lineage changed) {
    return new TableDetails(changed, unpublishedVersion);
  }

  TableDetails withUnpublished(long version) {
    return new TableDetails(lineage, version);
  }
}
