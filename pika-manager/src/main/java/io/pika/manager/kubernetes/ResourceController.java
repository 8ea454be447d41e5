package io.pika.manager.kubernetes;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.pika.manager.control.Term;
import io.pika.manager.rest.InProcessApi;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches the custom resources of one kind and reconciles them one at a time. */
final class ResourceController {
  private static final Logger LOG = LoggerFactory.getLogger(ResourceController.class);
  private static final Duration IDLE = Duration.ofMillis(WorkQueue.SPACING_MS);

  private final KubernetesClient client;
  private final ResourceKind kind;
  private final InProcessApi api;
  private final WorkQueue queue = new WorkQueue(() -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
  /** The resource that manages each tenant or table. */
  private final Map<String, String> owners = new HashMap<>();

  ResourceController(KubernetesClient client, ResourceKind kind, InProcessApi api) {
    this.client = client;
    this.kind = kind;
    this.api = api;
  }

  void run(Term term, Runnable progressed) throws InterruptedException {
    try (var cache = new WatchCache<GenericKubernetesResource>(
        client.genericKubernetesResources(kind.definition()),
        this::changed)) {
      cache.start();
      cache.list().stream().map(each -> new CustomResource(client, kind, each))
          .filter(CustomResource::isBound)
          .forEach(each -> owners.put(each.target(), each.name()));
      while (!term.controller().isStopped()) {
        Optional<String> next = cache.isCurrent() ? queue.poll() : Optional.empty();
        if (cache.isCurrent()) {
          progressed.run();
        }
        if (next.isPresent()) {
          reconcile(next.get());
        } else {
          Thread.sleep(IDLE);
        }
      }
    }
  }

  /** The generation grows with each change of the spec and at deletion, but not with this controller's own writes. */
  private void changed(@Nullable GenericKubernetesResource before, GenericKubernetesResource after) {
    if (before == null || !before.getMetadata().getGeneration().equals(after.getMetadata().getGeneration())) {
      queue.changed(after.getMetadata().getName());
    }
  }

  private void reconcile(String name) throws InterruptedException {
    try {
      // Not from the cache: a stale deletionPolicy could drop a table.
      Optional<CustomResource> resource = CustomResource.read(client, kind, name);
      if (resource.isEmpty()) {
        owners.values().removeIf(name::equals);
        queue.forget(name);
      } else if (new Reconciliation(api, kind, resource.get(), this::register).run()) {
        queue.settled(name);
      } else {
        queue.retry(name);
      }
    } catch (KubernetesClientException failure) {
      LOG.warn("cannot reconcile {} resource {}: {}", kind.word(), name, Release.describe(failure));
      queue.retry(name);
    } catch (RuntimeException bug) {
      LOG.error("cannot reconcile {} resource {}", kind.word(), name, bug);
      queue.retry(name);
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /** Makes the resource the owner of its target, unless another one is bound to it. Returns the owner. */
  private String register(CustomResource resource) {
    return Objects.requireNonNull(owners.merge(resource.target(), resource.name(),
        (owner, candidate) -> CustomResource.read(client, kind, owner)
            .filter(other -> other.isBound() && other.target().equals(resource.target())).isPresent()
                ? owner
                : candidate));
  }
}
