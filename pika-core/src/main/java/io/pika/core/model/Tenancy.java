package io.pika.core.model;

/**
 * A table's owner, its number within that tenant, and its own quotas.
 *
 * @param database 0 in the default tenant, where a table's number is its id
 */
public record Tenancy(int tenant, int database, Limits limits) {
  /** A table of the default tenant without limits. Any other value needs feature level 2. */
  public static final Tenancy DEFAULT = new Tenancy(Tenant.DEFAULT_ID, 0, Limits.NONE);

  /** The number that SELECT takes. */
  public int databaseOf(int tableId) {
    return tenant == Tenant.DEFAULT_ID ? tableId : database;
  }
}
