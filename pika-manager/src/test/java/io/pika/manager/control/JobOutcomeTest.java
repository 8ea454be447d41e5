package io.pika.manager.control;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.BackupProto.Backup.Trigger;
import io.pika.manager.jobs.backup.BackupJobs;
import io.pika.manager.jobs.backup.TableBackups;
import io.pika.manager.plan.Planner;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.job.Move;
import io.pika.manager.state.job.TaskState;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.table.TableRecord;
import io.pika.testkit.disk.FakeDisk;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Jobs that have nothing left to do, but have not done all that was asked. The cluster has three nodes and a table of one slot. */
final class JobOutcomeTest {
  private final ManagerSim sim = new ManagerSim(new FakeDisk(), 3,
      new Planner.Rules(3, Planner.DefaultTable.UNWANTED));
  private final TableRecord table;
  private final int leader;

  JobOutcomeTest() throws Exception {
    sim.step();
    finish(start(new JobRequest.CreateTable("shop", 1, "", Origin.MANAGER)));
    table = requireNonNull(sim.term().state().table("shop"));
    leader = table.ranges().getFirst().leader();
  }

  @AfterEach
  void stop() throws Exception {
    sim.close();
  }

  @Test
  void aMoveFailsIfItsTableIsDropped() throws Exception {
    long move = start(move(JobKind.MOVE_SLOTS, 1, leader, other(1)));
    start(new JobRequest.DropTable(table.id(), Origin.MANAGER));

    assertFailed(finish(move), "the table was dropped");
  }

  @Test
  void aMoveFailsIfItsSlotsAreOnAThirdNode() throws Exception {
    assertFailed(finish(start(move(JobKind.MOVE_SLOTS, 1, other(1), other(2)))),
        "not all went to node " + other(2));
    assertThat(finish(start(move(JobKind.MOVE_SLOTS, 1, other(1), leader))).status())
        .isEqualTo(JobStatus.DONE);
  }

  @Test
  void aRebalanceFailsIfItsPlanWasCutOff() throws Exception {
    assertFailed(finish(start(move(JobKind.REBALANCE, JobRecord.MOST_MOVES, other(1), leader))),
        "rebalance again");
  }

  @Test
  void aNodeIsNotReplacedByOneThatHasDied() throws Exception {
    sim.down(other(2), true);
    for (int second = 0; second < 60; second++) {
      sim.step();
    }

    assertFailed(finish(start(new JobRequest.ReplaceNode(other(1), other(2), List.of(), Origin.MANAGER))),
        "drained but not replaced");
    assertThat(sim.term().state().node(other(1))).isNotNull();
  }

  @Test
  void aChangeCountsTheNodesThatHaveNotConfirmedIt() throws Exception {
    assertThat(finish(start(new JobRequest.BlockTable(table.id(), Origin.MANAGER))).task().values())
        .isEmpty();

    sim.down(other(1), true);
    JobRecord job = finish(start(new JobRequest.SetPassword(table.id(), "hash", Origin.MANAGER)));

    assertThat(job.status()).isEqualTo(JobStatus.DONE);
    assertThat(job.task().values()).isEqualTo(Map.of(TaskState.RESULT + "unconfirmed", "1"));
  }

  @Test
  void aFailedBackupIsReportedUntilAnotherSucceeds() throws Exception {
    TableBackups backups = new TableBackups(sim.term(), table.id());
    JobRequest backUp = BackupJobs.create(table, Trigger.SCHEDULE, Origin.MANAGER, 1);
    sim.ask(new Step.FailTask(start(backUp), "a.pack is damaged"));

    long retry = start(backUp);
    assertThat(backups.error()).isEqualTo("a.pack is damaged");

    sim.ask(new Step.FinishTask(retry, TaskState.NONE));
    assertThat(backups.error()).isEmpty();
  }

  private int other(int distance) {
    return (leader - 1 + distance) % 3 + 1;
  }

  private JobRequest move(JobKind kind, int count, int source, int target) {
    List<Move> moves = Collections.nCopies(count,
        new Move(table.id(), 0, 0, source, target, Move.Part.REPLICA));
    return new JobRequest.MoveSlots(kind, table.id(), table.name(), moves, Origin.MANAGER);
  }

  private long start(Request request) throws Exception {
    return ((Decision.Accepted) sim.ask(request)).answer();
  }

  private JobRecord finish(long job) throws Exception {
    sim.untilNoJobRuns();
    return requireNonNull(sim.term().state().job(job));
  }

  private static void assertFailed(JobRecord job, String error) {
    assertThat(job.status()).isEqualTo(JobStatus.FAILED);
    assertThat(job.error()).contains(error);
  }
}
