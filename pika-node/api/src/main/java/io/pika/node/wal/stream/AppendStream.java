package io.pika.node.wal.stream;

import io.netty.buffer.ByteBufAllocator;
import io.pika.core.net.NewAddresses;
import io.pika.core.rpc.WalExecuteRequest;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalStreamHello;
import io.pika.core.tls.ClusterTls;
import io.pika.node.service.ServiceServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * The client's end of an append stream. It has no thread: callers write their own requests, and one of those that wait reads the replies
 * for all (the leader/followers pattern). A lone caller is therefore woken directly by its reply. Deadlines are readings of
 * {@link System#nanoTime}. Thread-safe.
 */
public final class AppendStream implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  private final FrameStream frames;
  private final int group;
  private final Supplier<String> credential;

  private final ReentrantLock writing = new ReentrantLock();
  /** Guarded by {@link #writing}. */
  private String sentCredential;

  /** Guards the fields below and those of the calls. Never held during I/O. */
  private final ReentrantLock lock = new ReentrantLock();
  /** Bounded by the number of calling threads. */
  private final Map<Integer, Call> unanswered = new LinkedHashMap<>();
  private int lastId;
  private boolean reading;
  private volatile boolean closed;

  private AppendStream(FrameStream frames, int group, Supplier<String> credential) {
    this.frames = frames;
    this.group = group;
    this.credential = credential;
    this.sentCredential = credential.get();
  }

  /** Returns when the server at that service port has accepted the credential. */
  public static AppendStream connect(InetSocketAddress address, int group, Supplier<String> credential,
      @Nullable ClusterTls tls) throws IOException {
    long deadline = System.nanoTime() + CONNECT_TIMEOUT.toNanos();
    PlainStream socket = open(address);
    try {
      socket.write(ByteBuffer.wrap(new byte[]{ServiceServer.STREAM_MARKER}), deadline);
      AppendStream stream = new AppendStream(
          new FrameStream(tls == null ? socket : new TlsStream(socket, engine(tls, address), deadline)),
          group,
          credential);
      stream.sendHello(deadline);
      if (stream.frames.read(0, deadline) == null) {
        throw new SocketTimeoutException("the server does not answer");
      }
      return stream;
    } catch (IOException | RuntimeException error) {
      socket.close();
      throw error;
    }
  }

  private static PlainStream open(InetSocketAddress address) throws IOException {
    SocketChannel channel = SocketChannel.open();
    try {
      channel.socket().connect(address, (int) NewAddresses.CONNECT_TIMEOUT.toMillis());
      return new PlainStream(channel);
    } catch (IOException | RuntimeException error) {
      channel.close();
      throw error;
    }
  }

  private static SSLEngine engine(ClusterTls tls, InetSocketAddress address) {
    SSLEngine engine = tls.client().newEngine(ByteBufAllocator.DEFAULT, address.getHostString(),
        address.getPort());
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    engine.setSSLParameters(parameters);
    return engine;
  }

  private void sendHello(long deadline) throws IOException {
    frames.write(FrameStream.HELLO,
        WalStreamHello.newBuilder().setGroup(group).setCredential(sentCredential).build(), deadline);
  }

  /** The request has been copied when this returns. The caller closes the call. After an exception the request may still take effect. */
  public Call send(WalExecuteRequest request, long deadline) throws IOException, InterruptedException {
    if (!writing.tryLock(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
      throw new SocketTimeoutException("the server does not read");
    }
    try {
      Call call = register();
      String current = credential.get();
      if (!current.equals(sentCredential)) {
        sentCredential = current;
        sendHello(deadline);
      }
      frames.write(call.id, request, deadline);
      return call;
    } catch (IOException error) {
      close();
      throw error;
    } finally {
      writing.unlock();
    }
  }

  private Call register() throws ClosedChannelException {
    lock.lock();
    try {
      if (closed) {
        throw new ClosedChannelException();
      }
      lastId = lastId == Integer.MAX_VALUE ? 1 : lastId + 1;
      Call call = new Call(lastId);
      unanswered.put(call.id, call);
      return call;
    } finally {
      lock.unlock();
    }
  }

  /** Called with the lock, which it gives up while it waits. */
  private void readReply(long deadline) throws IOException {
    reading = true;
    lock.unlock();
    FrameStream.Frame frame;
    WalReply reply;
    try {
      frame = frames.read(ServiceServer.MAX_MESSAGE_BYTES, deadline);
      reply = frame == null ? null : frame.parse(WalReply.parser());
    } catch (IOException error) {
      close();
      throw error;
    } finally {
      lock.lock();
      reading = false;
    }
    Call call = frame == null ? null : unanswered.remove(frame.id());
    if (call != null) {
      call.reply = reply;
      call.changed.signal();
    }
  }

  private void wakeNextReader() {
    for (Call call : unanswered.values()) {
      if (lock.hasWaiters(call.changed)) {
        call.changed.signal();
        return;
      }
    }
  }

  public boolean isOpen() { return !closed; }

  /** The calls that wait fail. */
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      unanswered.values().forEach(call -> call.changed.signal());
    } finally {
      lock.unlock();
    }
    frames.close();
  }

  /** A request that was sent. One thread waits for it at a time. */
  public final class Call implements AutoCloseable {
    private final int id;
    private final Condition changed = lock.newCondition();
    private @Nullable WalReply reply;

    private Call(int id) {
      this.id = id;
    }

    /** Null at the deadline, after which it may be called again. */
    public @Nullable WalReply await(long deadline) throws IOException, InterruptedException {
      lock.lock();
      try {
        while (reply == null) {
          if (closed) {
            throw new ClosedChannelException();
          }
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
          long leftNanos = deadline - System.nanoTime();
          if (leftNanos <= 0) {
            return null;
          }
          if (reading) {
            var _ = changed.awaitNanos(leftNanos);
          } else {
            readReply(deadline);
          }
        }
        return reply;
      } finally {
        if (!reading) {
          wakeNextReader();
        }
        lock.unlock();
      }
    }

    /** A later reply is discarded. */
    @Override
    public void close() {
      lock.lock();
      try {
        unanswered.remove(id);
      } finally {
        lock.unlock();
      }
    }
  }
}
