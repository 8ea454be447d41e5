package io.pika.node.server.connection;

import io.netty.util.concurrent.Future;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.ReplyReader;
import io.pika.proxy.routing.ReplySink;
import io.pika.proxy.routing.RouteErrors;
import io.pika.proxy.routing.Waits;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A connection whose command may be waiting: ends that when its time is over, or somebody wants it to end. */
public final class BlockedClient implements ReplySink {
  /** What the client is told when there was nothing for it. */
  public enum End {
    AS_TIMEOUT, AS_ERROR
  }

  private static final Reply.Err UNBLOCKED = Reply.error("UNBLOCKED client unblocked via CLIENT UNBLOCK");

  private final ClientConnection connection;
  private final PendingReply pending;
  private Waits.@Nullable Handle wait;
  private boolean expired;
  private boolean cancelled;
  private @Nullable Future<?> timeout;
  private boolean over;
  /** What is answered instead of nothing; null: nothing. */
  private Reply.@Nullable Err insteadOfNothing;

  BlockedClient(ClientConnection connection, PendingReply pending) {
    this.connection = connection;
    this.pending = pending;
  }

  /** For a command that waits on its session. The result takes the reply. On the event loop. */
  public static ReplySink waitingFor(ClientConnection connection, PendingReply pending, Waits.Handle wait,
      long timeoutMs) {
    BlockedClient client = new BlockedClient(connection, pending);
    pending.markBlocking();
    connection.waiting(client);
    client.begin(wait, timeoutMs);
    if (connection.hasHungUp()) {
      client.end(End.AS_TIMEOUT);
    }
    return reply -> connection
        .onLoop(() -> client.finish(client.insteadOfNothing == null ? reply : client.insteadOfNothing));
  }

  /** On the event loop. @param timeoutMs 0: for ever */
  void begin(Waits.Handle begun, long timeoutMs) {
    wait = begun;
    if (!over && timeoutMs > 0) {
      timeout = connection.channel().eventLoop().schedule(this::expire, timeoutMs, TimeUnit.MILLISECONDS);
    }
  }

  /** Continues a command that no single slot can serve, with the same timeout. On the event loop, after {@link #begin}. */
  void restart(Function<Request, Waits.Handle> elsewhere) {
    wait = elsewhere.apply(((Waits.Wait) Objects.requireNonNull(wait)).request());
    if (cancelled) {
      wait.cancel();
    } else if (expired) {
      wait.expire();
    }
  }

  private void expire() {
    expired = true;
    Objects.requireNonNull(wait).expire();
  }

  /** On the event loop; the reply still comes, and may be what was just taken. */
  void end(End how) {
    if (wait != null && !over) {
      insteadOfNothing = how == End.AS_ERROR ? UNBLOCKED : null;
      cancelled = true;
      wait.cancel();
    }
  }

  @Override
  public void reply(Reply reply) {
    connection.onLoop(() -> finish(reply));
  }

  private void finish(Reply reply) {
    over = true;
    connection.waiting(null);
    if (timeout != null) {
      timeout.cancel(false);
    }
    if (cancelled && RouteErrors.SWITCHED.equals(reply)) {
      pending.complete(insteadOfNothing == null ? Reply.NULL_ARRAY : insteadOfNothing);
    } else if (insteadOfNothing != null && ReplyReader.isNothing(reply)) {
      reply.release();
      pending.complete(insteadOfNothing);
    } else {
      pending.complete(reply);
    }
  }
}
