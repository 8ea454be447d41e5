package io.pika.cli.standalone;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.local.StoreSetup;
import io.pika.cli.startup.ObjectStoreCheck;
import io.pika.core.disk.DiskReserve;
import io.pika.core.grpc.ComputeTicket;
import io.pika.core.process.LocalProcess;
import io.pika.core.settings.Settings;
import io.pika.core.settings.SettingsException;
import io.pika.core.text.SecretText;
import io.pika.manager.ManagerMain;
import io.pika.manager.rest.InProcessApi;
import io.pika.node.ColocatedNode;
import io.pika.node.Colocation;
import io.pika.node.ExitCode;
import io.pika.node.settings.NodeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A standalone server. It starts the manager, then one node with the gateway, WAL and storage roles, and then a compute node,
 * and starts each again if it fails. They are the classes of a cluster, connected without sockets.
 */
public final class StandaloneServer {
  private static final Logger LOG = LoggerFactory.getLogger(StandaloneServer.class);
  private static final int FAILED = 1;
  private static final int WRONG_SETTINGS = 2;
  /** For its ticket and its directories. */
  private static final long COMPUTE_START_BYTES = 256 << 10;

  private final StandaloneSettings settings;
  /** The exit code, once the process has to end. */
  private final CompletableFuture<Integer> end = new CompletableFuture<>();
  private final CompletableFuture<Boolean> admitting = new CompletableFuture<>();
  private final CompletableFuture<Supplier<InProcessApi>> serving = new CompletableFuture<>();
  private final CompletableFuture<InProcessApi> ready = new CompletableFuture<>();
  private final CompletableFuture<Boolean> nodesStopped = new CompletableFuture<>();
  private final Supervisor compute = new Supervisor("the compute node");
  /** Lasts as long as the process. */
  private final DiskReserve reserve;

  public StandaloneServer(StandaloneSettings settings) {
    this.settings = settings;
    this.reserve = new DiskReserve(settings.dir().root());
  }

  /** Completes when all roles have started for the first time. */
  public CompletableFuture<InProcessApi> ready() {
    return ready;
  }

  /** Makes {@link #run} return. Any thread. */
  public void stop() {
    end.complete(ExitCode.OK);
  }

  /**
   * Serves until it is stopped or fails. Logs a failure, and returns an exit code.
   *
   * @param beforeStart called when the log is configured and no role has started
   */
  public int run(Consumer<Colocation> beforeStart) {
    try {
      ClusterDir.Description description = settings.description();
      Settings node = settings.node(description.store());
      ColocatedNode.configureLogging(node);
      checkDirectory(description, node);
      settings.dir().prepare(description, new SecureRandom());
      recordProcess();
      Colocation colocation = Colocation.inOneProcess(reserve);
      beforeStart.accept(colocation);
      return serve(node, colocation);
    } catch (LocalTrouble refused) {
      LOG.error("{}", refused.getMessage());
      return FAILED;
    } catch (SettingsException refused) {
      LOG.error("{}", String.join("\n", refused.problems()));
      return WRONG_SETTINGS;
    } catch (IOException refused) {
      LOG.error("{}", refused.getMessage());
      return FAILED;
    } catch (InterruptedException | RuntimeException failure) {
      LOG.error("the server failed", failure);
      return FAILED;
    }
  }

  /** The directory remembers its object store for good, so a store that fails its check must not get that far. */
  private void checkDirectory(ClusterDir.Description description, Settings node)
      throws IOException, LocalTrouble {
    ClusterDir dir = settings.dir();
    Optional<ProcessHandle> other = LocalProcess.running(dir.serverProcessFile());
    if (other.isPresent()) {
      throw new LocalTrouble("a server already runs in " + dir.root() + ", as process " + other.get().pid());
    }
    if (dir.description().isEmpty() && !description.store().equals(StoreSetup.DEFAULT)) {
      ObjectStoreCheck store = new ObjectStoreCheck(dir, description.store(),
          node.get(NodeSettings.S3_REGION),
          node.get(NodeSettings.S3_CA_FILE), node.get(NodeSettings.S3_SINGLE_WRITER));
      store.verifyForTables();
      if (!store.clusters(ObjectStoreCheck.UNCHANGED).isEmpty()) {
        LOG.warn(
            "{} has the data of another server, but this one starts empty. After a lost disk, stop it and"
                + " run pika up --standalone --recover on an empty directory",
            description.store().location(dir));
      }
    }
  }

