package io.pika.core.grpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.function.Supplier;

/** Sends the process's current credential with each call. A compute node's changes with its assignments. */
public final class CredentialHeader implements ClientInterceptor {
  private final Supplier<String> credential;

  public CredentialHeader(Supplier<String> credential) {
    this.credential = credential;
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options,
      Channel next) {
    return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(ClientCall.Listener<A> listener, Metadata headers) {
        headers.put(SecretCheck.SECRET, credential.get());
        super.start(listener, headers);
      }
    };
  }
}
