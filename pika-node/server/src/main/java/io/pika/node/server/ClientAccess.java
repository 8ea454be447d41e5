package io.pika.node.server;

import com.github.benmanes.caffeine.cache.Ticker;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.node.gateway.ClientGate;
import io.pika.node.gateway.region.Relays;
import io.pika.node.history.ViewLeases;
import io.pika.node.notification.pubsub.Subscriptions;
import io.pika.node.server.auth.AclLog;
import io.pika.node.server.auth.CommandChecks;
import io.pika.node.server.auth.ConnectionQuotas;
import io.pika.node.server.auth.Databases;
import io.pika.node.server.auth.LoginChecks;
import io.pika.node.server.auth.PasswordChecks;
import io.pika.node.server.auth.PastAccess;
import io.pika.node.server.auth.TableAccess;
import io.pika.node.server.auth.TableUsers;
import io.pika.node.server.connection.ClientConnections;
import io.pika.node.server.connection.ConnectionGuard;
import io.pika.node.server.handler.HistoryCommands;
import io.pika.node.server.handler.LoginCommands;
import io.pika.node.server.handler.RegionLogins;
import io.pika.node.server.handler.SessionMoves;
import io.pika.node.server.socket.ProxyProtocol;
import io.pika.node.server.spi.ServerParts;
import io.pika.node.server.stats.Statistics;
import io.pika.node.settings.NodeSettings;
import java.util.concurrent.Executor;

/** Wires up what admits clients: logins, command checks, connection limits and their metrics. */
final class ClientAccess implements MeterBinder {
  final TableAccess tables;
  final LoginCommands login;
  final CommandChecks checks;
  final ConnectionQuotas quotas;
  final ClientConnections connections;
  final Relays relays;
  final ProxyProtocol balancers;
  final Databases databases;
  final HistoryCommands history;
  private final ConnectionGuard guard;
  private final PasswordChecks passwords;
  private final SessionMoves moves;

  ClientAccess(ServerParts parts, TableUsers users, Executor hashing, Statistics statistics,
      Subscriptions subscriptions, AclLog log) {
    Ticker clock = parts.nanoTime()::getAsLong;
    tables = new TableAccess(parts.topology(), users, parts.settings().get(NodeSettings.REQUIRE_PASSWORD),
        parts.settings().get(NodeSettings.IMPLICIT_TENANT));
    quotas = new ConnectionQuotas(parts.topology(), () -> parts.settings().get(NodeSettings.MAXCLIENTS));
    guard = new ConnectionGuard(parts.settings(), clock);
    connections = new ClientConnections(parts.settings().get(NodeSettings.MAXCLIENTS), guard, quotas,
        parts.topology(),
        parts.nanoTime());
    passwords = new PasswordChecks(parts.random(), hashing, clock);
    moves = new SessionMoves(tables, quotas, guard, subscriptions);
    relays = new Relays(parts.topology(), parts.transport(), parts.settings());
    balancers = new ProxyProtocol(
        NodeSettings.networks(parts.settings().get(NodeSettings.PROXY_PROTOCOL_FROM)));
    LoginChecks logins = new LoginChecks(passwords, parts.topology(), parts.barrier(),
        () -> parts.settings().get(NodeSettings.REQUEST_TIMEOUT));
    login = new LoginCommands(tables, users, logins, statistics, moves, log,
        new RegionLogins(relays, tables, users, moves, guard));
    CommandChecks.Denials denials = (session, request, denial) -> {
      statistics.commandsDenied.increment();
      log.denied(session, request, denial);
    };
    databases = new Databases(tables, quotas, parts.databases(), parts.wakeTimeout(), clock);
    PastAccess past = new PastAccess(tables,
        new ViewLeases(parts.topology(), parts.databases(), parts.wakeTimeout()));
    checks = new CommandChecks(tables, users, denials, new ClientGate(parts.self(), parts.topology()),
        databases, past);
    history = new HistoryCommands(past, checks, users, parts.clock());
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    guard.bindTo(registry);
    relays.bindTo(registry);
    balancers.bindTo(registry);
    FunctionCounter.builder("pika.connections.over.quota", moves, SessionMoves::overQuota)
        .description("Connections closed by the connection limit of a table or tenant").register(registry);
    FunctionCounter.builder("pika.logins.throttled", login, LoginCommands::throttled)
        .description("Logins refused unchecked, after too many failures or by a full queue")
        .register(registry);
    Gauge.builder("pika.logins.waiting", passwords, PasswordChecks::waiting)
        .description("Distinct logins that are waiting for a password hash").register(registry);
    FunctionCounter.builder("pika.allow.list.denials", tables, TableAccess::addressDenials)
        .description("Checks that found a client outside its tenant's allow list").register(registry);
  }
}
