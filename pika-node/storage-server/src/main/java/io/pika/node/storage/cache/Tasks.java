package io.pika.node.storage.cache;

import static java.util.Objects.requireNonNull;

import io.pika.node.fairness.FairExecutor;
import io.pika.node.storage.StorageException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** Waits for reads on other threads. Their object store requests have deadlines. */
final class Tasks {
  private Tasks() {}

  static <T> T await(Future<T> task) throws StorageException {
    try (FairExecutor.Wait _ = task.isDone() ? FairExecutor.Wait.NONE : FairExecutor.beginWait(0)) {
      return task.get();
    } catch (ExecutionException e) {
      throw StorageException.from(requireNonNull(e.getCause()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw StorageException.unavailable("the read was interrupted");
    }
  }
}
