package io.pika.core.grpc;

import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.function.UnaryOperator;

/** A call that ends at its first refused message. The service sees a cancellation, and what its threads still send is dropped. */
final class CheckedCall<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
  private boolean closed;

  CheckedCall(ServerCall<Q, A> call) {
    super(call);
  }

  /** The check returns the message for the service, or throws a StatusRuntimeException. */
  ServerCall.Listener<Q> start(ServerCallHandler<Q, A> service, Metadata headers, UnaryOperator<Q> check) {
    return new ForwardingServerCallListener<>() {
      private ServerCall.Listener<Q> target = service.startCall(CheckedCall.this, headers);

      @Override
      protected ServerCall.Listener<Q> delegate() {
        return target;
      }

      @Override
      public void onMessage(Q request) {
        try {
          target.onMessage(check.apply(request));
        } catch (StatusRuntimeException refused) {
          close(refused.getStatus(), new Metadata());
          target.onCancel();
          target = new ServerCall.Listener<>() {
          };
        }
      }
    };
  }

  @Override
  public synchronized void sendHeaders(Metadata headers) {
    if (!closed) {
      super.sendHeaders(headers);
    }
  }

  @Override
  public synchronized void sendMessage(A reply) {
    if (!closed) {
      super.sendMessage(reply);
    }
  }

  @Override
  public synchronized void close(Status status, Metadata trailers) {
    if (!closed) {
      closed = true;
      super.close(status, trailers);
    }
  }
}
