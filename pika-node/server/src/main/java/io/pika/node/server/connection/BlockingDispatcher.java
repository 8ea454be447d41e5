package io.pika.node.server.connection;

import io.pika.core.model.Table;
import io.pika.node.command.args.BlockTimeout;
import io.pika.proxy.blocking.CrossSlotWaits;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Flag;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.RouteErrors;
import io.pika.proxy.routing.Waits;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Commands that may wait, at the session's node: it keeps the time and ends the waiting, the slot's leader keeps the
 * place in the line. On the connection's event loop.
 */
public final class BlockingDispatcher {
  private final Waits waits;
  private final LongSupplier nanoTime;
  private final CrossSlotWaits crossSlot;

  public BlockingDispatcher(Waits waits, CrossSlotWaits crossSlot, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.crossSlot = crossSlot;
    this.waits = waits;
  }

  /** Whether a request asks to wait. One whose time makes no sense does not: its command says so. */
  static boolean mayWait(Request request) {
    Command command = request.command();
    return command != null && command.has(Flag.BLOCKING) && timeoutMs(request) != BlockTimeout.NONE;
  }

  /** 0: for ever; {@link BlockTimeout#NONE}: not at all. */
  private static long timeoutMs(Request request) {
    Command command = request.command();
    return switch (command) {
      case Command.BLPOP, Command.BRPOP, Command.BZPOPMIN, Command.BZPOPMAX ->
        BlockTimeout.ofSeconds(request.arg(request.size() - 1));
      case Command.BLMPOP, Command.BZMPOP -> BlockTimeout.ofSeconds(request.arg(1));
      case Command.BRPOPLPUSH -> BlockTimeout.ofSeconds(request.arg(3));
      case Command.BLMOVE -> BlockTimeout.ofSeconds(request.arg(5));
      case Command.XREAD, Command.XREADGROUP -> ofStreams(request);
      case null, default -> BlockTimeout.NONE;
    };
  }

  /** BLOCK among the options before STREAMS; names that follow GROUP are none. */
  private static long ofStreams(Request request) {
    long found = BlockTimeout.NONE;
    for (int i = 1; i + 1 < request.size() && !request.argIs(i, "STREAMS"); i++) {
      if (request.argIs(i, "GROUP")) {
        i += 2;
      } else if (request.argIs(i, "COUNT")) {
        i++;
      } else if (request.argIs(i, "BLOCK")) {
        i++;
        found = BlockTimeout.ofMillis(request.arg(i));
      }
    }
    return found;
  }

  void run(ClientConnection connection, Request request, PendingReply reply) {
    Table table = connection.table();
    if (table == null) {
      reply.complete(RouteErrors.DROPPED);
      return;
    }
    long timeoutMs = timeoutMs(request);
    if (reply.isBlocking() && timeoutMs > 0) {
      // It has waited at the table that this one has replaced.
      timeoutMs = Math.max(1,
          timeoutMs - TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - reply.startedNanos()));
    }
    reply.markBlocking();
    int protocol = connection.session().protocol();
    BlockedClient client = new BlockedClient(connection, reply);
    connection.waiting(client);
    Waits.Wait wait = waits.begin(table, request, protocol, answer -> {
      // Its keys are in several slots, from the start or since a split.
      if (RouteErrors.CROSS_SLOT.equals(answer)) {
        reply.endTurn();
        connection.batch()
            .execute(() -> client.restart(resolved -> crossSlot.begin(table, resolved, protocol, client)));
      } else {
        client.reply(answer);
      }
    });
    var _ = wait.queued().thenRun(reply::endTurn);
    client.begin(wait, timeoutMs);
    if (connection.hasHungUp()) {
      client.end(BlockedClient.End.AS_TIMEOUT);
    }
  }
}
