package io.pika.node.storage.client;

import static java.util.Objects.requireNonNull;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.pika.core.model.Table;
import io.pika.core.rpc.StorageProto.LoadReply;
import io.pika.core.rpc.StorageProto.LoadRequest;
import io.pika.core.rpc.TableStorageGrpc;
import io.pika.node.service.ServiceChannels;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableSource;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/** Loads tables over gRPC. A load has no overall deadline, because tables have any size; it fails when the server falls silent. */
public final class StorageClient implements TableSource {
  private static final long SILENCE_TIMEOUT_SECONDS = 4;
  private static final int PREFETCHED_REPLIES = 8;

  private sealed interface Event {}

  private record Received(LoadReply reply) implements Event {}

  private record Closed(Status status) implements Event {}

  private final ServiceChannels channels;

  public StorageClient(ServiceChannels channels) {
    this.channels = channels;
  }

  @Override
  public void load(Table table, long walOffset, Sink sink) throws StorageException {
    int node = requireNonNull(table.serverless()).storage().node();
    ClientCall<LoadRequest, LoadReply> call;
    try {
      call = channels.to(node).newCall(TableStorageGrpc.getLoadMethod(), CallOptions.DEFAULT);
    } catch (StatusRuntimeException e) {
      throw failure(node, e.getStatus());
    }
    try {
      Inbox inbox = new Inbox();
      call.start(inbox, new Metadata());
      call.request(PREFETCHED_REPLIES);
      call.sendMessage(LoadRequest.newBuilder().setTable(table.id()).setWalOffset(walOffset).build());
      call.halfClose();
      ReplyDecoder decoder = new ReplyDecoder(sink);
      Event event = inbox.take();
      while (event instanceof Received(LoadReply reply)) {
        call.request(1);
        decoder.accept(reply);
        event = inbox.take();
      }
      if (event instanceof Closed(Status status) && !status.isOk()) {
        throw failure(node, status);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw StorageException.unavailable("the load was interrupted");
    } finally {
      call.cancel("the load has ended", null);
    }
  }

  private static StorageException failure(int node, Status status) {
    String description = Objects.toString(status.getDescription(), status.getCode().name());
    Throwable cause = status.getCause();
    return switch (status.getCode()) {
      case DATA_LOSS -> StorageException.broken(description);
      case ABORTED -> StorageException.unavailable(description);
      default -> StorageException.unavailable("the storage server on node " + node + " is unavailable: "
          + (cause == null ? description : Objects.toString(cause.getMessage(), description)));
    };
  }

  private static final class Inbox extends ClientCall.Listener<LoadReply> {
    private final BlockingQueue<Event> events = new ArrayBlockingQueue<>(PREFETCHED_REPLIES + 1);

    @Override
    public void onMessage(LoadReply reply) {
      events.add(new Received(reply));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      events.add(new Closed(status));
    }

    Event take() throws InterruptedException {
      Event event = events.poll(SILENCE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      return event != null
          ? event
          : new Closed(
              Status.DEADLINE_EXCEEDED.withDescription("no answer for " + SILENCE_TIMEOUT_SECONDS + " s"));
    }
  }
}
