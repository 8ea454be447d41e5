package io.pika.cli.command.job;

import io.pika.cli.show.Cells;
import io.pika.cli.show.Column;
import io.pika.cli.show.Progress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** What the manager says about a job, in words. */
public final class Jobs {
  static final List<Column> COLUMNS = List.of(Column.number("id", "id"), Column.computed("job", Jobs::title),
      Column.of("status", "status"), Column.computed("progress", Jobs::progress),
      Column.computed("duration", Jobs::took), Column.of("requested by", "by"), Column.of("error", "error"));

  private Jobs() {}

  public static boolean isOver(JsonNode job) {
    return switch (state(job)) {
      case "running", "paused", "cancelling" -> false;
      default -> true;
    };
  }

  static boolean isFailed(JsonNode job) {
    return state(job).equals("failed");
  }

  public static String state(JsonNode job) {
    return job.path("status").asString("");
  }

  static String trouble(JsonNode job) {
    return job.path("error").asString("");
  }

  /** {@code create table shop}. */
  public static String title(JsonNode job) {
    return job.path("kind").asString("job").replace('-', ' ') + " "
        + job.path("table").asString(job.path("node").asString(job.path("tables").asString("")));
  }

  /** {@code [####....] 2 of 4, wait for the leaders: node 3 has not answered}. */
  public static String progress(JsonNode job) {
    if (isOver(job)) {
      return "";
    }
    List<JsonNode> steps = job.path("steps").valueStream().toList();
    long done = steps.stream().filter(step -> step.path("status").asString("").equals("done")).count();
    String current = steps.stream().filter(step -> step.path("status").asString("").equals("running"))
        .findFirst()
        .map(step -> ", " + step.path("text").asString("")).orElse("");
    String waiting = job.path("waiting").asString("");
    JsonNode slots = job.path("slots");
    String bar = slots.isObject()
        ? Progress.bar(slots.path("done").asLong(), slots.path("total").asLong()) + " slots" + left(job)
        : Progress.bar(done, steps.size()) + current;
    JsonNode work = job.path("work");
    return (work.path("total").asLong(0) > 0 ? work(work) + left(job) : bar)
        + (waiting.isEmpty() ? "" : ": " + waiting);
  }

  private static String work(JsonNode work) {
    long done = work.path("done").asLong(0);
    long total = work.path("total").asLong(0);
    String unit = work.path("unit").asString("");
    return unit.equals("bytes")
        ? Progress.bar(done, total, Cells::bytes)
        : Progress.bar(done, total) + " " + unit;
  }

  private static String left(JsonNode job) {
    return switch (state(job)) {
      case "paused" -> ", paused";
      case "cancelling" -> ", being cancelled";
      default -> job.path("etaSeconds").isMissingNode()
          ? ""
          : ", about " + job.path("etaSeconds").asLong() + " s left";
    };
  }

  private static String took(JsonNode job) {
    String from = job.path("createdAt").asString("");
    String to = job.path("finishedAt").asString("");
    return from.isEmpty() || to.isEmpty()
        ? ""
        : Duration.between(Instant.parse(from), Instant.parse(to)).toMillis() + " ms";
  }
}
