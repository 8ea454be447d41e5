package io.pika.node.server.connection;

import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import io.pika.core.topology.Topology;
import io.pika.node.notification.pubsub.Subscriptions;
import io.pika.node.server.auth.ConnectionQuotas;
import io.pika.node.server.session.Session;
import io.pika.node.server.session.WatchedKeys;

/**
 * Keeps a connection on its database number when a restore in place or a SWAPDB points that number to another table. Logins and
 * subscriptions stay. On the connection's event loop.
 */
public final class TableSwitches {
  private final Topology topology;
  private final ConnectionQuotas quotas;
  private final Subscriptions subscriptions;
  private final Observers observers;

  public TableSwitches(Topology topology, ConnectionQuotas quotas, Subscriptions subscriptions,
      Observers observers) {
    this.topology = topology;
    this.quotas = quotas;
    this.subscriptions = subscriptions;
    this.observers = observers;
  }

  /** Any thread. */
  boolean isDue(Session session) {
    Table table = topology.table(session.table());
    if (table != null) {
      return session.hasLost(table);
    }
    if (session.table() != Session.NO_TABLE) {
      // A replaced table may be gone before the session has moved. The table that took its place has its scope.
      Table successor = topology.database(session.tenant(), session.database());
      return successor != null && successor.scope() == session.scope();
    }
    Tenant tenant = session.opensDatabases() ? topology.tenant(session.tenant()) : null;
    return tenant != null && Session.scopeOf(tenant, null) != session.scope();
  }

  /** Returns whether the session has moved. */
  boolean follow(ClientConnection connection) {
    Session session = connection.session();
    if (!isDue(session)) {
      return false;
    }
    // The two tables change one after the other.
    var _ = topology.completeVersion();
    Tenant tenant = topology.tenant(session.tenant());
    Table table = session.table() == Session.NO_TABLE
        ? null
        : topology.database(session.tenant(), session.database());
    if (tenant == null || (table == null && !session.opensDatabases())) {
      session.unsubscribeAll(subscriptions, connection);
      session.enter(Session.NO_TABLE, null);
      session.lock();
      return true;
    }
    int scope = Session.scopeOf(tenant, table);
    if (scope != session.scope()) {
      subscriptions.move(session.scope(), scope, connection, session.channels());
    }
    WatchedKeys watched = session.watched();
    if (watched != null && watched.table() == session.table()) {
      watched.touch();
    }
    session.select(tenant, session.database(), table);
    // Requests that are under way must not be overtaken on their way to the new table.
    session.routesBy(-1);
    if (connection.channel().isOpen()) {
      quotas.move(session, table);
      observers.follow(connection);
    }
    return true;
  }
}
