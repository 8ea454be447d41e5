package io.pika.node.server.connection;

import io.pika.core.model.CrossSlot;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Partitioner;
import io.pika.core.model.Table;
import io.pika.node.command.args.CopyOptions;
import io.pika.node.command.args.OtherDatabase;
import io.pika.node.command.generic.OneSlotTableCommands;
import io.pika.node.command.script.UserScript;
import io.pika.node.engine.task.Transaction;
import io.pika.node.server.auth.TableAccess;
import io.pika.node.server.session.Session;
import io.pika.node.server.session.TransactionQueue;
import io.pika.node.server.session.WatchedKeys;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.CommandSpec;
import io.pika.proxy.protocol.Flag;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.Scope;
import io.pika.proxy.protocol.SubCommand;
import io.pika.proxy.routing.ReplySink;
import io.pika.proxy.routing.RouteErrors;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * MULTI, EXEC, DISCARD and UNWATCH, as multi.c of Redis 7.0 words them. Commands are queued at the session's
 * node; EXEC sends those that have keys to their slot's leader, or to a coordinator, as one request, see {@link Transaction}, and then runs
 * the others on the session. On the connection's event loop.
 */
public final class Transactions {
  /** Inside of MULTI they are carried out at once. */
  private static final Set<Command> AT_ONCE = EnumSet.of(Command.MULTI, Command.EXEC, Command.DISCARD,
      Command.WATCH, Command.QUIT, Command.RESET);
  private static final Reply.Err NESTED = Reply.error("ERR MULTI calls can not be nested");
  private static final Reply.Err EXEC_ALONE = Reply.error("ERR EXEC without MULTI");
  private static final Reply.Err DISCARD_ALONE = Reply.error("ERR DISCARD without MULTI");
  private static final Reply.Err ABORTED = Reply
      .error("EXECABORT Transaction discarded because of previous errors.");
  private static final Reply.Err OTHER_TABLE = Reply
      .error("ERR a transaction cannot change tables; SELECT the table before MULTI");
  private static final Reply.Err WATCHED_ELSEWHERE = Reply
      .error("ERR the watched keys and the transaction are in different tables");
  private static final Reply.Err WRITE_AFTER_SEARCH = Reply
      .error("ERR a write cannot follow a search command in a transaction; put the searches last");

  /** Where transactions run. */
  public interface Routes {
    /** Whether a request is or may become a cross-slot transaction. A hot path. */
    boolean mayCrossSlots(Table table, Request request);

    /**
     * Runs the queued commands that have keys.
     *
     * @param place of EXEC among the connection's replies
     * @param sink gets the array of their replies, or the reason why none has run
     */
    void exec(ClientConnection connection, TransactionQueue queue, @Nullable WatchedKeys watched,
        PendingReply place, ReplySink sink);
  }

  private final TableAccess access;
  private final Routes routes;
  private final BiFunction<Session, Request, Reply.@Nullable Err> rights;

  /** @param rights what a session's user may not do any more, at EXEC */
  public Transactions(TableAccess access, Routes routes,
      BiFunction<Session, Request, Reply.@Nullable Err> rights) {
    this.access = access;
    this.routes = routes;
    this.rights = rights;
  }

  /** Whether a command of this session waits for EXEC instead of running. */
  static boolean queues(Session session, Command command) {
    return session.queue() != null && !AT_ONCE.contains(command);
  }

  /** Whether EXEC may change data. */
  static boolean mayWrite(Session session) {
    TransactionQueue queue = session.queue();
    return queue != null && queue.mayWrite();
  }

  static boolean runsInSlot(Session session) {
    TransactionQueue queue = session.queue();
    return queue != null && queue.runsInSlot();
  }

  /** Whether it is an EXEC that searches, and so must see the connection's earlier writes in all slots. */
  static boolean searches(Session session, Command command) {
    return command == Command.EXEC && session.queue() instanceof TransactionQueue queue
        && queue.hasSearches();
  }

