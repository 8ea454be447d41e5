package io.pika.proxy.peer;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEvent;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoRegistration;
import io.netty.channel.uring.IoUringIoEvent;
import io.netty.channel.uring.IoUringIoHandle;
import io.netty.channel.uring.IoUringIoHandler;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An event loop on io_uring whose tasks do not wait until its sockets are quiet. Netty 4.2 (18 at least) goes round all sockets up to 64
 * times before it runs one; but by tasks come the replies of the log, the disk and other nodes. Here they run between two events too.
 * See docs/internals/server.md.
 */
final class FairUringLoop extends SleepingLoop {
  private static final Logger LOG = LoggerFactory.getLogger(FairUringLoop.class);
  /** Long enough for a batch of commands, or of requests to a peer, to come together. */
  private static final long TURN_NANOS = 100_000;
  /** The clock costs a third of what the least event does. */
  private static final int EVENTS_BETWEEN_LOOKS = 4;

  /** False: the loop has had no event since it ran its tasks by itself, and may have slept. */
  private boolean inTurn;
  private long turnEndsNanos;
  private int events;

  private FairUringLoop(IoEventLoopGroup parent, Executor thread, IoHandlerFactory uring) {
    super(parent, thread, loop -> new ForwardingIoHandler(uring.newHandler(loop)) {
      @Override
      public IoRegistration register(IoHandle socket) throws Exception {
        return super.register(new Yielding(socket, (FairUringLoop) loop));
      }
    });
  }

  static EventLoopGroup group(int threads, ThreadFactory factory) {
    return group(threads, factory, IoUringIoHandler.newFactory(), FairUringLoop::new);
  }

  @Override
  protected int runIo() {
    inTurn = false;
    return super.runIo();
  }

  private void afterEvent() {
    if (inTurn && ++events % EVENTS_BETWEEN_LOOKS != 0) {
      return;
    }
    long now = System.nanoTime();
    if (!inTurn) {
      inTurn = true;
      turnEndsNanos = now + TURN_NANOS;
    } else if (now - turnEndsNanos >= 0 && !isShuttingDown()) {
      runAllTasks(TURN_NANOS);
      long after = System.nanoTime();
      // Sockets get as much time as tasks have taken: there are long ones that come again and again.
      turnEndsNanos = after + Math.max(TURN_NANOS, after - now);
    }
  }

  /** A socket that tells its loop when it is through with an event: no handler is in the middle of anything then. */
  private static final class Yielding implements IoUringIoHandle {
    private final IoHandle socket;
    private final FairUringLoop loop;
    private final ResetDetector reset = new ResetDetector();

    Yielding(IoHandle socket, FairUringLoop loop) {
      this.socket = socket;
      this.loop = loop;
    }

    @Override
    public void handle(IoRegistration registration, IoEvent event) {
      boolean isReset = event instanceof IoUringIoEvent completion
          && reset.isLastRead(completion.opcode(), completion.res(), completion.flags());
      try {
        socket.handle(registration, event);
        if (isReset) {
          loop.execute(this::closeQuietly);
        }
      } catch (OutOfMemoryError full) {
        // Netty lets it end the loop when there is no buffer for a read.
        giveUp(full);
      }
      loop.afterEvent();
    }

    private void giveUp(OutOfMemoryError full) {
      LOG.warn("closing a connection: no memory to read from it: {}", full.getMessage());
      closeQuietly();
    }

    private void closeQuietly() {
      try {
        socket.close();
      } catch (Exception failure) {
        LOG.warn("Cannot close the connection", failure);
      }
    }

    @Override
    public void registered() {
      socket.registered();
    }

    @Override
    public void unregistered() {
      socket.unregistered();
    }

    @Override
    public void close() throws Exception {
      socket.close();
    }
  }
}
