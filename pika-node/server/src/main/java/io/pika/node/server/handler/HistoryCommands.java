package io.pika.node.server.handler;

import io.pika.core.model.Table;
import io.pika.core.settings.TimeText;
import io.pika.node.acl.User;
import io.pika.node.history.ChangeCall;
import io.pika.node.history.ChangeFeed;
import io.pika.node.history.ChangeQuery;
import io.pika.node.server.auth.CommandChecks;
import io.pika.node.server.auth.PastAccess;
import io.pika.node.server.auth.TableUsers;
import io.pika.node.server.connection.BlockedClient;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.Dispatcher;
import io.pika.node.server.connection.PendingReply;
import io.pika.node.server.session.Session;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.ReplySink;
import java.time.InstantSource;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** PKASOF and PKCHANGES. Each runs alone on its connection. */
public final class HistoryCommands {
  private static final Reply.Err NO_RETENTION = Reply
      .error("ERR this table keeps no history; give it a retention with 'pika table set'");

  private final PastAccess past;
  private final CommandChecks checks;
  private final TableUsers users;
  private final InstantSource clock;
  /** Null until the node has joined, and on nodes without clients. */
  private volatile @Nullable ChangeFeed feed;

  public HistoryCommands(PastAccess past, CommandChecks checks, TableUsers users, InstantSource clock) {
    this.past = past;
    this.checks = checks;
    this.users = users;
    this.clock = clock;
  }

  public Dispatcher bind(Dispatcher dispatcher) {
    return dispatcher.on(Command.PKASOF, this::asOf).on(Command.PKCHANGES, this::changes);
  }

  public void serve(ChangeFeed changes) {
    feed = changes;
  }

  private void asOf(ClientConnection connection, Request request, PendingReply reply) {
    Session session = connection.session();
    if (request.size() == 1) {
      Session.Past moment = session.past();
      reply.complete(moment != null ? Reply.of(moment.atMs()) : Reply.NIL);
      return;
    }
    OptionalLong atMs = parseTime(request);
    if (atMs.isEmpty()) {
      session.past(null);
      reply.complete(Reply.OK);
      return;
    }
    if (session.listens()) {
      throw new RefusalException(
          "ERR a connection with subscriptions, MONITOR or CLIENT TRACKING cannot read the past");
    }
    var _ = past.views().acquire(tableWithHistory(session), atMs.getAsLong())
        .thenAccept(lease -> connection.onLoop(() -> {
          if (lease.error() == null) {
            session.past(new Session.Past(atMs.getAsLong(), lease.view()));
          }
          reply.complete(Objects.requireNonNullElse(lease.error(), Reply.OK));
        }));
  }

  private OptionalLong parseTime(Request request) {
    if (request.size() > 2) {
      throw new RefusalException(Reply.wrongArity("pkasof"));
    }
    try {
      return TimeText.pastMs(request.text(1), clock.millis());
    } catch (IllegalArgumentException malformed) {
      throw new RefusalException(
          "ERR invalid time; use NOW, a time such as 2030-01-31T09:30:00Z, a Unix time, or an age such as 10m");
    }
  }

  private Table tableWithHistory(Session session) {
    Table table = past.tables().find(session.table());
    if (table == null || table.serverless() == null) {
      throw new RefusalException(PastAccess.NO_HISTORY);
    }
    if (table.serverless().retentionMs() == 0) {
      throw new RefusalException(NO_RETENTION);
    }
    return table;
  }

  private void changes(ClientConnection connection, Request request, PendingReply reply) {
    Session session = connection.session();
    ChangeQuery query = ChangeQuery.parse(request);
    Table table = tableWithHistory(session);
    ChangeFeed changes = feed;
    if (changes == null) {
      throw new RefusalException("TRYAGAIN this node does not serve changes yet");
    }
    // The connection may close and release its buffer meanwhile.
    Request copy = Request.of(request.args());
    String user = session.user();
    ChangeCall call = changes.start(table, query,
        () -> user == null ? _ -> true : readableBy(users.find(table.id(), user), copy));
    ReplySink sink = query.blockMs().isEmpty()
        ? reply
        : BlockedClient.waitingFor(connection, reply, call, query.blockMs().getAsLong());
    var _ = call.result().thenAccept(result -> connection.onLoop(() -> {
      reply.addRowsRead(result.skipped());
      // The login may have ended while the call waited.
      sink.reply(Objects.requireNonNullElse(checks.refusal(session, copy), result.reply()));
    }));
  }

  private static Predicate<byte[]> readableBy(@Nullable User user, Request request) {
    if (user == null || user.denial(request) != null) {
      throw new RefusalException("NOPERM this user has no permissions to run the 'pkchanges' command");
    }
    return user.readableBy(request);
  }
}
