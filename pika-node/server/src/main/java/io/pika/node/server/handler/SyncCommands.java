package io.pika.node.server.handler;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.netty.util.AttributeKey;
import io.pika.core.model.Table;
import io.pika.node.acl.User;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.scan.RangeExport;
import io.pika.node.export.ExportThreads;
import io.pika.node.export.TableExports;
import io.pika.node.server.auth.TableUsers;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.PendingReply;
import io.pika.node.server.local.RangeRunner;
import io.pika.node.server.spi.ServerParts;
import io.pika.node.settings.NodeSettings;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.rdb.FieldTtls;
import io.pika.proxy.routing.RouteErrors;
import io.pika.proxy.routing.Router;
import java.time.Duration;
import java.util.function.Supplier;

/** REPLCONF and SYNC, as far as {@code redis-cli --rdb} uses them. Replicas are refused. */
public final class SyncCommands implements AutoCloseable {
  private static final AttributeKey<Options> OPTIONS = AttributeKey.valueOf("export-options");
  private static final String NO_REPLICAS = "ERR replicas are not served: the manager controls replication;"
      + " to export a table, use redis-cli --rdb (6.2 or later) or pika export";

  /** What a connection has set with REPLCONF. */
  private static final class Options {
    boolean endMark;
    boolean rdbOnly;
    TableExports.Content content = TableExports.Content.ALL;
    FieldTtls fieldTtls = FieldTtls.KEEP;
  }

  private final ServerParts parts;
  private final TableUsers users;
  /** Separate limits, so that the exports of this node's clients cannot starve the reads that they wait for. */
  private final ExportThreads senders;
  private final ExportThreads readers;
  private final TableExports exports;

  /** The router is supplied late, because it depends on {@link #around}. */
  public SyncCommands(ServerParts parts, TableUsers users, Supplier<Router> router) {
    this.parts = parts;
    this.users = users;
    // The client's connection times out first; this timeout is for peers that vanish.
    Supplier<Duration> idleTimeout = () -> parts.settings().get(NodeSettings.LONG_REPLY_TIMEOUT)
        .multipliedBy(2);
    this.senders = new ExportThreads(idleTimeout);
    this.readers = new ExportThreads(idleTimeout);
    this.exports = new TableExports(parts.topology(), router, senders, parts.clock());
  }

  public void configure(ClientConnection connection, Request request, PendingReply reply) {
    if (request.size() % 2 == 0) {
      throw new RefusalException("ERR syntax error");
    }
    Options options = options(connection);
    Args args = new Args(request, 1);
    while (args.hasNext()) {
      switch (args.takeUpper()) {
        case "CAPA" -> options.endMark |= args.takeUpper().equals("EOF");
        case "RDB-ONLY" -> options.rdbOnly = takeFlag(args);
        case "RDB-FIELD-TTLS" -> options.fieldTtls = takeFlag(args) ? FieldTtls.KEEP : FieldTtls.DROP;
        case "RDB-FILTER-ONLY" -> {
          if (!args.takeIf("FUNCTIONS")) {
            throw new RefusalException("ERR Unsupported rdb-filter-only option");
          }
          options.content = TableExports.Content.FUNCTIONS;
        }
        default -> throw new RefusalException(NO_REPLICAS);
      }
    }
    reply.complete(Reply.OK);
  }

  /** Sends the connection's table, and then closes the connection. */
  public void sync(ClientConnection connection, Request request, PendingReply reply) {
    User user = users.of(connection.session());
    if (user != null && !user.mayReadEveryKey(request)) {
      throw new RefusalException("NOPERM an export needs read access to all keys");
    }
    Options options = options(connection);
    if (!options.endMark || !options.rdbOnly) {
      throw new RefusalException(NO_REPLICAS);
    }
    Table table = connection.table();
    if (table == null) {
      throw new RefusalException(RouteErrors.DROPPED);
    }
    reply.complete(
        new Reply.InPieces(
            exports.start(table, options.content, options.fieldTtls, () -> connection.finishIf(_ -> true))));
  }

  /** Adds the leader's part of an export to the commands over ranges. */
  public RangeRunner around(RangeRunner others) {
    SlotExecutor executor = parts.engine().executor().orElse(null);
    return (task, request) -> {
      if (executor == null || request.command() != Command.SYNC) {
        others.run(task, request);
        return;
      }
      FieldTtls fieldTtls = request.argIs(1, FieldTtls.DROP.name()) ? FieldTtls.DROP : FieldTtls.KEEP;
      try {
        readers.start(task.table(), new RangeExport(executor, task, fieldTtls)::run);
      } catch (RefusalException busy) {
        task.reply().done(busy.reply());
      }
    };
  }

  public MeterBinder metrics() {
    return exports;
  }

  private static boolean takeFlag(Args args) {
    return args.takeLong(0, 1, Reply.error("ERR value is out of range, must be 0 or 1")) == 1;
  }

  private static Options options(ClientConnection connection) {
    connection.channel().attr(OPTIONS).setIfAbsent(new Options());
    return connection.channel().attr(OPTIONS).get();
  }

  @Override
  public void close() {
    senders.close();
    readers.close();
  }
}
