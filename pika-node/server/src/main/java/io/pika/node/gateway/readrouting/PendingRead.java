package io.pika.node.gateway.readrouting;

import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.ReplySink;
import org.jspecify.annotations.Nullable;

/** A client's read, from its dispatch until its reply. */
public final class PendingRead {
  final int slot;
  final Request request;
  final ReplySink sink;
  /** The replica that it goes to next. */
  int node;
  /** What a replica has answered, which may still be rejected. */
  ReadFrames.@Nullable Result result;

  /** Borrows the request, which must stay valid until the reply. */
  public PendingRead(int slot, Request request, ReplySink sink) {
    this.slot = slot;
    this.request = request;
    this.sink = sink;
  }

  public Request request() {
    return request;
  }

  public ReplySink sink() {
    return sink;
  }
}
