package io.pika.node.command.script;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Partitioner;
import io.pika.node.acl.Denial;
import io.pika.node.acl.UserReplies;
import io.pika.node.command.args.CopyOptions;
import io.pika.node.command.registry.HandlerRegistry;
import io.pika.node.command.registry.TableSlots;
import io.pika.node.engine.task.Escalation;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.script.ScriptHost;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.Retry;
import io.pika.node.store.api.TooMuchWorkException;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.CommandSpec;
import io.pika.proxy.protocol.Flag;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.Scope;
import io.pika.proxy.protocol.SubCommand;
import io.pika.proxy.protocol.Support;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The commands that a script may call, with the checks of scriptCall of script.c of Redis 7.0. */
final class SlotCommands implements ScriptHost {
  /** Of one script: they are held until they are safe, and then sent all at once. */
  private static final int MAX_MESSAGES = 1024;
  private static final long MAX_MESSAGE_BYTES = 4 << 20;
  private static final Reply.Err TOO_MANY_MESSAGES = Reply.error("ERR a script may publish at most "
      + MAX_MESSAGES + " messages and " + MAX_MESSAGE_BYTES + " bytes in total");
  private static final String NOT_LOCAL = "ERR Script attempted to access a non local key in a cluster node";
  private static final int MAX_MONITORED_BYTES = 1 << 20;

  private final HandlerRegistry handlers;
  private final KeySpace keys;
  private final TableSlots table;
  private final boolean readOnly;
  private final ScriptPermissions rights;
  /** A script that has begun to write may finish over the storage quota. */
  private boolean hasWritten;
  private int messages;
  private long messageBytes;
  private final ScriptListeners listeners;
  /** The replies to PUBLISH and SPUBLISH, by command and channel. */
  private final Map<List<Object>, Reply> receivers = new HashMap<>();
  /** Null unless the table is monitored. They are reported at the end, because a script may have to start again. */
  private final @Nullable List<Request> monitored;
  private long monitoredBytes;

  SlotCommands(HandlerRegistry handlers, KeySpace keys, Scripts scripts, boolean readOnly,
      ScriptPermissions rights) {
    this.listeners = scripts.listeners();
    this.monitored = listeners.isMonitored(keys.table()) && !keys.isDryRun() ? new ArrayList<>() : null;
    this.handlers = handlers;
    this.keys = keys;
    this.table = scripts.tables().apply(keys.table());
    this.readOnly = readOnly;
    this.rights = rights;
  }

  @Override
  public boolean isKnown(Request request) {
    return row(request) != null;
  }

  @Override
  public boolean mayRun(Request request) {
    return rights.allow(request);
  }

  @Override
  public long seed(long fresh) {
    Retry retry = keys.retry();
    return retry == null ? fresh : retry.random().nextLong();
  }

  @Override
  public boolean isDryRun() { return keys.isDryRun(); }

  private long timeMs() {
    Retry retry = keys.retry();
    return retry == null ? keys.nowMs() : retry.scriptTimeMs();
  }

  private static @Nullable CommandSpec row(Request request) {
    Command command = request.command();
    if (command == null) {
      return null;
    }
    SubCommand subCommand = request.subCommand();
    if (subCommand == null && request.size() > 1 && !command.subCommands().isEmpty()) {
      return null;
    }
    return subCommand == null ? command.spec() : subCommand.spec();
  }

  /** Called when the script has ended for good. */
  void finish() {
    if (monitored != null) {
      listeners.ran(keys.table(), monitored);
    }
  }

  @Override
  public Reply run(Request request) throws NotAllowed {
    return run(request, Result.USED);
  }

