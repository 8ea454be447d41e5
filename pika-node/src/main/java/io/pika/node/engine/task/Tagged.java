package io.pika.node.engine.task;

import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.RequestTag;
import org.jspecify.annotations.Nullable;

/**
 * What it takes to store and find the reply of a forwarded request.
 *
 * @param protocol the RESP version in which the reply is stored
 */
public record Tagged(RequestTag tag, int protocol, int client) {
  /** Null if the request needs no stored reply. */
  public static @Nullable Tagged of(PeerRequest request) {
    RequestTag tag = request.tag();
    return tag == null || tag.isRepeatable() ? null : new Tagged(tag, request.protocol(), request.client());
  }

  /** Whether both are attempts of one request. */
  public boolean isSameRequest(@Nullable Tagged other) {
    return other != null && other.tag.session() == tag.session() && other.tag.sequence() == tag.sequence()
        && other.tag.part() == tag.part();
  }
}
