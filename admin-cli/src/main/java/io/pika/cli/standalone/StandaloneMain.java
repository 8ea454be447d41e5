package io.pika.cli.standalone;

import io.pika.core.disk.LogOutput;
import io.pika.core.net.NewAddresses;
import io.pika.core.settings.ProcessArguments;
import io.pika.node.server.stats.NodeVersion;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The standalone server's process: its arguments, its signals and its exit code. */
public final class StandaloneMain {
  private StandaloneMain() {}

  public static void main(String[] arguments) {
    NewAddresses.shortenDnsCaches();
    switch (ProcessArguments.parse(arguments, StandaloneSettings.SPEC, NodeVersion.TEXT)) {
      case ProcessArguments.Outcome.Say(String text, int exitCode) -> {
        (exitCode == 0 ? System.out : System.err).println(text);
        System.exit(exitCode);
      }
      case ProcessArguments.Outcome.Run run ->
        System.exit(run(new StandaloneServer(new StandaloneSettings(run.settings()))));
    }
  }

  private static int run(StandaloneServer server) {
    System.setOut(LogOutput.wrap(System.out));
    CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().name("stop").unstarted(() -> {
      server.stop();
      stopped.completeOnTimeout(false, 1, TimeUnit.MINUTES).join();
    }));
    try {
      return server.run(_ -> {});
    } finally {
      stopped.complete(true);
    }
  }
}
