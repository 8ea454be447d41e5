package io.pika.manager.jobs.task;

import io.grpc.StatusRuntimeException;
import io.pika.core.rate.Backoff;
import io.pika.manager.control.Term;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a virtual thread on each item of work that the state asks for, while this manager leads. */
public final class Workers<K> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Workers.class);
  private static final Duration STANDBY_POLL = Duration.ofMillis(200);
  private static final Backoff RETRY_MS = new Backoff(25, 2000);

  /** Work that is derived from the durable state, so a new leader finds it again. */
  public interface Work<K> {
    /** The items to work on now; a bounded set. Called after every transaction, so it must be quick. */
    Set<K> due(Term term);

    /** Repeated with growing pauses while the item is due, and interrupted once it is not. */
    void attempt(Term term, K item) throws InterruptedException;
  }

  private final Supplier<@Nullable Term> terms;
  private final Work<K> work;
  private final Thread supervisor;

  public Workers(String name, Supplier<@Nullable Term> terms, Work<K> work) {
    this.terms = terms;
    this.work = work;
    this.supervisor = Thread.ofVirtual().name(name).unstarted(this::supervise);
  }

  public void start() {
    supervisor.start();
  }

  private void supervise() {
    try {
      while (true) {
        Term term = terms.get();
        if (term != null) {
          superviseTerm(term);
        }
        Thread.sleep(STANDBY_POLL);
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  private void superviseTerm(Term term) throws InterruptedException {
    Map<K, Thread> running = new HashMap<>();
    try {
      while (!term.controller().isStopped()) {
        Set<K> due = work.due(term);
        for (K item : List.copyOf(running.keySet())) {
          if (!due.contains(item)) {
            Objects.requireNonNull(running.remove(item)).interrupt();
          }
        }
        due.forEach(item -> running.computeIfAbsent(item,
            absent -> Thread.ofVirtual().name(supervisor.getName()).start(() -> repeat(term, item))));
        term.controller().await(() -> !work.due(term).equals(due), Duration.ofMinutes(1));
      }
    } finally {
      running.values().forEach(Thread::interrupt);
    }
  }

  private void repeat(Term term, K item) {
    try {
      for (long pauseMs = RETRY_MS.first(); !term.controller().isStopped(); pauseMs = RETRY_MS
          .next(pauseMs)) {
        try {
          work.attempt(term, item);
        } catch (StatusRuntimeException e) {
          LOG.debug("{}: retrying {}", supervisor.getName(), item, e);
        } catch (RuntimeException bug) {
          LOG.error("{}: unexpected error for {}", supervisor.getName(), item, bug);
        }
        Thread.sleep(pauseMs);
      }
    } catch (InterruptedException noLongerDue) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    supervisor.interrupt();
  }
}
