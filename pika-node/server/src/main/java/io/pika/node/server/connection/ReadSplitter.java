package io.pika.node.server.connection;

import io.pika.core.model.ReadConsistency;
import io.pika.core.model.Table;
import io.pika.node.gateway.readrouting.PendingRead;
import io.pika.node.gateway.readrouting.ReadOrder;
import io.pika.node.gateway.readrouting.ReadPipeline;
import io.pika.node.gateway.readrouting.ReplicaCommands;
import io.pika.node.gateway.readrouting.ReplicaRouter;
import io.pika.node.server.session.Session;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Separates the reads that go to readers or followers from a connection's other commands. Runs on the connections' event loops. */
final class ReadSplitter {
  private static final Reply.Err CLOSED = Reply.error("ERR the client has disconnected");

  private final ReplicaRouter router;
  private final SessionHandler leader;

  ReadSplitter(ReplicaRouter router, SessionHandler leader) {
    this.router = router;
    this.leader = leader;
  }

  /**
   * A replica could answer with a value that is older than a WATCH, or than an invalidation that a tracking client has received.
   * A hot path.
   */
  static boolean usesReplicas(Session session, Table table) {
    return (table.isServerless() ? ReplicaRouter.hasReaders(table) : session.readConsistency() != null)
        && session.watched() == null && !session.isTracking();
  }

  /** Unless the answer is to wait, the request must be the next to get a place among the replies. A hot path. */
  ReadOrder.Target target(ClientConnection connection, Request request) {
    Session session = connection.session();
    Table table = connection.table();
    ReplyQueue replies = connection.replies();
    long answered = replies.newestRequest() - replies.size();
    if (table != null && usesReplicas(session, table)) {
      int slot = ReplicaCommands.slot(table, request);
      if (slot != ReplicaCommands.LEADER_ONLY && router.hasReplica(table, slot)) {
        return order(connection).read(replies.newestRequest() + 1, answered);
      }
    }
    ReadOrder order = session.readOrder();
    return order == null ? ReadOrder.Target.LEADER : order.other(answered);
  }

  void run(ReadOrder.Target target, ClientConnection connection, Request request, PendingReply reply) {
    if (target == ReadOrder.Target.LEADER) {
      leader.run(connection, request, reply);
      return;
    }
    Session session = connection.session();
    Table table = Objects.requireNonNull(connection.table());
    order(connection).pipeline().add(
        new ReadPipeline.Context(table, consistency(session, table), session.protocol()),
        new PendingRead(ReplicaCommands.slot(table, request), request, reply));
  }

  private ReadOrder order(ClientConnection connection) {
    ReadOrder order = connection.session().readOrder();
    if (order == null) {
      order = new ReadOrder(
          new ReadPipeline(router, connection.batch()::execute,
              (reads, done) -> fallBack(connection, reads, done)));
      connection.session().readOrder(order);
    }
    return order;
  }

  private void fallBack(ClientConnection connection, List<PendingRead> reads, Runnable done) {
    if (!connection.channel().isOpen()) {
      reads.forEach(read -> read.sink().reply(CLOSED));
      done.run();
      return;
    }
    AtomicInteger missing = new AtomicInteger(reads.size());
    connection.back(() -> reads.forEach(read -> {
      PendingReply place = (PendingReply) read.sink();
      leader.run(connection, read.request(), place.within(read.request(), reply -> {
        place.complete(reply);
        if (missing.decrementAndGet() == 0) {
          connection.batch().execute(done);
        }
      }));
    }));
  }

  private static ReadConsistency consistency(Session session, @Nullable Table table) {
    ReadConsistency chosen = session.readConsistency();
    if (chosen != null) {
      return chosen;
    }
    if (table != null && table.isServerless()) {
      return table.readConsistency();
    }
    return session.readsCopies() ? ReadConsistency.EVENTUAL : ReadConsistency.STRONG;
  }

  /** PKCONSISTENCY. */
  static void configure(ClientConnection connection, Request request, PendingReply reply) {
    Session session = connection.session();
    if (request.size() == 1) {
      reply.complete(Reply.bulk(consistency(session, connection.table()).word()));
    } else if (request.size() == 2) {
      session.readConsistency(request.argIs(1, "DEFAULT") ? null : parse(request));
      reply.complete(Reply.OK);
    } else {
      reply.complete(Reply.wrongArity(Command.PKCONSISTENCY.redisName()));
    }
  }

  private static ReadConsistency parse(Request request) {
    return Arrays.stream(ReadConsistency.values()).filter(level -> request.argIs(1, level.name())).findFirst()
        .orElseThrow(
            () -> new RefusalException("ERR the level must be STRONG, SESSION, EVENTUAL or DEFAULT"));
  }
}
