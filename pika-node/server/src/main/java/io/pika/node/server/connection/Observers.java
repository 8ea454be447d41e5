package io.pika.node.server.connection;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.model.FeatureLevel;
import io.pika.core.topology.Topology;
import io.pika.node.engine.task.Transaction;
import io.pika.node.idle.TableActivity;
import io.pika.node.notification.feed.Feed;
import io.pika.node.notification.monitor.Monitors;
import io.pika.node.notification.tracking.KeyChanges;
import io.pika.node.notification.tracking.Tracking;
import io.pika.node.notification.tracking.TrackingOptions;
import io.pika.node.server.session.Session;
import io.pika.node.server.session.TransactionQueue;
import io.pika.node.server.spi.ServerParts;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.CommandSpec;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.SubCommand;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** CLIENT TRACKING and MONITOR, the two features that look at a table's commands as they are dispatched. On the connections' event loops. */
public final class Observers implements MeterBinder {
  private final Topology topology;
  private final ClientConnections connections;
  private final Predicate<Session> admitted;
  private final KeyChanges changes;
  private final Tracking tracking;
  private final Monitors monitors;

  public Observers(ServerParts parts, ClientConnections connections, TableActivity activity,
      Predicate<Session> admitted) {
    Feed.Network network = new Feed.Network(parts.self(), parts.topology(), parts.upstream(), parts.timer());
    this.topology = parts.topology();
    this.connections = connections;
    this.admitted = admitted;
    this.changes = new KeyChanges(network, parts.engine(), parts.leadership(), activity);
    this.tracking = new Tracking(changes.feed(), topology, Runtime.getRuntime().maxMemory() / 8);
    this.monitors = new Monitors(network, parts.clock());
  }

  /** Such a request runs alone: later commands must not overtake it. */
  static boolean starts(Request request) {
    return request.command() == Command.MONITOR || request.subCommand() == SubCommand.CLIENT_TRACKING;
  }

  /** Whether the session's commands must pass {@link #observe}. A hot path. */
  boolean watch(Session session) {
    return session.isTracking() || monitors.feed().source(session.table()) != null;
  }

  /** The request has its place among the replies and is about to run. */
  void observe(ClientConnection connection, Request request) {
    Session session = connection.session();
    TransactionQueue queue = session.queue();
    if (request.command() == Command.EXEC && queue != null) {
      for (TransactionQueue.Queued queued : queue.commands()) {
        Request part = Transaction.parse(queued.bytes());
        observe(connection, part);
        part.release();
      }
    }
    SubCommand subCommand = request.subCommand();
    CommandSpec row = subCommand == null
        ? Objects.requireNonNull(request.command()).spec()
        : subCommand.spec();
    TrackedConnection tracked = TrackedConnection.of(connection);
    if (tracked != null) {
      tracked.observe(request, row);
    }
    if (monitors.feed().source(session.table()) != null) {
      monitors.report(session.table(), connection.address(), request, row);
    }
  }

  public void track(ClientConnection connection, Request request, PendingReply reply) {
    int scope = connection.session().scope();
    TrackedConnection tracked = TrackedConnection.of(connection);
    TrackingOptions given = TrackingOptions.parse(new Args(request, 3),
        id -> connections.find(scope, id) != null);
    if (request.argIs(2, "ON")) {
      TrackingOptions options = given.appliedTo(tracked == null ? null : tracked.options());
      requireFeeds("CLIENT TRACKING");
      ClientConnection target = connections.find(scope, options.redirect());
      (tracked == null ? new TrackedConnection(connection, tracking, options, admitted) : tracked)
          .start(options, target, reply);
    } else if (request.argIs(2, "OFF")) {
      connection.session().stopTracking();
      reply.complete(Reply.OK);
    } else {
      reply.complete(Reply.SYNTAX_ERROR);
    }
  }

  /** Lines are dropped until the session is marked as a monitor, so none precedes the reply. */
  public void monitor(ClientConnection connection, Request request, PendingReply reply) {
    requireFeeds(Command.MONITOR.name());
    Session session = connection.session();
    int table = session.table();
    var _ = monitors.add(table, connection).thenRunAsync(() -> {
      session.monitor(() -> monitors.remove(table, connection));
      if (!connection.channel().isOpen()) {
        session.stopMonitor();
      }
      reply.complete(Reply.OK);
    }, connection.channel().eventLoop());
  }

  /** After the session's number has come to mean another table: caches are flushed, and a monitor goes on with the new table. */
  void follow(ClientConnection connection) {
    Session session = connection.session();
    TrackedConnection tracked = TrackedConnection.of(connection);
    if (tracked != null) {
      tracked.followTable();
    }
    if (session.isMonitor()) {
      int table = session.table();
      session.stopMonitor();
      var _ = monitors.add(table, connection);
      session.monitor(() -> monitors.remove(table, connection));
    }
  }

  public Monitors monitors() {
    return monitors;
  }

  private void requireFeeds(String command) {
    if (topology.config().featureLevel() < FeatureLevel.SERVERLESS) {
      throw new RefusalException("ERR " + command + " needs feature level " + FeatureLevel.SERVERLESS
          + "; upgrade all nodes and run 'pika upgrade finalize'");
    }
  }

  /** The feed of this name, or null. */
  public @Nullable Feed feed(String name) {
    if (changes.feed().name().equals(name)) {
      return changes.feed();
    }
    return monitors.feed().name().equals(name) ? monitors.feed() : null;
  }

  /** Every second, on any thread. */
  public void tick() {
    changes.checkLeadership();
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    tracking.bindTo(registry);
    monitors.bindTo(registry);
  }
}
