package io.pika.node.server.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.pika.node.engine.executor.Workers;
import io.pika.node.server.connection.ClientConnection;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts between JSON and RESP for one connection: small texts at once, and large ones on a worker, so that the event loop goes on. */
final class Conversions {
  private static final Logger LOG = LoggerFactory.getLogger(Conversions.class);
  private static final int MAX_INLINE_BYTES = 4 << 10;

  /** May run on any thread. */
  interface Conversion<T> {
    T run() throws HttpError;
  }

  private final Workers workers;
  private final ClientConnection connection;
  private final HttpMemory memory;
  private final Consumer<Response> failed;

  /** The consumer gets the response for a conversion that has failed, on the event loop. */
  Conversions(Workers workers, ClientConnection connection, HttpMemory memory, Consumer<Response> failed) {
    this.workers = workers;
    this.connection = connection;
    this.memory = memory;
    this.failed = failed;
  }

  /** The result is consumed on the event loop, unless the client has left. */
  <T> void run(long bytes, Conversion<T> conversion, Consumer<T> done) {
    if (bytes <= MAX_INLINE_BYTES) {
      outcome(conversion, done).run();
      return;
    }
    memory.beginConversion();
    boolean taken = workers.offer(Math.max(0, connection.session().table()), () -> {
      Runnable outcome = connection.channel().isOpen() ? guardedOutcome(conversion, done) : () -> {};
      connection.onLoop(() -> {
        memory.endConversion();
        try {
          outcome.run();
        } catch (RuntimeException | Error failure) {
          connection.channel().pipeline().fireExceptionCaught(failure);
        }
      });
    });
    if (!taken) {
      memory.endConversion();
      failed.accept(Response.error(HttpResponseStatus.SERVICE_UNAVAILABLE,
          "ERR the gateway is overloaded; the commands may have run"));
    }
  }

  private <T> Runnable guardedOutcome(Conversion<T> conversion, Consumer<T> done) {
    try {
      return outcome(conversion, done);
    } catch (RuntimeException | Error bug) {
      LOG.error("cannot convert an HTTP request or response", bug);
      return connection::cut;
    }
  }

  private <T> Runnable outcome(Conversion<T> conversion, Consumer<T> done) {
    try {
      T result = conversion.run();
      return () -> done.accept(result);
    } catch (HttpError refused) {
      return () -> failed.accept(refused.response());
    }
  }
}
