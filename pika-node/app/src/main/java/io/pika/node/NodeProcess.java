package io.pika.node;

import io.pika.core.model.NodeRole;
import io.pika.core.settings.ProcessArguments.Switch;
import io.pika.core.settings.Settings;
import io.pika.node.settings.NodeSettings;
import io.pika.node.settings.RoleList;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node as a process of its own: its log, its signals and its exit code. */
final class NodeProcess {
  private static final Logger LOG = LoggerFactory.getLogger(NodeMain.class);

  private NodeProcess() {}

  /** Serves until the process is told to stop. */
  static int run(Settings settings, List<Switch> switches) throws InterruptedException {
    if (Roles.needStore(settings)
        && !RoleList.parse(settings.get(NodeSettings.ROLES)).contains(NodeRole.COMPUTE)) {
      EarlyClasses.loadLibrary();
    }
    Logging.configure(settings);
    CountDownLatch stop = new CountDownLatch(1);
    CountDownLatch stopped = new CountDownLatch(1);
    AtomicInteger exitCode = new AtomicInteger(ExitCode.OK);
    AtomicBoolean serving = new AtomicBoolean();
    Thread main = Thread.currentThread();
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().name("stop").unstarted(() -> {
      if (stopped.getCount() > 0) {
        LOG.info("shutdown requested");
        synchronized (stop) {
          stop.countDown();
          // A start may wait for long. What closes things must not be interrupted.
          if (!serving.get()) {
            main.interrupt();
          }
        }
        awaitQuietly(stopped);
      }
    }));
    try (NodeMain node = new NodeMain(Colocation.NONE)) {
      GracefulShutdown shutdown = node.start(settings, switches, code -> {
        exitCode.set(code);
        stop.countDown();
      });
      synchronized (stop) {
        serving.set(true);
      }
      EarlyClasses.load();
      stop.await();
      if (exitCode.get() == ExitCode.OK) {
        shutdown.run();
      }
    } catch (StartException refused) {
      LOG.error("{}", refused.getMessage());
      return refused.exitCode();
    } catch (InterruptedException told) {
      return ExitCode.OK;
    } catch (RuntimeException | IOException bug) {
      LOG.error("the node failed", bug);
      return ExitCode.FAILED;
    } finally {
      stopped.countDown();
    }
    return exitCode.get();
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException cut) {
      Thread.currentThread().interrupt();
    }
  }
}
