package io.pika.tests.measure;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.pika.core.journal.DirectoryDisk;
import io.pika.core.meta.EmbeddedMetadataStore;
import io.pika.core.meta.MetadataStore;
import io.pika.manager.metadata.etcd.EtcdMetadataStore;
import io.pika.manager.metadata.etcd.EtcdOptions;
import io.pika.testkit.etcd.EtcdCluster;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import io.pika.tests.bench.server.ProcessFigures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * As many tables as a cluster may have, over each metadata store: how fast more are made, what a manager and a node take for
 * them, how long it is until another manager leads and until every node knows of a change. Most of them are written to the store
 * while no manager runs. Asserts what is there, never a time; the figures go into {@code target/scale.md}. With
 * {@code -Dpika.full=true} 100,000 tables that have 1,000,000 slots together; {@code -Dpika.scale.store=etcd} or {@code embedded}
 * measures one of them.
 */
@Soak
class ScaleIT {
  private static final int TABLES = Integer.getInteger("pika.scale.tables", Sizes.of(200, 100_000));
  private static final String ONLY = System.getProperty("pika.scale.store", "");
  private static final boolean FULL = TABLES >= 10_000;
  /** Made by orders, one after the other. */
  private static final int ORDERED = Math.min(TABLES / 2, 5_000);
  private static final int CHANGES = Sizes.of(3, 20);
  private static final Duration QUIET = Duration.ofSeconds(Sizes.of(1, 30));
  private static final Duration ENOUGH = Duration.ofMinutes(20);
  private static final Pattern READ = Pattern.compile("read in (\\d+) ms");
  private static final Path REPORT = Path.of("target/scale.md");
  private static final double MEGABYTE = 1 << 20;

  @TempDir
  @SuppressWarnings("NullAway.Init") // JUnit
  Path directory;

  private final List<String> figures = new ArrayList<>();

  @Test
  void aClusterHoldsManyTables() throws Exception {
    boolean etcd = EtcdCluster.program().isPresent();
    if (!ONLY.equals("etcd") && (FULL || !etcd)) {
      embedded();
    }
    if (!ONLY.equals("embedded") && etcd) {
      etcd();
    }
    System.out.println(Files.readString(REPORT));
  }

  private void embedded() throws Exception {
    try (TestCluster cluster = cluster().start()) {
      cluster.manager().terminate();
      try (MetadataStore store = EmbeddedMetadataStore.open(DirectoryDisk.at(cluster.manager().dir()),
          EmbeddedMetadataStore.Bounds.DEFAULT, System::nanoTime)) {
        TableFactory.fill(store, TABLES - ORDERED);
      }
      cluster.manager().start();
      measure(cluster);
      note("store on the disk, MB", bytes(cluster.manager().dir().resolve("journal")) / MEGABYTE);
      cluster.manager().kill();
      cluster.manager().start();
      noteLoad(cluster.manager());
      assertAllThere(cluster);
    }
    report("embedded");
  }

  private void etcd() throws Exception {
    try (EtcdCluster etcd = EtcdCluster.start(directory, 1);
        TestCluster cluster = cluster().managers(2, etcd.endpoints()).start()) {
      cluster.managers().forEach(Member::terminate);
      try (MetadataStore store = EtcdMetadataStore.open(new EtcdOptions(List.of(etcd.endpoints()), "/pika/",
          null, null, Duration.ofSeconds(20)))) {
        TableFactory.fill(store, TABLES - ORDERED);
      }
      cluster.managers().forEach(Member::launch);
      measure(cluster);
      noteEtcd(etcd.endpoints());
      Member leader = leader(cluster);
      long begun = System.nanoTime();
      leader.kill();
      Member next = leader(cluster);
      note("from the kill of a manager until another one leads, s", secondsSince(begun));
      noteLoad(next);
      assertAllThere(cluster);
    }
    report("etcd");
  }

  private static TestCluster.Builder cluster() {
    return TestCluster.of(2).managerHeapMb(Sizes.of(128, 256));
  }

  private static Member leader(TestCluster cluster) {
    TestCluster.await("a manager leads", ENOUGH, () -> cluster.leader() != null);
    Member leader = cluster.leader();
    return leader == null ? leader(cluster) : leader;
  }

  private void measure(TestCluster cluster) throws Exception {
    long started = System.nanoTime();
    Member manager = leader(cluster);
    TestCluster.await("all nodes know all tables", ENOUGH, () -> knowsAll(cluster, manager));
    note("from when a manager leads until all nodes have got all tables, s", secondsSince(started));
    ProcessFigures before = figures(manager);
    ProcessFigures nodeBefore = figures(cluster.node(1));
    long begun = System.nanoTime();
    try (TableFactory factory = new TableFactory(cluster, manager)) {
      factory.create(ORDERED);
      note("orders for tables accepted per second", ORDERED / secondsSince(begun));
      TestCluster.await("all tables are ready", ENOUGH, () -> {
        Pause.millis(200);
        return factory.runningJobs() == 0;
      });
    }
    note("tables ready per second", ORDERED / secondsSince(begun));
    note("manager's CPU for a table, ms",
        (figures(manager).cpuSeconds() - before.cpuSeconds()) * 1000 / ORDERED);
    note("a node's CPU for a table, ms",
        (figures(cluster.node(1)).cpuSeconds() - nodeBefore.cpuSeconds()) * 1000 / ORDERED);
    noteChanges(cluster, manager);
    noteIdle(cluster, manager);
    if (FULL) {
      noteRestarts(cluster.node(1));
    }
  }

