package io.pika.manager.control.usage;

import io.pika.core.bytes.Bytes;
import io.pika.core.meta.KeyRange;
import io.pika.core.meta.RangeResult;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.TenantNames;
import io.pika.core.rpc.MeteredTable;
import io.pika.core.rpc.UsageDay;
import io.pika.manager.state.ClusterState;
import java.util.function.BiConsumer;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the ledger small, one transaction at a time. It merges each closed hour into its day record. If the ledger is over its bound, it
 * also gives up detail, oldest first and in stages, and writes only what managers of feature level 2 can read. For one thread.
 */
final class Rollup {
  private static final Logger LOG = LoggerFactory.getLogger(Rollup.class);
  /** Each record can take two writes. */
  private static final int PAGE = Ledger.MAX_WRITES / 2;
  /** After a pass that could not free enough. */
  private static final long PAUSE_MS = 5 * 60_000;
  /** Time to finalize an upgrade or raise the heap, if the ledger was far over its bound when it was loaded. */
  private static final long GRACE_MS = 24 * Periods.HOUR_MS;
  private static final String DELETED_TABLES = "(deleted)";

  private enum Stage {
    DAILY("merging old usage into daily totals"),
    MONTHLY("merging old usage into monthly totals"),
    DELETED("merging the usage of each tenant's deleted tables"),
    EXPIRE("deleting the usage of earlier months");

    private final String action;

    Stage(String action) {
      this.action = action;
    }
  }

  private final Ledger ledger;
  private final ClusterState state;
  private final long maxBytes;
  private final long graceEndMs;
  /** The bound until the grace period ends. */
  private long graceBytes;
  private int mergedHour;
  /** What is left of this hour's pass over the hour records; null if nothing. */
  private @Nullable KeyRange hoursLeft;
  /** Null while no detail is being given up. */
  private @Nullable Stage stage;
  private KeyRange stageLeft = UsageRecords.DAYS;
  private long pausedMs;

  Rollup(Ledger ledger, ClusterState state, long maxBytes, long nowMs) {
    this.ledger = ledger;
    this.state = state;
    this.maxBytes = maxBytes;
    this.graceEndMs = nowMs + GRACE_MS;
    this.graceBytes = ledger.bytes() > maxBytes + maxBytes / 16 ? ledger.bytes() + maxBytes / 2 : 0;
  }

  /** Returns false if there is nothing to do. */
  boolean step(long nowMs) {
    int hour = Periods.hour(nowMs);
    if (hoursLeft == null && hour != mergedHour
        && state.config().featureLevel() >= FeatureLevel.SAFEGUARDS) {
      mergedHour = hour;
      hoursLeft = UsageRecords.since(Periods.day(nowMs) - 1);
    }
    if (hoursLeft != null) {
      hoursLeft = rewrite(hoursLeft, (edit, key) -> mergeHour(edit, key, hour));
      return true;
    }
    if (nowMs >= graceEndMs || ledger.bytes() <= maxBytes) {
      graceBytes = 0;
    }
    if (stage == null && ledger.bytes() > Math.max(maxBytes, graceBytes)
        && Math.abs(nowMs - pausedMs) >= PAUSE_MS) {
      graceBytes = 0;
      begin(Stage.DAILY);
    }
    if (stage == null) {
      return false;
    }
    shrink(stage, nowMs);
    return true;
  }

  private void begin(Stage next) {
    LOG.warn("usage takes {} of its {} bytes in the metadata store; {}", ledger.bytes(), maxBytes,
        next.action);
    stage = next;
    stageLeft = UsageRecords.DAYS;
  }

  private void shrink(Stage current, long nowMs) {
    KeyRange left = switch (current) {
      case DAILY -> rewrite(stageLeft, (edit, key) -> mergeDays(edit, key, day -> day, nowMs));
      case MONTHLY -> rewrite(stageLeft, (edit, key) -> mergeDays(edit, key, Periods::lastDayOfMonth, nowMs));
      case DELETED -> rewrite(stageLeft, this::mergeDeleted);
      case EXPIRE -> ledger.expire(Periods.day(Periods.monthStartMs(nowMs))) ? stageLeft : null;
    };
    if (ledger.bytes() <= maxBytes / 8 * 7) {
      stage = null;
    } else if (left != null) {
      stageLeft = left;
    } else if (ledger.bytes() <= maxBytes || current == Stage.EXPIRE) {
      stage = null;
      pausedMs = nowMs;
    } else {
      begin(switch (current) {
        case DAILY -> Stage.MONTHLY;
        case MONTHLY -> Stage.DELETED;
        case DELETED, EXPIRE -> Stage.EXPIRE;
      });
    }
  }

  /** Changes one page of records. Returns the keys after it, or null at the end. */
  private @Nullable KeyRange rewrite(KeyRange keys, BiConsumer<Ledger.Edit, Bytes> change) {
    RangeResult page = ledger.range(keys, PAGE);
    Ledger.Edit edit = ledger.edit(page.entries());
    page.entries().stream().filter(entry -> UsageRecords.isTableRecord(entry.key()))
        .forEach(entry -> change.accept(edit, entry.key()));
    edit.commit();
    return page.more() ? keys.behind(page.entries().getLast().key()) : null;
  }

  private static void mergeHour(Ledger.Edit edit, Bytes key, int openHour) {
    if (!UsageRecords.isHourRecord(key)) {
      return;
    }
    UsageDay record = edit.get(key);
    if (!record.containsHours(openHour)) {
      Bytes target = UsageRecords.day(UsageRecords.dayOf(key), record.getTable());
      edit.replace(key, target, Periods.add(edit.get(target), record));
    }
  }

  /** A month's totals gather under its latest closed day, which a report about any earlier day passes on its way back. */
  private static void mergeDays(Ledger.Edit edit, Bytes key, IntUnaryOperator periodOfDay, long nowMs) {
    int day = UsageRecords.dayOf(key);
    int today = Periods.day(nowMs);
    if (day >= today && UsageRecords.isHourRecord(key)) {
      return;
    }
    UsageDay totals = Totals.of(edit.get(key), periodOfDay, Periods.hour(nowMs));
    Bytes target = UsageRecords.day(day >= today ? day : Math.min(today - 1, Periods.lastDayOfMonth(day)),
        totals.getTable());
    if (target.equals(key)) {
      edit.put(key, totals);
    } else {
      edit.replace(key, target, Periods.add(totals.toBuilder().clearStoredBytes().build(), edit.get(target)));
    }
  }

  /** Only a record without a net change of size can leave its table, because the table's other hours depend on such a change. */
  private void mergeDeleted(Ledger.Edit edit, Bytes key) {
    UsageDay record = edit.get(key);
    MeteredTable table = record.getTable();
    if (table.getId() < 0 || state.table(table.getId()) != null || UsageRecords.isHourRecord(key)
        || record.getHoursMap().values().stream()
            .anyMatch(sums -> sums.getGrowthBytes() != 0 || sums.getUnheldByteSeconds() > 0)) {
      return;
    }
    // Real table ids are never negative.
    MeteredTable all = MeteredTable.newBuilder().setId(~table.getTenant()).setTenant(table.getTenant())
        .setName(TenantNames.qualify(TenantNames.tenantOf(table.getName()), DELETED_TABLES)).build();
    Bytes target = UsageRecords.day(UsageRecords.dayOf(key), all);
    edit.replace(key, target,
        Periods.add(edit.get(target), record.toBuilder().setTable(all).clearStoredBytes().build()));
  }
}
