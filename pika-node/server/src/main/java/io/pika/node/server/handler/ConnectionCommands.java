package io.pika.node.server.handler;

import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.PendingReply;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RedisVersion;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.Router;
import java.time.Clock;
import java.time.Instant;

/** PING, ECHO, TIME, LOLWUT, READONLY: answered on the spot. WAIT: by the leaders. */
public final class ConnectionCommands {
  /** Below the time that a command over a whole table has. */
  private static final long LONGEST_WAIT_MS = 50_000;

  private final Clock clock;
  private final Router router;
  private final Topology topology;

  public ConnectionCommands(Clock clock, Router router, Topology topology) {
    this.clock = clock;
    this.router = router;
    this.topology = topology;
  }

  public void ping(ClientConnection connection, Request request, PendingReply reply) {
    if (request.size() > 2) {
      throw new RefusalException(Reply.wrongArity("ping"));
    }
    if (connection.session().isInSubscriberMode()) {
      reply.complete(
          Reply.array(Reply.bulk("pong"), request.size() == 1 ? Reply.EMPTY : Reply.bulk(request.arg(1))));
    } else {
      reply.complete(request.size() == 1 ? Reply.PONG : Reply.bulk(request.arg(1)));
    }
  }

  public void echo(ClientConnection connection, Request request, PendingReply reply) {
    reply.complete(Reply.bulk(request.arg(1)));
  }

  public void lolwut(ClientConnection connection, Request request, PendingReply reply) {
    reply.complete(Reply.verbatim("txt",
        "Redis ver. " + RedisVersion.at(topology.config().featureLevel()).text() + "\n"));
  }

  public void time(ClientConnection connection, Request request, PendingReply reply) {
    Instant now = clock.instant();
    reply.complete(Reply.array(Reply.bulk(Long.toString(now.getEpochSecond())),
        Reply.bulk(Integer.toString(now.getNano() / 1000))));
  }

  /**
   * Asks the leaders of all slots of the table, not only of those that this connection has written to: what they say is no more than
   * the truth.
   */
  public void wait(ClientConnection connection, Request request, PendingReply reply) {
    Args args = new Args(request, 1);
    long followers = args.takeLong();
    long waitsMs = takeTimeout(args);
    Table table = connection.table();
    if (table == null) {
      throw new RefusalException(Reply.error("ERR the table no longer exists"));
    }
    reply.markBlocking();

    router.routeToAll(table, Request.of("WAIT", Long.toString(Math.clamp(followers, 0, Integer.MAX_VALUE)),
        Long.toString(waitsMs)), connection.session().protocol(), reply);
  }

  /** From now on reads may be answered from copies, with what there was a second ago. */
  public void readOnly(ClientConnection connection, Request request, PendingReply reply) {
    connection.session().readsCopies(true);
    reply.complete(Reply.OK);
  }

  public void readWrite(ClientConnection connection, Request request, PendingReply reply) {
    connection.session().readsCopies(false);
    reply.complete(Reply.OK);
  }

  public void quit(ClientConnection connection, Request request, PendingReply reply) {
    reply.complete(Reply.OK);
  }

  /** The timeout of WAIT and WAITAOF in milliseconds, above 0. */
  static int takeTimeout(Args args) {
    long timeoutMs = args.takeLong(Reply.error("ERR timeout is not an integer or out of range"));
    if (timeoutMs < 0) {
      throw new RefusalException("ERR timeout is negative");
    }
    return (int) (timeoutMs == 0 ? LONGEST_WAIT_MS : Math.min(timeoutMs, LONGEST_WAIT_MS));
  }
}
