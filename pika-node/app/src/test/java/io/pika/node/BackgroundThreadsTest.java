package io.pika.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class BackgroundThreadsTest {
  @Test
  void onlyThreadsInTheBackgroundAreNice() throws Exception {
    CountDownLatch end = new CountDownLatch(1);
    Thread copier = start("copy-test", end);
    Thread search = start("big-key-search", end);
    Thread reader = start("disk-reader-999", end);
    Thread loop = start("loop-test", end);
    Thread script = start("script-test", end);
    Thread compiler = start("C2 CompilerTest", end);
    AtomicBoolean shared = new AtomicBoolean();
    try {
      int usual = niceness("loop-test");
      BackgroundThreads threads = new BackgroundThreads(shared::get, shared::get);
      threads.lower(BackgroundThreads.setPriority());
      assertThat(niceness("copy-test")).isEqualTo(BackgroundThreads.NICENESS);
      assertThat(niceness("disk-reader-999")).isEqualTo(BackgroundThreads.READERS_NICENESS);
      assertThat(niceness("loop-test")).isEqualTo(usual);
      assertThat(niceness("big-key-search")).as("who holds the locks of slots").isEqualTo(usual);
      assertThat(niceness("script-test")).isEqualTo(usual);
      assertThat(niceness("C2 CompilerTest")).isEqualTo(usual);
      shared.set(true);
      threads.lower(BackgroundThreads.setPriority());
      assertThat(niceness("script-test")).as("on a shared node")
          .isEqualTo(BackgroundThreads.READERS_NICENESS);
      assertThat(niceness("C2 CompilerTest")).isEqualTo(BackgroundThreads.NICENESS);
    } finally {
      end.countDown();
      copier.join();
      reader.join();
      loop.join();
      script.join();
      search.join();
      compiler.join();
    }
  }

  private static Thread start(String name, CountDownLatch end) throws InterruptedException {
    CountDownLatch begun = new CountDownLatch(1);
    Thread thread = Thread.ofPlatform().name(name).start(() -> {
      begun.countDown();
      try {
        end.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    });
    begun.await();
    return thread;
  }

  private static String stat(Path thread) {
    try {
      return Files.readString(thread.resolve("stat"));
    } catch (IOException ended) {
      return "";
    }
  }

  /** The 19th field of proc(5)'s stat; the second is the name in brackets. */
  private static int niceness(String name) throws IOException {
    try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
      for (Path each : threads.toList()) {
        String stat = stat(each);
        if (stat.contains("(" + name + ")")) {
          return Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ")[16]);
        }
      }
    }
    throw new AssertionError("there is no thread " + name);
  }
}
