package io.pika.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.history.Flaw;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Clients of one table that has replicas: some with pipelines on keys of their own, some at each node on keys that all share. In the end it is known
 * whether a write was lost or done twice, whether anybody read what was older, and whether all replicas have the same.
 */
public final class HistoryLoad implements AutoCloseable {
  private static final int WRITERS = 2;
  private static final int CLIENTS_OF_A_NODE = 2;
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final TestCluster cluster;
  private final List<Member> entries;
  private final String table;
  private final SharedKeys shared = new SharedKeys();
  private final List<CheckedWriter> writers = new ArrayList<>();
  private final List<SharedKeysClient> clients = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  HistoryLoad(TestCluster cluster, String table, Random random) {
    this(cluster, cluster.nodes(), table, random);
  }

  /** @param entries the nodes that clients connect to */
  public HistoryLoad(TestCluster cluster, List<Member> entries, String table, Random random) {
    this(cluster, entries, table, random, null);
  }

  /** The clients of the shared keys choose this level with PKCONSISTENCY, unless it is null. */
  public HistoryLoad(TestCluster cluster, List<Member> entries, String table, Random random,
      @Nullable String consistency) {
    this.cluster = cluster;
    this.entries = List.copyOf(entries);
    this.table = table;
    for (int i = 0; i < WRITERS; i++) {
      writers.add(new CheckedWriter(entries, table, "", "w" + i, new Random(random.nextLong())));
    }
    for (Member node : entries) {
      for (int i = 0; i < CLIENTS_OF_A_NODE; i++) {
        clients.add(new SharedKeysClient(shared, node, table, new Random(random.nextLong()), consistency));
      }
    }
    writers.forEach(each -> threads.add(Thread.ofPlatform().start(each)));
    clients.forEach(each -> threads.add(Thread.ofPlatform().start(each)));
  }

  /** Before the next fault, so that there is something to lose. */
  public void awaitWork() {
    long before = acknowledged();
    TestCluster.await("more writes are acknowledged", PATIENCE, () -> acknowledged() >= before + 200);
  }

  private long acknowledged() {
    return shared.acknowledged() + writers.stream().mapToLong(CheckedWriter::acknowledged).sum();
  }

  /** Errors that clients were answered, and how often. */
  public TreeMap<String, Integer> refusals() {
    TreeMap<String, Integer> all = new TreeMap<>(shared.refusals());
    writers.forEach(writer -> writer.refusals().forEach((why, times) -> all.merge(why, times, Integer::sum)));
    return all;
  }

  /** After {@link #check}. */
  public FaultTally.Found found() {
    List<Flaw> flaws = shared.flaws();
    long complaints = writers.stream().mapToLong(writer -> writer.complaints().size()).sum();
    return new FaultTally.Found(acknowledged(), shared.reads(), count(flaws, Flaw.Kind.LOST),
        count(flaws, Flaw.Kind.STALE), count(flaws, Flaw.Kind.INVENTED) + complaints);
  }

  private static long count(List<Flaw> flaws, Flaw.Kind kind) {
    return flaws.stream().filter(flaw -> flaw.kind() == kind).count();
  }

  @Override
  public void close() throws InterruptedException {
    writers.forEach(CheckedWriter::stop);
    clients.forEach(SharedKeysClient::stop);
    for (Thread thread : threads) {
      thread.join(PATIENCE);
    }
  }

  /** After the end. @param why it was done, for who reads a failure */
  public void check(String why) throws IOException {
    checkHistories(why);
    awaitEqualReplicas(why);
  }

  /** Like {@link #check}, for a table without replicas. */
  public void checkHistories(String why) throws IOException {
    for (Member node : entries) {
      for (CheckedWriter writer : writers) {
        writer.checkAll(node);
      }
      shared.readAll(node, table);
    }
    writers.forEach(writer -> System.out.println(why + ": " + writer.summary()));
    System.out.println(why + ": " + shared.summary() + ", flaws: " + shared.flaws());
    assertThat(shared.flaws()).as(why).isEmpty();
    assertThat(writers.stream().flatMap(writer -> writer.complaints().stream())).as(why).isEmpty();
  }

  private void awaitEqualReplicas(String why) {
    String path = "/tables/" + table + "/verification";
    cluster.api().post(path, Map.of()).good();
    try {
      TestCluster.await("replicas are found to be equal", PATIENCE, () -> {
        JsonNode found = cluster.api().get(path).good();
        assertThat(found.get("different").asInt()).as("%s", found).isZero();
        return found.get("equal").asInt() == found.get("replicas").asInt();
      });
    } catch (IllegalStateException stuck) {
      throw new IllegalStateException(
          why + ": " + stuck.getMessage() + ": " + cluster.api().get(path).good() + "\n" + cluster.logs(),
          stuck);
    }
  }
}