  @Override
  public Reply run(Request request, Result result) throws NotAllowed {
    CommandSpec row = row(request);
    if (row == null) {
      throw new NotAllowed("ERR Unknown Redis command called from script");
    }
    if (!row.hasArity(request.size())) {
      throw new NotAllowed("ERR Wrong number of args calling Redis command from script");
    }
    if (row.flags().contains(Flag.NOSCRIPT)) {
      throw new NotAllowed("ERR This Redis command is not allowed from script");
    }
    Denial denial = rights.denial(request);
    if (denial != null) {
      throw new NotAllowed(UserReplies.refusalInScript(denial));
    }
    if (readOnly && (row.mayWrite())) {
      throw new NotAllowed("ERR Write commands are not allowed from read-only scripts.");
    }
    if (row.support() == Support.REFUSED) {
      throw new NotAllowed("ERR '" + row.redisName() + "' is not served: " + row.note());
    }
    if (rights.overQuota() && !hasWritten && row.has(Flag.DENYOOM)) {
      throw new NotAllowed(ScriptPermissions.OVER_QUOTA);
    }
    checkKeys(request);
    hasWritten |= row.has(Flag.WRITES);
    if (monitored != null && monitoredBytes < MAX_MONITORED_BYTES) {
      monitored.add(request);
      monitoredBytes += request.rawLength();
    }
    if (request.command() == Command.PUBLISH || request.command() == Command.SPUBLISH) {
      return publish(request, result);
    }
    boolean copiesHere = CopyOptions.databaseOf(request).stream().anyMatch(table.isIndex());
    return runChecked(copiesHere ? CopyOptions.withoutDatabase(request) : request, row);
  }

  /** scriptVerifyClusterState of script.c: another slot is as far away as another node. */
  private void checkKeys(Request request) throws NotAllowed {
    int[] positions = KeyFinder.keyPositions(request);
    for (int position : positions) {
      if (!table.reach(keys, request.arg(position))) {
        int slot = table.partitioner().common(Arrays.stream(positions).mapToObj(request::arg).toList());
        throw new NotAllowed(slot == Partitioner.SEVERAL
            ? "ERR Script attempted to access keys that do not hash to the same slot"
            : NOT_LOCAL);
      }
    }
  }

  private Reply runChecked(Request request, CommandSpec row) throws NotAllowed {
    Reply.Err sortRefusal = rights.sortRefusal(request);
    if (sortRefusal != null) {
      return sortRefusal;
    }
    KeyHandler handler = handlers.findNested(request);
    if (handler == null || (row.scope() != Scope.KEY && !table.reachAll(keys))) {
      return onSession(request, row);
    }
    if (request.mayTakeLong() && keys.isWorkBounded()) {
      throw new TooMuchWorkException();
    }
    KeySpace.Savepoint before = keys.savepoint();
    try {
      return handler.run(new Args(request, 1), keys);
    } catch (RefusalException refused) {
      Escalation.propagate(refused);
      before.takeBack();
      return refused.reply();
    }
  }

  private Reply onSession(Request request, CommandSpec row) throws NotAllowed {
    return switch (request.command()) {
      case PING -> request.size() == 1 ? Reply.PONG : Reply.bulk(request.arg(1));
      case ECHO -> Reply.bulk(request.arg(1));
      case TIME -> Reply.array(Reply.bulk(Long.toString(timeMs() / 1000)),
          Reply.bulk(Long.toString(timeMs() % 1000 * 1000)));
      case SELECT -> Numbers.isLong(request.arg(1)) && table.isIndex().test(new Args(request, 1).takeLong())
          ? Reply.OK
          : Reply.error("ERR a script cannot change its database; SELECT it before the script");
      case null, default -> throw new NotAllowed(
          "ERR '" + row.redisName() + "' cannot run in a script: it does not run in one slot");
    };
  }

  /** The message leaves when the script's writes are committed, so the reply counts those who would get it now. */
  private Reply publish(Request request, Result result) throws NotAllowed {
    boolean toShard = request.command() == Command.SPUBLISH;
    byte[] channel = request.arg(1);
    byte[] content = request.arg(2);
    if (toShard && table.mode() != CrossSlot.ATOMIC && !table.reach(keys, channel)) {
      throw new NotAllowed(NOT_LOCAL);
    }
    long bytes = messageBytes + channel.length + content.length;
    if (messages == MAX_MESSAGES || bytes > MAX_MESSAGE_BYTES) {
      return TOO_MANY_MESSAGES;
    }
    keys.publish(toShard, channel, content);
    messages++;
    messageBytes = bytes;
    if (result == Result.DISCARDED || keys.isDryRun()) {
      return Reply.ZERO;
    }
    if (keys.isWorkBounded() && listeners.asksOtherNodes()) {
      throw new TooMuchWorkException();
    }
    return receivers.computeIfAbsent(List.of(toShard, Bytes.of(channel)),
        _ -> Reply.of(listeners.subscribers(keys.table(), request)));
  }
}
