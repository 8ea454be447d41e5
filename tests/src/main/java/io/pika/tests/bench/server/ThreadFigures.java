package io.pika.tests.bench.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the Linux scheduler has counted for one thread.
 *
 * @param name cut to 15 characters by the kernel
 * @param switches how often it was put on a core
 */
public record ThreadFigures(String name, double cpuSeconds, long switches) {
  /** The live threads of a process, by thread id. */
  public static Map<Long, ThreadFigures> of(long pid) throws IOException {
    Map<Long, ThreadFigures> threads = new HashMap<>();
    try (Stream<Path> tasks = Files.list(Path.of("/proc/" + pid, "task"))) {
      tasks.forEach(task -> read(task)
          .ifPresent(thread -> threads.put(Long.valueOf(task.getFileName().toString()), thread)));
    }
    return threads;
  }

  private static Optional<ThreadFigures> read(Path task) {
    try {
      return Optional
          .of(parse(Files.readString(task.resolve("comm")), Files.readString(task.resolve("schedstat"))));
    } catch (IOException threadEnded) {
      return Optional.empty();
    }
  }

  /** {@code schedstat} holds the nanoseconds on a core, the nanoseconds in the run queue, and the number of time slices. */
  static ThreadFigures parse(String comm, String schedstat) {
    String[] fields = schedstat.strip().split(" ", -1);
    return new ThreadFigures(comm.strip(), Long.parseLong(fields[0]) / 1e9, Long.parseLong(fields[2]));
  }

  public ThreadFigures minus(ThreadFigures earlier) {
    return new ThreadFigures(name, cpuSeconds - earlier.cpuSeconds, switches - earlier.switches);
  }

  public boolean isCompiler() { return name.contains(" CompilerThre"); }
}
