package io.pika.core.grpc;

import java.util.List;

/**
 * The manager's statement that a compute node was a member, and ran these tables, at a topology version.
 *
 * @param tables ids or {@link #readOnly} entries, in the order of assignment; only the newest {@value #MAX_TABLES} are kept, to fit a gRPC header
 */
public record ComputeCredential(int node, long version, List<Integer> tables) {
  public static final int MAX_TABLES = 256;

  public ComputeCredential {
    tables = List.copyOf(tables.subList(Math.max(0, tables.size() - MAX_TABLES), tables.size()));
  }

  /** The entry for a table that the node may read but not write. */
  public static int readOnly(int table) {
    return ~table;
  }
}
