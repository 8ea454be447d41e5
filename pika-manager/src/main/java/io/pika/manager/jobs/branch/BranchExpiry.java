package io.pika.manager.jobs.branch;

import io.pika.core.model.TableState;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.task.TaskContext;
import io.pika.manager.jobs.task.Workers;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.request.Expected;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.rules.Exchanges;
import io.pika.manager.state.rules.ReplacedStates;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/** Drops the branches whose TTL has passed. */
public final class BranchExpiry implements Workers.Work<Boolean> {
  private static final int MAX_DROPS_PER_ROUND = 64;

  private final LongSupplier nowMs;
  /** The tables are read again only after a change, or when the earliest TTL that they had has passed. */
  private long seenVersion = -1;
  private long earliestMs;

  public BranchExpiry(LongSupplier nowMs) {
    this.nowMs = nowMs;
  }

  @Override
  public Set<Boolean> due(Term term) {
    return Set.of(true);
  }

  @Override
  public synchronized void attempt(Term term, Boolean item) throws InterruptedException {
    long version = term.feed().version();
    long now = nowMs.getAsLong();
    if (version == seenVersion && now < earliestMs) {
      return;
    }
    List<TableRecord> expiring = term.state().tables().values().stream()
        .filter(table -> table.state() == TableState.READY && expiresAtMs(table) != 0).toList();
    seenVersion = version;
    earliestMs = expiring.stream().mapToLong(BranchExpiry::expiresAtMs).min().orElse(Long.MAX_VALUE);
    for (TableRecord table : expiring.stream()
        .filter(each -> expiresAtMs(each) <= now && !isInUse(term, each)).limit(MAX_DROPS_PER_ROUND)
        .toList()) {
      // A restore in place changes the name, and with it the settings' version.
      TaskContext
          .await(term.submit(new Request.IfSettings(table.id(), Expected.version(table.settingsVersion()),
              new JobRequest.DropTable(table.id(), JobRecord.Origin.because("its TTL has passed")))));
    }
  }

  private static long expiresAtMs(TableRecord table) {
    Lineage lineage = table.details().lineage();
    return lineage == null || lineage.kind() != Lineage.Kind.BRANCH ? 0 : lineage.expiresAtMs();
  }

  private static boolean isInUse(Term term, TableRecord table) {
    return Exchanges.restoreRefusal(term.state(), table.id()) != null
        || ReplacedStates.isBeingReplaced(term.state(), table)
        || BranchTasks.jobReading(term.state(), table.asServerless().storage().prefix()).isPresent();
  }
}
