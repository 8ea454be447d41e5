package io.pika.tests.operations;

import static io.pika.tests.operations.DiskCluster.SHOP;
import static io.pika.tests.operations.DiskCluster.WAKING;
import static io.pika.tests.operations.DiskCluster.path;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.core.model.NodeRole;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.s3.MinioServer;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import io.pika.tests.elastic.ReadCounter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every {@link OperatingFault} under a load of all data types, and repeats them until {@code -Dpika.minutes} have passed. After each,
 * the cluster must heal without help, and every table must equal its model. {@code -Dpika.only} selects faults by a regular expression.
 */
@Soak
@EnabledOnOs(OS.LINUX)
class OperatingFaultsIT {
  private static final Duration LENGTH = Duration
      .ofMinutes(Integer.getInteger("pika.minutes", Sizes.of(0, 30)));
  /** At full size, longer than every lease and the wake timeout. */
  private static final long FAULT_MS = 1000L * Integer.getInteger("pika.fault.seconds", Sizes.of(10, 35));
  private static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(40);

  private final Random random = new Random(Sizes.seed("OperatingFaultsIT"));
  private final DiskCluster disks = new DiskCluster();
  private final ServerlessCluster cluster = disks.cluster();
  private final Branches branches = new Branches(disks);
  private final List<ModelClient> clients = new ArrayList<>();
  private final List<String> unmet = new ArrayList<>();
  private final List<String> report = new ArrayList<>();

  @Test
  void nothingAcknowledgedIsLostAndTheClusterHealsByItself(@TempDir Path directory) throws Exception {
    try (disks) {
      assumeTrue(MinioServer.program().isPresent() && RedisServer.program().isPresent(),
          "minio or redis-server is not installed");
      disks.start(directory);
      try (RedisServer model = RedisServer.start(directory)) {
        for (String table : DiskCluster.TABLES) {
          clients.add(new ModelClient(disks, table, new Random(random.nextLong()), model.connect()));
        }
        soak();
      } catch (ConditionTimeoutException stuck) {
        disks.members().stream().filter(Member::isAlive).forEach(member -> member.process().dumpThreads());
        Pause.millis(2000);
        throw stuck;
      }
    } finally {
      for (ModelClient client : clients) {
        client.close();
      }
    }
    assertThat(unmet).as("what must hold during a fault").isEmpty();
  }

  private void soak() throws IOException {
    List<OperatingFault> faults = Stream.of(OperatingFault.values())
        .filter(fault -> fault.name().matches(System.getProperty("pika.only", ".*")))
        .collect(Collectors.toCollection(ArrayList::new));
    awaitHealthy();
    Instant end = Instant.now().plus(LENGTH);
    for (int round = 0; round < faults.size() || Instant.now().isBefore(end); round++) {
      if (round % faults.size() == 0) {
        Collections.shuffle(faults, random);
      }
      ModelClient.Snapshot shop = verifyTables();
      if (round % 3 == 0) {
        branches.create(shop);
      }
      run(faults.get(round % faults.size()), shop);
      branches.verifyUpTo(Instant.now().minus(DiskCluster.RETENTION.multipliedBy(2)));
    }
    verifyTables();
    long readerReads = ReadCounter.ANSWERED.of(cluster.gateway());
    assertThat(readerReads).as("reads that a reader answered").isPositive();
    assertThat(cluster.isEncrypting()).isTrue();

    restartWithoutCaches();
    verifyTables();
    branches.verifyUpTo(Instant.now());
    note("- " + clients.stream().mapToLong(ModelClient::acknowledged).sum() + " writes were acknowledged, "
        + readerReads
        + " reads went to a reader, and " + branches);
  }

  private void run(OperatingFault fault, ModelClient.Snapshot shop) throws IOException {
    note("- " + fault);
    try (ExecutorService operator = Executors.newVirtualThreadPerTaskExecutor();
        var _ = fault.inject(disks)) {
      Pause.millis(FAULT_MS / 4);
      // These may fail or hang. They make the manager and every node write to their disks.
      var _ = operator.submit(() -> cluster.api().post(path(WAKING) + "/suspend", Map.of()));
      var _ = operator.submit(branches.attempt(shop));
      Pause.millis(FAULT_MS - FAULT_MS / 4);
      clients.forEach(ModelClient::mark);
      expect(fault,
          () -> assertThat(unserved()).filteredOn(fault.available()::contains).as("not served").isEmpty());
      fault.alert().ifPresent(code -> expect(fault,
          () -> assertThat(disks.alerts()).extracting(alert -> alert.get("code").asString()).contains(code)));
    }
    Instant ended = Instant.now();
    try {
      awaitHealthy();
      note("  - healthy " + Duration.between(ended, Instant.now()).toSeconds() + " s after its end");
    } finally {
      clients.forEach(client -> client.takeErrors()
          .forEach((error, count) -> note("  - " + client.table() + ", " + count + " times: " + error)));
    }
  }

  /** An unmet expectation fails the test at its end, so that one run finds them all. */
  private void expect(OperatingFault fault, Runnable assertion) {
    try {
      Awaitility.await(fault.name()).atMost(FAILOVER_TIMEOUT).pollInSameThread()
          .ignoreException(UncheckedIOException.class)
          .untilAsserted(assertion::run);
    } catch (ConditionTimeoutException timeout) {
      unmet.add(String.valueOf(timeout.getMessage()));
      note("  - FAILED: " + timeout.getMessage());
    }
  }

  private List<String> unserved() {
    return clients.stream().filter(client -> !client.isServed()).map(ModelClient::table).toList();
  }

  private void awaitHealthy() {
    clients.forEach(ModelClient::mark);
    Awaitility.await("the cluster heals").atMost(ServerlessCluster.TIMEOUT)
        .pollInterval(Duration.ofSeconds(1)).pollInSameThread()
        .failFast(() -> clients.forEach(ModelClient::isServed)).ignoreExceptions().untilAsserted(() -> {
          disks.assertHealthy();
          assertThat(unserved()).as("not served").isEmpty();
        });
  }

  /** Returns the contents of the shop table. */
  private ModelClient.Snapshot verifyTables() {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<ModelClient.Snapshot> snapshots = new ArrayList<>();
      for (Future<ModelClient.Snapshot> each : clients.stream().map(client -> threads.submit(client::verify))
          .toList()) {
        snapshots.add(each.get());
      }
      return snapshots.get(DiskCluster.TABLES.indexOf(SHOP));
    } catch (InterruptedException | ExecutionException failure) {
      throw new AssertionError("a table cannot be verified", failure);
    }
  }

  /** Afterwards, all data comes from the logs and the object store. */
  private void restartWithoutCaches() {
    note("- Kill of every process");
    cluster.killAll();
    for (Member storage : cluster.nodes(NodeRole.STORAGE)) {
      TestCluster.delete(storage.dir().resolve("storage"));
    }
    cluster.startAll();
    awaitHealthy();
  }

  private void note(String line) {
    System.out.println(Instant.now() + " " + line);
    report.add(line);
    try {
      Files.write(Path.of("target/operating-faults.md"), report);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