  /** Whether what follows in the connection must wait for the reply: it may depend on it. */
  static boolean isAlone(Session session, Command command) {
    TransactionQueue queue = session.queue();
    return command == Command.WATCH || command == Command.EXEC && queue != null && queue.runsOnSession();
  }

  /** Whether a request, which may be EXEC, is or may become a cross-slot transaction. A hot path. */
  boolean mayCrossSlots(ClientConnection connection, Request request) {
    Table table = connection.table();
    if (table == null || table.crossSlot() != CrossSlot.ATOMIC) {
      return false;
    }
    Session session = connection.session();
    TransactionQueue queue = session.queue();
    return request.command() == Command.EXEC && queue != null
        ? queue.mayEscalate() || queue.slot(table, session.watched()) == Partitioner.SEVERAL
        : routes.mayCrossSlots(table, request);
  }

  /**
   * The slots of a cross-slot transaction, which are computed on demand, also once it has begun. They are null unless its keys are all that it
   * depends on and changes: scripts, for example, can publish.
   */
  static Supplier<@Nullable BitSet> slotsOf(ClientConnection connection, Request request) {
    Table table = connection.table();
    TransactionQueue queue = connection.session().queue();
    if (table == null || connection.session().watched() != null) {
      return () -> null;
    }
    if (queue != null) {
      return () -> queue.usesOnlyItsKeys() ? slotsOf(table, queue.keys().stream()) : null;
    }
    return () -> UserScript.isScript(request) || request.command() == Command.SORT
        || request.command() == Command.SORT_RO
            ? null
            : slotsOf(table, Arrays.stream(KeyFinder.keyPositions(request)).mapToObj(request::arg));
  }

  private static BitSet slotsOf(Table table, Stream<byte[]> keys) {
    return keys.mapToInt(table::slotOf).collect(BitSet::new, BitSet::set, BitSet::or);
  }

  /** A request that was refused before it came here; EXEC itself ends the transaction with it. */
  Reply.Err rejected(Session session, @Nullable Command command, Reply.Err refusal) {
    TransactionQueue queue = session.queue();
    if (command == Command.EXEC) {
      session.endTransaction();
      return Transaction.aborted(refusal);
    }
    return queue == null ? refusal : queue.fail(refusal);
  }

  public void multi(ClientConnection connection, Request request, PendingReply reply) {
    Session session = connection.session();
    if (session.queue() != null) {
      reply.complete(NESTED);
      return;
    }
    session.queue(new TransactionQueue());
    reply.complete(Reply.OK);
  }

  public void discard(ClientConnection connection, Request request, PendingReply reply) {
    boolean open = connection.session().queue() != null;
    if (open) {
      connection.session().endTransaction();
    }
    reply.complete(open ? Reply.OK : DISCARD_ALONE);
  }

  public void unwatch(ClientConnection connection, Request request, PendingReply reply) {
    connection.session().watched(null);
    reply.complete(Reply.OK);
  }

  /** A command between MULTI and EXEC. */
  Reply queue(ClientConnection connection, Request request, Command command) {
    Session session = connection.session();
    TransactionQueue queue = session.queue();
    Table table = connection.table();
    if (queue == null || table == null) {
      return RouteErrors.DROPPED;
    }
    if (CopyOptions.databaseOf(request).stream().anyMatch(index -> access.isCurrent(session, index))) {
      return queue(connection, CopyOptions.withoutDatabase(request), command);
    }
    SubCommand subCommand = request.subCommand();
    CommandSpec row = subCommand == null ? command.spec() : subCommand.spec();
    Reply.Err refusal = refusal(session, table, request, row);
    if (refusal != null) {
      return queue.fail(refusal);
    }
    boolean onSession = row.scope() == Scope.SESSION || TransactionQueue.isSearch(request);
    // The search would run after the write, and see it.
    if (queue.hasSearches() && !onSession && row.mayWrite()) {
      return queue.fail(WRITE_AFTER_SEARCH);
    }
    int slot = TransactionQueue.NO_SLOT;
    for (int position : onSession ? new int[0] : KeyFinder.keyPositions(request)) {
      int own = table.slotOf(request.arg(position));
      if (slot != TransactionQueue.NO_SLOT && slot != own) {
        if (table.crossSlot() != CrossSlot.ATOMIC) {
          return queue.fail(RouteErrors.CROSS_SLOT);
        }
        queue.markCrossSlot();
      }
      slot = own;
    }
    if (!onSession && row.scope() == Scope.TABLE && table.slots() > 1) {
      queue.markCrossSlot();
      queue.markMayEscalate();
    } else if (!TransactionQueue.isSearch(request) && mayCrossSlots(connection, request)) {
      queue.markMayEscalate();
    }
    queue.settle(table);
    Reply reply = queue.add(request, onSession, slot, row.mayWrite());
    session.queueChanged();
    return reply;
  }

