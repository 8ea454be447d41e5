package io.pika.node.server.session;

import io.netty.buffer.ByteBufUtil;
import io.pika.core.model.Partitioner;
import io.pika.core.model.Table;
import io.pika.node.command.script.UserScript;
import io.pika.node.engine.task.Transaction;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Group;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The commands between a session's MULTI and EXEC, as their own bytes, and the slot of their keys. */
public final class TransactionQueue {
  static final long MAX_BYTES = 128L << 20;
  /** No command so far has a key. */
  public static final int NO_SLOT = -1;
  /** About the memory of a parsed command on the leader. It also keeps EXEC below the number of arguments that a request may have. */
  private static final int COMMAND_BYTES = 256;
  private static final Reply.Err TOO_LONG = Reply
      .error("ERR the commands of a transaction can have at most " + MAX_BYTES + " bytes in total");

  /**
   * @param onSession it runs on the connection; else in the transaction's slot
   * @param refusal it does not run at all: this is its reply
   */
  public record Queued(byte[] bytes, boolean onSession, Reply.@Nullable Err refusal) {}

  private final List<Queued> commands = new ArrayList<>();
  private long bytes;
  private int slot = NO_SLOT;
  /** By which its slot was found. */
  private int partitionVersion;
  private boolean crossesSlots;
  private boolean failed;
  private boolean mayWrite;
  private boolean mayEscalate;
  private boolean hasScripts;
  private boolean hasSearches;

  /** @param inSlot where its keys are; {@link #NO_SLOT}: it has none */
  public Reply add(Request request, boolean onSession, int inSlot, boolean mayChange) {
    if (failed) {
      return Reply.QUEUED;
    }
    bytes += request.rawLength() + COMMAND_BYTES;
    if (bytes > MAX_BYTES) {
      return fail(TOO_LONG);
    }
    if (inSlot != NO_SLOT) {
      crossesSlots |= slot != NO_SLOT && slot != inSlot;
      slot = inSlot;
    }
    mayWrite |= mayChange;
    hasScripts |= UserScript.isScript(request);
    hasSearches |= isSearch(request);
    byte[] copy = new byte[request.rawLength()];
    request.raw().readBytes(copy);
    commands.add(new Queued(copy, onSession, null));
    return Reply.QUEUED;
  }

  /** After a split or merge, the slot may be another one, or more than one. */
  public void settle(Table now) {
    if (slot != NO_SLOT && partitionVersion != now.partitionVersion() && !crossesSlots) {
      slot = now.partitioner().common(keys());
      crossesSlots = slot == Partitioner.SEVERAL;
    }
    partitionVersion = now.partitionVersion();
  }

  /** Of all commands that run in its slot. */
  public List<byte[]> keys() {
    List<byte[]> keys = new ArrayList<>();
    for (byte[] command : inSlot()) {
      Request request = Transaction.parse(command);
      for (int position : KeyFinder.keyPositions(request)) {
        keys.add(request.arg(position));
      }
    }
    return keys;
  }

  /** A command could not be queued: EXEC will refuse, and nothing need be kept. */
  public Reply.Err fail(Reply.Err why) {
    failed = true;
    commands.clear();
    bytes = 0;
    return why;
  }

  /** Looks at all commands again: one that is refused now has that for its reply, and its place. */
  public void recheck(Function<Request, Reply.@Nullable Err> check) {
    commands.replaceAll(each -> {
      Request request = Transaction.parse(each.bytes);
      Reply.Err refusal = check.apply(request);
      request.release();
      return refusal == null ? each : new Queued(each.bytes, true, refusal);
    });
  }

  public List<Queued> commands() {
    return commands;
  }

  public boolean runsOnSession() {
    return commands.stream().anyMatch(Queued::onSession);
  }

  public boolean runsInSlot() {
    return commands.stream().anyMatch(each -> !each.onSession);
  }

  public List<byte[]> inSlot() {
    return commands.stream().filter(each -> !each.onSession).map(Queued::bytes).toList();
  }

  /** The commands of a user, whose name goes with scripts. @param client as CLIENT INFO shows it */
  public static List<byte[]> asUser(List<byte[]> commands, String user, String client) {
    return commands.stream().map(bytes -> {
      Request request = Transaction.parse(bytes);
      return UserScript.isScript(request)
          ? ByteBufUtil.getBytes(new UserScript(user, client, request).encode().raw())
          : bytes;
    }).toList();
  }

  int size() {
    return commands.size();
  }

  long bytes() {
    return bytes;
  }

  /** The slot of its own and the watched keys; 0 if there are none, or {@link Partitioner#SEVERAL}. */
  public int slot(Table now, @Nullable WatchedKeys watched) {
    settle(now);
    if (crossesSlots) {
      return Partitioner.SEVERAL;
    }
    if (watched == null) {
      return Math.max(slot, 0);
    }
    int ofWatched = now.partitioner().common(watched.keys());
    return slot == NO_SLOT || slot == ofWatched ? ofWatched : Partitioner.SEVERAL;
  }

  /** One of its commands needs several slots. */
  public void markCrossSlot() {
    crossesSlots = true;
  }

  /** One of its commands may use keys that it does not name. */
  public void markMayEscalate() {
    mayEscalate = true;
  }

  public boolean mayEscalate() {
    return mayEscalate;
  }

  public boolean usesOnlyItsKeys() {
    return !mayEscalate && !hasScripts && !runsOnSession();
  }

  public boolean hasScripts() {
    return hasScripts;
  }

  /** Whether it is a search command that only reads. The session runs those, after the commands that have keys. */
  public static boolean isSearch(Request request) {
    return request.command() instanceof Command command && command.spec().group() == Group.SEARCHES
        && !command.spec().mayWrite();
  }

  public boolean hasSearches() {
    return hasSearches;
  }

  public boolean isFailed() { return failed; }

  public boolean mayWrite() {
    return mayWrite;
  }
}
