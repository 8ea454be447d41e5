package io.pika.manager.jobs.branch;

import io.pika.core.model.AttachmentKind;
import io.pika.core.model.Serverless.Phase;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.task.AttachmentCopies;
import io.pika.manager.jobs.task.Task;
import io.pika.manager.jobs.task.TaskContext;
import io.pika.manager.jobs.task.TaskFailure;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.request.IdentityRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.rules.Exchanges;
import io.pika.manager.state.rules.SharedDatabases;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The part of a restore in place or a swap that waits for nodes: afterwards, no gateway can reach the tables under their old numbers. */
public final class ExchangeTasks {
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(2);
  /** For each step. Clients' commands wait meanwhile. */
  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(12);
  private static final Duration WAKE_RETRY = Duration.ofMillis(200);

  private ExchangeTasks() {}

  /** Adds the swap and the reshard, and lets each job that restores a table also replace another. */
  public static Map<JobKind, Task> around(Map<JobKind, Task> tasks) {
    Map<JobKind, Task> all = new EnumMap<>(tasks);
    all.replaceAll((kind, task) -> kind.restoresTable() ? context -> restore(context, task) : task);
    all.put(JobKind.SWAP_DATABASES, ExchangeTasks::isolate);
    all.put(JobKind.RESHARD_TABLE, ReshardTask::run);
    return all;
  }

  private static void restore(TaskContext context, Task fill) throws InterruptedException {
    if (context.job().heldTables().isEmpty()) {
      fill.run(context);
    }
    if (!Exchanges.isExchange(context.job())) {
      return;
    }
    // Most of the copying is done while the table still serves. The hold then keeps its attachments from changing.
    copyAttachments(context);
    isolate(context);
    copyAttachments(context);
  }

  static void copyAttachments(TaskContext context) throws InterruptedException {
    int old = Integer.parseInt(context.value(Exchanges.REPLACES));
    AttachmentCopies copies = new AttachmentCopies(context.term().state(), context::decide);
    for (AttachmentKind kind : AttachmentKind.values()) {
      copies.set(context.job().subject(), kind, SharedDatabases.contents(context.term().state(), old, kind));
    }
  }

  /**
   * A gateway that knows of the hold sends nothing. One that does not is stopped by the suspend, unless the writer was cut off instead of
   * releasing the table. So if a gateway stays silent, a new writer fences the old one.
   */
  private static void isolate(TaskContext context) throws InterruptedException {
    Term term = context.term();
    context.decide(new IdentityRequest.HoldTables(context.job().id()));
    context.decide(new Request.Barrier());
    long version = term.feed().version();
    List<Integer> tables = Objects.requireNonNull(term.state().job(context.job().id())).heldTables();
    for (int table : tables) {
      context.decide(new ServerlessRequest.SuspendTable(table));
    }
    require(awaitSuspension(term, tables, STEP_TIMEOUT), "the table did not suspend in time");
    if (term.awaitGateways(version, CONFIRM_TIMEOUT)) {
      return;
    }
    for (int table : tables) {
      fence(context, table);
    }
  }

  static boolean awaitSuspension(Term term, List<Integer> tables, Duration timeout)
      throws InterruptedException {
    return term.controller()
        .await(() -> tables.stream().noneMatch(table -> phase(term, table) == Phase.SUSPENDING), timeout);
  }

  private static void fence(TaskContext context, int table) throws InterruptedException {
    Term term = context.term();
    long deadlineNanos = System.nanoTime() + STEP_TIMEOUT.toNanos();
    do {
      require(System.nanoTime() - deadlineNanos < 0,
          "a gateway does not answer, and the table did not wake to fence it out; start or remove that gateway");
      // Refused while the pool is refilled.
      var _ = term.submit(term.serverless().wakeRequest(table));
    } while (!term.controller().await(() -> phase(term, table) == Phase.ACTIVE, WAKE_RETRY));
    if (context.job().kind() != JobKind.SWAP_DATABASES) {
      context.decide(new ServerlessRequest.SuspendTable(table));
    }
  }

  private static Phase phase(Term term, int id) {
    TableRecord table = term.state().table(id);
    return table == null ? Phase.SUSPENDED : table.asServerless().phase();
  }

  private static void require(boolean condition, String failure) {
    if (!condition) {
      throw new TaskFailure(failure + "; nothing was changed");
    }
  }
}