  /** What Redis would queue and we do not. */
  private Reply.@Nullable Err refusal(Session session, Table table, Request request, CommandSpec row) {
    Command command = request.command();
    boolean subscribes = row.flags().contains(Flag.PUBSUBS) && row.flags().contains(Flag.NOSCRIPT);
    // A leader of the previous version cannot run these in a transaction.
    boolean nested = (table.slots() == 1 || table.crossSlot() == CrossSlot.ATOMIC)
        && OneSlotTableCommands.SERVED.contains(command)
        && access.featureLevel() >= FeatureLevel.SERVERLESS;
    if (row.scope() == Scope.TABLE && !nested && !TransactionQueue.isSearch(request)
        || command == Command.AUTH || command == Command.HELLO
        || OtherDatabase.isNamedBy(request)
        || request.subCommand() == SubCommand.CLIENT_REPLY || subscribes || Observers.starts(request)) {
      return Reply.error("ERR '" + row.redisName() + "' cannot run in a transaction");
    }
    if (command == Command.SELECT) {
      Table named = access.selected(session, request.text(1));
      return named != null && named.id() == session.table() ? null : OTHER_TABLE;
    }
    return null;
  }

  /** @param onSession runs those commands of the transaction that have no slot */
  public void exec(ClientConnection connection, SessionHandler onSession, PendingReply reply) {
    Session session = connection.session();
    TransactionQueue queue = session.queue();
    if (queue == null) {
      reply.complete(EXEC_ALONE);
      return;
    }
    WatchedKeys watched = session.watched();
    Table table = connection.table();
    if (session.user() != null) {
      queue.recheck(queued -> rights.apply(session, queued));
    }
    session.endTransaction();
    Reply.Err refusal = refusal(session, queue, watched);
    if (refusal != null || table == null) {
      reply.complete(refusal == null ? RouteErrors.DROPPED : refusal);
      return;
    }
    if (watched != null && watched.isTouched()) {
      reply.complete(Reply.NULL_ARRAY);
      return;
    }
    reply.whenSwitched(() -> {
      if (watched == null && connection.table() != null) {
        run(connection, queue, null, onSession, reply);
      } else {
        reply.complete(Reply.NULL_ARRAY);
      }
    });
    run(connection, queue, watched, onSession, reply);
  }

  private void run(ClientConnection connection, TransactionQueue queue, @Nullable WatchedKeys watched,
      SessionHandler onSession, PendingReply reply) {
    TransactionReplies replies = new TransactionReplies(connection, queue, onSession, reply);
    if (watched == null && !queue.runsInSlot()) {
      replies.reply(Reply.EMPTY_ARRAY);
      return;
    }
    routes.exec(connection, queue, watched, reply, queue.runsOnSession() ? replies : reply);
  }

  private static Reply.@Nullable Err refusal(Session session, TransactionQueue queue,
      @Nullable WatchedKeys watched) {
    if (queue.isFailed()) {
      return ABORTED;
    }
    return watched != null && !watched.isTouched()
        && (watched.table() != session.table() || watched.spansTables())
            ? WATCHED_ELSEWHERE
            : null;
  }
}
