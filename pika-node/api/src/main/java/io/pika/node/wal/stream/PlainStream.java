package io.pika.node.wal.stream;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A TCP connection. The socket is non-blocking, because a blocking write has no timeout. */
final class PlainStream implements ByteStream {
  private static final Logger LOG = LoggerFactory.getLogger(PlainStream.class);
  /** The JDK copies each transfer through a direct buffer of that size, which the thread then keeps. */
  private static final int MAX_TRANSFER_BYTES = 128 << 10;
  /** Keeps an idle connection in the tables of firewalls and NAT gateways. */
  private static final int KEEP_ALIVE_SECONDS = 30;

  private final SocketChannel channel;
  private final Selector readable;
  /** The last read emptied the socket, so the next one should wait first. */
  private boolean drained;

  /** The caller closes the channel if this fails. */
  PlainStream(SocketChannel channel) throws IOException {
    this.channel = channel;
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true).setOption(StandardSocketOptions.SO_KEEPALIVE,
        true);
    if (channel.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
      channel.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEP_ALIVE_SECONDS);
    }
    channel.configureBlocking(false);
    readable = selectorFor(SelectionKey.OP_READ);
  }

  private Selector selectorFor(int operation) throws IOException {
    Selector selector = Selector.open();
    try {
      channel.register(selector, operation);
      return selector;
    } catch (IOException closed) {
      selector.close();
      throw closed;
    }
  }

  @Override
  public boolean read(ByteBuffer into, long deadline) throws IOException {
    while (!drained || await(readable, deadline)) {
      ByteBuffer part = nextTransfer(into);
      int count = channel.read(part);
      if (count < 0) {
        throw new EOFException("the connection was closed");
      }
      drained = part.hasRemaining();
      if (count > 0) {
        into.position(into.position() + count);
        return true;
      }
    }
    return false;
  }

  @Override
  public void write(ByteBuffer bytes, long deadline) throws IOException {
    if (writeWhatFits(bytes)) {
      return;
    }
    try (Selector writable = selectorFor(SelectionKey.OP_WRITE)) {
      do {
        if (!await(writable, deadline)) {
          throw new SocketTimeoutException("the peer does not read");
        }
      } while (!writeWhatFits(bytes));
    }
  }

  /** Returns whether all was written. */
  private boolean writeWhatFits(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      ByteBuffer part = nextTransfer(bytes);
      bytes.position(bytes.position() + channel.write(part));
      if (part.hasRemaining()) {
        return false;
      }
    }
    return true;
  }

  private static ByteBuffer nextTransfer(ByteBuffer buffer) {
    return buffer.slice(buffer.position(), Math.min(buffer.remaining(), MAX_TRANSFER_BYTES));
  }

  /** Returns false if there is no time left. True does not promise that the socket is ready. */
  private static boolean await(Selector selector, long deadline) throws IOException {
    long leftNanos = deadline - System.nanoTime();
    if (leftNanos <= 0 || Thread.currentThread().isInterrupted()) {
      return false;
    }
    try {
      selector.select(_ -> {}, Math.ceilDiv(leftNanos, 1_000_000));
      return true;
    } catch (ClosedSelectorException closed) {
      throw new ClosedChannelException();
    }
  }

  @Override
  public void close() {
    try (readable) {
      channel.close();
    } catch (IOException error) {
      LOG.debug("closing an append stream failed", error);
    }
  }
}
