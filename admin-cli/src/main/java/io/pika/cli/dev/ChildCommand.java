package io.pika.cli.dev;

import io.pika.cli.local.StartCache;
import io.pika.cli.show.Screen;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Runs the command after {@code --}, on this process's terminal. */
record ChildCommand(List<String> command, Screen screen) {
  /** As in a shell. */
  private static final int NOT_FOUND = 127;
  /** Ctrl-C reaches the command too. A second signal would cut its own cleanup short. */
  private static final Duration OWN_SIGNAL_TIME = Duration.ofSeconds(2);
  private static final Duration TERMINATE_TIME = Duration.ofSeconds(10);

  /** Returns its exit code. Ends it, with its descendants, once the future is done. */
  int run(Map<String, String> variables, CompletableFuture<?> stop) throws InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    builder.environment().remove(StartCache.VARIABLE);
    builder.environment().putAll(variables);
    Process process;
    try {
      process = builder.start();
    } catch (IOException missing) {
      screen.hint("pika: " + missing.getMessage());
      return NOT_FOUND;
    }
    CompletableFuture.anyOf(process.onExit(), stop).join();
    if (!process.waitFor(OWN_SIGNAL_TIME)) {
      List<ProcessHandle> family = Stream.concat(Stream.of(process.toHandle()), process.descendants())
          .toList();
      family.forEach(ProcessHandle::destroy);
      process.waitFor(TERMINATE_TIME);
      family.forEach(ProcessHandle::destroyForcibly);
    }
    return process.waitFor();
  }
}
