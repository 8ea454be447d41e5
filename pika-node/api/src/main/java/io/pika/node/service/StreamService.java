package io.pika.node.service;

import java.io.IOException;
import java.nio.channels.SocketChannel;

/** Takes the connections to the service port that begin with {@link ServiceServer#STREAM_MARKER}. */
public interface StreamService extends AutoCloseable {
  /** For a node that serves only gRPC. */
  StreamService NONE = new StreamService() {
    @Override
    public void accept(SocketChannel channel, long deadline) throws IOException {
      throw new IOException("this node is not a WAL server");
    }

    @Override
    public void close() {
      // It has no connections.
    }
  };

  /**
   * Called on a virtual thread, after the marker was read. If it throws, the caller closes the channel.
   *
   * @param deadline for the handshake, as a reading of {@link System#nanoTime}
   */
  void accept(SocketChannel channel, long deadline) throws IOException;

  @Override
  void close();
}
