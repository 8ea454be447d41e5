package io.pika.node.control;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.pika.core.rpc.HeartbeatReply;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.NodeDirectoryGrpc;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The stream that heartbeats go by, opened when there is none. A call for each heartbeat was half of what an idle node did. One
 * thread.
 */
final class HeartbeatStream {
  private static final long LONGEST_NANOS = ManagerClient.STREAM_DEADLINE.toNanos();

  private @Nullable BlockingClientCall<HeartbeatRequest, HeartbeatReply> stream;
  private @Nullable Channel channel;
  private long openedAt;
  private long opened;

  /**
   * Sends one and waits for its answer.
   *
   * @param to the manager; another one than before gets a stream of its own
   * @throws io.grpc.StatusRuntimeException there is no answer, which does not mean that the manager has not heard it
   */
  HeartbeatReply send(Channel to, HeartbeatRequest request, Duration patience) {
    BlockingClientCall<HeartbeatRequest, HeartbeatReply> used = streamTo(to);
    long end = System.nanoTime() + patience.toNanos();
    HeartbeatReply reply = null;
    try {
      used.write(request, patience.toNanos(), TimeUnit.NANOSECONDS);
      reply = used.read(Math.max(1, end - System.nanoTime()), TimeUnit.NANOSECONDS);
      if (reply == null) {
        throw Status.UNAVAILABLE.withDescription("the manager closed the stream").asRuntimeException();
      }
      return reply;
    } catch (StatusException failure) {
      throw failure.getStatus().asRuntimeException();
    } catch (TimeoutException slow) {
      throw Status.DEADLINE_EXCEEDED.withDescription("no reply within " + patience.toMillis() + " ms")
          .asRuntimeException();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      throw Status.CANCELLED.withDescription("this process is stopping").asRuntimeException();
    } finally {
      if (reply == null) {
        end();
      }
    }
  }

  private BlockingClientCall<HeartbeatRequest, HeartbeatReply> streamTo(Channel to) {
    if (!to.equals(channel) || System.nanoTime() - openedAt > LONGEST_NANOS) {
      end();
    }
    if (stream == null) {
      stream = NodeDirectoryGrpc.newBlockingV2Stub(to).heartbeat();
      channel = to;
      openedAt = System.nanoTime();
      opened++;
    }
    return stream;
  }

  /** How many streams there have been. */
  long opened() {
    return opened;
  }

  /** An answer that comes later is not taken for that of the next heartbeat. */
  private void end() {
    if (stream != null) {
      stream.cancel("no longer needed", null);
      stream = null;
    }
  }
}
