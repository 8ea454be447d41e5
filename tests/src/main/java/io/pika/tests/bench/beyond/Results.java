package io.pika.tests.bench.beyond;

import com.google.errorprone.annotations.FormatMethod;
import io.pika.core.settings.NodeMemory;
import io.pika.tests.bench.run.Latencies;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints each result or failure as soon as it is known, and keeps them for the final table. */
final class Results {
  /** The servers run with the default. */
  static final long MEMORY_BYTES = NodeMemory.SETTING.defaultValue();

  private final PrintWriter out;
  private final long startedNanos = System.nanoTime();
  private final Set<Row> rows = new LinkedHashSet<>();
  private final Map<Cell, Result> results = new HashMap<>();
  private final Set<Cell> failed = new HashSet<>();
  private final List<String> failures = new ArrayList<>();

  private record Row(Setup setup, String title) {}

  private record Cell(Subject subject, String title) {}

  interface Step {
    void run() throws IOException, InterruptedException;
  }

  interface Measurement {
    Result run() throws IOException, InterruptedException;
  }

  Results(PrintWriter out) {
    this.out = out;
  }

  void printLegend() {
    out.println("""
        - CPU and bytes are sums over the server's processes, without MinIO, from /proc/PID/stat and io.
        - rchar and wchar count read and write calls on files and sockets, but not io_uring or mapped files.
          Kvrocks's include its requests and replies; with io_uring, Pika's do not.
        - write_bytes counts dirtied pages of files. Store GETs are requests to the object store.
        - A load's costs include the background work after it, and its latency is that of a batch.
        """);
  }

  void say(String line) {
    out.println(format("%4d s  %s", Duration.ofNanos(System.nanoTime() - startedNanos).toSeconds(), line));
  }

  /** Returns whether the step succeeded. */
  boolean attempt(String title, Step step) throws InterruptedException {
    try {
      step.run();
      return true;
    } catch (IOException | RuntimeException failure) {
      String cause = failure.getCause() == null ? "" : ", caused by " + failure.getCause();
      failures.add(title + ": FAILED: " + failure + cause);
      say(failures.getLast());
      return false;
    }
  }

  /** Returns whether the case has a result. */
  boolean measure(Subject subject, String title, Measurement measurement) throws InterruptedException {
    Cell cell = new Cell(subject, title);
    rows.add(new Row(subject.setup(), title));
    boolean measured = attempt(subject + ": " + title, () -> {
      Result result = measurement.run();
      results.put(cell, result);
      say(subject + ": " + title + ": " + describe(subject.side(), result));
    });
    if (!measured) {
      failed.add(cell);
    }
    return measured;
  }

  int failureCount() {
    return failures.size();
  }

  Optional<Result> find(Subject subject, String title) {
    return Optional.ofNullable(results.get(new Cell(subject, title)));
  }

  /** Of any process in any case; 0 if nothing was measured. */
  long peakRssBytes(Subject subject) {
    return results.entrySet().stream().filter(each -> each.getKey().subject().equals(subject))
        .mapToLong(each -> each.getValue().usage().peakRssBytes()).max().orElse(0);
  }

  private static String describe(Side side, Result result) {
    Usage usage = result.usage();
    List<String> parts = new ArrayList<>();
    parts.add(rate(result) + ", p50 " + Latencies.format(result.sample().millisAt(50)) + ", p99 "
        + Latencies.format(result.sample().millisAt(99)));
    parts.add(format("per %s %,.1f us CPU, %,.0f rchar, %,.0f wchar, %,.0f write_bytes%s",
        result.kind() == Result.Kind.REQUESTS ? "request" : "key", result.each(usage.cpuSeconds()) * 1e6,
        result.each(usage.rcharBytes()), result.each(usage.wcharBytes()), result.each(usage.writtenBytes()),
        side.isKvrocks() ? "" : format(", %.3f store GETs", result.each(usage.storeGets()))));
    if (result.kind() == Result.Kind.LOAD) {
      parts.add(format("per byte loaded %.1f wchar, %.1f write_bytes",
          result.perByteLoaded(usage.wcharBytes()), result.perByteLoaded(usage.writtenBytes())));
    }
    parts.add(format("peak RSS %,d MB%s", usage.peakRssBytes() >> 20,
        side.isKvrocks() ? "" : format(" of %,d", MEMORY_BYTES >> 20)));
    parts.addAll(result.notes());
    return String.join("; ", parts);
  }

  private static String rate(Result result) {
    return switch (result.kind()) {
      case REQUESTS -> format("%,.0f/s", result.rate());
      case SCAN -> format("%,.0f keys/s", result.rate());
      case LOAD -> format("%,.1f MB/s", result.rate());
    };
  }

  /** Prints the rates as a Markdown table, and repeats the failures. */
  void printTable() {
    out.printf("%nIn parentheses, the rate of pika relative to that side.%n%n");
    out.println(Stream.of(Side.values()).map(Side::toString)
        .collect(Collectors.joining(" | ", "| deployment | case | ", " |")));
    out.println("|---|---|" + "---|".repeat(Side.values().length));
    for (Row row : rows) {
      out.println(Stream.of(Side.values()).map(side -> cell(row, side))
          .collect(Collectors.joining(" | ", "| " + row.setup() + " | " + row.title() + " | ", " |")));
    }
    failures.forEach(failure -> out.printf("%n%s%n", failure));
  }

  private String cell(Row row, Side side) {
    Cell cell = new Cell(new Subject(side, row.setup()), row.title());
    Result result = results.get(cell);
    if (result == null) {
      return failed.contains(cell) ? "failed" : "";
    }
    return rate(result)
        + find(new Subject(Side.PIKA, row.setup()), row.title()).filter(_ -> side != Side.PIKA)
            .map(ours -> format(" (%.2f)", ours.rate() / result.rate())).orElse("");
  }

  @FormatMethod
  private static String format(String pattern, Object... values) {
    return String.format(Locale.ROOT, pattern, values);
  }
}
