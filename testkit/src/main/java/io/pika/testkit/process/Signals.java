package io.pika.testkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/** Stops processes and lets them go on. */
public final class Signals {
  private static final Duration STOP = Duration.ofSeconds(20);

  private Signals() {}

  /** SIGSTOP: when this returns it does nothing any more, none of its threads; its connections stay. */
  public static void stop(Process process) {
    send("-STOP", process);
    // The signal stops a thread when it next comes by; until then it may still answer a request.
    long deadline = System.nanoTime() + STOP.toNanos();
    while (!isStopped(process)) {
      if (System.nanoTime() > deadline) {
        throw new IllegalStateException("process " + process.pid() + " has not stopped after " + STOP);
      }
      Thread.onSpinWait();
    }
  }

  /** SIGCONT: it goes on where it was. */
  public static void goOn(Process process) {
    send("-CONT", process);
  }

  static void send(String signal, Process process) {
    try {
      int exitCode = new ProcessBuilder("kill", signal, Long.toString(process.pid())).inheritIO().start()
          .waitFor();
      if (exitCode != 0) {
        throw new IllegalStateException("kill " + signal + " " + process.pid() + " ended with " + exitCode);
      }
    } catch (IOException trouble) {
      throw new UncheckedIOException(trouble);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while a process got " + signal, interrupted);
    }
  }

  private static boolean isStopped(Process process) {
    try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(process.pid()), "task"))) {
      return threads.allMatch(thread -> state(thread) == 'T');
    } catch (IOException gone) {
      throw new UncheckedIOException("process " + process.pid() + " is not there any more", gone);
    }
  }

  /** A thread's state as the kernel has it, or {@code T} if it has ended meanwhile. */
  private static char state(Path thread) {
    try {
      String stat = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
      return stat.charAt(stat.lastIndexOf(')') + 2);
    } catch (IOException ended) {
      return 'T';
    }
  }
}
