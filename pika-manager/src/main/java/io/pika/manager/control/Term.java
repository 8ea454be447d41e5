package io.pika.manager.control;

import io.pika.core.model.NodeRole;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.OrderAnswer;
import io.pika.manager.control.encryption.Keyrings;
import io.pika.manager.control.usage.Metering;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.LeadershipRequest;
import io.pika.manager.state.request.Request;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** What there is while this process leads: the state, and the ways to read and to change it. */
public record Term(ClusterState state, Controller controller, TopologyFeed feed, NodeReports reports,
    NodeOrders orders, Keyrings keyrings) {
  public CompletableFuture<Decision> submit(Request request) {
    return controller.submit(request);
  }

  public ServerlessControl serverless() {
    return controller.serverless();
  }

  public Metering metering() {
    return controller.metering();
  }

  public Upgrade upgrade() {
    return controller.upgrade();
  }

  /** Says whether the node's lease is renewed by it. */
  public boolean heard(int node, HeartbeatRequest heartbeat) {
    serverless().heard(node);
    NodeReports.Heard heard = reports.heard(node, heartbeat);
    metering().heard(heartbeat);
    state.noteHeap(node, heartbeat.getMaxHeapBytes());
    if (heard.isNews()) {
      controller.wake();
    }
    return heard.renews();
  }

  /** What the sender of a heartbeat waits for before it is ready or exits; empty if nothing. Call it after {@link #heard}. */
  public String blocker(HeartbeatRequest heartbeat) {
    if (heartbeat.getStopping()) {
      return controller.lifecycle().shutdownBlocker(heartbeat.getNodeId()).orElse("");
    }
    return heartbeat.getStarting()
        ? controller.lifecycle().readinessBlocker(heartbeat.getNodeId()).orElse("")
        : "";
  }

  /** A line for orders is open. */
  public void attends(int node, long process, NodeOrders.Line line) {
    orders.attends(node, process, line);
    controller.wake();
  }

  public void answered(int node, long process, OrderAnswer answer) {
    LeadershipRequest.HandOver handedOver = orders.handedOver(node, process, answer);
    if (handedOver != null) {
      controller.submit(handedOver);
    } else if (orders.answered(node, process, answer)) {
      controller.wake();
    }
  }

  /** Waits until every node that is alive knows a topology version, at most so long; false when it took longer. */
  public boolean awaitNodes(long version, Duration patience) throws InterruptedException {
    return reports.await(() -> state.nodes().stream()
        .filter(node -> !node.has(NodeRole.COMPUTE) || state.tableOfCompute(node.id()) != null)
        .map(NodeRecord::id).map(reports::of)
        .allMatch(node -> !node.isAlive() || node.appliedVersion() >= version), patience);
  }

  /** Like {@link #awaitNodes}, for all nodes that take clients. One that seems dead may still serve them. */
  public boolean awaitGateways(long version, Duration timeout) throws InterruptedException {
    return reports.await(
        () -> state.nodes().stream().filter(node -> node.info().acceptsClients())
            .allMatch(node -> reports.of(node.id()).appliedVersion() >= version),
        timeout);
  }

  public void registered(int node, NodeReports.Process process) {
    serverless().heard(node);
    reports.registered(node, process);
    controller.wake();
  }
}
