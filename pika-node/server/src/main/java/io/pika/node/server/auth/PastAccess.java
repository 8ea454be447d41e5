package io.pika.node.server.auth;

import io.pika.core.model.Table;
import io.pika.node.history.ViewLeases;
import io.pika.node.server.session.Session;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.CommandSpec;
import io.pika.proxy.protocol.Flag;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Scope;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Keeps a session that has sent PKASOF read-only, and on a view with a lease. On the session's event loop. */
public record PastAccess(TableAccess tables, ViewLeases views) {
  public static final Reply.Err NO_HISTORY = Reply.error("ERR only serverless tables keep a history");
  private static final Reply.Err READ_ONLY = Reply
      .error("READONLY this connection reads the past; send PKASOF NOW to return to the present");
  private static final Set<Command> READ_ON_SESSION = EnumSet.of(Command.WATCH, Command.SYNC, Command.INFO,
      Command.SCANDB);
  private static final Set<Command> END_TRANSACTION = EnumSet.of(Command.DISCARD, Command.RESET,
      Command.QUIT);

  /** Also points the session to its view, or to no table while there is none. */
  Reply.@Nullable Err refusal(Session session, Command command, CommandSpec row) {
    Session.Past past = session.past();
    if (past == null) {
      return null;
    }
    if ((row.mayWrite() && !row.has(Flag.READS)) || row.has(Flag.PUBSUBS)) {
      return READ_ONLY;
    }
    if (!needsView(session, command)) {
      return null;
    }
    Table table = tables.find(session.table());
    if (table == null || !table.isServerless()) {
      return session.table() == Session.NO_TABLE
          ? Reply.error("ERR this database did not exist at that time")
          : NO_HISTORY;
    }
    CompletableFuture<ViewLeases.Lease> call = views.acquire(table, past.atMs());
    ViewLeases.Lease lease = call.isDone() ? call.join() : null;
    session.past(new Session.Past(past.atMs(),
        lease == null || lease.error() != null ? Session.NO_TABLE : lease.view()));
    return lease == null ? null : lease.error();
  }

  static boolean awaitsView(Session session, Command command) {
    return session.past() != null && session.routedTable() == Session.NO_TABLE && needsView(session, command);
  }

  private static boolean needsView(Session session, Command command) {
    return session.queue() == null
        ? command.scope() != Scope.SESSION || READ_ON_SESSION.contains(command)
        : !END_TRANSACTION.contains(command);
  }
}
