package io.pika.node.server.handler;

import io.netty.buffer.ByteBufUtil;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.node.command.script.ScriptTable;
import io.pika.node.engine.executor.Workers;
import io.pika.node.engine.task.Transaction;
import io.pika.node.notification.pubsub.OtherNodes;
import io.pika.node.script.RunningScripts;
import io.pika.node.script.Sha1;
import io.pika.node.script.cache.ScriptCache;
import io.pika.node.script.cache.ScriptSource;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.PendingReply;
import io.pika.node.server.session.TransactionQueue;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.SubCommand;
import io.pika.proxy.routing.ReplySink;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * SCRIPT and FUNCTION on the session, and what all nodes must know of them: a script is loaded at every node, and killed at whichever
 * runs it. A script that only this node knows is sent along with the EVALSHA that names it.
 */
public final class ScriptingCommands {
  private static final Logger LOG = LoggerFactory.getLogger(ScriptingCommands.class);
  private static final Set<SubCommand> TOLD = Set.of(SubCommand.SCRIPT_LOAD, SubCommand.SCRIPT_FLUSH);
  /** With their text, to nodes that may not know it. */
  private static final Set<Command> SENT = EnumSet.of(Command.EVAL, Command.EVAL_RO, Command.EVALSHA,
      Command.EVALSHA_RO);
  private static final Set<SubCommand> KILLING = Set.of(SubCommand.SCRIPT_KILL, SubCommand.FUNCTION_KILL);
  private static final Reply.Err OVERLOADED = Reply.error(
      "TRYAGAIN too many function library commands are running on this node");
  private static final Reply.Err FAILED = Reply.error("ERR internal error");
  /** Of a script that is remembered for other nodes; it is parsed on an event loop. */
  private static final int MAX_REMEMBERED = 64 << 10;

  private final ScriptTable scripts;
  private final ScriptCache cache;
  private final FunctionCommands functions;
  private final RunningScripts running;
  private final OtherNodes others;
  private final Workers pool;
  private final Topology topology;
  /** By table: the newest broadcast of a script that EVAL brought, until the other nodes have answered. */
  private final Map<Integer, CompletableFuture<Boolean>> broadcasts = new ConcurrentHashMap<>();

  /** @param pool bounded; for commands on libraries, which block */
  public ScriptingCommands(ScriptTable scripts, ScriptCache cache, FunctionCommands functions,
      RunningScripts running,
      OtherNodes others, Workers pool, Topology topology) {
    this.topology = topology;
    this.scripts = scripts;
    this.cache = cache;
    this.functions = functions;
    this.running = running;
    this.others = others;
    this.pool = pool;
  }

  public void script(ClientConnection connection, Request request, PendingReply reply) {
    int table = connection.session().table();
    Reply here = answer(table, request);
    boolean kills = KILLING.contains(request.subCommand());
    if (kills || TOLD.contains(request.subCommand()) && !(here instanceof Reply.Err)) {
      others.ask(table, request,
          elsewhere -> reply.complete(kills ? ofAny(here, elsewhere) : here(here, elsewhere)));
    } else {
      reply.complete(here);
    }
  }

  public void function(ClientConnection connection, Request request, PendingReply reply) {
    int table = connection.session().table();
    if (request.subCommand() == SubCommand.FUNCTION_KILL) {
      script(connection, request, reply);
      return;
    }
    request.retain();
    if (!pool.offer(reply.table(), () -> reply.complete(functionHere(table, request)))) {
      request.release();
      reply.complete(OVERLOADED);
    }
  }

  private Reply functionHere(int table, Request request) {
    try {
      return functions.run(table, request);
    } catch (RefusalException refused) {
      return refused.reply();
    } catch (RuntimeException bug) {
      LOG.error("{} failed", request, bug);
      return FAILED;
    } finally {
      request.release();
    }
  }

  /** This node's part of what {@link #script} does everywhere. */
  public Reply answer(int table, Request request) {
    try {
      return switch (request.subCommand()) {
        case SCRIPT_KILL -> kill(table, RunningScripts.Kind.SCRIPT);
        case FUNCTION_KILL -> kill(table, RunningScripts.Kind.FUNCTION);
        case null, default -> scripts.run(table, request);
      };
    } catch (RefusalException refused) {
      return refused.reply();
    }
  }

