package io.pika.node.notification.pubsub;

import io.netty.buffer.ByteBuf;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.SubCommand;
import io.pika.proxy.routing.ReplyReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Sends requests about messages, and what else every node must know, to every other node, each table's over one connection, so that they arrive in order.
 *
 * <p>Nobody waits for a node that does not answer: from the first deadline that it misses until it answers again,
 * requests are sent to it as before, and its answers are not waited for. What may be under way to one node is
 * bounded; beyond the bound messages to it are dropped and counted. Any thread.
 */
public final class OtherNodes {
  /** Below what a connection between nodes takes, so that messages leave room for commands. */
  private static final int MAX_UNDER_WAY = 8_192;
  private static final long MAX_BYTES_UNDER_WAY = 64L << 20;

  private final int self;
  private final Topology topology;
  private final Upstream upstream;
  private final int timeoutMs;
  private final Map<Integer, Other> others = new ConcurrentHashMap<>();
  private final LongAdder dropped = new LongAdder();

  public OtherNodes(int self, Topology topology, Upstream upstream, Duration timeout) {
    this.self = self;
    this.topology = topology;
    this.upstream = upstream;
    this.timeoutMs = Math.toIntExact(timeout.toMillis());
    topology.listen(this::forget);
    topology.listen(this::connectAsTarget);
  }

  /** A handover target connects early: its first notifications are dropped if connecting takes longer than their deadline. */
  private void connectAsTarget(TopologyChange change) {
    if (change.tables().stream().anyMatch(table -> table.layout().target(self).isPresent())) {
      topology.nodes().stream().filter(NodeInfo::acceptsClients).forEach(node -> upstream.expect(node.id()));
    }
  }

  /** Whether the topology has none. */
  public boolean isEmpty() { return topology.nodes().size() <= 1; }

  private void forget(TopologyChange change) {
    others.keySet().removeIf(node -> topology.node(node) == null);
  }

  /** One other node. */
  private static final class Other {
    final AtomicInteger underWay = new AtomicInteger();
    final AtomicLong bytesUnderWay = new AtomicLong();
    volatile boolean late;

    /** One request alone may be of any length. */
    boolean takes(int bytes) {
      int requests = underWay.incrementAndGet();
      long total = bytesUnderWay.addAndGet(bytes);
      return requests == 1 || requests <= MAX_UNDER_WAY && total <= MAX_BYTES_UNDER_WAY;
    }

    void done(int bytes) {
      underWay.decrementAndGet();
      bytesUnderWay.addAndGet(-bytes);
    }

    boolean isBusy() {
      return !late && (underWay.get() > MAX_UNDER_WAY / 2 || bytesUnderWay.get() > MAX_BYTES_UNDER_WAY / 2);
    }
  }

  /** Whether a publisher should wait for its answers before it publishes more. */
  boolean areBusy() {
    for (Other other : others.values()) {
      if (other.isBusy()) {
        return true;
      }
    }
    return false;
  }

  /** Messages that were not sent to a node because too many were under way to it. */
  long dropped() {
    return dropped.sum();
  }

  /**
   * Sends a request to all other nodes that take clients; borrows it.
   *
   * @param whenAll told once, on any thread, perhaps within the call, with the answers that came in time
   */
  public void ask(int table, Request request, Consumer<List<Reply>> whenAll) {
    Answers answers = new Answers(whenAll);
    Map<Integer, Integer> compute = computeNodes(table, request);
    for (NodeInfo node : topology.nodes()) {
      if (node.id() != self && (node.acceptsClients() || compute.containsKey(node.id()))) {
        Other other = others.computeIfAbsent(node.id(), any -> new Other());
        send(node.id(), other, compute.getOrDefault(node.id(), table), request, answers);
      }
    }
    answers.arrived();
  }

  /** Compute nodes have no subscribers, but they cache and run scripts. Each is mapped to a table of the same scope that it knows. */
  private Map<Integer, Integer> computeNodes(int id, Request request) {
    Table table = topology.table(id);
    boolean aboutScripts = request.command() == Command.SCRIPT || request.command() == Command.FUNCTION;
    if (!aboutScripts || table == null) {
      return Map.of();
    }
    Map<Integer, Integer> nodes = new HashMap<>();
    // A tenant's node keeps the scripts of a table that has suspended.
    if (request.subCommand() == SubCommand.SCRIPT_FLUSH && table.tenant() != Tenant.DEFAULT_ID) {
      topology.tablesOf(table.tenant())
          .forEach(each -> each.computeNodes().forEach(node -> nodes.put(node, id)));
    }
    topology.sameScope(table)
        .forEach(each -> each.computeNodes().forEach(node -> nodes.put(node, each.id())));
    return nodes;
  }

  private void send(int node, Other other, int table, Request request, Answers answers) {
    int bytes = request.rawLength();
    if (!other.takes(bytes)) {
      other.done(bytes);
      dropped.add(Outbox.messages(request));
      return;
    }
    boolean waited = !other.late;
    if (waited) {
      answers.expect();
    }
    ByteBuf command = request.retainedRaw();
    upstream.send(node,
        new PeerRequest(table, 0, 0, 0, PeerRequest.Order.NONE, 2, timeoutMs, command), outcome -> {
          other.done(bytes);
          other.late = isLate(outcome, other.late);
          answered(outcome, waited, answers);
        });
  }

  private static boolean isLate(PeerOutcome outcome, boolean before) {
    return switch (outcome) {
      case PeerOutcome.Answered _,PeerOutcome.Continues _,PeerOutcome.Refused _ -> false;
      case PeerOutcome.NotSent(var cause) -> before || cause == PeerOutcome.NotSent.Cause.DEADLINE;
      case PeerOutcome.Unknown(var cause) -> before || cause == PeerOutcome.Unknown.Cause.DEADLINE;
    };
  }

  private static void answered(PeerOutcome outcome, boolean waited, Answers answers) {
    if (outcome instanceof PeerOutcome.Continues odd) {
      odd.bytes().release();
    }
    if (outcome instanceof PeerOutcome.Answered(ByteBuf bytes)) {
      if (waited) {
        answers.add(ReplyReader.open(Reply.raw(bytes)));
      } else {
        bytes.release();
      }
    }
    if (waited) {
      answers.arrived();
    }
  }

  /** Counts down from one more than the nodes that were asked: the last one is the asker. */
  private static final class Answers {
    private final AtomicInteger missing = new AtomicInteger(1);
    private final List<Reply> replies = new ArrayList<>();
    private final Consumer<List<Reply>> whenAll;

    Answers(Consumer<List<Reply>> whenAll) {
      this.whenAll = whenAll;
    }

    void expect() {
      missing.incrementAndGet();
    }

    synchronized void add(Reply reply) {
      replies.add(reply);
    }

    void arrived() {
      if (missing.decrementAndGet() == 0) {
        whenAll.accept(replies);
      }
    }
  }
}
