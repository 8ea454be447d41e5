package io.pika.manager.rpc;

import io.pika.core.grpc.ComputeTicket;
import io.pika.core.rpc.RegisterRequest;
import io.pika.manager.control.Term;
import io.pika.manager.state.cluster.NodeRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Makes a ticket register one node only; otherwise a compromised process could rejoin the pool and be given another tenant. Nothing is
 * stored, because a term accepts only tickets that were issued after it began. Thread-safe.
 */
final class UsedTickets {
  private static final long MAX_CLOCK_LEAD_MS = 1_000;

  /** The store id that each unexpired ticket registered. Only holders of the cluster secret can add tickets. */
  private final Map<ComputeTicket, String> stores = new HashMap<>();

  /** Returns the request to execute; empty if the ticket is not valid for it. */
  synchronized Optional<RegisterRequest> redeem(ComputeTicket ticket, RegisterRequest request, Term term,
      long nowMs) {
    long expiredMs = nowMs - ComputeTicket.LIFETIME.toMillis();
    stores.keySet().removeIf(used -> used.issuedAtMs() < expiredMs);
    long termStartMs = nowMs - term.reports().termAge().toMillis() - 1;
    if (ticket.issuedAtMs() < Math.max(expiredMs, termStartMs)
        || ticket.issuedAtMs() > nowMs + MAX_CLOCK_LEAD_MS) {
      return Optional.empty();
    }
    NodeRecord known = term.state().nodeOfStore(request.getStoreId());
    if (known == null) {
      return stores.putIfAbsent(ticket, request.getStoreId()) == null
          ? Optional.of(request)
          : Optional.empty();
    }
    // A retry after a lost reply. Naming the node keeps it from becoming a new one if it is removed meanwhile.
    return request.getStoreId().equals(stores.get(ticket))
        ? Optional.of(request.toBuilder().setNodeId(known.id()).build())
        : Optional.empty();
  }
}
