package io.pika.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.ServerlessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** A client library that keeps incrementing the key with its name, until it is stopped or closed. */
record Counter(String name, Callable<Counter.Result> stop, Runnable abort) implements AutoCloseable {
  record Result(long replies, long longestMs, List<String> errors) {}

  /** The round sends some increments, and returns their number when all are answered. */
  static Counter inThread(String name, Callable<Integer> round) {
    AtomicBoolean running = new AtomicBoolean(true);
    FutureTask<Result> task = new FutureTask<>(() -> {
      long replies = 0;
      long longestNanos = 0;
      List<String> errors = new ArrayList<>();
      while (running.get()) {
        long started = System.nanoTime();
        try {
          replies += round.call();
        } catch (Exception e) {
          errors.add(e.toString());
        }
        longestNanos = Math.max(longestNanos, System.nanoTime() - started);
        LockSupport.parkNanos(1_000_000);
      }
      return new Result(replies, longestNanos / 1_000_000, errors);
    });
    Thread.ofPlatform().daemon().start(task);
    return new Counter(name, () -> {
      running.set(false);
      return task.get(ServerlessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }, () -> running.set(false));
  }

  /** One of the counter scripts in {@code src/test/clients}. */
  static Counter inProcess(String name, ProcessBuilder script, Path directory) throws IOException {
    Path log = Files.createTempFile(directory, name, ".log");
    Process process = script.redirectError(ProcessBuilder.Redirect.INHERIT).redirectOutput(log.toFile())
        .start();
    return new Counter(name, () -> {
      process.getOutputStream().close();
      assertThat(process.waitFor(ServerlessCluster.TIMEOUT)).as("%s ends", name).isTrue();
      List<String> lines = new ArrayList<>(Files.readAllLines(log));
      assertThat(process.exitValue()).as("%s: %s", name, lines).isZero();
      String[] numbers = lines.removeLast().split(" ", -1);
      return new Result(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]), lines);
    }, process::destroyForcibly);
  }

  @Override
  public void close() {
    abort.run();
  }
}
