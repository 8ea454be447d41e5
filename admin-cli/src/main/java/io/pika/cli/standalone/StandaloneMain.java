package io.pika.cli.standalone;

import io.pika.cli.local.ClusterDir;
import io.pika.core.disk.LogOutput;
import io.pika.core.grpc.ComputeTicket;
import io.pika.core.net.NewAddresses;
import io.pika.core.settings.ProcessArguments;
import io.pika.core.settings.Settings;
import io.pika.core.settings.SettingsException;
import io.pika.core.text.SecretText;
import io.pika.manager.ManagerMain;
import io.pika.node.ColocatedNode;
import io.pika.node.Colocation;
import io.pika.node.server.stats.NodeVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The standalone server's process. It starts the manager, then one node with the gateway, WAL and storage roles, and then a compute node,
 * which it replaces whenever that ends. They are the classes of a cluster, connected without sockets.
 */
public final class StandaloneMain {
  private static final Logger LOG = LoggerFactory.getLogger(StandaloneMain.class);
  private static final int FAILED = 1;
  private static final int WRONG_SETTINGS = 2;

  private final StandaloneSettings settings;
  /** The exit code, once the process has to end. */
  private final CompletableFuture<Integer> end = new CompletableFuture<>();

  private StandaloneMain(StandaloneSettings settings) {
    this.settings = settings;
  }

  public static void main(String[] arguments) {
    NewAddresses.shortenDnsCaches();
    switch (ProcessArguments.parse(arguments, StandaloneSettings.SPEC, NodeVersion.TEXT)) {
      case ProcessArguments.Outcome.Say(String text, int exitCode) -> {
        (exitCode == 0 ? System.out : System.err).println(text);
        System.exit(exitCode);
      }
      case ProcessArguments.Outcome.Run run ->
        System.exit(new StandaloneMain(new StandaloneSettings(run.settings())).run());
    }
  }

  private int run() {
    System.setOut(LogOutput.wrap(System.out));
    CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().name("stop").unstarted(() -> {
      end.complete(0);
      stopped.completeOnTimeout(false, 1, TimeUnit.MINUTES).join();
    }));
    try {
      ClusterDir.Description description = settings.description();
      Settings node = settings.node(description.store());
      ColocatedNode.configureLogging(node);
      settings.dir().prepare(description, new SecureRandom());
      return serve(node);
    } catch (SettingsException refused) {
      LOG.error("{}", String.join("\n", refused.problems()));
      return WRONG_SETTINGS;
    } catch (IOException refused) {
      LOG.error("{}", refused.getMessage());
      return FAILED;
    } catch (InterruptedException | RuntimeException failure) {
      LOG.error("the server failed", failure);
      return FAILED;
    } finally {
      stopped.complete(true);
    }
  }

  private int serve(Settings node) throws SettingsException, IOException, InterruptedException {
    Settings ofManager = settings.manager();
    Colocation colocation = Colocation.inOneProcess();
    CountDownLatch stopManager = new CountDownLatch(1);
    CompletableFuture<Boolean> admitting = new CompletableFuture<>();
    CompletableFuture<Boolean> serving = new CompletableFuture<>();
    Thread manager = Thread.ofPlatform().name("manager").start(() -> end
        .complete(ManagerMain.runColocated(ofManager,
            new ManagerMain.Host(colocation.rpc(), stopManager, () -> admitting.complete(true),
                () -> serving.complete(true)))));
    try {
      CompletableFuture.anyOf(admitting, end).join();
      if (!end.isDone()) {
        try (ColocatedNode first = ColocatedNode.start(node, colocation, end::complete)) {
          CompletableFuture.anyOf(serving, end).join();
          while (!end.isDone()) {
            runCompute(colocation, first);
          }
        }
      }
      return end.join();
    } finally {
      stopManager.countDown();
      manager.join();
    }
  }

  /** A ticket admits one node, so each gets a new one. */
  private void runCompute(Colocation colocation, ColocatedNode first)
      throws SettingsException, IOException, InterruptedException {
    Path ticket = settings.dir().root().resolve("run").resolve("compute.ticket");
    Files.deleteIfExists(ticket);
    ClusterDir.writePrivate(ticket,
        ComputeTicket.issue(SecretText.read(settings.dir().secret()), System.currentTimeMillis()));
    CompletableFuture<Integer> ended = new CompletableFuture<>();
    try (ColocatedNode _ = ColocatedNode.start(settings.compute(ticket), colocation, ended::complete)) {
      Files.delete(ticket);
      // The compute node has just reached the WAL, so there is a leader to report.
      first.heartbeatNow();
      LOG.info("the standalone server is ready; the console's token is in {}", settings.dir().adminToken());
      CompletableFuture.anyOf(ended, end).join();
    }
  }
}
