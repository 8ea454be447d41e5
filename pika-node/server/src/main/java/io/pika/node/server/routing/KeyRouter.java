package io.pika.node.server.routing;

import io.pika.core.model.CrossSlot;
import io.pika.core.model.Partitioner;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.node.command.script.Scripts;
import io.pika.node.command.script.UserScript;
import io.pika.node.engine.executor.Workers;
import io.pika.node.engine.task.Escalation;
import io.pika.node.engine.task.Transaction;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.Dispatcher;
import io.pika.node.server.connection.PendingReply;
import io.pika.node.server.connection.StorageQuota;
import io.pika.node.server.connection.Transactions;
import io.pika.node.server.handler.ScriptingCommands;
import io.pika.node.server.local.FollowerReads;
import io.pika.node.server.session.Session;
import io.pika.node.server.session.TransactionQueue;
import io.pika.node.server.session.WatchedKeys;
import io.pika.proxy.protocol.Access;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.Support;
import io.pika.proxy.routing.KeyedSink;
import io.pika.proxy.routing.ReplySink;
import io.pika.proxy.routing.ResumableSink;
import io.pika.proxy.routing.RouteErrors;
import io.pika.proxy.routing.Router;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Hands a session's commands and transactions to the {@link Router}, and submits those that escalate again as cross-slot transactions. Runs
 * on the connections' event loops.
 */
public final class KeyRouter implements Dispatcher.KeyCommands, Transactions.Routes {
  private final Topology topology;
  private final Router router;
  private final FollowerReads followers;
  private final ScriptingCommands scripting;
  private final KeyReach reach;

  public KeyRouter(Topology topology, Router router, FollowerReads followers, ScriptingCommands scripting,
      Scripts scripts, Workers libraryPool) {
    this.topology = topology;
    this.router = router;
    this.followers = followers;
    this.scripting = scripting;
    this.reach = new KeyReach(scripts, libraryPool);
  }

  @Override
  public boolean mayCrossSlots(Table table, Request request) {
    return reach.mayCrossSlots(table, request);
  }

  /** A hot path. */
  @Override
  public void run(ClientConnection connection, Request request, PendingReply reply) {
    Table table = connection.table();
    if (table == null) {
      reply.complete(RouteErrors.DROPPED);
      return;
    }
    Session session = connection.session();
    Reply local = session.readsCopies() ? followers.read(table, request) : null;
    if (local != null) {
      reply.complete(local);
    } else if (KeyReach.canEscalate(request)) {
      runScriptOrSort(connection, table, request, reply);
    } else {
      router.route(table, request.retain(), session.protocol(), connection.batch(),
          maySplitWrite(table, request) ? resumable(connection, request, reply) : reply);
    }
  }

  private static boolean maySplitWrite(Table table, Request request) {
    Command command = request.command();
    return table.isServerless() && table.slots() > 1 && command != null
        && command.support() == Support.SPLIT && command.access() == Access.WRITE;
  }

  private ReplySink resumable(ClientConnection connection, Request request, PendingReply place) {
    return new ResumableSink() {
      @Override
      public void reply(Reply reply) {
        place.complete(reply);
      }

      @Override
      public void resume(UnaryOperator<Request> rest, UnaryOperator<Reply> merge) {
        place.whenSwitched(() -> {
          Table table = connection.table();
          if (table == null) {
            place.complete(merge.apply(RouteErrors.DROPPED));
          } else {
            router.route(table, rest.apply(request), connection.session().protocol(), connection.batch(),
                reply -> place.complete(merge.apply(reply)));
          }
        });
        place.complete(RouteErrors.SWITCHED);
      }
    };
  }

  /** On a sharded table in atomic mode, a script or SORT may become a cross-slot transaction, which no later command may overtake. */
  @Override
  public @Nullable Request inFrame(ClientConnection connection, Table table, Request request) {
    if (!KeyReach.canEscalate(request)) {
      return request.retain();
    }
    return table.crossSlot() == CrossSlot.ATOMIC && table.slots() > 1
        ? null
        : forwarded(connection, table, request);
  }

