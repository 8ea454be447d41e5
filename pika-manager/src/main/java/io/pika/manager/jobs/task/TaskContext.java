package io.pika.manager.jobs.task;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.TableState;
import io.pika.core.rpc.TableDescriptor;
import io.pika.manager.control.Term;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.TaskState;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.rules.AttachmentChanges;
import io.pika.manager.state.rules.SharedDatabases;
import io.pika.manager.state.table.TableRecord;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

/** A task's access to its job and to the cluster. Thread-safe. */
public final class TaskContext {
  private static final long DECISION_TIMEOUT_SECONDS = 10;
  private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Term term;
  private final JobRecord job;
  private TaskState state;
  private long nextProgressNanos = System.nanoTime();

  TaskContext(Term term, JobRecord job) {
    this.term = term;
    this.job = job;
    this.state = job.task();
  }

  public Term term() {
    return term;
  }

  /** As it was when this attempt began. */
  public JobRecord job() {
    return job;
  }

  /** The job's table as it is now. Fails the task if it has been dropped. */
  public TableRecord table() {
    TableRecord table = term.state().table(job.subject());
    if (table == null || table.state() == TableState.DROPPING) {
      throw new TaskFailure("table " + job.name() + " was dropped");
    }
    return table;
  }

  /** An argument or a saved value; empty if there is none. */
  public synchronized String value(String name) {
    return state.values().getOrDefault(name, "");
  }

  /** Like {@link #save}, for a value that is no progress: the error that is being retried stays. */
  public void saveAttempt(String name, long number) throws InterruptedException {
    await(update(before -> before.with(Map.of(name, Long.toString(number)))));
  }

  /** Adds or replaces values, and returns when they are durable. */
  public void save(Map<String, String> values) throws InterruptedException {
    await(update(before -> before.with(values).waitingFor("")));
  }

  /** Adds results that become durable with the task's end, so that it need not wait for a save. */
  public synchronized void result(Map<String, String> results) {
    results.forEach((name, value) -> state = state.with(Map.of(TaskState.RESULT + name, value)));
  }

  /** May be called often: progress is written at most once a second, and the call does not wait for that. */
  public synchronized void progress(long done, long total, String unit) {
    boolean advanced = done > state.progress().done();
    state = state.with(new TaskState.Progress(done, total, unit)).waitingFor(advanced ? "" : state.waiting());
    if (System.nanoTime() - nextProgressNanos >= 0) {
      nextProgressNanos = System.nanoTime() + PROGRESS_INTERVAL_NANOS;
      var _ = update(UnaryOperator.identity());
    }
  }

  /** Submits under the lock, so that saves reach the controller in order. */
  private synchronized CompletableFuture<Decision> update(UnaryOperator<TaskState> change) {
    state = change.apply(state);
    return term.submit(new Step.SaveTask(job.id(), state));
  }

  synchronized TaskState state() {
    return state;
  }

  /** Records the highest epoch in the restored data, its key count and the time that it reaches (0 if unknown). */
  public void restored(long epoch, long keys, long atMs) throws InterruptedException {
    decide(new Step.DataRestored(job.id(), epoch, keys, atMs));
    if (atMs != 0) {
      save(Map.of(TaskState.RESULT + "at", Instant.ofEpochMilli(atMs).toString()));
    }
  }

  /**
   * Gives the job's table exactly the users, functions and CONFIG SET values of a descriptor. Shared databases keep what they have: they get
   * a kind only if they have none of it, and in a recovery whatever is missing.
   */
  public void restoreAttachments(TableDescriptor descriptor) throws InterruptedException {
    AttachmentCopies copies = new AttachmentCopies(term.state(), this::decide);
    TableRecord table = table();
    for (AttachmentKind kind : Descriptors.KINDS) {
      Map<String, Bytes> own = new TreeMap<>();
      Descriptors.attachments(descriptor, kind)
          .forEach(each -> own.put(each.getName(), Bytes.of(each.getContent().toByteArray())));
      if (table.holder() != table.id()) {
        Map<String, Bytes> ofServer = SharedDatabases.contents(term.state(), table.holder(), kind);
        if (ofServer.isEmpty() || job.kind() == JobKind.RECOVER_TABLE) {
          own.entrySet().stream().filter(each -> !SharedDatabases.staysWithTable(kind, each.getKey()))
              .forEach(each -> ofServer.putIfAbsent(each.getKey(), each.getValue()));
          copies.set(table.holder(), kind, ofServer);
        }
        own.keySet().removeIf(name -> !SharedDatabases.staysWithTable(kind, name));
      }
      copies.set(table.id(), kind, own);
    }
  }

  /** Waits until a request is durable. A refusal fails the task, unless it is temporary. */
  public void decide(Request request) throws InterruptedException {
    await(term.submit(request));
  }

  /** Like {@link #decide}, for work that has no job. */
  public static Decision await(CompletableFuture<Decision> pending) throws InterruptedException {
    try {
      Decision decision = pending.get(DECISION_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      if (decision instanceof Decision.Rejected(Refusal refusal)) {
        throw refusal.kind() == Refusal.Kind.UNAVAILABLE || refusal.code().equals(AttachmentChanges.CONFLICT)
            ? NodeChannels.unavailable(refusal.message())
            : new TaskFailure(refusal.message());
      }
      return decision;
    } catch (ExecutionException | TimeoutException e) {
      throw NodeChannels.unavailable("the manager cannot write its metadata");
    }
  }
}
