package io.pika.manager.control;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Handover;
import io.pika.core.model.Serverless.Activation;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.ComputeReport;
import io.pika.manager.state.ComputePool;
import io.pika.manager.state.StateView;
import io.pika.manager.state.request.LayoutStep;
import io.pika.manager.state.request.PlacementRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.TableRecord;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Turns the reports of compute nodes into requests, and keeps their soft state: idleness and reader lag. Thread-safe. */
public final class ComputeReports {
  /** An idle writer repeats its report several times in this period. */
  private static final long IDLE_VALID_MS = 1_000;

  private final StateView state;
  private final Supplier<ComputePool> pool;
  private final LongSupplier nowMs;
  private final Map<Assignment, Long> idleAtMs = new ConcurrentHashMap<>();
  private final Map<Assignment, Progress> followers = new ConcurrentHashMap<>();

  private record Assignment(int table, int node) {}

  /** A reader's or target's latest report. {@code readAtMs} is the monotonic time at which its read count last changed. */
  public record Progress(long lagBytes, long lagMs, long reads, long readAtMs) {}

  ComputeReports(StateView state, Supplier<ComputePool> pool, LongSupplier nowMs) {
    this.state = state;
    this.pool = pool;
    this.nowMs = nowMs;
  }

  /** Empty until the node has reported to this manager. */
  public Optional<Progress> progress(int table, int node) {
    return Optional.ofNullable(followers.get(new Assignment(table, node)));
  }

  Optional<Request> requestFor(ComputeReport report) {
    TableRecord table = state.table(report.getTable());
    int node = report.getNodeId();
    if (table == null || !table.hasCompute(node)) {
      return Optional.empty();
    }
    if (table.layout().followers().contains(node)) {
      return Optional.ofNullable(ofFollower(table, report));
    }
    Predicate<SlotRange> isReported = range -> range.epoch() == report.getEpoch();
    return table.rangeOf(node).filter(isReported).map(_ -> ofWriter(table, report))
        .or(() -> table.layout().departing(node).filter(isReported).map(_ -> ofDeparting(table, report)));
  }

  private @Nullable Request ofWriter(TableRecord table, ComputeReport report) {
    return switch (report.getEvent()) {
      case COMPUTE_SERVING -> advance(report, Activation.of(Phase.ACTIVE, 0));
      case COMPUTE_WAKE_ERROR -> advance(report, new Activation(Phase.WAKING, error(report), 0, Bytes.EMPTY));
      case COMPUTE_IDLE -> {
        idleAtMs.put(new Assignment(table.id(), report.getNodeId()), nowMs.getAsLong());
        yield isIdle(table) ? advance(report, Activation.of(Phase.SUSPENDING, 0)) : null;
      }
      case COMPUTE_RELEASED -> advance(report, new Activation(Phase.SUSPENDED, "", report.getKeys(),
          Bytes.of(report.getIdleWaits().toByteArray()), report.getNextExpiryMs()));
      case COMPUTE_FAILED ->
        new PlacementRequest.EndActivation(table.id(), report.getEpoch(), pool.get(), error(report));
      case COMPUTE_PREPARED -> prepared(table, report.getNodeId());
      case COMPUTE_FOLLOWING, COMPUTE_UNSPECIFIED, UNRECOGNIZED -> null;
    };
  }

  private @Nullable Request ofFollower(TableRecord table, ComputeReport report) {
    return switch (report.getEvent()) {
      case COMPUTE_FOLLOWING -> following(table, report);
      case COMPUTE_PREPARED -> prepared(table, report.getNodeId());
      case COMPUTE_FAILED ->
        new PlacementRequest.ChangeLayout(table.id(),
            new LayoutStep.Unassign(report.getNodeId(), error(report)));
      case COMPUTE_SERVING, COMPUTE_WAKE_ERROR, COMPUTE_IDLE, COMPUTE_RELEASED, COMPUTE_UNSPECIFIED,
          UNRECOGNIZED ->
        null;
    };
  }

  private static @Nullable Request ofDeparting(TableRecord table, ComputeReport report) {
    boolean isDone = report.getEvent() == ComputeEvent.COMPUTE_RELEASED
        || report.getEvent() == ComputeEvent.COMPUTE_FAILED;
    return isDone
        ? new PlacementRequest.ChangeLayout(table.id(),
            new LayoutStep.Unassign(report.getNodeId(), report.getError()))
        : null;
  }

  private @Nullable Request following(TableRecord table, ComputeReport report) {
    int node = report.getNodeId();
    followers.compute(new Assignment(table.id(), node),
        (_, last) -> new Progress(report.getLagBytes(), report.getLagMs(), report.getReads(),
            last != null && last.reads == report.getReads() ? last.readAtMs : nowMs.getAsLong()));
    if (table.layout().reader(node).filter(reader -> reader.ready() != report.getReady()).isPresent()) {
      return new PlacementRequest.ChangeLayout(table.id(),
          new LayoutStep.SetReaderReady(node, report.getReady()));
    }
    return null;
  }

  private static @Nullable Request prepared(TableRecord table, int node) {
    Handover handover = table.layout().handover();
    return handover != null && handover.awaited().contains(node)
        ? new PlacementRequest.ChangeLayout(table.id(), new LayoutStep.Prepared(handover.id(), node))
        : null;
  }

  private boolean isIdle(TableRecord table) {
    long now = nowMs.getAsLong();
    boolean writersIdle = table.ranges().stream()
        .allMatch(range -> idleAtMs.getOrDefault(new Assignment(table.id(), range.leader()),
            Long.MIN_VALUE) >= now - IDLE_VALID_MS);
    return writersIdle && table.layout().departing().isEmpty()
        && table.layout().readers().stream().flatMap(reader -> progress(table.id(), reader.node()).stream())
            .allMatch(reader -> reader.reads == 0
                || now - reader.readAtMs >= table.asServerless().suspendAfterMs());
  }

  void forgetEndedAssignments() {
    Predicate<Assignment> hasEnded = assignment -> {
      TableRecord table = state.table(assignment.table);
      return table == null || !table.hasCompute(assignment.node);
    };
    idleAtMs.keySet().removeIf(hasEnded);
    followers.keySet().removeIf(hasEnded);
  }

  private static Request advance(ComputeReport report, Activation reached) {
    return new PlacementRequest.AdvanceActivation(report.getTable(), report.getEpoch(), reached);
  }

  private static String error(ComputeReport report) {
    return report.getError().isEmpty() ? "see the log of its compute node" : report.getError();
  }
}
