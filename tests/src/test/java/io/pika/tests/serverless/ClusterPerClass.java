package io.pika.tests.serverless;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import tools.jackson.databind.JsonNode;

/**
 * Shares one cluster among the tests of a class and drops their tables after each. After a failure it saves the logs under
 * {@code target/serverless-logs} and gives the next test a new cluster.
 */
public final class ClusterPerClass implements AfterEachCallback, AfterAllCallback {
  private final Supplier<ServerlessCluster> prepare;
  private @Nullable ServerlessCluster cluster;

  public ClusterPerClass(Supplier<ServerlessCluster> prepare) {
    this.prepare = prepare;
  }

  public ServerlessCluster get() {
    if (cluster == null) {
      cluster = prepare.get().startAll();
    }
    return cluster;
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    if (cluster == null) {
      return;
    }
    if (context.getExecutionException().isPresent()) {
      saveLogs(cluster.processes(), context.getRequiredTestMethod().getName());
      afterAll(context);
      return;
    }
    for (JsonNode table : cluster.api().get("/tables").good().get("tables")) {
      if (table.hasNonNull("serverless")) {
        cluster.dropTable(table.get("name").asString());
      }
    }
  }

  public static void saveLogs(TestCluster processes, String test) throws IOException {
    System.out.println(test + " failed; the last lines of each log:\n" + processes.logs());
    copyLogs(processes, test);
  }

  public static void copyLogs(TestCluster processes, String test) throws IOException {
    Path saved = Files.createDirectories(Path.of("target/serverless-logs", test));
    for (Member member : Stream.concat(processes.managers().stream(), processes.nodes().stream()).toList()) {
      Path log = member.dir().resolveSibling(member.name() + ".log");
      if (Files.exists(log)) {
        Files.write(saved.resolve(log.getFileName()), Files.readAllBytes(log));
      }
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (cluster != null) {
      cluster.close();
      cluster = null;
    }
  }
}
