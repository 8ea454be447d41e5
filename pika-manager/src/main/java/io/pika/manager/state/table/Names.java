package io.pika.manager.state.table;

import io.pika.core.model.TenantNames;
import java.util.regex.Pattern;

/** What tables and tokens may be called. */
public final class Names {
  public static final String DEFAULT_TABLE = "default";
  public static final String RULE = "start with a letter or _, followed by up to 62 letters, digits or any of _ . -";
  private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_.-]{0,62}");

  private static final Pattern TENANT = Pattern.compile("[a-z]([a-z0-9-]{0,61}[a-z0-9])?");

  private Names() {}

  /** Never all digits: SELECT takes those for an index. */
  public static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  /** A DNS label, because it is part of the tenant's host name. */
  public static boolean isTenantName(String name) {
    return TENANT.matcher(name).matches();
  }

  /** Such as {@code acme/shop}, or {@code shop} in the default tenant. */
  public static boolean isQualifiedName(String name) {
    String tenant = TenantNames.tenantOf(name);
    String local = TenantNames.localOf(name);
    return isTenantName(tenant) && isName(local) && TenantNames.qualify(tenant, local).equals(name);
  }
}
