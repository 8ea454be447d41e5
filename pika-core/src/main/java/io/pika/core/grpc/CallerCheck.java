package io.pika.core.grpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.pika.core.grpc.RefusalCounters.Reason;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Admits holders of the cluster secret to every method, and compute nodes to what the rules allow (docs/internals/api.md). */
public final class CallerCheck<C extends ComputeCaller> implements ServerInterceptor {
  /** The same for a table that does not exist. */
  private static final Status DENIED = Status.PERMISSION_DENIED
      .withDescription("the request is outside this compute node's assignment");

  private final SecretCheck trusted;
  private final Function<String, Optional<C>> authenticate;
  private final ComputeRules<C> rules;
  private final RefusalCounters refusals;

  /** The function verifies a ticket or credential, and throws a StatusRuntimeException if it cannot do that now. */
  public CallerCheck(String secret, Function<String, Optional<C>> authenticate, ComputeRules<C> rules,
      RefusalCounters refusals) {
    this.trusted = new SecretCheck(secret);
    this.authenticate = authenticate;
    this.rules = rules;
    this.refusals = refusals;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
      ServerCallHandler<Q, A> next) {
    String given = Objects.requireNonNullElse(headers.get(SecretCheck.SECRET), "");
    if (trusted.accepts(given)) {
      return next.startCall(call, headers);
    }
    try {
      return new CheckedCall<>(call).start(next, headers, check(identify(given), call.getMethodDescriptor()));
    } catch (StatusRuntimeException refused) {
      call.close(refused.getStatus(), new Metadata());
      return new ServerCall.Listener<>() {
      };
    }
  }

  /** For a transport other than gRPC. Returns nothing for the cluster secret, and throws a StatusRuntimeException for an invalid credential. */
  public Optional<C> computeCaller(String credential) {
    return trusted.accepts(credential) ? Optional.empty() : Optional.of(identify(credential));
  }

  /** Returns the check for each of a compute node's messages to a method. Both refuse by throwing a StatusRuntimeException. */
  public <Q> UnaryOperator<Q> check(C caller, MethodDescriptor<Q, ?> method) {
    checkMembership(caller);
    ComputeRules.Rule<C, Q> rule = rules.find(method).orElseThrow(() -> refuse(Reason.SCOPE, DENIED));
    return request -> {
      checkMembership(caller);
      return rule.apply(caller, request).orElseThrow(() -> refuse(Reason.SCOPE, DENIED));
    };
  }

  private C identify(String given) {
    if (!given.startsWith(ComputeKeys.PREFIX) && !given.startsWith(ComputeTicket.PREFIX)) {
      throw refuse(Reason.CREDENTIAL, SecretCheck.WRONG_SECRET);
    }
    return authenticate.apply(given).orElseThrow(() -> refuse(Reason.CREDENTIAL, Status.UNAUTHENTICATED
        .withDescription("the compute ticket or credential is not valid in this cluster")));
  }

  private void checkMembership(C caller) {
    if (caller.isReleased()) {
      throw refuse(Reason.RELEASED,
          Status.PERMISSION_DENIED.withDescription("this compute node was released"));
    }
  }

  private StatusRuntimeException refuse(Reason reason, Status status) {
    refusals.of(reason).increment();
    return status.asRuntimeException();
  }
}