  private void noteRestarts(Member node) throws IOException {
    node.kill();
    long started = System.nanoTime();
    node.start();
    note("restart of a node, s", secondsSince(started));
    node.kill();
    Files.delete(node.dir().resolve("topology/journal"));
    started = System.nanoTime();
    node.start();
    note("restart of a node that gets all of it from the manager, s", secondsSince(started));
  }

  private static boolean knowsAll(TestCluster cluster, Member manager) {
    JsonNode known = cluster.api(manager).get("/cluster").good();
    for (JsonNode node : cluster.api(manager).get("/nodes").good().get("nodes")) {
      if (node.get("appliedVersion").asLong() < known.get("topologyVersion").asLong()) {
        return false;
      }
    }
    return true;
  }

  /** From the order until every node serves the table by its new name. */
  private void noteChanges(TestCluster cluster, Member manager) throws IOException {
    long[] times = new long[CHANGES];
    for (int i = 0; i < CHANGES; i++) {
      String name = "renamed-" + i;
      long begun = System.nanoTime();
      cluster.api(manager).post("/tables/t-" + i + "/rename", Map.of("name", name)).good();
      for (Member node : cluster.nodes()) {
        try (RespConnection client = node.connect()) {
          while (!client.call("SELECT", name).equals(RespValue.OK)) {
            Pause.millis(1);
          }
        }
      }
      times[i] = System.nanoTime() - begun;
    }
    long[] sorted = LongStream.of(times).sorted().toArray();
    note("from a change until every node goes by it, ms, p50", sorted[CHANGES / 2] / 1e6);
    note("the same, longest", sorted[CHANGES - 1] / 1e6);
  }

  private void noteIdle(TestCluster cluster, Member manager) throws IOException {
    ProcessFigures idleManager = figures(manager);
    ProcessFigures idleNode = figures(cluster.node(2));
    Pause.millis(QUIET.toMillis());
    note("idle manager, % of a core",
        (figures(manager).cpuSeconds() - idleManager.cpuSeconds()) * 100 / QUIET.toSeconds());
    note("idle node, % of a core",
        (figures(cluster.node(2)).cpuSeconds() - idleNode.cpuSeconds()) * 100 / QUIET.toSeconds());
    note("manager's memory, MB", figures(manager).rssBytes() / MEGABYTE);
    note("a node's memory, MB", figures(cluster.node(2)).rssBytes() / MEGABYTE);
  }

  private void noteEtcd(String endpoint) throws Exception {
    try (Client client = Client.builder().endpoints(endpoint).build()) {
      note("store on the disk, MB", size(client, endpoint));
      long revision = client.getKVClient().get(ByteSequence.from(new byte[]{0})).get(10, TimeUnit.SECONDS)
          .getHeader().getRevision();
      client.getKVClient().compact(revision).get(1, TimeUnit.MINUTES);
      client.getMaintenanceClient().defragmentMember(endpoint).get(1, TimeUnit.MINUTES);
      note("the same when compacted and defragmented, MB", size(client, endpoint));
    }
  }

  private static double size(Client client, String endpoint) throws Exception {
    return client.getMaintenanceClient().statusMember(endpoint).get(10, TimeUnit.SECONDS).getDbSize()
        / MEGABYTE;
  }

  private void noteLoad(Member manager) {
    TestCluster.await("it leads", ENOUGH, () -> TestCluster.leads(manager));
    Matcher read = READ.matcher(manager.process().log());
    String ms = "";
    while (read.find()) {
      ms = read.group(1);
    }
    note("a new leader reads all of it in, s", Integer.parseInt(ms) / 1000.0);
  }

  private static void assertAllThere(TestCluster cluster) {
    int tables = cluster.api(leader(cluster)).get("/cluster").good().get("tables").asInt();
    assertThat(tables).isEqualTo(TABLES + 1);
  }

  private static ProcessFigures figures(Member member) throws IOException {
    return ProcessFigures.of(List.of(member.process().pid()));
  }

  private static long bytes(Path file) throws IOException {
    return Files.size(file);
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private void note(String what, double figure) {
    String line = String.format(Locale.ROOT, figure < 10 ? "| %s | %.2f |" : "| %s | %,.0f |", what, figure);
    figures.add(line);
    System.out.println("ScaleIT: " + line);
  }

  private void report(String store) throws IOException {
    Files.createDirectories(REPORT.getParent());
    figures.add("");
    String head = "\n| " + TABLES + " tables, " + store + " | |\n|---|---|\n";
    Files.writeString(REPORT, head + String.join("\n", figures) + "\n", StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
    figures.clear();
  }
}
