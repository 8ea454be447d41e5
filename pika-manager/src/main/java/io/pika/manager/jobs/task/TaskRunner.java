package io.pika.manager.jobs.task;

import io.grpc.StatusRuntimeException;
import io.pika.manager.control.Term;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStep;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.Step;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the task of each job that is at its RUN step, oldest first, and stores the outcome. */
public final class TaskRunner implements Workers.Work<Long> {
  private static final Logger LOG = LoggerFactory.getLogger(TaskRunner.class);
  /** Per kind, so that long backups do not delay a branch. */
  private static final int MAX_RUNNING_PER_KIND = 4;
  private static final int MAX_ERROR_CHARS = 2000;

  private final Map<JobKind, Task> tasks;

  public TaskRunner(Map<JobKind, Task> tasks) {
    this.tasks = Map.copyOf(tasks);
  }

  @Override
  public Set<Long> due(Term term) {
    Map<JobKind, Integer> counts = new EnumMap<>(JobKind.class);
    Set<Long> due = new HashSet<>();
    for (JobRecord job : term.state().runningJobs()) {
      if (job.step() == JobStep.RUN && counts.merge(job.kind(), 1, Integer::sum) <= MAX_RUNNING_PER_KIND) {
        due.add(job.id());
      }
    }
    return due;
  }

  @Override
  public void attempt(Term term, Long id) throws InterruptedException {
    // The state shows a job before the rest of its transaction, and the previous attempt may have queued a save.
    TaskContext.await(term.submit(new Request.Barrier()));
    JobRecord job = term.state().job(id);
    if (job == null || !job.isRunning() || job.step() != JobStep.RUN) {
      return;
    }
    TaskContext context = new TaskContext(term, job);
    Request outcome = run(context);
    if (!Thread.currentThread().isInterrupted()) {
      context.decide(outcome);
    }
  }

  private Request run(TaskContext context) throws InterruptedException {
    long id = context.job().id();
    try {
      Objects.requireNonNull(tasks.get(context.job().kind())).run(context);
      return new Step.FinishTask(id, context.state().waitingFor(""));
    } catch (StatusRuntimeException e) {
      String error = truncate(NodeChannels.describe(e));
      return NodeChannels.isRetryable(e)
          ? new Step.SaveTask(id, context.state().waitingFor("retrying: " + error))
          : new Step.FailTask(id, error);
    } catch (TaskFailure e) {
      return new Step.FailTask(id, truncate(String.valueOf(e.getMessage())));
    } catch (RuntimeException bug) {
      LOG.error("job {} failed unexpectedly", id, bug);
      return new Step.FailTask(id, "internal error; see the manager's log");
    }
  }

  private static String truncate(String error) {
    return error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS));
  }
}
