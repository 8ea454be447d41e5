package io.pika.manager.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Informable;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A copy of some Kubernetes objects that a watch keeps current. It may lag behind the API server. */
final class WatchCache<T extends HasMetadata> implements AutoCloseable {
  private static final long PAGE_SIZE = 200;
  private static final long LIST_TIMEOUT_MS = 6L * Release.TIMEOUT_MS;

  private final SharedIndexInformer<T> informer;

  /** The listener runs on another thread. Its first argument is the previous version, or null if the object was added or deleted. */
  WatchCache(Informable<T> source, BiConsumer<@Nullable T, T> listener) {
    informer = source.withLimit(PAGE_SIZE).runnableInformer(0).addEventHandler(new ResourceEventHandler<T>() {
      @Override
      public void onAdd(T added) {
        listener.accept(null, added);
      }

      @Override
      public void onUpdate(T before, T after) {
        listener.accept(before, after);
      }

      @Override
      public void onDelete(T deleted, boolean finalStateUnknown) {
        listener.accept(null, deleted);
      }
    });
  }

  /** Returns once all objects are listed. */
  void start() throws InterruptedException {
    try {
      informer.start().toCompletableFuture().get(LIST_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException failure) {
      throw new KubernetesClientException("cannot start a watch", failure);
    }
  }

  /** False during a reconnect. Throws if the watch has ended for good, so that its loop starts over. */
  boolean isCurrent() {
    if (!informer.isRunning()) {
      throw new KubernetesClientException("a watch has ended");
    }
    return informer.isWatching();
  }

  List<T> list() {
    return informer.getStore().list();
  }

  @Override
  public void close() {
    informer.close();
  }
}
