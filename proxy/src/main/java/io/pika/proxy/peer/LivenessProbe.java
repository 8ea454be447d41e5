package io.pika.proxy.peer;

import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/** A PING that tells a slow command from a dead connection. Any answer counts, including the error that older nodes send. */
final class LivenessProbe {
  private static final byte[] PING = "*1\r\n$4\r\nPING\r\n".getBytes(StandardCharsets.US_ASCII);

  private LivenessProbe() {}

  static PeerRequest request() {
    return new PeerRequest(0, 0, 0, 0, PeerRequest.Order.NONE, 2, PeerRequest.FOR_EVER,
        Unpooled.wrappedBuffer(PING));
  }

  static boolean is(PeerRequest request) {
    return request.epoch() == 0 && request.command().equals(Unpooled.wrappedBuffer(PING));
  }
}
