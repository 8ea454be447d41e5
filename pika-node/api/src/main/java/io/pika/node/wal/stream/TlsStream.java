package io.pika.node.wal.stream;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

/** TLS over another stream. An SSLSocket would not do, because its writes block without a deadline. */
final class TlsStream implements ByteStream {
  private final ByteStream socket;
  private final SSLEngine engine;
  /** Between calls, these two hold what has not been consumed yet from position to limit. */
  private final ByteBuffer received;
  private final ByteBuffer decrypted;
  private final ByteBuffer encrypted;

  /** Completes the handshake. */
  TlsStream(ByteStream socket, SSLEngine engine, long deadline) throws IOException {
    this.socket = socket;
    this.engine = engine;
    int packetBytes = engine.getSession().getPacketBufferSize();
    received = ByteBuffer.allocate(packetBytes).flip();
    decrypted = ByteBuffer.allocate(packetBytes).flip();
    encrypted = ByteBuffer.allocate(packetBytes);
    engine.beginHandshake();
    while (engine.getHandshakeStatus() != SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING) {
      if (engine.getHandshakeStatus() == SSLEngineResult.HandshakeStatus.NEED_WRAP) {
        writeRecord(ByteBuffer.allocate(0), deadline);
      } else if (!readRecord(deadline)) {
        throw new SocketTimeoutException("the TLS handshake timed out");
      }
    }
  }

  @Override
  public boolean read(ByteBuffer into, long deadline) throws IOException {
    while (!decrypted.hasRemaining()) {
      if (!readRecord(deadline)) {
        return false;
      }
    }
    int count = Math.min(into.remaining(), decrypted.remaining());
    into.put(decrypted.slice(decrypted.position(), count));
    decrypted.position(decrypted.position() + count);
    return true;
  }

  /** A record of the handshake or a key update yields no bytes. */
  private boolean readRecord(long deadline) throws IOException {
    while (true) {
      SSLEngineResult result = engine.unwrap(received, decrypted.clear());
      decrypted.flip();
      if (result.getStatus() != SSLEngineResult.Status.BUFFER_UNDERFLOW) {
        finish(result, result.bytesConsumed());
        return true;
      }
      if (!received.compact().hasRemaining()) {
        throw new SSLException("a TLS record is too long");
      }
      boolean more = socket.read(received, deadline);
      received.flip();
      if (!more) {
        return false;
      }
    }
  }

  @Override
  public void write(ByteBuffer bytes, long deadline) throws IOException {
    while (bytes.hasRemaining()) {
      writeRecord(bytes, deadline);
    }
  }

  private void writeRecord(ByteBuffer bytes, long deadline) throws IOException {
    SSLEngineResult result = engine.wrap(bytes, encrypted.clear());
    socket.write(encrypted.flip(), deadline);
    finish(result, result.bytesProduced());
  }

  /** A renegotiation makes no progress, and so ends the connection. */
  private void finish(SSLEngineResult result, int transferredBytes) throws IOException {
    if (result.getStatus() == SSLEngineResult.Status.CLOSED) {
      throw new EOFException("the connection was closed");
    }
    if (result.getStatus() != SSLEngineResult.Status.OK || transferredBytes == 0) {
      throw new SSLException("unexpected TLS state: " + result);
    }
    for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
      task.run();
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}
