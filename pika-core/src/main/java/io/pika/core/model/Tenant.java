package io.pika.core.model;

import io.pika.core.net.Cidr;
import java.util.List;

/**
 * The owner of a set of tables, as nodes know it. See docs/tenants.md.
 *
 * @param id never reused
 * @param name a DNS label; never changes
 * @param passwordHash see {@link PasswordHash}; empty: nobody can log in as the tenant
 * @param allowList the networks that Redis clients may connect from; empty: all
 * @param sharedDatabases its databases 0 to 15 are one server, with the same channels, scripts, functions, settings and users. Needs
 *     feature level 3
 */
public record Tenant(int id, String name, String passwordHash, Limits limits, List<Cidr> allowList,
    boolean sharedDatabases) {
  public static final int DEFAULT_ID = 0;
  /** Owns the tables with unqualified names. It always exists and is neither stored nor sent. */
  public static final Tenant DEFAULT = new Tenant(DEFAULT_ID, "default", "", Limits.NONE, List.of());
  /** The databases below this number are created on first use. */
  public static final int DATABASES = 16;

  public Tenant {
    allowList = List.copyOf(allowList);
  }

  /** With separate databases. */
  public Tenant(int id, String name, String passwordHash, Limits limits, List<Cidr> allowList) {
    this(id, name, passwordHash, limits, allowList, false);
  }

  /** Stands for all of a tenant's shared databases where a table id would. It is below -1, which means "no table". */
  public static int serverScope(int tenant) {
    return -1 - tenant;
  }

  public static boolean isServerScope(int scope) {
    return scope < -1;
  }

  /** The inverse of {@link #serverScope}. */
  public static int ofServerScope(int scope) {
    return -1 - scope;
  }

  public Tenant withPasswordHash(String hash) {
    return new Tenant(id, name, hash, limits, allowList, sharedDatabases);
  }

  public Tenant withSharedDatabases(boolean shared) {
    return new Tenant(id, name, passwordHash, limits, allowList, shared);
  }

  @Override
  public String toString() {
    return "tenant " + name + " (id " + id + ")";
  }
}
