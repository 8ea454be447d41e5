package io.pika.node.server.handler;

import io.pika.core.model.Table;
import io.pika.node.command.args.CopyOptions;
import io.pika.node.command.args.OtherDatabase;
import io.pika.node.server.auth.TableAccess;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.Dispatcher;
import io.pika.node.server.connection.PendingReply;
import io.pika.node.server.session.Session;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.ReplyReader;
import io.pika.proxy.routing.Router;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The commands that treat a tenant's numbered databases as one Redis server. */
public final class DatabaseCommands implements Dispatcher.KeyCommands {
  private final TableAccess access;
  private final Router router;
  private final DatabaseTransfers transfers;
  private final Dispatcher.KeyCommands others;

  public DatabaseCommands(TableAccess access, Router router, Dispatcher.KeyCommands others,
      DatabaseTransfers transfers) {
    this.transfers = transfers;
    this.access = access;
    this.router = router;
    this.others = others;
  }

  @Override
  public void run(ClientConnection connection, Request request, PendingReply reply) {
    Session session = connection.session();
    if (request.command() == Command.FLUSHALL && session.spansDatabases()) {
      flushAll(session, request, reply);
    } else if (request.command() == Command.DBSIZE && session.table() == Session.NO_TABLE) {
      reply.complete(Reply.ZERO);
    } else if (request.command() == Command.COPY && OtherDatabase.isNamedBy(request)) {
      copy(connection, request, reply);
    } else {
      others.run(connection, request, reply);
    }
  }

  @Override
  public @Nullable Request inFrame(ClientConnection connection, Table table, Request request) {
    return OtherDatabase.isNamedBy(request) ? null : others.inFrame(connection, table, request);
  }

  private void copy(ClientConnection connection, Request request, PendingReply reply) {
    if (access.isCurrent(connection.session(), CopyOptions.databaseOf(request).orElseThrow())) {
      others.run(connection, CopyOptions.withoutDatabase(request), reply);
    } else {
      transfers.copy(connection, request, reply);
    }
  }

  private void flushAll(Session session, Request request, PendingReply reply) {
    List<Table> tables = access.databases(session.tenant());
    if (tables.stream().anyMatch(Table::blocked)) {
      throw new RefusalException("ERR one of the databases is blocked by its operator; use FLUSHDB");
    }
    CompletableFuture<Reply> all = CompletableFuture.completedFuture(Reply.OK);
    for (Table table : tables) {
      CompletableFuture<Reply> one = new CompletableFuture<>();
      router.routeToAll(table, request.retain(), session.protocol(),
          answer -> one.complete(ReplyReader.open(answer)));
      all = all.thenCombine(one, (first, next) -> first instanceof Reply.Err ? first : next);
    }
    var _ = all.thenAccept(reply::complete);
  }
}
