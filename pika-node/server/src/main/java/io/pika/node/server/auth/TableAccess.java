package io.pika.node.server.auth;

import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenant;
import io.pika.core.model.ViewNames;
import io.pika.core.topology.Topology;
import io.pika.node.server.session.Session;
import io.pika.proxy.protocol.Reply;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Whether a session may use the table that it is on, by the topology as it is now: a changed password, a block and a
 * drop hold from the next command on. Any thread.
 */
public final class TableAccess {
  public static final Reply.Err NO_AUTH = Reply.error("NOAUTH Authentication required.");
  private static final Reply.Err UNPROVEN = Reply
      .error("NOAUTH the login opened no table. The user name is the tenant or the table: connect as"
          + " redis://TENANT:PASSWORD@host. A password without such a name only applies to the next SELECT");
  private static final Reply.Err NOT_ALLOWED = Reply
      .error("NOPERM your address is not in the tenant's allow list");
  private static final Reply.Err DROPPED = Reply.error("ERR this table was dropped; select another one");
  private static final Reply.Err BLOCKED = Reply.error("ERR this table is blocked by its operator");
  private static final Reply.Err CREATING = Reply
      .error("TRYAGAIN this table is being created; try again in a moment");
  private static final Reply.Err NO_TOPOLOGY = Reply
      .error("LOADING this node is waiting for the topology from the manager");

  private final Topology topology;
  private final TableUsers users;
  private final boolean requirePassword;
  private final String implicitTenant;
  private final LongAdder addressDenials = new LongAdder();

  /**
   * @param requirePassword tables without a password are served to nobody; else to clients on this machine
   * @param implicitTenant the tenant of clients that name none; empty for the default tenant
   */
  public TableAccess(Topology topology, TableUsers users, boolean requirePassword, String implicitTenant) {
    this.implicitTenant = implicitTenant;
    this.topology = topology;
    this.users = users;
    this.requirePassword = requirePassword;
  }

  /** Null when it may. */
  public Reply.@Nullable Err refusal(Session session) {
    if (session.isUnproven()) {
      return UNPROVEN;
    }
    if (session.tenant() != Tenant.DEFAULT_ID) {
      Reply.Err refusal = tenantRefusal(session);
      if (refusal != null) {
        return refusal;
      }
      if (session.table() == Session.NO_TABLE) {
        return session.user() != null && users.isGone(session) ? NO_AUTH : null;
      }
    }
    Table table = find(session.table());
    if (table == null) {
      if (topology.version() == 0) {
        return NO_TOPOLOGY;
      }
      return session.provenHash() == null && session.user() == null && session.ownerHash() == null
          ? NO_AUTH
          : DROPPED;
    }
    if (!admits(session, table)) {
      return NO_AUTH;
    }
    if (table.blocked()) {
      return BLOCKED;
    }
    return table.state() == TableState.CREATING ? CREATING : null;
  }

  /** Why a tenant's session may use none of its tables any more; null if it may. */
  public Reply.@Nullable Err tenantRefusal(Session session) {
    Tenant tenant = topology.tenant(session.tenant());
    if (tenant == null
        || (session.ownerHash() != null && !tenant.passwordHash().equals(session.ownerHash()))) {
      return NO_AUTH;
    }
    return allows(session, tenant) ? null : NOT_ALLOWED;
  }

  boolean allows(Session session, int tenantId) {
    Tenant tenant = topology.tenant(tenantId);
    return tenantId == Tenant.DEFAULT_ID || (tenant != null && allows(session, tenant));
  }

  private boolean allows(Session session, Tenant tenant) {
    boolean allowed = session.isAllowedBy(tenant);
    if (!allowed) {
      addressDenials.increment();
    }
    return allowed;
  }

  public long addressDenials() {
    return addressDenials.sum();
  }

  private boolean admits(Session session, Table table) {
    if (session.user() != null) {
      return !users.isGone(session);
    }
    if (session.ownerHash() != null) {
      return true;
    }
    return table.isOpen() ? servesOpenTables(session) : table.passwordHash().equals(session.provenHash());
  }

  public boolean servesOpenTables(Session session) {
    return session.isTrusted() || (session.isLoopback() && !requirePassword);
  }

  /** Empty if there is none. */
  public String implicitTenant() {
    return implicitTenant;
  }

