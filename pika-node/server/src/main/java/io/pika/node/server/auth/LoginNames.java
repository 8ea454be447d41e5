package io.pika.node.server.auth;

import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import io.pika.node.acl.User;
import io.pika.node.server.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a user name to the principals that it may mean, in the order in which the password is tried. Each costs one slow hash.
 * Their number does not depend on which tenants or tables exist, so timing reveals neither. Any thread.
 */
public final class LoginNames {
  /** Somebody a connection can log in as. */
  public sealed interface Principal {
    PasswordChecks.Candidate candidate();
  }

  /** The holder of a tenant's password. The table is the name or number in the user name, if it has one. */
  public record Owner(@Nullable Tenant tenant, @Nullable String table,
      PasswordChecks.Candidate candidate) implements Principal {}

  /** An ACL user or, without a user, the holder of the table's password. The table is null if it does not exist. */
  public record TableUser(@Nullable Table table, @Nullable String user,
      PasswordChecks.Candidate candidate) implements Principal {}

  /** An ACL user of a tenant's shared databases. The database is the one in the user name, if it has one. */
  public record ServerUser(Tenant tenant, String user, @Nullable Integer database,
      PasswordChecks.Candidate candidate) implements Principal {}

  private final TableAccess access;
  private final TableUsers users;

  public LoginNames(TableAccess access, TableUsers users) {
    this.access = access;
    this.users = users;
  }

  /** A user of the current table comes last, so that it cannot shadow another table or a tenant. */
  public List<Principal> resolve(Session session, String name) {
    String endpoint = session.endpoint();
    Table current = access.find(session.table());
    List<Principal> principals = new ArrayList<>();
    if (name.equals(TableUsers.DEFAULT)) {
      Tenant own = access.tenant(session);
      if (current != null && !current.passwordHash().isEmpty()) {
        principals.add(tableUser(session, current, current.name(), null));
      }
      principals
          .add(owner(session, own == null ? Objects.requireNonNullElse(endpoint, "") : own.name(), null));
      return principals;
    }
    principals.addAll(endpoint == null ? global(session, name) : atEndpoint(session, endpoint, name));
    Tenant sharing = session.sharesServer() ? access.tenant(session) : null;
    if (sharing != null && !users.set(session.scope()).all().isEmpty()) {
      principals.add(serverUser(session, sharing, name, null));
    } else if (current != null && !users.set(current.id()).all().isEmpty()) {
      principals.add(tableUser(session, current, current.name(), name));
    } else if (mayPrecedeSelect(session, name)) {
      principals.add(tableUser(session, access.selected(session, "0"), endpoint + "/" + name + "@0", name));
    }
    return principals;
  }

  /** Whether the name may be a user of the table that SELECT names next, as in {@code rediss://user:password@endpoint/table}. */
  public static boolean mayPrecedeSelect(Session session, String name) {
    return session.endpoint() != null && session.tenant() == Tenant.DEFAULT_ID
        && !name.equals(session.endpoint())
        && !name.equals(TableUsers.DEFAULT) && !name.contains("@") && !name.contains("/");
  }

  /** The user of the last AUTH, on the table that SELECT names. */
  public TableUser selected(Session session, String name) {
    Tenant own = access.tenant(session);
    String tenant = own == null ? session.endpoint() : own.name();
    return tableUser(session, access.selected(session, name), tenant == null ? name : tenant + "/" + name,
        session.keptUser());
  }

  private List<Principal> global(Session session, String name) {
    String tableName = tablePart(name);
    Table found = access.find(tableName);
    Table table = found != null && found.name().equals(tableName) ? found : null;
    Principal ofDefaultTenant = tableUser(session, table, tableName, userPart(name));
    int slash = name.indexOf('/');
    if (slash < 0) {
      return List.of(table == null && !name.contains("@") ? owner(session, name, null) : ofDefaultTenant);
    }
    List<Principal> principals = inTenant(session, name.substring(0, slash), name.substring(slash + 1));
    // The name of an ACL user may contain a slash.
    return name.contains("@") ? List.of(principals.getFirst(), ofDefaultTenant) : principals;
  }

  private List<Principal> atEndpoint(Session session, String tenant, String name) {
    if (name.equals(tenant)) {
      return List.of(owner(session, tenant, null));
    }
    return inTenant(session, tenant,
        name.startsWith(tenant + "/") ? name.substring(tenant.length() + 1) : name);
  }

  private List<Principal> inTenant(Session session, String tenantName, String name) {
    Tenant tenant = access.tenant(tenantName);
    String table = tablePart(name);
    Table found = tenant == null ? null : access.find(tenant, table);
    String userName = userPart(name);
    int database = found == null ? TableAccess.number(table) : found.database();
    boolean shares = tenant != null && tenant.sharedDatabases();
    if (tenant != null && shares && userName != null && database >= 0 && database < Tenant.DATABASES) {
      return List.of(serverUser(session, tenant, userName, database));
    }
    Principal user = tableUser(session, found, tenantName + "/" + table, userName);
    if (name.contains("@")) {
      return List.of(user);
    }
    Principal owner = owner(session, tenantName, table);
    if (tenant == null || !shares || users.find(Tenant.serverScope(tenant.id()), name) == null) {
      return List.of(user, owner);
    }
    // It takes the place of a table without a password, which nobody could log in to.
    Principal ofServer = serverUser(session, tenant, name, null);
    return user.candidate().secret() == null ? List.of(ofServer, owner) : List.of(user, ofServer, owner);
  }

  private ServerUser serverUser(Session session, Tenant tenant, String name, @Nullable Integer database) {
    User known = users.find(Tenant.serverScope(tenant.id()), name);
    PasswordChecks.Secret secret = known != null && known.isEnabled() && access.allows(session, tenant.id())
        ? PasswordChecks.Secret.of(tenant, name, known)
        : null;
    return new ServerUser(tenant, name, database,
        new PasswordChecks.Candidate(tenant.name() + "/" + (database == null ? name : database), secret));
  }

  private static String tablePart(String name) {
    return name.substring(name.lastIndexOf('@') + 1);
  }

  private static @Nullable String userPart(String name) {
    int at = name.lastIndexOf('@');
    return at < 0 || name.substring(0, at).equals(TableUsers.DEFAULT) ? null : name.substring(0, at);
  }

  private Owner owner(Session session, String name, @Nullable String table) {
    Tenant tenant = access.tenant(name);
    PasswordChecks.Secret secret = tenant != null && !tenant.passwordHash().isEmpty()
        && access.allows(session, tenant.id())
            ? PasswordChecks.Secret.of(tenant)
            : null;
    return new Owner(tenant, table, new PasswordChecks.Candidate(name, secret));
  }

  /** Failures are throttled by {@code name}. To an address outside the allow list, every password is wrong. */
  public TableUser tableUser(Session session, @Nullable Table table, String name, @Nullable String user) {
    PasswordChecks.Secret secret = table != null && access.allows(session, table.tenant())
        ? secret(table, user)
        : null;
    return new TableUser(table, user, new PasswordChecks.Candidate(name, secret));
  }

  private PasswordChecks.@Nullable Secret secret(Table table, @Nullable String user) {
    if (user == null) {
      return table.passwordHash().isEmpty() ? null : PasswordChecks.Secret.of(table);
    }
    User known = users.find(table.id(), user);
    return known == null || !known.isEnabled() ? null : PasswordChecks.Secret.of(table, user, known);
  }
}
