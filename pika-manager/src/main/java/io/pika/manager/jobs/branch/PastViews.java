package io.pika.manager.jobs.branch;

import io.grpc.Status;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.Serverless;
import io.pika.core.model.TableState;
import io.pika.core.model.ViewNames;
import io.pika.core.rpc.HistoryProto.Window;
import io.pika.core.rpc.OpenViewReply;
import io.pika.manager.control.Term;
import io.pika.manager.control.ViewUses;
import io.pika.manager.jobs.task.AttachmentCopies;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.rules.SharedDatabases;
import io.pika.manager.state.rules.ViewLimits;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Opens the hidden branches that PKASOF reads. Gateways repeat their call until a view is ready, and then while clients use it. */
public record PastViews(Term term) {
  /** Below the deadline of a node's call. */
  private static final Duration WAIT = Duration.ofSeconds(1);
  /** Twice as long as a gateway uses a view without asking again. */
  private static final Duration LEASE = Duration.ofSeconds(2);
  private static final Duration DECISION_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration SUSPEND_AFTER = Duration.ofSeconds(30);
  private static final OpenViewReply PENDING = OpenViewReply.getDefaultInstance();

  public OpenViewReply open(int tableId, long atMs, long nowMs) throws InterruptedException {
    TableRecord table = term.state().table(tableId);
    if (table == null || !table.isServerless() || table.state() != TableState.READY) {
      return refusal("only a serverless table that is ready has a history");
    }
    TableRecord source = Ancestry.asOf(term.state(), table, atMs);
    Serverless history = source.asServerless();
    long fromMs = Math.max(Math.max(source.createdAtMs(), history.historyFromMs()),
        nowMs - history.retentionMs());
    if (atMs < fromMs || atMs > nowMs) {
      return refusal(BranchTasks.outsideWindow(table.name(), atMs,
          Window.newBuilder().setFromMs(fromMs).setToMs(nowMs).build()));
    }
    String name = ViewNames.of(source.name(), atMs);
    OpenViewReply created = term.state().table(name) == null ? create(source, name, atMs) : PENDING;
    return created.equals(PENDING) ? await(table, source, name) : created;
  }

  private OpenViewReply create(TableRecord source, String name, long atMs) throws InterruptedException {
    JobRequest.Creation view = new JobRequest.CreateServerlessTable(name, source.slots(),
        source.passwordHash(),
        source.crossSlot(),
        SUSPEND_AFTER.toMillis(), 0, term.serverless().backends(), JobRecord.Origin.VIEW);
    Decision decision = decide(BranchTasks.branchOrder(source, view, atMs, JobRecord.Origin.VIEW));
    if (!(decision instanceof Decision.Rejected(Refusal why)) || term.state().table(name) != null) {
      return PENDING;
    }
    boolean busy = why.equals(ViewLimits.TOO_MANY);
    return busy && dropLeastRecentlyUsed(source)
        ? PENDING
        : refusal(why.message()).toBuilder().setBusy(busy).build();
  }

  private boolean dropLeastRecentlyUsed(TableRecord source) throws InterruptedException {
    ViewUses uses = term.serverless().views();
    Optional<TableRecord> idle = ViewLimits.competing(term.state(), source.tenant(), source.id()).stream()
        .filter(view -> view.state() == TableState.READY
            && view.asServerless().phase() != Serverless.Phase.WAKING)
        .filter(view -> uses.idleFor(view.id()).compareTo(LEASE) > 0)
        .max(Comparator.comparing(view -> uses.idleFor(view.id())));
    if (idle.isPresent()) {
      drop(idle.get());
    }
    return idle.isPresent();
  }

  private OpenViewReply await(TableRecord table, TableRecord source, String name)
      throws InterruptedException {
    TableRecord view = term.state().table(name);
    if (view == null) {
      return PENDING;
    }
    if (ViewLimits.sourceOf(view) != source.id()) {
      // The name has passed to another table, by a rename, a swap or a restore.
      drop(view);
      return PENDING;
    }
    term.serverless().views().use(view.id());
    JobRecord creation = term.state().lifeJob(view.id());
    term.controller().await(() -> stateOf(view) != TableState.CREATING, WAIT);
    if (stateOf(view) == TableState.READY) {
      copyAttachments(table, view);
      return OpenViewReply.newBuilder().setView(view.id()).build();
    }
    JobRecord ended = creation == null || stateOf(view) == TableState.CREATING
        ? null
        : term.controller().await(creation.id(), WAIT);
    return ended == null ? PENDING : refusal(ended.error());
  }

  private TableState stateOf(TableRecord view) {
    TableRecord current = term.state().table(view.id());
    return current == null ? TableState.DROPPING : current.state();
  }

  /** Scripts on a view run with today's users and functions. It gets no settings, because it must not evict keys. */
  private void copyAttachments(TableRecord table, TableRecord view) throws InterruptedException {
    AttachmentCopies copies = new AttachmentCopies(term.state(), change -> {
      switch (decide(change)) {
        case Decision.Accepted accepted -> {
          // A wake follows the copies in the topology, so it needs no wait.
          if (view.asServerless().phase() != Serverless.Phase.SUSPENDED) {
            term.awaitNodes(accepted.answer(), WAIT);
          }
        }
        case Decision.Rejected(Refusal why) ->
          throw Status.ABORTED.withDescription(why.message()).asRuntimeException();
      }
    });
    for (AttachmentKind kind : List.of(AttachmentKind.USER, AttachmentKind.LIBRARY)) {
      copies.set(view.id(), kind, SharedDatabases.contents(term.state(), table.holder(), kind));
    }
  }

  void drop(TableRecord view) throws InterruptedException {
    decide(new JobRequest.DropTable(view.id(), JobRecord.Origin.VIEW));
  }

  private Decision decide(Request request) throws InterruptedException {
    try {
      return term.submit(request).get(DECISION_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw Status.UNAVAILABLE.withCause(e).asRuntimeException();
    }
  }

  private static OpenViewReply refusal(String why) {
    return OpenViewReply.newBuilder().setRefusal(why).build();
  }
}
