package io.pika.cli.redis;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Applies a timeout to a socket's writes, which would otherwise block for as long as the server does not read. */
final class TimedOutput extends OutputStream {
  /** The timeout is for each piece, so that a large value may take longer on a slow link. */
  private static final int PIECE_BYTES = 64 << 10;

  private final Socket socket;
  private final OutputStream out;
  private volatile Duration timeout = Duration.ZERO;

  TimedOutput(Socket socket) throws IOException {
    this.socket = socket;
    this.out = socket.getOutputStream();
  }

  /** Zero means none. */
  void timeout(Duration limit) {
    timeout = limit;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[]{(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    for (int done = 0; done < length; done += PIECE_BYTES) {
      writePiece(bytes, from + done, Math.min(PIECE_BYTES, length - done));
    }
  }

  private void writePiece(byte[] bytes, int from, int length) throws IOException {
    long timeoutMs = timeout.toMillis();
    CompletableFuture<Boolean> written = new CompletableFuture<>();
    if (timeoutMs > 0) {
      var _ = written.orTimeout(timeoutMs, TimeUnit.MILLISECONDS).exceptionally(_ -> abort());
    }
    try {
      out.write(bytes, from, length);
    } catch (IOException failure) {
      throw written.isDone()
          ? new SocketTimeoutException("the server has read nothing for " + timeoutMs + " ms")
          : failure;
    } finally {
      written.complete(true);
    }
  }

  /** Without SO_LINGER, closing a TLS socket would wait for the write. Returns false if it was closed already. */
  private boolean abort() {
    try (socket) {
      socket.setSoLinger(true, 0);
      return true;
    } catch (IOException closed) {
      return false;
    }
  }
}
