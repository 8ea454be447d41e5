package io.pika.proxy.routing;

import io.pika.core.model.Table;
import io.pika.core.rpc.WakeTableReply;
import io.pika.core.topology.Topology;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.protocol.Reply;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps back a request that is too large for a shared compute node, while the manager promotes its tenant. It waits here, because on the
 * shared node it would occupy the link and the memory of other tenants. Callers check again at each topology change and after
 * {@link #POLL_MS}. Any thread, also under a lane's lock.
 */
final class LargeRequests {
  static final long POLL_MS = 20;
  /** Every shared node accepts this much. */
  private static final long MIN_BYTES = 1 << 20;
  private static final long ANSWER_VALID_MS = 1_000;
  /** Without an answer, requests are sent for this long, and the shared node applies its limit itself. */
  private static final long UNANSWERED_VALID_MS = 5_000;
  private static final Reply.Err NOT_PROMOTED = Reply
      .error(
          "TRYAGAIN the request is too large for shared compute, and no dedicated node became ready in time;"
              + " retry, send less at once, or add compute nodes");

  private final int self;
  private final Topology topology;
  private final Activator activator;
  private final PeerTimer timer;
  /** By shared node: the longest request that it accepts. */
  private final Map<Integer, Long> limits = new HashMap<>();
  /** By table: the manager's recent answer about a request above the limit. */
  private final Map<Integer, WakeTableReply> answers = new HashMap<>();
  /** The tables with a call in flight. */
  private final Set<Integer> calling = new HashSet<>();

  LargeRequests(int self, Topology topology, Activator activator, PeerTimer timer) {
    this.self = self;
    this.topology = topology;
    this.activator = activator;
    this.timer = timer;
  }

  /** Whether the request must not be sent to the slot's leader now. Asks the manager if necessary. A hot path for small requests. */
  boolean mustWait(Table table, int slot, long bytes) {
    return mayBeTooLarge(table, slot, bytes) && isKeptBack(table.id(), table.range(slot).leader(), bytes);
  }

  /** The reply to a request that waits in vain, or null. A third of the timeout is left for the requests behind it. */
  Reply.@Nullable Err refusal(Table table, int slot, long bytes, long deadlineMs) {
    if (!mustWait(table, slot, bytes)) {
      return null;
    }
    String refusal = refusalOf(table.id());
    if (!refusal.isEmpty()) {
      return Reply.error("ERR " + refusal);
    }
    return timer.hasExpired(deadlineMs - activator.timeoutMs() / 3) && isPromoting(table.id())
        ? NOT_PROMOTED
        : null;
  }

  private boolean mayBeTooLarge(Table table, int slot, long bytes) {
    if (bytes <= MIN_BYTES || !table.isServerless() || Activator.isInactive(table)) {
      return false;
    }
    int leader = table.range(slot).leader();
    return leader != self && topology.isShared(leader);
  }

  private synchronized boolean isKeptBack(int table, int node, long bytes) {
    if (bytes <= limits.getOrDefault(node, 0L)) {
      return false;
    }
    WakeTableReply answer = answers.get(table);
    if (answer == null && calling.add(table)) {
      timer.after(0, () -> {
        var _ = activator.waker().makeRoom(table, bytes).whenComplete(
            (reply, failure) -> answered(table, node,
                failure == null ? reply : WakeTableReply.getDefaultInstance()));
      });
    }
    return answer == null || keepsBack(answer);
  }

  private static boolean keepsBack(WakeTableReply answer) {
    return answer.getRetry() || !answer.getRefusal().isEmpty();
  }

  private synchronized void answered(int table, int node, WakeTableReply answer) {
    calling.remove(table);
    boolean namesLimit = answer.getMaxRequestBytes() > 0;
    if (namesLimit) {
      limits.keySet().removeIf(known -> !topology.isShared(known));
      limits.put(node, answer.getMaxRequestBytes());
    }
    if (keepsBack(answer) || !namesLimit) {
      answers.put(table, answer);
      timer.after(keepsBack(answer) ? ANSWER_VALID_MS : UNANSWERED_VALID_MS, () -> forget(table));
    }
  }

  private synchronized void forget(int table) {
    answers.remove(table);
  }

  private synchronized String refusalOf(int table) {
    return answers.getOrDefault(table, WakeTableReply.getDefaultInstance()).getRefusal();
  }

  private synchronized boolean isPromoting(int table) {
    return answers.getOrDefault(table, WakeTableReply.getDefaultInstance()).getRetry();
  }
}
