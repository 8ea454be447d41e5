package io.pika.node.wal.stream;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.pika.core.rpc.WalExecuteRequest;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalStreamHello;
import io.pika.node.service.ServiceRules;
import io.pika.node.wal.Wal;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's end of an append stream. Its thread reads and submits requests, and the thread that applies a raft entry writes the
 * replies. The client is not trusted, so that write never waits: a client that leaves its replies unread is disconnected.
 */
final class ServedStream implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServedStream.class);
  private static final int MAX_HELLO_BYTES = 8 << 10;
  private static final int MAX_REQUEST_BYTES = Wal.FRAGMENT_BYTES + 2048;
  /** What a request adds to its command. The commit queue keeps the whole frame, but charges only for the command. */
  private static final int MAX_ENVELOPE_BYTES = 16;
  private static final long IDLE_CHECK_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long CERTIFICATE_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final FrameStream frames;
  private final ServiceRules rules;
  private final Supplier<@Nullable String> certificateRefusal;
  private final Function<WalExecuteRequest, CompletableFuture<WalReply>> service;
  private final int group;
  private ServiceRules.WalCaller caller;
  private long certificateCheckedNanos = System.nanoTime();

  /** Waits for the client's credential and verifies it. */
  ServedStream(FrameStream frames, ServiceRules rules, Supplier<@Nullable String> certificateRefusal,
      Function<WalExecuteRequest, CompletableFuture<WalReply>> service, long deadline) throws IOException {
    this.frames = frames;
    this.rules = rules;
    this.certificateRefusal = certificateRefusal;
    this.service = service;
    FrameStream.Frame first = frames.read(MAX_HELLO_BYTES, deadline);
    if (first == null || first.id() != FrameStream.HELLO) {
      throw new IOException("the client has sent no credential");
    }
    WalStreamHello hello = first.parse(WalStreamHello.parser());
    group = hello.getGroup();
    caller = rules.admitToWal(hello.getCredential());
  }

  int group() {
    return group;
  }

  /** 0 for a process that holds the cluster secret. */
  int computeNode() {
    return caller.computeNode();
  }

  /** Returns when the connection has ended. */
  void serve() {
    try (frames) {
      reply(FrameStream.HELLO, WalReply.getDefaultInstance());
      do {
        FrameStream.Frame frame = frames.read(MAX_REQUEST_BYTES, System.nanoTime() + IDLE_CHECK_NANOS);
        checkCertificate();
        if (frame != null && frame.id() == FrameStream.HELLO) {
          renewCredential(frame);
        } else if (frame != null) {
          execute(frame);
        }
      } while (!caller.isReleased().getAsBoolean());
    } catch (IOException | StatusRuntimeException ended) {
      LOG.debug("an append stream of WAL group {} ended: {}", group, ended.toString());
    }
  }

  private void checkCertificate() throws IOException {
    long now = System.nanoTime();
    if (now - certificateCheckedNanos > CERTIFICATE_CHECK_NANOS) {
      certificateCheckedNanos = now;
      String refusal = certificateRefusal.get();
      if (refusal != null) {
        throw new IOException(refusal);
      }
    }
  }

  private void renewCredential(FrameStream.Frame frame) throws IOException {
    ServiceRules.WalCaller renewed = rules.admitToWal(frame.parse(WalStreamHello.parser()).getCredential());
    if (renewed.computeNode() != caller.computeNode()) {
      throw new IOException("the credential is that of another node");
    }
    caller = renewed;
  }

  private void execute(FrameStream.Frame frame) throws IOException {
    WalExecuteRequest request = frame.parse(WalExecuteRequest.parser());
    if (request.getGroup() != group
        || frame.body().capacity() > request.getCommand().getSerializedSize() + MAX_ENVELOPE_BYTES) {
      throw new IOException("a request is malformed or for another group");
    }
    int id = frame.id();
    try {
      var _ = service.apply(caller.check().apply(request)).thenAccept(reply -> reply(id, reply));
    } catch (StatusRuntimeException refused) {
      Status status = refused.getStatus();
      reply(id, WalReply.newBuilder().setMessage(String.valueOf(status.getDescription()))
          .setStatus(status.getCode() == Status.Code.PERMISSION_DENIED
              ? WalReply.Status.FENCED
              : WalReply.Status.UNAVAILABLE)
          .build());
    }
  }

  private synchronized void reply(int id, WalReply reply) {
    try {
      frames.write(id, reply, System.nanoTime());
    } catch (IOException fullOrClosed) {
      close();
    }
  }

  @Override
  public void close() {
    frames.close();
  }
}
