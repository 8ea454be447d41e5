package io.pika.cli.dev;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.pika.cli.command.ExitCode;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.show.OutputForm;
import io.pika.cli.show.Screen;
import io.pika.cli.standalone.StandaloneServer;
import io.pika.cli.standalone.StandaloneSettings;
import io.pika.core.disk.LogOutput;
import io.pika.manager.rest.InProcessApi;
import io.pika.node.Colocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** One run of {@code pika dev}. Whatever ends it, the command stops first, then the server, and then the directory is deleted. */
final class DevRun {
  private static final long STOP_SECONDS = 30;

  private final DevOptions options;
  private final Screen screen;
  private final Map<String, String> environment;
  private final CompletableFuture<Boolean> signalled = new CompletableFuture<>();

  DevRun(DevOptions options, Screen screen, Map<String, String> environment) {
    this.options = options;
    this.screen = screen;
    this.environment = environment;
  }

  int run() throws IOException, LocalTrouble, InterruptedException {
    CompletableFuture<Boolean> cleanedUp = new CompletableFuture<>();
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().name("stop").unstarted(() -> {
      signalled.complete(true);
      cleanedUp.completeOnTimeout(false, 3 * STOP_SECONDS, TimeUnit.SECONDS).join();
    }));
    try (PortClaim claim = PortClaim.of(options.bind(), options.port(), new SplittableRandom());
        DevDirectory directory = directory()) {
      return serve(new StandaloneServer(
          new StandaloneSettings(options.settings(directory.dir(), claim.ports()), claim.clientPort())),
          directory, claim);
    } finally {
      cleanedUp.complete(true);
    }
  }

  private DevDirectory directory() throws IOException, LocalTrouble {
    String named = environment.getOrDefault("TMPDIR", "");
    Path parent = Path.of(named.isEmpty() ? System.getProperty("java.io.tmpdir") : named);
    if (Files.isDirectory(parent)) {
      DevDirectory.sweep(parent);
    }
    Path kept = options.dir();
    return kept == null ? DevDirectory.temporary(parent) : DevDirectory.kept(kept);
  }

  private int serve(StandaloneServer server, DevDirectory directory, PortClaim claim)
      throws LocalTrouble, InterruptedException {
    // The standard output is for the variables, or for the command.
    System.setOut(LogOutput.wrap(System.err));
    CompletableFuture<Colocation> roles = new CompletableFuture<>();
    CompletableFuture<Integer> ended = inBackground("server", () -> server.run(colocation -> {
      // The console still shows the audit log.
      logOnly("audit", Level.WARN);
      colocation.clientPort().hold();
      roles.complete(colocation);
    }));
    CompletableFuture<?> stop = CompletableFuture.anyOf(signalled, ended).handle((_, _) -> true);
    try {
      CompletableFuture<Access> prepared = server.ready().thenCompose(api -> inBackground("preparation",
          new Preparation(options, directory, claim, api, roles.join(), screen)::run));
      CompletableFuture.anyOf(prepared.handle((_, _) -> true), stop).join();
      if (stop.isDone()) {
        return signalled.isDone() ? ExitCode.INTERRUPTED : ended.join();
      }
      Access access = result(prepared);
      claim.close();
      if (!options.command().isEmpty()) {
        screen.hint("console: " + access.consoleLink());
        int exitCode = new ChildCommand(options.command(), screen).run(access.variables(), stop);
        return exitCode == ExitCode.OK && ended.isDone() ? ExitCode.FAILED : exitCode;
      }
      show(access, directory);
      stop.join();
      return signalled.isDone() ? ExitCode.INTERRUPTED : ended.join();
    } finally {
      if (options.dir() != null && server.ready().isDone() && !ended.isDone()) {
        revokeToken(server.ready().join());
      }
      // The roles stop one after another, and each would warn of those that are gone.
      logOnly("io.pika", Level.ERROR);
      server.stop();
      ended.exceptionally(_ -> ExitCode.FAILED)
          .completeOnTimeout(ExitCode.FAILED, STOP_SECONDS, TimeUnit.SECONDS)
          .join();
    }
  }

  private void revokeToken(InProcessApi api) throws InterruptedException {
    try {
      Preparation.revokeToken(api);
    } catch (InProcessApi.Refused refused) {
      screen.hint("pika: the console's link stays valid until the next start: " + refused.getMessage());
    }
  }

  private static void logOnly(String name, Level least) {
    if (LoggerFactory.getLogger(name) instanceof Logger logger) {
      logger.setLevel(least);
    }
  }

  private static Access result(CompletableFuture<Access> prepared) throws LocalTrouble {
    if (!prepared.isCompletedExceptionally()) {
      return prepared.join();
    }
    throw switch (prepared.exceptionNow()) {
      case LocalTrouble trouble -> trouble;
      case RuntimeException bug -> throw bug;
      case Throwable other -> new LocalTrouble("the server did not become ready: " + other.getMessage());
    };
  }

  private void show(Access access, DevDirectory directory) {
    if (screen.form() == OutputForm.JSON) {
      ObjectNode json = JsonNodeFactory.instance.objectNode().put("port", access.port())
          .put("pid", ProcessHandle.current().pid()).put("dir", directory.dir().root().toString())
          .put("console", access.consoleLink());
      access.variables().forEach(json.putObject("env")::put);
      // On one line, because a harness reads it while the output stays open.
      screen.say(json.toString());
      return;
    }
    access.variables().forEach((name, value) -> screen.say(name + "=" + value));
    screen.hint("");
    screen.hint("console: " + access.consoleLink());
    screen.hint("ready on port " + access.port() + "; Ctrl-C stops the server and "
        + (options.dir() == null ? "deletes its data" : "keeps its data in " + options.dir()));
  }

  /** On a daemon thread, so that a signal need not wait for it. */
  private static <T> CompletableFuture<T> inBackground(String name, Callable<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread.ofPlatform().name(name).daemon().start(() -> {
      try {
        result.complete(work.call());
      } catch (Exception | Error failure) {
        result.completeExceptionally(failure);
      }
    });
    return result;
  }
}
