package io.pika.manager.kubernetes;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.pika.core.grpc.ComputeTicket;
import io.pika.core.rate.Backoff;
import io.pika.manager.control.provision.Provisioner;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides which compute pods to create and delete during one term. It never deletes the live pod of a registered node. For one thread. */
final class PodPool {
  static final long MIN_BACKOFF_MS = 500;
  /** How long a created pod counts although the watch has not shown it. */
  static final long WATCH_LAG_MS = 30_000;
  private static final Backoff RETRY_MS = new Backoff(MIN_BACKOFF_MS, 30_000);
  /** Per revision, so that a large pool does not delay the others or the deletions. */
  private static final int MAX_CREATES_PER_PASS = 20;
  private static final Logger LOG = LoggerFactory.getLogger(PodPool.class);

  /** Blocking calls to the API server, which throw KubernetesClientException. */
  interface Actions {
    Pod create(Provisioner.Pool pool);

    /** Idempotent. The pod cannot start without its ticket. */
    void ensureTicket(Pod pod);

    void delete(Pod pod);
  }

  /** The names of the cluster's nodes, and of those that the manager has removed. A node has the name of its pod. */
  record Nodes(Set<String> registered, Set<String> removed) {}

  private record Failure(String message, long backoffMs, long retryAtMs) {}

  private static final class Tracked {
    Pod pod;
    /** When it was first seen, or last seen registered. */
    long sinceMs;
    boolean watched;
    boolean ticketed;
    boolean joined;
    boolean deleted;

    Tracked(Pod pod, long sinceMs) {
      this.pod = pod;
      this.sinceMs = sinceMs;
    }
  }

  private final Actions actions;
  private final Map<String, Tracked> pods = new LinkedHashMap<>();
  /** By revision: a broken image must not slow the other pools. */
  private final Map<String, Failure> failures = new TreeMap<>();

  PodPool(Actions actions) {
    this.actions = actions;
  }

  /** Why pods fail to start; empty if they do not. */
  String error() {
    return Stream.concat(failures.values().stream().map(Failure::message),
        pods.values().stream().filter(each -> !each.deleted && !each.joined)
            .flatMap(each -> PodStates.problem(each.pod).stream()))
        .findFirst().orElse("");
  }

  /** One pass. The time comes from a monotonic clock. Throws if the watch has stalled: start over with a new list then. */
  void reconcile(List<Provisioner.Pool> wanted, List<Pod> watched, Nodes nodes, long nowMs) {
    observe(watched, nodes, nowMs);
    if (pods.values().stream().anyMatch(each -> !each.watched && nowMs - each.sinceMs >= WATCH_LAG_MS)) {
      throw new KubernetesClientException("the watch has not shown a new pod");
    }
    Map<String, Provisioner.Pool> pools = new TreeMap<>();
    wanted.forEach(pool -> pools.put(pool.revision(), pool));
    pods.values().forEach(each -> pools.computeIfAbsent(PodStates.revision(each.pod),
        revision -> new Provisioner.Pool(revision, "", 0)));
    failures.keySet().retainAll(pools.keySet());
    for (Provisioner.Pool pool : pools.values()) {
      try {
        if (isDue(pool.revision(), nowMs)) {
          reap(pool.revision(), nodes, nowMs);
          resize(pool, nodes, nowMs);
        }
      } catch (KubernetesClientException failure) {
        fail(pool.revision(), "cannot provision compute pods: " + Release.describe(failure), nowMs);
      }
    }
  }

  private void observe(List<Pod> watched, Nodes nodes, long nowMs) {
    Set<String> names = watched.stream().map(PodStates::name).collect(Collectors.toSet());
    pods.values().removeIf(each -> each.watched && !names.contains(PodStates.name(each.pod)));
    for (Pod pod : watched) {
      Tracked tracked = pods.computeIfAbsent(PodStates.name(pod), _ -> new Tracked(pod, nowMs));
      tracked.pod = pod;
      tracked.watched = true;
      tracked.deleted |= pod.isMarkedForDeletion();
      if (nodes.registered().contains(PodStates.name(pod))) {
        if (!tracked.joined) {
          failures.remove(PodStates.revision(pod));
        }
        tracked.joined = true;
        tracked.sinceMs = nowMs;
      }
    }
  }

  private void reap(String revision, Nodes nodes, long nowMs) {
    for (Tracked each : live(revision)) {
      String name = PodStates.name(each.pod);
      boolean expired = nowMs - each.sinceMs > ComputeTicket.LIFETIME.toMillis();
      // A node chooses its own name, so the removal of a namesake must not stop this pod.
      boolean removed = nodes.removed().contains(name) && !nodes.registered().contains(name);
      if (PodStates.hasEnded(each.pod) || expired || removed) {
        delete(each);
        if (!each.joined && !removed) {
          fail(revision, PodStates.problem(each.pod).orElse("pod " + name + " did not register"), nowMs);
        } else {
          PodStates.problem(each.pod).ifPresent(LOG::warn);
        }
      } else if (!each.ticketed && !each.joined && PodStates.isPending(each.pod)) {
        issueTicket(each);
      }
    }
  }

  private void resize(Provisioner.Pool pool, Nodes nodes, long nowMs) {
    List<Tracked> live = live(pool.revision());
    // The wanted number includes the nodes that are still handing over their tables.
    int stopping = (int) pods.values().stream()
        .filter(each -> each.deleted && !PodStates.hasEnded(each.pod)
            && PodStates.revision(each.pod).equals(pool.revision())
            && nodes.registered().contains(PodStates.name(each.pod)))
        .count();
    int missing = pool.processes() - live.size() - stopping;
    // Only stuck pods: any other may be registering right now.
    live.stream().filter(each -> !each.joined && PodStates.problem(each.pod).isPresent())
        .limit(Math.max(0, -missing)).forEach(this::delete);
    if (missing <= 0 && live.stream().allMatch(each -> each.joined)) {
      failures.remove(pool.revision());
    }
    for (int i = 0; i < Math.min(missing, MAX_CREATES_PER_PASS) && isDue(pool.revision(), nowMs); i++) {
      var created = new Tracked(actions.create(pool), nowMs);
      pods.put(PodStates.name(created.pod), created);
      issueTicket(created);
    }
  }

  private List<Tracked> live(String revision) {
    return pods.values().stream()
        .filter(each -> !each.deleted && PodStates.revision(each.pod).equals(revision)).toList();
  }

  private void issueTicket(Tracked tracked) {
    actions.ensureTicket(tracked.pod);
    tracked.ticketed = true;
  }

  private void delete(Tracked tracked) {
    actions.delete(tracked.pod);
    tracked.deleted = true;
  }

  private boolean isDue(String revision, long nowMs) {
    Failure failure = failures.get(revision);
    return failure == null || nowMs >= failure.retryAtMs();
  }

  private void fail(String revision, String message, long nowMs) {
    if (isDue(revision, nowMs)) {
      Failure last = failures.get(revision);
      long backoffMs = RETRY_MS.next(last == null ? 0 : last.backoffMs());
      failures.put(revision, new Failure(message, backoffMs, nowMs + backoffMs));
      LOG.warn("{}; next attempt in {} ms", message, backoffMs);
    }
  }
}
