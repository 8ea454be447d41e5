package io.pika.node.server.handler;

import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenant;
import io.pika.node.notification.pubsub.Subscriptions;
import io.pika.node.server.auth.ConnectionQuotas;
import io.pika.node.server.auth.TableAccess;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.ConnectionGuard;
import io.pika.node.server.connection.TrackedConnection;
import io.pika.node.server.session.Session;
import io.pika.proxy.protocol.Reply;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Moves an authenticated connection to a table, within the connection quotas. On the connection's event loop. */
public final class SessionMoves {
  static final Reply.Err NO_INDEX = Reply.error("ERR DB index is out of range");
  static final Reply.Err NO_NAME = Reply.error("ERR this tenant has no such table");

  private final TableAccess access;
  private final ConnectionQuotas quotas;
  private final ConnectionGuard guard;
  private final Subscriptions subscriptions;
  private final LongAdder overQuota = new LongAdder();

  public SessionMoves(TableAccess access, ConnectionQuotas quotas, ConnectionGuard guard,
      Subscriptions subscriptions) {
    this.access = access;
    this.quotas = quotas;
    this.guard = guard;
    this.subscriptions = subscriptions;
  }

  /** Enters as an ACL user, or without one by the table's password. Returns null on success. */
  Reply.@Nullable Err enter(ClientConnection connection, Table table, @Nullable String user) {
    Session session = connection.session();
    Reply.Err full = quotas.acquire(session, table.tenant(), table);
    if (full != null) {
      return disconnect(connection, full);
    }
    if (table.scope() != session.scope() || (user != null && !user.equals(session.user()))) {
      session.unsubscribeAll(subscriptions, connection);
    } else if (table.id() != session.table()) {
      session.stopMonitor();
    }
    if (user == null) {
      session.enter(table.id(), table.isOpen() ? null : table.passwordHash());
    } else {
      session.enterAs(table.id(), user);
    }
    session.select(table);
    entered(connection);
    return null;
  }

  /**
   * Enters by the tenant's password, or as a user of its shared databases. A numbered database that is missing or full is left for
   * {@link Databases} to open.
   */
  Reply.@Nullable Err enterTenant(ClientConnection connection, Tenant tenant, String nameOrNumber,
      @Nullable String user) {
    Session session = connection.session();
    Table table = access.find(tenant, nameOrNumber);
    int database = table == null ? TableAccess.number(nameOrNumber) : table.database();
    boolean numbered = database >= 0 && database < Tenant.DATABASES;
    if (table == null && !numbered) {
      return nameOrNumber.matches("-?\\d+") ? NO_INDEX : NO_NAME;
    }
    Reply.Err full = quotas.acquire(session, tenant.id(), table);
    if (numbered && table != null && (full != null || table.state() == TableState.CREATING)) {
      table = null;
      full = quotas.acquire(session, tenant.id(), null);
    }
    if (full != null) {
      return disconnect(connection, full);
    }
    if (Session.scopeOf(tenant, table) != session.scope() || (user != null && !user.equals(session.user()))) {
      session.unsubscribeAll(subscriptions, connection);
    } else if (table == null || table.id() != session.table()) {
      session.stopMonitor();
    }
    if (user == null) {
      session.enterAsOwner(tenant, database, table);
    } else {
      session.enterAs(Session.NO_TABLE, user);
      session.select(tenant, database, table);
    }
    entered(connection);
    return null;
  }

  private void entered(ClientConnection connection) {
    guard.forget(connection);
    if (!connection.channel().isOpen()) {
      // It closed while its password was being checked.
      quotas.release(connection.session());
    }
    TrackedConnection tracked = TrackedConnection.of(connection);
    if (tracked != null) {
      tracked.followTable();
    }
  }

  /** Locks the session first, so that pipelined commands do not run on its previous table. */
  private Reply.Err disconnect(ClientConnection connection, Reply.Err error) {
    overQuota.increment();
    connection.session().lock();
    connection.finishIf(_ -> true);
    return error;
  }

  void reset(ClientConnection connection) {
    connection.session().unsubscribeAll(subscriptions, connection);
    connection.session().reset();
    quotas.release(connection.session());
    guard.awaitLogin(connection);
  }

  public long overQuota() {
    return overQuota.sum();
  }
}
