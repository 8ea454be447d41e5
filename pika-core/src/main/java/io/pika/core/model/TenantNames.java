package io.pika.core.model;

import java.util.NavigableMap;

/** Qualified names of tables, tokens and accounts: {@code acme/shop}. Those of the default tenant have no prefix. */
public final class TenantNames {
  private static final char SEPARATOR = '/';

  private TenantNames() {}

  public static String qualify(String tenant, String localName) {
    return tenant.equals(Tenant.DEFAULT.name()) ? localName : tenant + SEPARATOR + localName;
  }

  public static boolean isQualified(String name) {
    return name.indexOf(SEPARATOR) >= 0;
  }

  public static String tenantOf(String name) {
    return isQualified(name) ? name.substring(0, name.indexOf(SEPARATOR)) : Tenant.DEFAULT.name();
  }

  public static String localOf(String name) {
    return name.substring(name.indexOf(SEPARATOR) + 1);
  }

  /** A view of one tenant's entries in a map by qualified name. Empty for the default tenant. */
  public static <T> NavigableMap<String, T> within(String tenant, NavigableMap<String, T> byName) {
    return byName.subMap(tenant + SEPARATOR, true, tenant + (char) (SEPARATOR + 1), false);
  }
}
