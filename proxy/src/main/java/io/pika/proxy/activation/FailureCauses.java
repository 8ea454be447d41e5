package io.pika.proxy.activation;

import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A tenant can do nothing about the cluster's servers, so its errors do not name them. */
public final class FailureCauses {
  private static final Pattern CLUSTER_TERMS = Pattern
      .compile("\\bWAL\\b|\\bnodes? \\d|storage server|object store");

  private FailureCauses() {}

  public static String forClientsOf(@Nullable Table table, String cause) {
    return table != null && table.tenant() != Tenant.DEFAULT_ID && CLUSTER_TERMS.matcher(cause).find()
        ? "the table's storage is unavailable, and the cluster's operator can see why"
        : cause;
  }
}
