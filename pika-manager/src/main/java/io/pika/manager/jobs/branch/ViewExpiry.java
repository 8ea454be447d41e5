package io.pika.manager.jobs.branch;

import io.pika.core.model.Serverless;
import io.pika.core.model.TableState;
import io.pika.manager.control.Term;
import io.pika.manager.control.ViewUses;
import io.pika.manager.jobs.task.Workers;
import io.pika.manager.state.rules.ViewLimits;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Drops the views that have suspended, and those of dropped tables. */
public final class ViewExpiry implements Workers.Work<Boolean> {
  /** A new view is suspended until its first read. */
  private static final Duration IDLE = Duration.ofSeconds(30);

  private long seenVersion = -1;
  private List<TableRecord> views = List.of();

  @Override
  public Set<Boolean> due(Term term) {
    return Set.of(true);
  }

  @Override
  public synchronized void attempt(Term term, Boolean item) throws InterruptedException {
    ViewUses uses = term.serverless().views();
    long version = term.feed().version();
    if (version != seenVersion) {
      seenVersion = version;
      views = term.state().tables().values().stream()
          .filter(table -> table.isView() && table.state() != TableState.DROPPING).toList();
      uses.retain(view -> term.state().table(view) != null);
    }
    for (TableRecord view : views) {
      TableRecord source = term.state().table(ViewLimits.sourceOf(view));
      boolean idle = view.asServerless().phase() == Serverless.Phase.SUSPENDED
          && uses.idleFor(view.id()).compareTo(IDLE) > 0;
      if (idle || source == null || source.state() == TableState.DROPPING) {
        new PastViews(term).drop(view);
      }
    }
  }
}
