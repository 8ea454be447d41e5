package io.pika.manager.monitoring.status;

import io.pika.core.rate.WorkKind;
import io.pika.core.rpc.HeldWork;
import io.pika.manager.control.Term;
import io.pika.manager.state.job.JobPriority;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.Move;
import java.util.List;
import java.util.stream.Stream;

/** Relates jobs to the nodes' admission control, which knows only kinds of work. Jobs that do the same work on a node share its pace. */
public final class JobAdmission {
  /** What one node is holding back. */
  public record Held(int node, HeldWork work) {}

  private JobAdmission() {}

  /** The kinds of work that should not yield to clients on a node. */
  public static List<String> expeditedOn(Term term, int node) {
    return term.state().runningJobs().stream()
        .filter(job -> job.priority() == JobPriority.SPEED && involves(term, job, node))
        .flatMap(JobAdmission::work).distinct().toList();
  }

  public static List<Held> heldBack(Term term, JobRecord job) {
    return term.state().nodes().stream()
        .flatMap(node -> Heartbeats.of(term, node.id()).getHeldWorkList().stream()
            .map(work -> new Held(node.id(), work)))
        .filter(held -> work(job).anyMatch(held.work.getKind()::equals) && involves(term, job, held.node))
        .toList();
  }

  private static Stream<String> work(JobRecord job) {
    return job.kind().backgroundWork().stream().map(WorkKind::word);
  }

  /** Any node with an object store may work on a backup, and any node may get the replicas of a removed one. */
  private static boolean involves(Term term, JobRecord job, int node) {
    if (job.kind().movesSlots()) {
      return job.moves().stream().mapToInt(Move::table).distinct()
          .anyMatch(table -> hasReplica(term, table, node));
    }
    return job.kind().runsTask() || !job.kind().isAboutATable() || hasReplica(term, job.subject(), node);
  }

  private static boolean hasReplica(Term term, int table, int node) {
    return Stream.ofNullable(term.state().table(table)).flatMap(found -> found.ranges().stream())
        .anyMatch(range -> range.replicas().contains(node));
  }
}
