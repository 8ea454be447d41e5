package io.pika.tests.bank;

import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import io.pika.tests.serverless.ClusterPerClass;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A backup, restore or branch of a busy bank has its total and the transfers acknowledged before, and keeps no lock. */
final class BankCopiesIT {
  private static final int COPIES = Integer.getInteger("pika.copies", Sizes.of(1, 20));

  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(
      () -> ServerlessCluster.prepare(ServerlessCluster.layout()));

  private final ServerlessCluster cluster = CLUSTER.get();
  private final TestCluster processes = cluster.processes();
  private final Random random = new Random(Sizes.seed("BankCopiesIT"));

  private interface Copier {
    void copyTo(String name);
  }

  @Test
  @Soak
  void backupAndArchiveOfAClassicTable() throws IOException {
    post("/tables", Map.of("name", "classic", "slots", 8));
    cluster.api().put("/tables/classic/backup-policy", Map.of("archive", true)).good();
    ServerlessCluster.await("the archive has an image",
        () -> cluster.api().get("/tables/classic/backup-policy").good().has("lastBackupAt"));
    checkCopies("classic", copy -> backUpAndRestore("classic", copy),
        copy -> post("/backups/classic/restore", Map.of("name", copy, "at", Instant.now().toString())));
  }

  @Test
  @Soak
  void backupOfARaftTableAfterASplit() throws IOException {
    post("/tables", Map.of("name", "raft", "slots", 4, "log", "raft"));
    checkCopies("raft", copy -> {
      if (processes.table("raft").get("slots").asInt() == 4) {
        post("/tables/raft/double", Map.of());
      }
      backUpAndRestore("raft", copy);
    });
  }

  @Test
  void backupAndBranchOfAServerlessTable() throws IOException {
    cluster.createTable("cloud", Map.of("slots", 8));
    checkCopies("cloud", copy -> backUpAndRestore("cloud", copy),
        copy -> post("/tables/cloud/branches", Map.of("name", copy)));
  }

  private void backUpAndRestore(String table, String copy) {
    post("/tables/" + table + "/backups", Map.of());
    String id = cluster.api().get("/backups?table=" + table).good().at("/backups/0/id").asString();
    post("/backups/" + id + "/restore",
        Map.of("name", copy, "serverless", false, "log", "binlog", "replicas", 1));
  }

  private void checkCopies(String table, Copier... copiers) throws IOException {
    BankLoad load = new BankLoad(List.of(processes.node(1), processes.node(2)), table, random);
    try (load) {
      for (int i = 0; i < COPIES * copiers.length; i++) {
        load.awaitProgress();
        long committed = load.committed();
        String copy = table + "-" + i;
        copiers[i % copiers.length].copyTo(copy);
        try (RespConnection connection = cluster.connect(copy)) {
          BankClient client = new BankClient(connection, new BankChecker(), random);
          client.audit(committed);
          client.writeToEverySlot();
        }
        cluster.dropTable(copy);
      }
    }
    load.check();
  }

  private void post(String path, Map<String, ?> body) {
    cluster.awaitJob(cluster.api().post(path, body));
  }
}
