package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeRole;
import io.pika.testkit.dataset.SearchModel;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Indexes on each kind of table equal a brute-force model through the table's whole life. */
@Soak
class SearchIT {
  @RegisterExtension static final ClusterPerClass CLUSTERS = new ClusterPerClass(
      () -> ServerlessCluster.prepare(ServerlessCluster.layout()).withDedicatedCompute().withEncryption());

  private final ServerlessCluster cluster = CLUSTERS.get();
  private final SearchModel model = new SearchModel(Sizes.seed("SearchIT"), 200);

  /** The filler sorts first and makes the backfill take many steps. */
  private void fillAndIndex(String table) throws IOException {
    try (RespConnection client = cluster.connect(table)) {
      model.write(client, 400);
      client.call("EVAL", "for i = 1, 3000 do redis.call('SET', KEYS[1] .. i, 1) end", "1", "doc:!{a}");
      client.call("JSON.SET", "large", "$", largeDocument("0"));
      SearchModel.createIndexes(client);
    }
  }

  private void writeAndCheck(String table) throws IOException {
    try (RespConnection client = cluster.connect(table)) {
      model.write(client, 100);
      assertThat(model.check(client, 8)).isGreaterThan(50);
      client.call("PKPATTERNMATCHDEL", "doc:!*");
      String count = client.call("JSON.NUMINCRBY", "large", ".items[-1]", "1").text();
      assertThat(client.call("JSON.GET", "large").text().equals(largeDocument(count))).as(count).isTrue();
    }
  }

  /** It has pages, which a table has to fetch after a wake. */
  private static String largeDocument(String count) {
    return "{\"items\":[" + "\"some text\",".repeat(30_000) + count + "]}";
  }

  private void run(String path, Map<String, ?> body) {
    cluster.awaitJob(cluster.api().post(path, body));
  }

  private int leader(String table) {
    return cluster.processes().table(table).at("/ranges/0/leader").asInt();
  }

  private void crashLeader(String table) {
    Member leader = cluster.node(leader(table)).orElseThrow();
    leader.kill();
    leader.start();
    cluster.awaitHealthyWal();
  }

  @Test
  void aServerlessTableCrashesSleepsBranchesAndIsRestored() throws IOException {
    cluster.createTenant("acme", "shared");
    cluster.createTable("acme/db0", Map.of("slots", 4, "crossSlot", "atomic"));
    fillAndIndex("acme/db0");
    cluster.compute("acme/db0").orElseThrow().kill();
    writeAndCheck("acme/db0");
    cluster.suspendAndTrim("acme/db0");
    String before = Instant.now().toString();
    writeAndCheck("acme/db0");
    run(TestCluster.path("acme/db0") + "/branches", Map.of("name", "acme/db1"));
    writeAndCheck("acme/db1");
    try (RespConnection client = cluster.connect("acme/db0")) {
      client.call("FLUSHDB");
      assertThat(client.call("FT._LIST").items()).isEmpty();
    }
    run(TestCluster.path("acme/db0") + "/restore", Map.of("at", before));
    writeAndCheck("acme/db0");
  }

  /** With so many documents the search is approximate, and its cells are cached. */
  @Test
  void cachedVectorsFollowWritesReadsOfThePastAndRestores() throws IOException {
    cluster.createTenant("vectors", "shared");
    cluster.createTable("vectors/db0", Map.of("slots", 1));
    String before;
    try (RespConnection client = cluster.connect("vectors/db0")) {
      client.call("FT.CREATE i SCHEMA v VECTOR HNSW 6 TYPE INT8 DIM 2 DISTANCE_METRIC L2".split(" ", -1));
      client.call("EVAL", "for x = 1, 50 do for y = 1, 50 do"
          + " redis.call('HSET', x .. ':' .. y, 'v', string.char(2 * x, 2 * y)) end end", "0");
      assertThat(nearest(client)).isEqualTo("33:33");
      cluster.suspendAndTrim("vectors/db0");
      before = Instant.now().toString();
      assertThat(nearest(client)).isEqualTo("33:33");
      client.call("RENAME", "33:33", "renamed");
      assertThat(nearest(client)).isEqualTo("renamed");
      assertThat(client.call("PKASOF", before)).isEqualTo(RespValue.OK);
      assertThat(nearest(client)).isEqualTo("33:33");
      assertThat(client.call("PKASOF", "now")).isEqualTo(RespValue.OK);
      assertThat(nearest(client)).isEqualTo("renamed");
    }
    run(TestCluster.path("vectors/db0") + "/restore", Map.of("at", before));
    try (RespConnection client = cluster.connect("vectors/db0")) {
      assertThat(nearest(client)).isEqualTo("33:33");
    }
  }

  private static String nearest(RespConnection client) throws IOException {
    return client.call("FT.SEARCH", "i", "*=>[KNN 1 @v $q]", "NOCONTENT", "PARAMS", "2", "q", "BB").items()
        .getLast().text();
  }

  @Test
  void aClassicTableCrashesMovesDoublesAndIsBackedUp() throws IOException {
    cluster.processes().createCrossSlotTable("classic", 4);
    fillAndIndex("classic");
    crashLeader("classic");
    writeAndCheck("classic");
    int from = leader("classic");
    run("/moves", Map.of("table", "classic", "slots", "0-0", "from", from, "to",
        cluster.nodes(NodeRole.WAL).stream().map(cluster.processes()::id).filter(id -> id != from).findFirst()
            .orElseThrow()));
    writeAndCheck("classic");
    run("/tables/classic/double", Map.of());
    writeAndCheck("classic");
    run("/tables/classic/backups", Map.of());
    String backup = cluster.api().get("/backups?table=classic").good().at("/backups/0/id").asString();
    run("/backups/" + backup + "/restore", Map.of("name", "restored"));
    cluster.processes().awaitTable("restored", "");
    writeAndCheck("restored");
  }

  @Test
  void aRaftTableFailsOver() throws IOException {
    run("/tables", Map.of("name", "raft", "log", "raft", "slots", 2, "crossSlot", "atomic"));
    cluster.processes().awaitTable("raft", "");
    fillAndIndex("raft");
    writeAndCheck("raft");
    crashLeader("raft");
    writeAndCheck("raft");
  }

  @Test
  void aRangeSplitsAndMerges() throws IOException {
    run("/tables", Map.of("name", "ranged", "partition", "range", "crossSlot", "atomic"));
    cluster.processes().awaitTable("ranged", "");
    fillAndIndex("ranged");
    for (String change : List.of("split", "merge")) {
      run("/tables/ranged/ranges/" + change, Map.of("at", "doc:15"));
      writeAndCheck("ranged");
    }
  }
}