  /** The tenant that the session may enter without a password, if any. */
  public @Nullable Tenant openTenant(Session session) {
    return implicitTenant.isEmpty() || !servesOpenTables(session) ? null : tenant(implicitTenant);
  }

  /** A table that is being dropped is not there any more, and a view never is. */
  public @Nullable Table find(int id) {
    return visible(topology.table(id));
  }

  /** A table of the default tenant: by name, or by index where there is no such name. */
  public @Nullable Table find(String nameOrIndex) {
    Table named = visible(topology.table(nameOrIndex));
    Table table = named != null ? named : database(Tenant.DEFAULT_ID, number(nameOrIndex));
    return table != null && table.tenant() == Tenant.DEFAULT_ID ? table : null;
  }

  public @Nullable Table find(Tenant tenant, String nameOrNumber) {
    int number = number(nameOrNumber);
    Table table = number >= 0
        ? database(tenant.id(), number)
        : visible(topology.table(tenant.name() + "/" + nameOrNumber));
    return table != null && table.tenant() == tenant.id() ? table : null;
  }

  public @Nullable Table database(int tenant, int number) {
    return visible(topology.database(tenant, number));
  }

  /** The tenant's numbered databases that exist, in order. */
  public List<Table> databases(int tenant) {
    return IntStream.range(0, Tenant.DATABASES).boxed()
        .<Table>flatMap(number -> Stream.ofNullable(database(tenant, number)))
        .filter(table -> table.state() != TableState.CREATING).toList();
  }

  /** Returns -1 if the text is not a database number. */
  public static int number(String text) {
    boolean digits = !text.isEmpty() && text.length() <= 9
        && text.chars().allMatch(letter -> letter >= '0' && letter <= '9');
    return digits ? Integer.parseInt(text) : -1;
  }

  /** Null for the default tenant, which has no login of its own. */
  public @Nullable Tenant tenant(String name) {
    Tenant tenant = topology.tenant(name);
    return tenant == null || tenant.id() == Tenant.DEFAULT_ID ? null : tenant;
  }

  /** Null for the default tenant. */
  public @Nullable Tenant tenantOf(Table table) {
    return table.tenant() == Tenant.DEFAULT_ID ? null : topology.tenant(table.tenant());
  }

  /** The tenant of the session's login or endpoint; null for the default tenant or one that does not exist. */
  public @Nullable Tenant tenant(Session session) {
    if (session.tenant() != Tenant.DEFAULT_ID) {
      return topology.tenant(session.tenant());
    }
    String endpoint = session.endpoint();
    return endpoint == null ? null : tenant(endpoint);
  }

  /** Whether the session's names are those of the default tenant. */
  public static boolean usesDefaultTenant(Session session) {
    return session.tenant() == Tenant.DEFAULT_ID && session.serverName() == null;
  }

  /** The table that an argument of SELECT means. Some clients send SELECT 0 for a URL that ends in /0 or names no database. */
  public @Nullable Table selected(Session session, String nameOrIndex) {
    Session.Named zero = session.databaseZero();
    if (nameOrIndex.equals("0") && zero != null) {
      return database(zero.tenant(), zero.database());
    }
    if (usesDefaultTenant(session)) {
      return find(nameOrIndex);
    }
    Tenant tenant = tenant(session);
    return tenant == null ? null : find(tenant, nameOrIndex);
  }

  /** Whether a database index in a command means the session's own table. */
  public boolean isCurrent(Session session, long index) {
    Session.Named zero = session.databaseZero();
    return (index == 0 && zero != null ? zero.database() : index) == session.database();
  }

  private static @Nullable Table visible(@Nullable Table table) {
    return table == null || table.state() == TableState.DROPPING || ViewNames.isView(table.name())
        ? null
        : table;
  }

  public int featureLevel() {
    return topology.config().featureLevel();
  }

  /** What CLIENT LIST shows as the user of a session without an ACL user. */
  public String loginName(Session session) {
    Tenant tenant = tenant(session);
    if (tenant != null && session.ownerHash() != null) {
      return tenant.name();
    }
    Table table = topology.table(session.table());
    return table == null ? "" : table.localName();
  }

  public String tenantPasswordHash(Table table) {
    Tenant tenant = topology.tenant(table.tenant());
    return tenant == null ? "" : tenant.passwordHash();
  }
}
