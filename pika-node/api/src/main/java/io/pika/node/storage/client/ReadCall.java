package io.pika.node.storage.client;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.pika.core.rpc.ReadsProto.ReadEnd;
import io.pika.core.rpc.ReadsProto.ReadHeader;
import io.pika.core.rpc.ReadsProto.ReadReply;
import io.pika.core.rpc.ReadsProto.ReadRequest;
import io.pika.core.rpc.StorageReadsGrpc;
import io.pika.node.storage.TableReads.Row;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** A call to one server, for one read or for several in turn. Blocks the calling thread. */
final class ReadCall extends ClientCall.Listener<ReadReply> {
  private static final int PREFETCHED_REPLIES = 8;
  private static final int REQUEST_BYTES = 256 << 10;
  /** How long a server may extend a read by reporting that it works on it. */
  private static final Duration MAX_WORK = Duration.ofMinutes(1);

  /**
   * Both restart with each part of the data, because a value has any size.
   *
   * @param silence without any message
   * @param stall with nothing but keep-alives of a read that waits
   */
  record Timeouts(Duration silence, Duration stall) {}

  enum Use {
    /** Every server supports this. */
    ONCE,
    /** The call stays open after each read that succeeds. */
    REPEATED
  }

  record Result(List<@Nullable Row> rows, ReadEnd end) {}

  private final ClientCall<ReadRequest, ReadReply> call;
  private final Use use;
  private final Runnable whenClosed;
  /** Flow control bounds it. */
  private final Queue<ReadReply> replies = new ConcurrentLinkedQueue<>();
  private final Semaphore changed = new Semaphore(0);
  private volatile @Nullable Status closed;
  private int consumedReplies;
  private Timeouts timeouts = new Timeouts(Duration.ZERO, Duration.ZERO);
  private ByteBuffer received = ByteBuffer.allocate(0);
  private @Nullable ReadEnd end;

  private ReadCall(ClientCall<ReadRequest, ReadReply> call, Use use, Runnable whenClosed) {
    this.call = call;
    this.whenClosed = whenClosed;
    this.use = use;
  }

  /** Does not wait for the server. */
  static ReadCall start(Channel server, Use use, Runnable whenClosed) {
    // The listener only queues, so it runs on the transport's thread.
    ReadCall started = new ReadCall(
        server.newCall(StorageReadsGrpc.getReadMethod(), CallOptions.DEFAULT.withExecutor(Runnable::run)),
        use, whenClosed);
    started.call.start(started, new Metadata());
    started.call.request(PREFETCHED_REPLIES);
    return started;
  }

  boolean isOpen() { return closed == null; }

  void close() {
    call.cancel("the call is no longer needed", null);
  }

  /** Fails with a {@link StatusRuntimeException}, which ends the call. The consumer hears the size of each value first. */
  Result run(ReadHeader header, List<byte[]> keys, Timeouts limits, IntConsumer reserve)
      throws InterruptedException {
    timeouts = limits;
    end = null;
    changed.drainPermits();
    boolean succeeded = false;
    try {
      send(header, keys);
      List<@Nullable Row> rows = new ArrayList<>();
      while (hasMore()) {
        int length = readInt();
        int valueBytes = Math.clamp(length, 0, header.getMaxValueBytes());
        reserve.accept(valueBytes);
        if (length < 0) {
          rows.add(length == Row.NOT_READY.valueLength() ? Row.NOT_READY : null);
        } else {
          rows.add(new Row(read(readInt()), read(valueBytes), length));
        }
      }
      received = ByteBuffer.allocate(0);
      succeeded = true;
      return new Result(rows, requireNonNull(end));
    } finally {
      if (!succeeded) {
        call.cancel("the read was abandoned", null);
      }
    }
  }

  private void send(ReadHeader header, List<byte[]> keys) throws InterruptedException {
    List<ByteString> fields = new ArrayList<>();
    for (byte[] key : keys) {
      fields.add(
          UnsafeByteOperations.unsafeWrap(ByteBuffer.allocate(Integer.BYTES).putInt(key.length).array()));
      fields.add(UnsafeByteOperations.unsafeWrap(key));
    }
    ByteString all = ByteString.copyFrom(fields);
    call.sendMessage(part(all, 0).setHeader(header).build());
    for (int at = REQUEST_BYTES; at < all.size() && closed == null; at += REQUEST_BYTES) {
      while (!call.isReady() && closed == null) {
        awaitChange();
      }
      call.sendMessage(part(all, at).build());
    }
    if (use == Use.ONCE) {
      call.halfClose();
    }
  }

  private ReadRequest.Builder part(ByteString keys, int from) {
    return ReadRequest.newBuilder().setKeepOpen(use == Use.REPEATED && from + REQUEST_BYTES >= keys.size())
        .setKeys(keys.substring(from, Math.min(keys.size(), from + REQUEST_BYTES)));
  }

  private int readInt() throws InterruptedException {
    return ByteBuffer.wrap(read(Integer.BYTES)).getInt();
  }

  private byte[] read(int length) throws InterruptedException {
    byte[] bytes = new byte[length];
    for (int at = 0; at < length;) {
      if (!hasMore()) {
        throw truncated();
      }
      int count = Math.min(length - at, received.remaining());
      received.get(bytes, at, count);
      at += count;
    }
    return bytes;
  }

  private boolean hasMore() throws InterruptedException {
    if (!received.hasRemaining() && end == null) {
      ReadReply reply = nextData();
      received = reply.getRows().asReadOnlyByteBuffer();
      end = reply.hasEnd() ? reply.getEnd() : null;
    }
    return received.hasRemaining();
  }

  private ReadReply nextData() throws InterruptedException {
    long started = System.nanoTime();
    long deadline = started + timeouts.stall().toNanos();
    while (true) {
      Status status = closed;
      ReadReply reply = replies.poll();
      if (reply != null) {
        requestMore();
        if (reply.hasEnd() || !reply.getRows().isEmpty()) {
          return reply;
        }
        if (reply.getWorking() && System.nanoTime() - started < MAX_WORK.toNanos()) {
          deadline = System.nanoTime() + timeouts.stall().toNanos();
        }
      } else if (status != null) {
        throw status.isOk() ? truncated() : status.asRuntimeException();
      } else if (System.nanoTime() - deadline > 0) {
        throw timeout("it is overloaded or waiting for the object store or the WAL");
      } else {
        awaitChange();
      }
    }
  }

  /** In batches, because each request wakes the transport's thread. */
  private void requestMore() {
    if (++consumedReplies == PREFETCHED_REPLIES / 2) {
      call.request(consumedReplies);
      consumedReplies = 0;
    }
  }

  private void awaitChange() throws InterruptedException {
    if (!changed.tryAcquire(timeouts.silence().toNanos(), TimeUnit.NANOSECONDS)) {
      throw timeout("no answer for " + timeouts.silence().toMillis() + " ms");
    }
  }

  private static StatusRuntimeException timeout(String description) {
    return Status.DEADLINE_EXCEEDED.withDescription(description).asRuntimeException();
  }

  private static StatusRuntimeException truncated() {
    return Status.INTERNAL.withDescription("its reply is truncated").asRuntimeException();
  }

  @Override
  public void onMessage(ReadReply reply) {
    replies.add(reply);
    changed.release();
  }

  @Override
  public void onReady() {
    changed.release();
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    closed = status;
    whenClosed.run();
    changed.release();
  }
}
