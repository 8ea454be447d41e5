package io.pika.manager.kubernetes;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.micrometer.core.instrument.Gauge;
import io.pika.core.settings.Settings;
import io.pika.manager.control.Term;
import io.pika.manager.control.provision.Provisioner;
import io.pika.manager.plan.Alert;
import io.pika.manager.rest.InProcessApi;
import io.pika.manager.rest.RestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the Kubernetes control loops while this manager leads. Each has its own thread, so a failing one does not stop the others. */
public final class KubernetesProvisioner implements Provisioner {
  private static final Logger LOG = LoggerFactory.getLogger(KubernetesProvisioner.class);
  private static final Duration RESTART_DELAY = Duration.ofSeconds(3);
  private static final Duration STANDBY_POLL = Duration.ofMillis(200);
  private static final long POOL_INTERVAL_MS = 500;

  private enum Loop {
    POOL, GATEWAYS, TENANTS, TABLES
  }

  private final Settings settings;
  private final Release release;
  private final ComputePods pods;
  private final List<Thread> threads = new ArrayList<>();
  private final Semaphore changes = new Semaphore(0);
  /** Names of removed nodes whose pods are not deleted yet. */
  private final Set<String> removed = ConcurrentHashMap.newKeySet();
  private final LoopHealth health = new LoopHealth(System::nanoTime);
  private volatile List<Pool> pools = List.of();
  private volatile String error = "";

  /** Throws IllegalArgumentException, with a message for the operator, if the settings are incomplete. */
  public KubernetesProvisioner(Settings settings, String clusterSecret) {
    KubernetesSettings.check(settings, clusterSecret);
    this.settings = settings;
    this.release = Release.of(settings);
    this.pods = new ComputePods(release, clusterSecret);
  }

  /** Call once, on the thread that closes this provisioner. */
  public void start(Supplier<@Nullable Term> terms, RestServer rest) {
    rest.readyUnless(health::problems);
    rest.export(registry -> Gauge.builder("pika_kubernetes_failing_loops", () -> health.problems().size())
        .description("Kubernetes control loops that have made no progress for 20 s").register(registry));
    for (Loop loop : Loop.values()) {
      // Not virtual: loading the client's classes would pin the carrier threads that answer heartbeats.
      threads.add(
          Thread.ofPlatform().name("kubernetes-" + loop).daemon().start(() -> repeat(loop, terms, rest)));
    }
  }

  private void repeat(Loop loop, Supplier<@Nullable Term> terms, RestServer rest) {
    try {
      while (true) {
        Term term = terms.get();
        if (term != null) {
          run(loop, term, new InProcessApi(rest, term, "kubernetes"));
        } else {
          health.stopped(loop.name());
        }
        Thread.sleep(STANDBY_POLL);
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  private void run(Loop loop, Term term, InProcessApi api) throws InterruptedException {
    Runnable progressed = () -> health.progressed(loop.name());
    health.starting(loop.name());
    try {
      switch (loop) {
        case POOL -> runPool(term, progressed);
        case GATEWAYS -> new GatewayScaler(release, new GatewaySizer(settings), term, api).run(progressed);
        case TENANTS ->
          new ResourceController(release.client(), ResourceKind.TENANT, api).run(term, progressed);
        case TABLES ->
          new ResourceController(release.client(), ResourceKind.TABLE, api).run(term, progressed);
      }
    } catch (KubernetesClientException failure) {
      health.failed(loop.name(), Release.describe(failure));
      if (loop == Loop.POOL) {
        error = "cannot watch compute pods: " + Release.describe(failure);
      }
      Thread.sleep(RESTART_DELAY);
      LOG.warn("restarting the Kubernetes loop {}: {}", loop, Release.describe(failure));
    } catch (RuntimeException | LinkageError bug) {
      health.failed(loop.name(), bug.toString());
      Thread.sleep(RESTART_DELAY);
      LOG.error("restarting the Kubernetes loop {}", loop, bug);
    }
  }

  private void runPool(Term term, Runnable progressed) throws InterruptedException {
    var pool = new PodPool(pods);
    try (var cache = new WatchCache<Pod>(release.client().pods().withLabels(release.labelsOf("compute")),
        (_, _) -> changes.release())) {
      cache.start();
      while (!term.controller().isStopped()) {
        List<Pool> wanted = pools;
        if (!cache.isCurrent()) {
          error = "reconnecting to the Kubernetes API server";
        } else if (!wanted.isEmpty()) {
          Set<String> registered = term.state().nodes().stream().map(node -> node.info().profile().name())
              .collect(Collectors.toSet());
          List<Pod> current = cache.list();
          removed.retainAll(current.stream().map(PodStates::name).collect(Collectors.toSet()));
          pool.reconcile(wanted, current, new PodPool.Nodes(registered, removed),
              TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
          error = pool.error();
        }
        if (cache.isCurrent()) {
          progressed.run();
        }
        if (changes.tryAcquire(POOL_INTERVAL_MS, TimeUnit.MILLISECONDS)) {
          changes.drainPermits();
        }
      }
    }
  }

  public List<Alert> alerts() {
    return health.problems().stream().limit(1).map(problem -> new Alert(Alert.Code.KUBERNETES_LOOP_FAILING,
        problem,
        "check the manager's CPU, its RBAC rights and the API server; until then pods and resources may not be managed",
        0, Alert.NO_TABLE)).toList();
  }

  @Override
  public void scaleTo(List<Pool> wanted) {
    if (!pools.equals(wanted)) {
      pools = List.copyOf(wanted);
      changes.release();
    }
  }

  /** Pod names are not reused, so the start time is not needed. */
  @Override
  public void replace(String name, long startedAtMs) {
    removed.add(name);
    changes.release();
  }

  @Override
  public String error() {
    return error;
  }

  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
    release.client().close();
  }
}
