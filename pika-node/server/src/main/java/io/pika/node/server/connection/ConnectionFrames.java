package io.pika.node.server.connection;

import io.pika.core.model.Table;
import io.pika.proxy.protocol.Access;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.RequestLimits;
import io.pika.proxy.protocol.StreakRequests;
import io.pika.proxy.routing.FrameSender;
import org.jspecify.annotations.Nullable;

/** A client connection as the sender of a frame. On the connection's event loop. */
record ConnectionFrames(ServerContext server, ClientConnection connection,
    Table table) implements FrameSender {
  @Override
  public int client() {
    return connection.batch().client();
  }

  @Override
  public RequestLimits limits() {
    return server.limits().request();
  }

  /** Reads go to the table's readers, unless they follow a write. */
  @Override
  public boolean mayBeginWith(Command command) {
    return command.access() != Access.READ || !ReadSplitter.usesReplicas(connection.session(), table);
  }

  @Override
  public StreakRequests.Filter filter() {
    return server.dispatcher().fastPathFilter(connection.session());
  }

  @Override
  public @Nullable Request admit(Request request) {
    return server.dispatcher().inFrame(connection, table, request);
  }
}