  private void runScriptOrSort(ClientConnection connection, Table table, Request request,
      PendingReply reply) {
    int protocol = connection.session().protocol();
    Request forwarded = forwarded(connection, table, request);
    ReplySink sink = escalating(connection, forwarded, reply, scripting.afterBroadcast(table, reply));
    if (forwarded.command() == Command.PKRUNAS) {
      router.routeCarried(table, request, forwarded, protocol, connection.batch(), sink);
    } else {
      router.route(table, forwarded, protocol, connection.batch(), sink);
    }
  }

  /** What the leader runs for a script or SORT. The caller releases it. */
  private Request forwarded(ClientConnection connection, Table table, Request request) {
    Session session = connection.session();
    Request forwarded = scripting.forwarded(scriptOwner(session, table), request);
    String user = session.user();
    boolean overQuota = StorageQuota.isExceeded(connection);
    if ((user == null && !overQuota) || !UserScript.isScript(forwarded)) {
      return forwarded;
    }
    Request asUser = new UserScript(user == null ? "" : user, session.clientInfo(), forwarded).encode();
    forwarded.release();
    return overQuota ? UserScript.overQuota(asUser) : asUser;
  }

  @Override
  public void exec(ClientConnection connection, TransactionQueue queue, @Nullable WatchedKeys watched,
      PendingReply place, ReplySink sink) {
    Table table = Objects.requireNonNull(connection.table());
    int protocol = connection.session().protocol();
    Request transaction = Transaction.encode(watched == null ? new byte[0] : watched.encode(),
        queue.hasScripts() ? withScripts(connection, table, queue) : queue.inSlot());
    ReplySink replies = queue.hasScripts() ? scripting.afterBroadcast(table, sink) : sink;
    int slot = queue.slot(table, watched);
    if (slot == Partitioner.SEVERAL) {
      router.coordinate(table, transaction, protocol, replies);
    } else {
      router.routeToSlot(table, slot, transaction, protocol, connection.batch(),
          new KeyedSink(() -> keys(queue, watched), escalating(connection, transaction, place, replies)));
    }
  }

  private List<byte[]> withScripts(ClientConnection connection, Table table, TransactionQueue queue) {
    Session session = connection.session();
    String user = session.user();
    List<byte[]> commands = scripting.inTransaction(scriptOwner(session, table), queue);
    return StorageQuota.markScripts(connection,
        user == null ? commands : TransactionQueue.asUser(commands, user, session.clientInfo()));
  }

  /** A view runs the scripts of its source. */
  private Table scriptOwner(Session session, Table routed) {
    return session.past() == null
        ? routed
        : Objects.requireNonNullElse(topology.table(session.table()), routed);
  }

  private static List<byte[]> keys(TransactionQueue queue, @Nullable WatchedKeys watched) {
    return watched == null
        ? queue.keys()
        : Stream.concat(queue.keys().stream(), watched.keys().stream()).toList();
  }

  /** A sink that holds the request until its slot has answered. */
  private ReplySink escalating(ClientConnection connection, Request request, PendingReply place,
      ReplySink sink) {
    request.retain();
    return reply -> {
      if (Escalation.isSignal(reply)) {
        reply.release();
        connection.onLoop(() -> escalate(connection, request, place, sink));
      } else {
        request.release();
        sink.reply(reply);
      }
    };
  }

  /**
   * A request that may escalate is a barrier already, unless its table's mode, slots or functions have changed since it was dispatched. If later
   * requests have overtaken it by then, it fails instead of running out of order.
   */
  private void escalate(ClientConnection connection, Request request, PendingReply place, ReplySink sink) {
    boolean inPast = connection.session().past() != null;
    Table table = inPast ? connection.table() : topology.table(place.table());
    if (table != null && !inPast && table.database() != connection.session().database()) {
      request.release();
      sink.reply(RouteErrors.SWITCHED);
    } else if (table != null && place.tryBarrier()) {
      router.coordinate(table, request, connection.session().protocol(), sink);
    } else {
      request.release();
      sink.reply(table == null ? RouteErrors.DROPPED : Escalation.signal().reply());
    }
  }
}
