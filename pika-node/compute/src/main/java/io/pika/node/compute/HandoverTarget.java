package io.pika.node.compute;

import io.pika.core.model.Handover;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.ComputeEvent;
import io.pika.node.compute.standby.Standby;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Prewarms a slot range while its current writers serve it. An {@link Assignment} takes over the cache if the handover completes. */
final class HandoverTarget implements TableRole {
  private static final Duration READY_POLL = Duration.ofMillis(20);

  private final Assignment.Host host;
  private final Table table;
  private final SlotRange range;
  private final Semaphore changes = new Semaphore(0);
  /** Null once the handover has completed or was abandoned. */
  private volatile @Nullable Handover current;

  HandoverTarget(Assignment.Host host, Table table, SlotRange range) {
    this.host = host;
    this.table = table;
    this.range = range;
    this.current = table.layout().handover();
  }

  @Override
  public void follow() {
    Table now = host.parts().topology().table(table.id());
    Handover before = current;
    Handover next = now == null || now.state() == TableState.DROPPING ? null : now.layout().handover();
    if (before != null && !before.equals(next)) {
      current = next != null && next.id() == before.id() ? next : null;
      changes.release();
    }
  }

  @Override
  public boolean isLive() { return current != null; }

  @Override
  public Outcome run() throws InterruptedException {
    Reports reports = new Reports(host.parts().manager(), table.id(), range.epoch());
    Standby standby = null;
    for (Handover handover = current; handover != null
        && !host.isRetired().getAsBoolean(); handover = current) {
      if (handover.stage() == Handover.Stage.WARMING) {
        if (standby == null) {
          standby = host.parts().standbys().open(table, range.from(), range.to());
        }
        String failure = standby.failure();
        if (failure != null) {
          reports.send(Reports.of(ComputeEvent.COMPUTE_FAILED).setError(failure));
        } else if (standby.isReady() && handover.awaited().contains(range.leader())) {
          reports.send(Reports.of(ComputeEvent.COMPUTE_PREPARED));
        }
      }
      boolean _ = changes.tryAcquire(READY_POLL.toNanos(), TimeUnit.NANOSECONDS);
    }
    return Outcome.ENDED;
  }
}
