package io.pika.node.server.handler;

import io.netty.buffer.ByteBuf;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.RangeTask;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.PendingReply;
import io.pika.node.server.local.RangeRunner;
import io.pika.node.server.spi.ServerParts;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.ReplyReader;
import io.pika.proxy.routing.RouteErrors;
import io.pika.proxy.routing.Router;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * WAITAOF: a WAIT, and then an fsync of the log on the nodes that hold the table. Both counts are lower bounds, because WAIT does not
 * say which followers it counted: each follower that fails to sync is assumed to be one of them.
 */
public final class WaitAofCommand {
  private static final Reply.Err NEGATIVE = Reply.error("ERR value is out of range, must be positive");

  private final ServerParts parts;
  private final Router router;
  private final RangeRunner ranges;

  public WaitAofCommand(ServerParts parts, Router router, RangeRunner ranges) {
    this.parts = parts;
    this.router = router;
    this.ranges = ranges;
  }

  public void run(ClientConnection connection, Request request, PendingReply reply) {
    Args args = new Args(request, 1);
    long local = args.takeLong();
    if (local != 0 && local != 1) {
      throw new RefusalException("ERR value is out of range, value must between 0 and 1");
    }
    long wanted = Math.min(args.takeLong(0, Long.MAX_VALUE, NEGATIVE), Integer.MAX_VALUE);
    int timeoutMs = ConnectionCommands.takeTimeout(args);
    Table before = connection.table();
    if (before == null) {
      throw new RefusalException(RouteErrors.DROPPED);
    }
    reply.markBlocking();
    router.routeToAll(before, Request.of("WAIT", Long.toString(wanted), Integer.toString(timeoutMs)), 2,
        answer -> {
          Reply opened = ReplyReader.open(answer);
          Table table = parts.topology().table(before.id());
          if (!(opened instanceof Reply.Int(long followers))) {
            reply.complete(opened);
          } else if (table == null) {
            reply.complete(RouteErrors.DROPPED);
          } else if (table.isServerless()) {
            // A WAL quorum syncs every write before it is acknowledged.
            reply.complete(Reply.array(Reply.of(Math.min(followers, 1)), opened));
          } else {
            syncAll(table, wanted == 0 ? 0 : followers, timeoutMs, reply);
          }
        });
  }

  private void syncAll(Table table, long followers, int timeoutMs, PendingReply reply) {
    Map<Integer, CompletableFuture<Boolean>> synced = new HashMap<>();
    for (SlotRange range : table.ranges()) {
      for (int node : followers == 0 ? List.of(range.leader()) : range.replicas()) {
        synced.computeIfAbsent(node, _ -> sync(node, table.id(), timeoutMs));
      }
    }
    var _ = CompletableFuture.allOf(synced.values().toArray(CompletableFuture[]::new)).thenRun(() -> {
      Set<Integer> failed = new HashSet<>(synced.keySet());
      failed.removeIf(node -> Objects.requireNonNull(synced.get(node)).join());
      boolean leadersSynced = table.ranges().stream().map(SlotRange::leader).noneMatch(failed::contains);
      reply.complete(Reply.array(leadersSynced ? Reply.ONE : Reply.ZERO,
          Reply.of(Math.max(0, followers - failed.size()))));
    });
  }

  private CompletableFuture<Boolean> sync(int node, int table, int timeoutMs) {
    CompletableFuture<Boolean> synced = new CompletableFuture<>();
    Request request = Request.of("WAITAOF");
    if (node != parts.self()) {
      parts.upstream().send(node,
          new PeerRequest(table, 0, 0, 0, PeerRequest.Order.NONE, 2, timeoutMs, request.raw()),
          outcome -> synced.complete(outcome instanceof PeerOutcome.Answered(ByteBuf bytes)
              && ReplyReader.open(Reply.raw(bytes)).equals(Reply.ONE)));
      return synced;
    }
    ranges.run(new RangeTask(table, 0, 0, 0, new TaskReply() {
      @Override
      public void done(Reply answer) {
        synced.complete(answer.equals(Reply.ONE));
      }

      @Override
      public void refused(Verdict why) {
        synced.complete(false);
      }
    }), request);
    return synced.completeOnTimeout(false, timeoutMs, TimeUnit.MILLISECONDS);
  }
}