  /** Lets down and doctor find a server that up did not start. A full disk must not stop the start. */
  private void recordProcess() {
    try {
      LocalProcess.of(ProcessHandle.current()).write(settings.dir().serverProcessFile());
    } catch (IOException unwritable) {
      LOG.warn("cannot write {}: {}", settings.dir().serverProcessFile(), unwritable.getMessage());
    }
  }

  private int serve(Settings node, Colocation colocation)
      throws SettingsException, IOException, InterruptedException {
    Settings ofManager = settings.manager();
    Thread manager = Thread.ofPlatform().name("manager").start(() -> superviseManager(ofManager, colocation));
    try {
      CompletableFuture.anyOf(admitting, end).join();
      new Supervisor("the node with the gateway, the WAL and storage").runUntil(end,
          started -> runNode(node, colocation, started));
      return end.join();
    } finally {
      nodesStopped.complete(true);
      manager.join();
    }
  }

  private void superviseManager(Settings ofManager, Colocation colocation) {
    try {
      new Supervisor("the manager").runUntil(CompletableFuture.anyOf(end, nodesStopped),
          started -> runManager(ofManager, colocation, started));
    } catch (SettingsException | IOException | InterruptedException | RuntimeException | Error failure) {
      LOG.error("the manager failed", failure);
      end.complete(FAILED);
    }
  }

  /** A restart that the operator has asked for ends the process, so that it loads a new release. */
  private void runManager(Settings ofManager, Colocation colocation, Runnable started) throws IOException {
    CountDownLatch stop = new CountDownLatch(1);
    var _ = nodesStopped.thenRun(stop::countDown);
    int exitCode = ManagerMain.runColocated(ofManager,
        new ManagerMain.Host(colocation.rpc(), stop, () -> admitting.complete(true), api -> {
          started.run();
          serving.complete(api);
        }, reserve));
    if (exitCode != ExitCode.OK && exitCode != ExitCode.RESTART && serving.isDone()) {
      throw new IOException("it stopped with code " + exitCode);
    }
    end.complete(exitCode);
  }

  /** The compute node calls this one directly, so it is replaced with it. */
  private void runNode(Settings node, Colocation colocation, Runnable started)
      throws SettingsException, IOException, InterruptedException {
    CompletableFuture<Integer> failed = new CompletableFuture<>();
    try (ColocatedNode first = ColocatedNode.start(node, colocation,
        exitCode -> (exitCode == ExitCode.FAILED ? failed : end).complete(exitCode))) {
      // A new server gets its WAL group once the manager knows that this node serves.
      first.heartbeatNow();
      CompletableFuture<?> stop = CompletableFuture.anyOf(failed, end);
      CompletableFuture.anyOf(serving, stop).join();
      compute.runUntil(stop, computeStarted -> runCompute(colocation, stop, () -> {
        computeStarted.run();
        started.run();
        // The compute node has just reached the WAL, so there is a leader to report.
        first.heartbeatNow();
        if (!ready.isDone()) {
          ready.complete(serving.join().get());
        }
      }));
    }
  }

  /** A ticket admits one node, so each gets a new one. */
  private void runCompute(Colocation colocation, CompletableFuture<?> stop, Runnable started)
      throws SettingsException, IOException, InterruptedException {
    Path ticket = settings.dir().root().resolve("run").resolve("compute.ticket");
    Files.deleteIfExists(ticket);
    boolean _ = reserve.makeRoom(COMPUTE_START_BYTES);
    ClusterDir.writePrivate(ticket,
        ComputeTicket.issue(SecretText.read(settings.dir().secret()), System.currentTimeMillis()));
    CompletableFuture<Integer> ended = new CompletableFuture<>();
    try (ColocatedNode _ = ColocatedNode.start(settings.compute(ticket), colocation, ended::complete)) {
      Files.delete(ticket);
      started.run();
      LOG.info("the standalone server is ready; the console's token is in {}", settings.dir().adminToken());
      CompletableFuture.anyOf(ended, stop).join();
    }
  }
}
