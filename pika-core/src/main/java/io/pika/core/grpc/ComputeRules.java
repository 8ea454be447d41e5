package io.pika.core.grpc;

import io.grpc.MethodDescriptor;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

/** The methods that compute nodes may call, with a check of each request message. Complete it before the server starts. */
public final class ComputeRules<C extends ComputeCaller> {
  private final Map<String, Rule<C, ?>> byMethod = new HashMap<>();

  /** Must not block. May throw a StatusRuntimeException to end the call with its own status. */
  public interface Rule<C, Q> {
    /** Returns the message that the service gets, or nothing to deny the call. */
    Optional<Q> apply(C caller, Q request);
  }

  public <Q> ComputeRules<C> allow(MethodDescriptor<Q, ?> method, BiPredicate<C, Q> test) {
    return filter(method,
        (caller, request) -> test.test(caller, request) ? Optional.of(request) : Optional.empty());
  }

  public <Q> ComputeRules<C> filter(MethodDescriptor<Q, ?> method, Rule<C, Q> rule) {
    byMethod.put(method.getFullMethodName(), rule);
    return this;
  }

  @SuppressWarnings("unchecked") // A method's name determines its request type.
  <Q> Optional<Rule<C, Q>> find(MethodDescriptor<Q, ?> method) {
    return Optional.ofNullable((Rule<C, Q>) byMethod.get(method.getFullMethodName()));
  }
}
