package io.pika.node.server.handler;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.socket.SocketChannel;
import io.pika.core.model.Regions;
import io.pika.core.model.Table;
import io.pika.core.model.TenantNames;
import io.pika.node.gateway.region.RelayedClient;
import io.pika.node.gateway.region.Relays;
import io.pika.node.gateway.region.Splice;
import io.pika.node.server.auth.LoginNames;
import io.pika.node.server.auth.TableAccess;
import io.pika.node.server.auth.TableUsers;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.ConnectionGuard;
import io.pika.node.server.connection.PendingReply;
import io.pika.node.server.session.Session;
import io.pika.proxy.protocol.Request;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the logins of foreign tenants to their home region, and relays the connection if one succeeds. On the connection's event loop. */
public final class RegionLogins {
  private static final Logger LOG = LoggerFactory.getLogger(RegionLogins.class);

  private final Relays relays;
  private final TableAccess access;
  private final TableUsers users;
  private final SessionMoves moves;
  private final ConnectionGuard guard;

  public RegionLogins(Relays relays, TableAccess access, TableUsers users, SessionMoves moves,
      ConnectionGuard guard) {
    this.relays = relays;
    this.access = access;
    this.users = users;
    this.moves = moves;
    this.guard = guard;
  }

  /**
   * Returns false if the login is local. After a success the home gateway answers the request, and {@code reply} stays pending, which keeps
   * this node from running any later command.
   */
  boolean relay(ClientConnection connection, Request request, String user, byte[] password,
      PendingReply reply) {
    Session session = connection.session();
    String region = remoteHome(session, user).orElse(null);
    if (region == null) {
      return false;
    }
    if (session.isRelayed()) {
      reply.complete(relays.unreachable(region, "a connection is relayed only once, and region '"
          + relays.regions().local() + "' is not this tenant's home").error());
      return true;
    }
    RelayedClient client = new RelayedClient(Objects.requireNonNull(session.address()),
        Objects.requireNonNullElse(session.serverName(), ""),
        session.protocol(), session.name(), session.libraryName(), session.libraryVersion());
    byte[] login = ByteBufUtil.getBytes(request.raw());
    Thread.ofVirtual().name("region-login").uncaughtExceptionHandler((_, failure) -> {
      LOG.warn("cannot relay client {}", connection.address(), failure);
      connection.cut();
    }).start(() -> {
      Relays.Outcome outcome = relays.logIn(connection.channel(), region, client, user, password);
      connection.onLoop(() -> {
        switch (outcome) {
          case Relays.Outcome.Failed failed -> reply.complete(failed.error());
          case Relays.Outcome.LoggedIn loggedIn -> splice(connection, loggedIn.home(), user, login);
        }
      });
    });
    return true;
  }

  private void splice(ClientConnection connection, SocketChannel home, String user, byte[] login) {
    moves.reset(connection);
    // The home gateway replies OK to such a name even if the password is wrong, so the connection may still be evicted.
    if (!connection.channel().isOpen() || !LoginNames.mayPrecedeSelect(connection.session(), user)) {
      guard.forget(connection);
    }
    connection.session().enter(Session.NO_TABLE, null);
    connection.memory().leaveReadingToTranslator();
    Splice.join((SocketChannel) connection.channel(), home,
        connection.moveInputTo(Unpooled.buffer().writeBytes(login)));
  }

  private Optional<String> remoteHome(Session session, String user) {
    Regions regions = relays.regions();
    String endpoint = session.endpoint();
    if (regions.homes().isEmpty() || (endpoint == null && isLocalLogin(session, user))) {
      return Optional.empty();
    }
    String tenant = endpoint != null
        ? endpoint
        : TenantNames.isQualified(user) ? TenantNames.tenantOf(user) : user;
    return regions.remoteHomeOf(tenant, access.tenant(tenant) != null);
  }

  /** The names of the default tenant's tables and of ACL users keep their meaning, whatever the map says. */
  private boolean isLocalLogin(Session session, String user) {
    int at = user.lastIndexOf('@');
    Table table = access.find(user.substring(at + 1));
    if (users.find(session.table(), user) != null) {
      return true;
    }
    if (!TenantNames.isQualified(user)) {
      return at >= 0 || (table != null && table.name().equals(user));
    }
    return at >= 0 && table != null && users.find(table.id(), user.substring(0, at)) != null;
  }
}
