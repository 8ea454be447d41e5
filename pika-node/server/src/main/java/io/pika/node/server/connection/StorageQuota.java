package io.pika.node.server.connection;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBufUtil;
import io.pika.node.command.script.UserScript;
import io.pika.node.engine.task.Transaction;
import io.pika.node.server.session.Session;
import io.pika.node.server.session.TransactionQueue;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Flag;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.SubCommand;
import java.util.List;

/** What a table over its storage quota refuses. The rules are those of Redis's maxmemory without eviction. */
public final class StorageQuota {
  private StorageQuota() {}

  public static boolean isExceeded(ClientConnection connection) {
    return connection.replies().meter().isOverStorageQuota();
  }

  /** Scripts pass here, because the slot's leader checks their calls. */
  static boolean refuses(Session session, Request request) {
    TransactionQueue queue = session.queue();
    return (request.command() == Command.EXEC && queue != null)
        ? queue.commands().stream().anyMatch(queued -> mayAddData(Transaction.parse(queued.bytes())))
        : mayAddData(request);
  }

  private static boolean mayAddData(Request request) {
    SubCommand subCommand = request.subCommand();
    return (subCommand == null ? requireNonNull(request.command()).spec() : subCommand.spec())
        .has(Flag.DENYOOM);
  }

  /** Tells the slot's leader which scripts of a transaction run over the quota. */
  public static List<byte[]> markScripts(ClientConnection connection, List<byte[]> commands) {
    return isExceeded(connection) ? commands.stream().map(StorageQuota::mark).toList() : commands;
  }

  private static byte[] mark(byte[] command) {
    Request request = Transaction.parse(command);
    return UserScript.isScript(request) || request.command() == Command.PKRUNAS
        ? ByteBufUtil.getBytes(UserScript.overQuota(request).raw())
        : command;
  }
}
