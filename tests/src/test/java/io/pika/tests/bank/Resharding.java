package io.pika.tests.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.TestCluster;
import io.pika.tests.cluster.RangeTable;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;

/** Moves, splits and merges the slots of a classic table. Each call returns when its job has succeeded. */
record Resharding(TestCluster cluster, String table, Random random) {
  private static final int MAX_SLOTS = 64;

  /** Gives some slots to another node: a leadership transfer if that node has a replica, or else a migration. */
  void move() {
    List<JsonNode> ranges = cluster.table(table).get("ranges").valueStream().toList();
    JsonNode range = ranges.get(random.nextInt(ranges.size()));
    int leader = range.get("leader").asInt();
    List<Integer> others = cluster.nodes().stream().map(cluster::id).filter(id -> id != leader).toList();
    int first = range.get("from").asInt();
    int last = random.nextInt(first, range.get("to").asInt() + 1);
    finish(
        cluster.api().post("/moves", Map.of("table", table, "slots", first + "-" + last, "from", leader, "to",
            others.get(random.nextInt(others.size())))));
  }

  /** Moves instead once the table has all the slots it may get. */
  void doubleOrMove() {
    if (cluster.table(table).get("slots").asInt() < MAX_SLOTS) {
      finish(cluster.api().post("/tables/" + table + "/double", Map.of()));
    } else {
      move();
    }
  }

  void splitAndMerge() {
    RangeTable ranges = new RangeTable(cluster, table);
    List<String> starts = ranges.column("start");
    ranges.split(
        random.ints(1, BankClient.BRANCHES).mapToObj(BankClient::prefix).filter(at -> !starts.contains(at))
            .findFirst().orElseThrow());
    ranges.merge(starts.get(random.nextInt(1, starts.size())));
  }

  /** Failovers gather the leaders on one node, where no transaction would cross the network. */
  void spreadLeaders() {
    if (cluster.table(table).get("leaders").size() == 1) {
      int leader = cluster.table(table).at("/leaders/0/node").asInt();
      int other = cluster.nodes().stream().map(cluster::id).filter(id -> id != leader).findFirst()
          .orElseThrow();
      finish(cluster.api().post("/moves", Map.of("table", table, "slots",
          "0-" + (cluster.table(table).get("slots").asInt() / 2 - 1), "from", leader, "to", other)));
    }
  }

  private void finish(AdminApi.Answer started) {
    String path = "/jobs/" + started.good().get("id").asLong();
    JsonNode job = Awaitility.await().atMost(BankLoad.TIMEOUT).until(() -> cluster.api().get(path).body(),
        now -> now.has("finishedAt"));
    assertThat(job.get("status").asString()).as("%s", job).isEqualTo("done");
  }
}
