package io.pika.node.storage.server;

import io.pika.core.rate.Backoff;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.storage.ObjectStoreException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests the object store at start and after a failed request, until it works. A healthy store is left alone. */
final class StoreProbe implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreProbe.class);
  private static final Backoff RETRY_MS = new Backoff(200, 5000);

  private final ObjectStore objects;
  private final String prefix;
  private final Semaphore failures;
  private volatile String error = "";
  private volatile boolean passedOnce;
  private volatile boolean refusesWrites;

  /** @param failures gets a permit for each failed request */
  StoreProbe(ObjectStore objects, String prefix, Semaphore failures) {
    this.objects = objects;
    this.prefix = prefix;
    this.failures = failures;
  }

  /** Empty if the store works. */
  String error() {
    return error;
  }

  /** Nothing may be published before the store has shown that it honors put-if-absent. */
  boolean passedOnce() {
    return passedOnce;
  }

  /** Whether the last probe could not write. The store may be full, so work that deletes must go on. */
  boolean refusesWrites() {
    return refusesWrites;
  }

  /** How long to wait before a retry, counted from 0, of work that failed at the object store. */
  static Duration retryDelay(int retry) {
    return Duration.ofMillis(Backoff.withJitter(RETRY_MS.delay(retry), ThreadLocalRandom.current()));
  }

  @Override
  public void run() {
    try {
      while (true) {
        int retries = 0;
        while (!passes()) {
          Thread.sleep(retryDelay(retries++));
        }
        Thread.sleep(retryDelay(retries));
        failures.acquire();
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean passes() {
    failures.drainPermits();
    try {
      probe();
    } catch (ObjectStoreException | RuntimeException e) {
      String cause = e instanceof ObjectStoreException
          ? String.valueOf(e.getMessage())
          : "object store " + objects.location() + " cannot be used: " + e;
      if (error.isEmpty() && !Thread.currentThread().isInterrupted()) {
        LOG.warn("{}", cause);
      }
      error = cause;
      return false;
    }
    if (!error.isEmpty()) {
      LOG.info("Object store {} is available again", objects.location());
    }
    passedOnce = true;
    error = "";
    return true;
  }

  private void probe() throws ObjectStoreException {
    String key = prefix + "probe";
    ByteBuffer content = ByteBuffer.allocate(1);
    try {
      objects.putIfAbsent(key, content);
    } catch (ObjectStoreException e) {
      refusesWrites = true;
      throw e;
    }
    refusesWrites = false;
    boolean conditional = !objects.putIfAbsent(key, content);
    boolean consistent = objects.get(key, 0, 1).length == 1 && objects.list(prefix).contains(key);
    objects.delete(key);
    if (!conditional || !consistent) {
      throw new ObjectStoreException(ObjectStoreException.Kind.MISCONFIGURED,
          "object store " + objects.location() + " cannot be used: "
              + (conditional
                  ? "a new object is not visible at once"
                  : "it ignores If-None-Match and overwrites objects"));
    }
  }
}