  private Reply kill(int table, RunningScripts.Kind kind) {
    Table known = topology.table(table);
    boolean elsewhere = known != null
        && topology.sameScope(known).stream()
            .anyMatch(other -> other.id() != table && running.kill(other.id(), kind).equals(Reply.OK));
    return elsewhere ? Reply.OK : running.kill(table, kind);
  }

  /** One success is enough: what was killed runs at one node. */
  private static Reply ofAny(Reply here, List<Reply> elsewhere) {
    boolean killed = elsewhere.contains(Reply.OK);
    return here(killed ? Reply.OK : here, elsewhere);
  }

  private static Reply here(Reply here, List<Reply> elsewhere) {
    elsewhere.forEach(Reply::release);
    return here;
  }

  /** What goes to the slot's leader for a request: itself, held once more, or a request that names the script by its text. */
  public Request forwarded(Table table, Request request) {
    Command command = request.command();
    if (SENT.contains(command) && request.size() > 2 && !others.isEmpty()) {
      if (command == Command.EVAL || command == Command.EVAL_RO) {
        remember(table, request.arg(1));
      } else if (command == Command.EVALSHA || command == Command.EVALSHA_RO) {
        ScriptSource script = cache.source(table.id(), request.text(1).toLowerCase(Locale.ROOT));
        if (script != null) {
          return withText(request, script, command == Command.EVALSHA ? Command.EVAL : Command.EVAL_RO);
        }
      }
    }
    return request.retain();
  }

  /**
   * Rewrites the commands of one transaction like {@link #forwarded}, because the node that runs it may not know its scripts. Each script's text is sent
   * once.
   */
  public List<byte[]> inTransaction(Table table, TransactionQueue queue) {
    Set<Bytes> sent = new HashSet<>();
    List<byte[]> rewritten = new ArrayList<>();
    for (TransactionQueue.Queued queued : queue.commands()) {
      Request request = Transaction.parse(queued.bytes());
      if (!queued.onSession()) {
        boolean firstUse = SENT.contains(request.command()) && sent.add(Bytes.of(request.arg(1)));
        rewritten.add(firstUse ? ByteBufUtil.getBytes(forwarded(table, request).raw()) : queued.bytes());
      } else if (request.subCommand() == SubCommand.SCRIPT_LOAD && queued.refusal() == null) {
        // It runs after the commands on keys, which may need the script.
        compile(table.id(), request.arg(2));
      }
    }
    return rewritten;
  }

  /** Delays the reply of a {@link #forwarded} request until its scripts can be used through any node. */
  public ReplySink afterBroadcast(Table table, ReplySink sink) {
    CompletableFuture<Boolean> broadcast = broadcasts.get(table.id());
    return broadcast == null
        ? sink
        : reply -> {
          var _ = broadcast.thenRun(() -> sink.reply(reply));
        };
  }

  /** Any node may coordinate the next call on an atomic table, so all of them get a script when it is first seen. */
  private void remember(Table table, byte[] source) {
    if (table.crossSlot() != CrossSlot.ATOMIC || table.slots() == 1) {
      if (source.length <= MAX_REMEMBERED) {
        compile(table.id(), source);
      }
    } else if (cache.source(table.id(), Sha1.of(source)) == null && compile(table.id(), source)) {
      broadcast(table.id(), source);
    }
  }

  private void broadcast(int table, byte[] source) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    broadcasts.put(table, done);
    others.ask(table, ScriptTable.evictableLoad(source), replies -> {
      replies.forEach(Reply::release);
      broadcasts.remove(table, done);
      done.complete(true);
    });
  }

  /** Returns false for a source that does not compile. The command that brought it reports why. */
  private boolean compile(int table, byte[] source) {
    try {
      cache.remember(table, source);
      return true;
    } catch (RefusalException notAScript) {
      return false;
    }
  }

  private static Request withText(Request request, ScriptSource script, Command command) {
    byte[][] words = new byte[request.size()][];
    for (int i = 2; i < words.length; i++) {
      words[i] = request.arg(i);
    }
    words[0] = command.redisName().getBytes(StandardCharsets.US_ASCII);
    words[1] = script.text();
    return Request.of(words);
  }
}
