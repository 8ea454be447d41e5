package io.pika.manager.kubernetes;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.autoscaling.v1.Scale;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.pika.core.model.NodeRole;
import io.pika.manager.control.Term;
import io.pika.manager.rest.InProcessApi;
import io.pika.manager.state.cluster.NodeRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Scales the gateway Deployment, and removes the nodes of gateway pods that no longer exist. */
final class GatewayScaler {
  private static final Logger LOG = LoggerFactory.getLogger(GatewayScaler.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final Release release;
  private final GatewaySizer sizer;
  private final Term term;
  private final InProcessApi api;

  GatewayScaler(Release release, GatewaySizer sizer, Term term, InProcessApi api) {
    this.release = release;
    this.sizer = sizer;
    this.term = term;
    this.api = api;
  }

  void run(Runnable progressed) throws InterruptedException {
    while (!term.controller().isStopped()) {
      List<NodeRecord> alive = new ArrayList<>();
      for (NodeRecord node : term.state().nodes().stream().filter(this::isGatewayPod).toList()) {
        if (term.reports().of(node.id()).isAlive()) {
          alive.add(node);
        } else if (!node.leaving() && pod(node).get() == null) {
          remove(node);
        }
      }
      scale(alive.stream().filter(node -> term.serverless().status(node.id()).isReady()).toList());
      progressed.run();
      Thread.sleep(INTERVAL);
    }
  }

  private boolean isGatewayPod(NodeRecord node) {
    return node.has(NodeRole.GATEWAY)
        && node.info().profile().name().matches(release.nameOf("gateway") + "-[a-z0-9]+-[a-z0-9]{5}");
  }

  private void scale(List<NodeRecord> gateways) {
    var deployment = release.client().apps().deployments().withName(release.nameOf("gateway"));
    Scale scale = deployment.scale();
    int current = Objects.requireNonNullElse(scale.getSpec().getReplicas(), 0);
    var load = new GatewaySizer.Load(gateways.size(), gateways.stream().mapToLong(this::connections).sum(),
        gateways.stream().mapToDouble(node -> term.reports().activities().node(node.id()).perSecond()).sum());
    int wanted = sizer.replicas(current, load, TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    if (wanted == current) {
      return;
    }
    if (wanted < current) {
      gateways.forEach(this::setDeletionCost);
    }
    scale.getSpec().setReplicas(wanted);
    deployment.scale(scale);
    LOG.info("scaled gateways from {} to {} for {} connections and {} commands per second", current, wanted,
        load.connections(), Math.round(load.commandsPerSecond()));
  }

  /** Kubernetes prefers to remove the pod with the lowest cost. */
  private void setDeletionCost(NodeRecord node) {
    pod(node).patch(Release.MERGE_PATCH, """
        {"metadata": {"annotations": {"controller.kubernetes.io/pod-deletion-cost": "%s"}}}"""
        .formatted(connections(node)));
  }

  private void remove(NodeRecord node) throws InterruptedException {
    try {
      api.call("DELETE /nodes/{node}", Integer.toString(node.id()), null);
    } catch (InProcessApi.Refused refused) {
      LOG.warn("cannot remove gateway node {}, whose pod is gone: {}", node.id(), refused.getMessage());
    }
  }

  private Resource<Pod> pod(NodeRecord node) {
    return release.client().pods().withName(node.info().profile().name());
  }

  private int connections(NodeRecord node) {
    return term.serverless().status(node.id()).heartbeat().getConnections();
  }
}
