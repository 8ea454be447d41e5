package io.pika.tests.cluster;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.TestCluster;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestWatcher;

/**
 * Gives a test the three nodes that the suites of its JVM share. Suites that inject faults start a cluster of their own. No process fails
 * here, so timeouts are long enough for a loaded machine.
 *
 * <p>Failsafe runs each class with a new root context when it uses several JVMs, so the cluster is kept in a static field. It stops once
 * no class has used it for a while, because idle processes take CPU time from later suites.
 */
public final class SharedCluster
    implements
      ParameterResolver,
      TestWatcher,
      BeforeAllCallback,
      AfterAllCallback {
  private static final long KEEP_IDLE_SECONDS = 90;

  private static @Nullable TestCluster running;
  private static int classesStarted;

  static {
    Runtime.getRuntime().addShutdownHook(new Thread(SharedCluster::stop));
  }

  /** Marks a class that depends on what the cluster has done since its start. It shares its cluster with no other class. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface Exclusive {
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    synchronized (SharedCluster.class) {
      classesStarted++;
      stopIfExclusive(context);
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == TestCluster.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    synchronized (SharedCluster.class) {
      if (running == null) {
        running = TestCluster.of(3).nodeHeapMb(512).nodeSetting("request-timeout", "1m")
            .nodeSetting("broadcast-timeout", "1m").start();
      }
      return running;
    }
  }

  @Override
  public void testFailed(ExtensionContext context, @Nullable Throwable cause) {
    if (running != null) {
      System.out
          .println(context.getDisplayName() + " failed; the last lines of each log:\n" + running.logs());
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    stopIfExclusive(context);
    if (running != null) {
      dropTables(running.api());
      int lastClass = classesStarted;
      CompletableFuture.delayedExecutor(KEEP_IDLE_SECONDS, TimeUnit.SECONDS)
          .execute(() -> stopIfUnusedSince(lastClass));
    }
  }

  private static void dropTables(AdminApi api) {
    api.get("/tables").good().get("tables").valueStream().map(table -> table.get("name").asString())
        .filter(name -> !name.equals("default")).forEach(name -> api.delete("/tables/" + name));
    TestCluster.await("the tables are dropped", Duration.ofMinutes(2),
        () -> api.get("/tables").good().get("tables").size() == 1);
  }

  private static void stopIfExclusive(ExtensionContext context) {
    if (context.getRequiredTestClass().isAnnotationPresent(Exclusive.class)) {
      stop();
    }
  }

  private static synchronized void stopIfUnusedSince(int lastClass) {
    if (classesStarted == lastClass) {
      stop();
    }
  }

  private static synchronized void stop() {
    if (running != null) {
      running.close();
      running = null;
    }
  }
}
