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
 */
public record Tenant(int id, String name, String passwordHash, Limits limits, List<Cidr> allowList) {
  public static final int DEFAULT_ID = 0;
  /** Owns the tables with unqualified names. It always exists and is neither stored nor sent. */
  public static final Tenant DEFAULT = new Tenant(DEFAULT_ID, "default", "", Limits.NONE, List.of());
  /** The databases below this number are created on first use. */
  public static final int DATABASES = 16;

  public Tenant {
    allowList = List.copyOf(allowList);
  }

  public Tenant withPasswordHash(String hash) {
    return new Tenant(id, name, hash, limits, allowList);
  }

  @Override
  public String toString() {
    return "tenant " + name + " (id " + id + ")";
  }
}
