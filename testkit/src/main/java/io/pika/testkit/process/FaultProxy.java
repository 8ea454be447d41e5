package io.pika.testkit.process;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/**
 * Stands between two processes and passes bytes, until it is told to hold them, one way or both: connections stay open, new ones
 * seem to open, and nothing arrives, also not that one has ended, as in a network that swallows packets. Later all of it arrives,
 * as what is sent again does. Of each connection it holds a megabyte each way, then the sender's own buffers fill. Virtual threads.
 */
public final class FaultProxy implements AutoCloseable {
  private static final int BUFFER_BYTES = 16 << 10;
  private static final int BUFFERS = 64;

  /** Seen from who connects. */
  public enum Way {
    TO_TARGET, FROM_TARGET
  }

  private final ServerSocket server;
  private volatile int targetPort;
  private final AtomicLong bytesToTarget = new AtomicLong();
  private final Set<Closeable> open = ConcurrentHashMap.newKeySet();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition released = lock.newCondition();
  private final Set<Way> held = EnumSet.noneOf(Way.class);
  private volatile long delayNanos;
  private volatile Predicate<byte[]> admits = _ -> true;

  /** Some bytes on their way; none: no more will come. */
  private static final class Part {
    final byte[] bytes;
    final long dueNanos;

    Part(byte[] bytes, long dueNanos) {
      this.bytes = bytes;
      this.dueNanos = dueNanos;
    }
  }

  private FaultProxy(ServerSocket server, int targetPort) {
    this.server = server;
    this.targetPort = targetPort;
  }

  /** Starts to pass bytes to a port of loopback, from a free one. */
  public static FaultProxy to(int targetPort) {
    return between(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), targetPort);
  }

  /** Starts to pass bytes from an address of this machine to a port of loopback. */
  public static FaultProxy between(InetSocketAddress from, int targetPort) {
    try {
      ServerSocket server = new ServerSocket();
      server.setReuseAddress(true);
      server.bind(from);
      FaultProxy proxy = new FaultProxy(server, targetPort);
      Thread.ofVirtual().start(proxy::accept);
      return proxy;
    } catch (IOException trouble) {
      throw new UncheckedIOException("cannot listen on " + from, trouble);
    }
  }

  public int port() {
    return server.getLocalPort();
  }

  /** Closes the open connections and passes new ones to another port of loopback. */
  public void redirect(int port) {
    targetPort = port;
    disconnect();
  }

  /** Closes the open connections. What they held is lost. */
  public void disconnect() {
    open.forEach(FaultProxy::closeQuietly);
  }

  /** Sees each read of bytes for the target, and may block. False closes that connection instead of passing them. */
  public void filter(Predicate<byte[]> admitted) {
    admits = admitted;
  }

  /** How much has been passed to the target so far. */
  public long bytesToTarget() {
    return bytesToTarget.get();
  }

  /** From now on nothing arrives, in either direction. */
  public void hold() {
    hold(Way.TO_TARGET);
    hold(Way.FROM_TARGET);
  }

  /** From now on nothing arrives that goes this way. */
  public void hold(Way way) {
    lock.lock();
    try {
      held.add(way);
    } finally {
      lock.unlock();
    }
  }

  /** What was held arrives, and what comes after it. */
  public void release() {
    lock.lock();
    try {
      held.clear();
      released.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** So much later than it was sent arrives what is sent from now on, each way. */
  public void delay(Duration delay) {
    delayNanos = delay.toNanos();
  }

  @Override
  public void close() {
    closeQuietly(server);
    release();
    open.forEach(FaultProxy::closeQuietly);
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        Socket near = server.accept();
        open.add(near);
        Thread.ofVirtual().start(() -> connect(near));
      } catch (IOException ended) {
        // Asked again unless it is closed.
      }
    }
  }

  private void connect(Socket near) {
    awaitRelease(Way.TO_TARGET);
    Socket far = new Socket();
    open.add(far);
    try {
      far.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort));
      near.setTcpNoDelay(true);
      far.setTcpNoDelay(true);
    } catch (IOException nobodyThere) {
      end(near, far);
      return;
    }
    Thread there = pass(near, far, Way.TO_TARGET);
    Thread back = pass(far, near, Way.FROM_TARGET);
    try {
      there.join();
      back.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    end(near, far);
  }

  private void end(Socket near, Socket far) {
    for (Socket each : new Socket[]{near, far}) {
      closeQuietly(each);
      open.remove(each);
    }
  }

  /** The thread ends when all that came has gone, and the news that no more comes. */
  private Thread pass(Socket from, Socket to, Way way) {
    BlockingQueue<Part> onTheWay = new ArrayBlockingQueue<>(BUFFERS);
    Thread writer = Thread.ofVirtual().start(() -> write(onTheWay, from, to, way));
    Thread.ofVirtual().start(() -> read(from, onTheWay));
    return writer;
  }

  private void read(Socket from, BlockingQueue<Part> onTheWay) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      try {
        for (int count = from.getInputStream().read(buffer); count >= 0; count = from.getInputStream()
            .read(buffer)) {
          onTheWay.put(new Part(Arrays.copyOf(buffer, count), System.nanoTime() + delayNanos));
        }
      } catch (IOException broken) {
        // As good as its end.
      }
      onTheWay.put(new Part(new byte[0], System.nanoTime() + delayNanos));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void write(BlockingQueue<Part> onTheWay, Socket from, Socket to, Way way) {
    try {
      for (Part part = next(onTheWay, way); part.bytes.length > 0; part = next(onTheWay, way)) {
        if (way == Way.TO_TARGET && !admits.test(part.bytes)) {
          throw new IOException("refused by the filter");
        }
        to.getOutputStream().write(part.bytes);
        if (way == Way.TO_TARGET) {
          bytesToTarget.addAndGet(part.bytes.length);
        }
      }
      to.shutdownOutput();
    } catch (IOException broken) {
      closeQuietly(from);
      closeQuietly(to);
      // Whoever still reads for it must find room to end.
      onTheWay.clear();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Part next(BlockingQueue<Part> onTheWay, Way way) throws InterruptedException {
    Part part = onTheWay.take();
    LockSupport.parkNanos(part.dueNanos - System.nanoTime());
    awaitRelease(way);
    return part;
  }

  private void awaitRelease(Way way) {
    lock.lock();
    try {
      while (held.contains(way)) {
        released.awaitUninterruptibly();
      }
    } finally {
      lock.unlock();
    }
  }

  private static void closeQuietly(Closeable each) {
    try {
      each.close();
    } catch (IOException gone) {
      // It was broken anyway.
    }
  }
}
