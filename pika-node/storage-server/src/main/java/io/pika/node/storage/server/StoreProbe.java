package io.pika.node.storage.server;

import io.pika.core.rate.Backoff;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.objectstore.StoreHealth;
import io.pika.node.storage.ObjectStoreException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests the object store at start and after a failed request, until it works. A healthy store is left alone. */
public final class StoreProbe implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreProbe.class);
  private static final int WARNING_CHECK_MINUTES = 10;
  private static final Backoff RETRY_MS = new Backoff(200, 5000);

  private final ObjectStore objects;
  private final OrderedListings listings;
  private final String prefix;
  private final Semaphore failures;
  private final StoreHealth health;
  private volatile String error = "";
  private volatile String warning = "";
  private volatile boolean refusesWrites;
  /** Whether the running probe has found that the store lacks a required behavior. */
  private boolean unsuitable;

  /** @param failures gets a permit for each failed request */
  StoreProbe(ObjectStore objects, OrderedListings listings, String prefix, Semaphore failures,
      StoreHealth health) {
    this.health = health;
    this.objects = objects;
    this.listings = listings;
    this.prefix = prefix;
    this.failures = failures;
  }

  /** Tests a store once, as a storage server does. It writes and deletes a few objects under a prefix of its own. */
  public static void checkOnce(ObjectStore store, boolean needsCreateOnly) throws ObjectStoreException {
    String prefix = "probe-" + UUID.randomUUID() + "/";
    OrderedListings listings = new OrderedListings(store, prefix);
    new StoreProbe(listings, listings, prefix, new Semaphore(0), new StoreHealth()).probe(needsCreateOnly);
  }

  boolean hasResult() {
    return health.isChecked();
  }

  /** Empty if the store works. */
  String error() {
    return error;
  }

  /** Nothing may be published before the store has shown that it honors put-if-absent. */
  boolean passedOnce() {
    return health.passedOnce();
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
        awaitFailure();
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  /** A warning is checked again meanwhile, so that it ends once the bucket is corrected. */
  private void awaitFailure() throws InterruptedException {
    do {
      try {
        warning = objects.warning();
      } catch (ObjectStoreException e) {
        LOG.debug("Cannot check the lifecycle rules", e);
      }
    } while (!failures.tryAcquire(WARNING_CHECK_MINUTES, TimeUnit.MINUTES));
  }

  /** See {@link ObjectStore#warning}. */
  String warning() {
    return warning;
  }

  private boolean passes() {
    failures.drainPermits();
    unsuitable = false;
    try {
      probe(true);
    } catch (ObjectStoreException | RuntimeException e) {
      String cause = e instanceof ObjectStoreException
          ? String.valueOf(e.getMessage())
          : "object store " + objects.location() + " cannot be used: " + e;
      if (error.isEmpty() && !Thread.currentThread().isInterrupted()) {
        LOG.warn("{}", cause);
      }
      error = cause;
      health.failed(classify(e), cause);
      return false;
    }
    if (!error.isEmpty()) {
      LOG.info("Object store {} is available again", objects.location());
    }
    error = "";
    health.passed();
    return true;
  }

  private StoreHealth.Failure classify(Exception failure) {
    if (unsuitable || listings.isDistrusted()) {
      return StoreHealth.Failure.UNSUITABLE;
    }
    return failure instanceof ObjectStoreException e && e.kind() == ObjectStoreException.Kind.UNAVAILABLE
        ? StoreHealth.Failure.OUTAGE
        : StoreHealth.Failure.MISCONFIGURED;
  }

  private void probe(boolean needsCreateOnly) throws ObjectStoreException {
    ProbeObjects probed = new ProbeObjects(objects, prefix);
    boolean overwritten;
    try {
      probed.write();
      overwritten = !probed.isCreateOnly();
    } catch (ObjectStoreException e) {
      refusesWrites = true;
      throw e;
    }
    refusesWrites = false;
    try {
      if (overwritten && needsCreateOnly) {
        throw unusable("it ignores If-None-Match, or its own header for that, and overwrites objects;"
            + " only a standalone server with s3-single-writer can use it");
      }
      if (!probed.areVisible()) {
        throw unusable("a new object is not visible at once");
      }
      if (!probed.arePagedInOrder()) {
        throw listings.distrust(prefix);
      }
      listings.trust();
    } catch (ObjectStoreException e) {
      probed.delete();
      throw e;
    }
    probed.delete();
  }

  private ObjectStoreException unusable(String cause) {
    unsuitable = true;
    return new ObjectStoreException(ObjectStoreException.Kind.MISCONFIGURED,
        "object store " + objects.location() + " cannot be used: " + cause);
  }
}
