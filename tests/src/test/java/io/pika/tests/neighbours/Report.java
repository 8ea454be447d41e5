package io.pika.tests.neighbours;

import io.pika.tests.neighbours.Deployment.Peak;
import io.pika.tests.neighbours.QuietTenant.Period;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Prints a line for each cell, also to a file, and collects the failures. A latency is never one, because it depends on the machine. */
final class Report {
  private static final double STALL_MS = 1000;

  private final Path file;
  private final List<String> failures = new ArrayList<>();
  private final List<String> stalled = new ArrayList<>();
  private final Latencies underLoad = new Latencies();

  Report(Path file) throws IOException {
    this.file = Files.writeString(file, "");
  }

  void print(String line) throws IOException {
    System.out.println(line);
    Files.writeString(file, line + "\n", StandardOpenOption.APPEND);
  }

  void fail(String cell, String failure) {
    failures.add(cell + ": " + failure);
  }

  /** Reports a period that does not count for the overall latencies. */
  void phase(String name, Period quiet, List<Peak> peaks, String heavy) throws IOException {
    if (!quiet.errors().isEmpty()) {
      fail(name, "the quiet tenant got " + quiet.errors());
    }
    peaks.stream().filter(Peak::isOverLimit).forEach(peak -> fail(name, "RSS above memory: " + peak + " MB"));
    print(String.format(Locale.ROOT, "%-30s %s, %d errors%s%s | RSS MB %s | %s", name, quiet.latencies(),
        quiet.errors().values().stream().mapToInt(Integer::intValue).sum(),
        quiet.latencies().worstMs() > STALL_MS ? " OVER 1 s" : "",
        failures.stream().anyMatch(failure -> failure.startsWith(name + ":")) ? " FAILED" : "", peaks,
        heavy));
  }

  void cell(String name, Period quiet, List<Peak> peaks, String heavy) throws IOException {
    phase(name, quiet, peaks, heavy);
    underLoad.addAll(quiet.latencies());
    if (quiet.latencies().worstMs() > STALL_MS) {
      stalled.add(name);
    }
  }

  void summarize(Latencies alone) throws IOException {
    print("quiet tenant alone:      " + alone);
    print("quiet tenant under load: " + underLoad);
    print(stalled.size() + " cells over 1 s: " + stalled);
    for (String failure : failures) {
      print("FAILED " + failure);
    }
  }

  List<String> failures() {
    return List.copyOf(failures);
  }
}
