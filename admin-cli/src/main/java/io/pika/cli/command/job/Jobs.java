package io.pika.cli.command.job;

import io.pika.cli.show.Cells;
import io.pika.cli.show.Column;
import io.pika.cli.show.Progress;
import io.pika.manager.rest.body.JobBody;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the manager says about a job, in words. */
public final class Jobs {
  static final List<Column> COLUMNS = List.of(Column.number("id", "id"),
      Column.computed("job", JobBody.class, Jobs::title), Column.of("status", "status"),
      Column.computed("progress", JobBody.class, Jobs::progress),
      Column.computed("duration", JobBody.class, Jobs::took), Column.of("requested by", "by"),
      Column.of("error", "error"));

  /** Keeps the line short. The JSON has all of them. */
  private static final int MAX_HOLDS = 2;

  private Jobs() {}

  /** {@code create table shop}. */
  public static String title(JobBody job) {
    if (job.kind().equals("reshard-table") && job.table() != null) {
      // The job's own table has the name of the replaced state.
      return "reshard table " + job.table().substring(0, job.table().indexOf('/') + 1)
          + job.resultOr("replaces", "");
    }
    return job.kind().replace('-', ' ') + " "
        + Stream.of(job.table(), job.node(), job.tables()).filter(Objects::nonNull).findFirst().orElse("");
  }

  /** {@code [####....] 2 of 4, wait for the leaders: node 3 has not answered}. */
  public static String progress(JobBody job) {
    return job.isOver()
        ? ""
        : bar(job) + (job.waiting().isEmpty() ? "" : ": " + job.waiting()) + heldBack(job);
  }

  private static String heldBack(JobBody job) {
    return Stream.ofNullable(job.heldBack()).flatMap(List::stream).limit(MAX_HOLDS)
        .map(held -> "; held back on node " + held.nodeId()
            + (held.bytesPerSecond() > 0 ? " by repl-copy-rate" : " for its clients"))
        .distinct().collect(Collectors.joining());
  }

  private static String bar(JobBody job) {
    JobBody.Work work = job.work();
    if (work != null && work.total() > 0) {
      return ("bytes".equals(work.unit())
          ? Progress.bar(work.done(), work.total(), Cells::bytes)
          : Progress.bar(work.done(), work.total()) + " " + work.unit()) + left(job);
    }
    if (job.slots() != null) {
      return Progress.bar(job.slots().done(), job.slots().total()) + " slots" + left(job);
    }
    long done = job.steps().stream().filter(step -> step.status().equals("done")).count();
    return Progress.bar(done, job.steps().size()) + job.steps().stream()
        .filter(step -> step.status().equals("running")).findFirst().map(step -> ", " + step.text())
        .orElse("");
  }

  private static String left(JobBody job) {
    return switch (job.status()) {
      case "paused" -> ", paused";
      case "cancelling" -> ", being cancelled";
      default -> job.etaSeconds() == null ? "" : ", about " + job.etaSeconds() + " s left";
    };
  }

  private static String took(JobBody job) {
    String end = job.finishedAt();
    return end == null ? "" : Instant.parse(job.createdAt()).until(Instant.parse(end)).toMillis() + " ms";
  }
}
