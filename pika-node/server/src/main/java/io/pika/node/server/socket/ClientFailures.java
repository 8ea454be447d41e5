package io.pika.node.server.socket;

import io.netty.handler.codec.DecoderException;
import io.netty.util.internal.OutOfDirectMemoryError;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the log says of a failure that ends a client's connection: it comes to thousands at once, so only a fault of ours gets a stack trace. */
public final class ClientFailures {
  public static final String NO_MEMORY = "ERR pending requests exceed this node's memory limit (maxmemory-clients)";
  public static final String QUERY_BUFFER_FULL = "ERR pending requests exceed the size limit (client-query-buffer-limit)";
  public static final String NOT_ADMITTED = "ERR too much request data from a client without access to a table";

  private static final Logger LOG = LoggerFactory.getLogger(ClientFailures.class);

  private ClientFailures() {}

  public static void log(String address, Throwable failure) {
    Throwable cause = failure instanceof DecoderException && failure.getCause() != null
        ? failure.getCause()
        : failure;
    switch (cause) {
      // It has hung up, speaks something else, or does not believe the certificate.
      case IOException _ -> LOG.debug("client {} is gone: {}", address, cause.getMessage());
      case OutOfDirectMemoryError _ -> LOG.warn(
          "disconnecting client {}: no memory for its requests or replies: {}", address, cause.getMessage());
      default -> LOG.error("closing client {} after a failure", address, failure);
    }
  }
}
