package io.pika.manager.state.job;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The durable state of a job's {@link JobStep#RUN} step.
 *
 * @param values arguments, checkpoints and results; small, and without secrets
 * @param waiting the error that is being retried; empty if there is none
 */
public record TaskState(Map<String, String> values, Progress progress, String waiting) {
  /** The API shows values whose name has this prefix. */
  public static final String RESULT = "result.";
  public static final TaskState NONE = new TaskState(Map.of(), new Progress(0, 0, ""), "");

  /** The total is 0 while it is unknown. The unit is a plural noun, such as {@code bytes}. */
  public record Progress(long done, long total, String unit) {}

  public TaskState {
    values = Collections.unmodifiableMap(new TreeMap<>(values));
  }

  public TaskState with(Map<String, String> changed) {
    Map<String, String> merged = new TreeMap<>(values);
    merged.putAll(changed);
    return new TaskState(merged, progress, waiting);
  }

  public TaskState with(Progress changed) {
    return new TaskState(values, changed, waiting);
  }

  public TaskState waitingFor(String error) {
    return new TaskState(values, progress, error);
  }
}
