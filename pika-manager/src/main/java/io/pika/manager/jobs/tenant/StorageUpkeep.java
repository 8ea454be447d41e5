package io.pika.manager.jobs.tenant;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Serverless.Activation;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.TableState;
import io.pika.core.rate.Backoff;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.task.TaskContext;
import io.pika.manager.jobs.task.TaskFailure;
import io.pika.manager.jobs.task.Workers;
import io.pika.manager.state.request.IdentityRequest;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.table.TableRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps stored sizes in line with what tables really hold. It wakes a suspended table whose keys have expired, or that has to evict, and
 * suspends it again unless a client has come. It also publishes the part of its tenant's quota that each evicting table may fill.
 */
public final class StorageUpkeep implements Workers.Work<Boolean> {
  /** A smaller table costs less in a month than the wake would, so it is woken only over a quota. */
  private static final long MIN_BYTES = 1 << 20;
  private static final long AWAKE_MS = 5000;
  /** Between the wakes of a table that no client uses, so that keys which expire one by one do not keep it awake. */
  private static final Backoff PAUSE_MS = new Backoff(10_000, 86_400_000);
  private static final long MAX_PAUSE_OVER_QUOTA_MS = 30_000;
  private static final int MAX_AWAKE = 4;

  private final LongSupplier nowMs;
  /** By table. They start again with each manager, which costs a few wakes. */
  private final Map<Integer, Wake> wakes = new HashMap<>();
  private final Set<Integer> awake = new HashSet<>();
  private long seenVersion = -1;
  private List<Integer> expiring = List.of();

  /** @param epoch the table's after this wake; a higher one means that a client has woken it since */
  private record Wake(long atMs, long pauseMs, long epoch) {}

  public StorageUpkeep(LongSupplier nowMs) {
    this.nowMs = nowMs;
  }

  @Override
  public Set<Boolean> due(Term term) {
    return term.state().config().featureLevel() >= FeatureLevel.SAFEGUARDS
        && !term.state().config().role().isReadOnly() ? Set.of(true) : Set.of();
  }

  @Override
  public synchronized void attempt(Term term, Boolean item) throws InterruptedException {
    term.metering().takeEvictionShares().forEach((table, bytes) -> {
      var _ = term.submit(new IdentityRequest.SetEvictAt(table, bytes));
    });
    long now = nowMs.getAsLong();
    awake.removeIf(id -> isFinished(term, id, now));
    if (term.feed().version() != seenVersion) {
      seenVersion = term.feed().version();
      expiring = term.state().tables().values().stream()
          .filter(table -> nextExpiryMs(table) != 0 && !table.isView())
          .map(TableRecord::id).toList();
      wakes.entrySet().removeIf(each -> !isLastWake(term.state().table(each.getKey()), each.getValue()));
    }
    Set<Integer> evicting = term.metering().tablesToEvict();
    for (int id : Stream.concat(evicting.stream(), expiring.stream()).toList()) {
      TableRecord table = term.state().table(id);
      if (awake.size() < MAX_AWAKE && table != null && isDue(term, table, evicting.contains(id), now)) {
        wake(term, table, now);
      }
    }
  }

  private static boolean isLastWake(@Nullable TableRecord table, Wake wake) {
    return table != null && table.epoch() <= wake.epoch;
  }

  private static long nextExpiryMs(TableRecord table) {
    return table.isServerless() ? table.asServerless().activation().nextExpiryMs() : 0;
  }

  private boolean isDue(Term term, TableRecord table, boolean mustEvict, long now) {
    if (!table.isServerless() || table.asServerless().phase() != Phase.SUSPENDED
        || table.state() != TableState.READY || table.blocked()
        || table.details().tenancy().held()
        || (!mustEvict && (nextExpiryMs(table) == 0 || nextExpiryMs(table) > now))) {
      return false;
    }
    boolean overQuota = mustEvict || term.metering().alerts().isFull(table);
    if (!overQuota && (nextExpiryMs(table) == Activation.UNKNOWN_EXPIRY
        || term.metering().storedBytes(table.id()) < MIN_BYTES)) {
      return false;
    }
    Wake last = wakes.get(table.id());
    // A table with nothing to evict would be woken forever, so only known expiry times shorten the pause.
    boolean urgent = overQuota && nextExpiryMs(table) != 0 && nextExpiryMs(table) <= now;
    return last == null
        || now - last.atMs >= (urgent ? Math.min(last.pauseMs, MAX_PAUSE_OVER_QUOTA_MS) : last.pauseMs);
  }

  private void wake(Term term, TableRecord table, long now) throws InterruptedException {
    Wake last = wakes.get(table.id());
    wakes.put(table.id(),
        new Wake(now, last == null ? PAUSE_MS.first() : PAUSE_MS.next(last.pauseMs), table.epoch() + 1));
    try {
      TaskContext.await(term.submit(term.serverless().wakeRequest(table.id())));
      awake.add(table.id());
    } catch (TaskFailure refused) {
      // It is tried again after the pause.
      awake.remove(table.id());
    }
  }

  private boolean isFinished(Term term, int id, long now) {
    TableRecord table = term.state().table(id);
    Wake wake = wakes.get(id);
    if (table == null || wake == null || table.asServerless().phase() == Phase.SUSPENDED
        || term.reports().activities().table(id).perSecond() > 0) {
      return true;
    }
    if (now - wake.atMs < AWAKE_MS
        || (table.asServerless().phase() == Phase.WAKING && now - wake.atMs < MAX_PAUSE_OVER_QUOTA_MS)) {
      return false;
    }
    var _ = term.submit(new ServerlessRequest.SuspendTable(id));
    return true;
  }
}
