package io.pika.manager.state.job;

import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Multi-step work that goes on after the crash of a manager: where it is stands in the store.
 *
 * @param subject id of the table or node that it is about
 * @param name of the table as it was (or is to be) called, address of the node
 * @param error why it failed; empty otherwise
 * @param steps those begun, in order; the last one is the current one while the job runs
 * @param version topology version that nodes must have for the current step
 * @param cursor how far a step that goes over many tables has come: the last table id it has done, from -1. Of a job that doubles slots: how
 *     many the table is to have
 * @param origin who asked, and under which key of theirs
 * @param moves what it brings to other nodes; empty for most kinds
 * @param successor node that gets all that another one has, and takes its place; 0: there is none
 */
public record JobRecord(long id, JobKind kind, int subject, String name, JobStatus status, String error,
    List<StepTimes> steps, long version, int cursor, Origin origin, List<Move> moves,
    int successor, TaskState task) {
  /** A transaction of etcd takes so many with room for what else changes. */
  public static final int MOST_MOVES = 1000;
  private static final String HOLDS = "holds";
  /** A hint that earlier releases ignore. */
  private static final String PREFERS_SPEED = "prefersSpeed";

  public JobRecord {
    steps = List.copyOf(steps);
    moves = List.copyOf(moves);
  }

  /** @param finishedAtMs 0: not yet */
  public record StepTimes(JobStep step, long startedAtMs, long finishedAtMs) {}

  /**
   * Who asked for a job.
   *
   * @param by name of the token; {@code manager} for what nobody asked for
   * @param requestId the caller's Idempotency-Key, empty: none
   * @param fingerprint of the request, to tell a repeated one from another one under the same key
   */
  public record Origin(String by, String requestId, String fingerprint, Owner owner) {
    public static final Origin MANAGER = new Origin("manager", "", "");
    private static final String BECAUSE = "because ";
    /** Only this origin can create a view. */
    public static final Origin VIEW = because("a client has sent PKASOF");

    /** For a job that the manager starts by itself. Nobody repeats it, so the reason takes the place of the fingerprint. */
    public static Origin because(String reason) {
      return new Origin(MANAGER.by, "", BECAUSE + reason);
    }

    /** Empty for a job that somebody asked for. */
    public String reason() {
      return fingerprint.startsWith(BECAUSE) ? fingerprint.substring(BECAUSE.length()) : "";
    }

    /** The owner is assigned when the job is first written. */
    public Origin(String by, String requestId, String fingerprint) {
      this(by, requestId, fingerprint, Owner.OPERATOR);
    }
  }

  /** The tenant that may see a job, with its numbers for the job and for the job's table (-1 if there is none). */
  public record Owner(int tenant, long number, int database) {
    public static final Owner OPERATOR = new Owner(Tenant.DEFAULT_ID, 0, 0);
  }

  /** The jobs that create and drop views are shown and kept only if they fail. */
  public boolean isHidden() {
    return status != JobStatus.FAILED && origin.reason().equals(Origin.VIEW.reason());
  }

  /** The tenant of the job's table, or else of its author. Jobs that place data on nodes concern operators only. */
  public String tenantName() {
    return TenantNames
        .tenantOf(kind.isAboutATable() && !kind.canBeHeld() && subject >= 0 ? name : origin.by());
  }

  /** The ids of the tables whose requests gateways hold for this job. */
  public List<Integer> heldTables() {
    return Arrays.stream(task.values().getOrDefault(HOLDS, "").split(" ")).filter(id -> !id.isEmpty())
        .map(Integer::valueOf).toList();
  }

  public JobRecord holding(List<Integer> tables) {
    return tables.isEmpty() && heldTables().isEmpty()
        ? this
        : with(
            task.with(Map.of(HOLDS, tables.stream().map(String::valueOf).collect(Collectors.joining(" ")))));
  }

  public JobPriority priority() {
    return Boolean.parseBoolean(task.values().get(PREFERS_SPEED)) ? JobPriority.SPEED : JobPriority.CLIENTS;
  }

  public JobRecord withPriority(JobPriority priority) {
    return priority == priority()
        ? this
        : with(task.with(Map.of(PREFERS_SPEED, Boolean.toString(priority == JobPriority.SPEED))));
  }

  public JobRecord withOwner(Owner owner) {
    return new JobRecord(id, kind, subject, name, status, error, steps, version, cursor,
        new Origin(origin.by(), origin.requestId(), origin.fingerprint(), owner), moves, successor, task);
  }

  /** Whether it is not over: it may also be paused. */
  public boolean isRunning() { return status.isOpen(); }

  public JobStep step() {
    return steps.getLast().step();
  }

  public long createdAtMs() {
    return steps.getFirst().startedAtMs();
  }

  /** When it was done or had failed; 0 while it runs. */
  public long finishedAtMs() {
    return isRunning() ? 0 : steps.getLast().finishedAtMs();
  }

  /** The first step is done, the second one begins. */
  public static JobRecord begun(long id, JobKind kind, int subject, String name, long version, Origin origin,
      long nowMs) {
    List<StepTimes> steps = List.of(new StepTimes(kind.steps().get(0), nowMs, nowMs),
        new StepTimes(kind.steps().get(1), nowMs, 0));
    return new JobRecord(id, kind, subject, name, JobStatus.RUNNING, "", steps, version, -1, origin,
        List.of(), 0, TaskState.NONE);
  }

  public JobRecord next(JobStep step, long newVersion, long nowMs) {
    List<StepTimes> longer = finished(nowMs);
    longer.add(new StepTimes(step, nowMs, 0));
    return new JobRecord(id, kind, subject, name, status, error, longer, newVersion, -1, origin, moves,
        successor, task);
  }

  public JobRecord waitingFor(long newVersion, int newCursor) {
    return new JobRecord(id, kind, subject, name, status, error, steps, newVersion, newCursor, origin, moves,
        successor, task);
  }

  public JobRecord withMoves(List<Move> wanted) {
    return new JobRecord(id, kind, subject, name, status, error, steps, version, cursor, origin, wanted,
        successor, task);
  }

  public JobRecord withSuccessor(int node) {
    return new JobRecord(id, kind, subject, name, status, error, steps, version, cursor, origin, moves, node,
        task);
  }

  public JobRecord with(TaskState changed) {
    return new JobRecord(id, kind, subject, name, status, error, steps, version, cursor, origin, moves,
        successor, changed);
  }

  public JobRecord withStatus(JobStatus now) {
    return new JobRecord(id, kind, subject, name, now, error, steps, version, cursor, origin, moves,
        successor, task);
  }

  public JobRecord done(long nowMs) {
    return over(JobStatus.DONE, "", nowMs);
  }

  public JobRecord failed(String why, long nowMs) {
    return over(JobStatus.FAILED, why, nowMs);
  }

  public JobRecord over(JobStatus how, String why, long nowMs) {
    return new JobRecord(id, kind, subject, name, how, why, finished(nowMs), version, cursor, origin, moves,
        successor, task);
  }

  private List<StepTimes> finished(long nowMs) {
    List<StepTimes> copy = new ArrayList<>(steps);
    StepTimes last = copy.removeLast();
    copy.add(new StepTimes(last.step(), last.startedAtMs(),
        last.finishedAtMs() == 0 ? nowMs : last.finishedAtMs()));
    return copy;
  }
}
