package io.pika.tests.bench.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * What the system has counted of some processes until now, from Linux' {@code /proc}; children that have ended are in it.
 *
 * @param cpuSeconds in user and kernel, in steps of a hundredth
 * @param rssBytes memory that is resident now
 * @param writtenBytes sent to the disk, or waiting in the page cache to be
 * @param rcharBytes returned by {@code read} calls on files and sockets, but not by io_uring, {@code recv} or a mapped file
 * @param wcharBytes passed to {@code write} calls, in the same way
 */
public record ProcessFigures(double cpuSeconds, long rssBytes, long writtenBytes, long rcharBytes,
    long wcharBytes) {
  private static final double TICKS_PER_SECOND = 100;
  /** Fields of {@code stat} after the name in brackets: utime, stime, cutime, cstime. */
  private static final int FIRST_TIME = 11;
  private static final int TIMES = 4;
  /** Field of {@code /proc/stat}. */
  private static final int STEAL = 8;
  private static final int KILOBYTE = 1024;

  public static ProcessFigures of(List<Long> pids) throws IOException {
    double cpu = 0;
    long rss = 0;
    long written = 0;
    long rchar = 0;
    long wchar = 0;
    for (long pid : pids) {
      Path process = Path.of("/proc", Long.toString(pid));
      cpu += cpuSeconds(Files.readString(process.resolve("stat")));
      rss += field(Files.readString(process.resolve("status")), "VmRSS:") * KILOBYTE;
      String io = Files.readString(process.resolve("io"));
      written += field(io, "write_bytes:");
      rchar += field(io, "rchar:");
      wchar += field(io, "wchar:");
    }
    return new ProcessFigures(cpu, rss, written, rchar, wchar);
  }

  /** The highest resident memory that any one of the processes has had. */
  public static long peakRssBytes(List<Long> pids) throws IOException {
    long peak = 0;
    for (long pid : pids) {
      peak = Math.max(peak, field(Files.readString(Path.of("/proc/" + pid, "status")), "VmHWM:"));
    }
    return peak * KILOBYTE;
  }

  /** The CPU time of the processes' live JIT compiler threads. */
  public static double compilerSeconds(List<Long> pids) throws IOException {
    double seconds = 0;
    for (long pid : pids) {
      seconds += ThreadFigures.of(pid).values().stream().filter(ThreadFigures::isCompiler)
          .mapToDouble(ThreadFigures::cpuSeconds).sum();
    }
    return seconds;
  }

  /** Of all cores, since the machine's start: for so long its host has kept a virtual machine waiting. */
  public static double stolenSeconds() throws IOException {
    return stolenSeconds(Files.readString(Path.of("/proc/stat")));
  }

  static double stolenSeconds(String stat) {
    return Long.parseLong(stat.split("\\s+")[STEAL]) / TICKS_PER_SECOND;
  }

  /** The name of a program may contain blanks and brackets: fields are counted from the last bracket. */
  static double cpuSeconds(String stat) {
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    long ticks = 0;
    for (int i = FIRST_TIME; i < FIRST_TIME + TIMES; i++) {
      ticks += Long.parseLong(fields[i]);
    }
    return ticks / TICKS_PER_SECOND;
  }

  static long field(String lines, String name) {
    for (String line : lines.split("\n")) {
      if (line.startsWith(name)) {
        return Long.parseLong(line.substring(name.length()).replaceAll("\\D", ""));
      }
    }
    throw new IllegalStateException("the system tells nothing of " + name);
  }
}
