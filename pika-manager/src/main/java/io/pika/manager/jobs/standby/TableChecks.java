package io.pika.manager.jobs.standby;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.pika.core.model.TableState;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.branch.StorageCalls;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks that a standby's tables can be read, and remembers the results. A check also restores lost copies of objects. Thread-safe. */
final class TableChecks {
  private static final int PARALLEL_CHECKS = 8;
  /** A check costs about three requests, so many intact tables take turns. */
  private static final int MAX_RECHECKS_PER_ROUND = 100;

  sealed interface Result {}

  record Intact(long walEnd, long round) implements Result {}

  /** An object that the table needs is missing or damaged. */
  record Unreadable(String reason) implements Result {}

  /** The check did not finish. */
  record Unknown(String reason) implements Result {}

  private final Term term;
  private final StorageCalls storage;
  private final String source;
  private final Map<Integer, Result> byId = new ConcurrentHashMap<>();
  private final AtomicLong round = new AtomicLong();

  TableChecks(Term term, StorageCalls storage, String source) {
    this.term = term;
    this.storage = storage;
    this.source = source;
  }

  /** The local tables that are copies of the primary's. */
  List<TableRecord> copies() {
    return term.state().tables().values().stream().filter(table -> {
      Lineage lineage = table.details().lineage();
      return table.state() == TableState.READY && lineage != null && lineage.kind() == Lineage.Kind.RECOVERY
          && lineage.location().startsWith(source + "/");
    }).toList();
  }

  /** Checks every table that is not known to be readable, and the others with the oldest results. A promotion checks all. */
  void run(StandbyRounds.Depth depth) {
    round.incrementAndGet();
    List<TableRecord> copies = copies();
    byId.keySet().retainAll(copies.stream().map(TableRecord::id).collect(Collectors.toSet()));
    List<TableRecord> due = new ArrayList<>(copies);
    due.sort(Comparator.comparingLong(this::readableInRound));
    long limit = depth == StandbyRounds.Depth.ALL_THAT_ARRIVED
        ? due.size()
        : due.stream().filter(table -> readableInRound(table) == 0).count() + MAX_RECHECKS_PER_ROUND;
    var _ = due.stream().limit(limit).gather(Gatherers.mapConcurrent(PARALLEL_CHECKS, this::check)).toList();
  }

  private long readableInRound(TableRecord table) {
    return last(table) instanceof Intact intact ? intact.round() : 0;
  }

  /** Null if the table has not been checked. */
  @Nullable
  Result last(TableRecord table) {
    return byId.get(table.id());
  }

  Result lastOrCheck(TableRecord table) {
    Result known = last(table);
    return known == null ? check(table) : known;
  }

  private Result check(TableRecord table) {
    Result result;
    try {
      result = new Intact(storage.verifyCopies(table).getWalEnd(), round.get());
    } catch (StatusRuntimeException e) {
      String reason = NodeChannels.describe(e);
      Result before = last(table);
      // An outage does not mend a table.
      result = e.getStatus().getCode() == Status.Code.DATA_LOSS
          ? new Unreadable(reason)
          : before instanceof Unreadable ? before : new Unknown(reason);
    }
    byId.put(table.id(), result);
    return result;
  }

  List<StandbyStatus.Unreadable> unreadable() {
    return copies()
        .stream().<StandbyStatus.Unreadable>flatMap(table -> last(table) instanceof Unreadable(String reason)
            ? Stream.of(new StandbyStatus.Unreadable(table.name(), reason))
            : Stream.empty())
        .toList();
  }
}
