package io.pika.tests.serverless;

import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The directory store's volume is replaced by an empty mount point. */
class UnmountedStoreIT {
  private static final String CAUSE = "the volume is not mounted";

  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(
      () -> ServerlessCluster.prepare(ServerlessCluster.smallLayout()));

  private final ServerlessCluster cluster = CLUSTER.get();
  private final Path root = cluster.objectDirectory();
  private final Path volume = root.resolveSibling("volume");

  @Test
  void nothingIsUploadedOrDroppedUntilTheVolumeReturns() throws IOException {
    createAndUpload("old");
    String oldPrefix = cluster.view("old").get("objectPrefix").asString();
    cluster.createTable("new");
    AdminApi.Answer drop;
    try (RespConnection client = cluster.connect("new")) {
      assertThat(client.call("DBSIZE").number()).isZero();
      unmount();
      assertThat(client.call("SET", "key", "acknowledged")).isEqualTo(RespValue.OK);
      drop = cluster.api().delete("/tables/old");
      await("the upload fails", () -> cluster.view("new").get("uploadError").asString().contains(CAUSE));
      await("the alert names the cause", () -> cluster.api().get("/alerts").good().get("alerts").valueStream()
          .map(Object::toString)
          .anyMatch(alert -> alert.contains("object-store-failing") && alert.contains(CAUSE)));
    }

    Member storage = cluster.processes().node(1);
    storage.kill();
    TestCluster.delete(storage.dir().resolve("storage"));
    storage.start();
    await("the new process refuses the store", () -> storage.says("/metrics").lines()
        .anyMatch(line -> line.matches("pika_object_store_errors_total.* [1-9].*")));
    String job = "/jobs/" + drop.good().get("id").asLong();
    await("the drop waits for the store", () -> cluster.api().get(job).good().toString().contains(CAUSE));
    assertThat(root).isEmptyDirectory();

    Files.delete(root);
    Files.move(volume, root);
    cluster.awaitJob(drop);
    assertThat(root.resolve(oldPrefix)).doesNotExist();
    cluster.suspendAndTrim("new");
    try (RespConnection client = cluster.connect("new")) {
      assertThat(Replies.awaitSuccess(client, "GET", "key")).isEqualTo(RespValue.bulk("acknowledged"));
    }
    awaitWorkingStore();
  }

  @Test
  void operatorAcceptsANewStoreOnlyIfTheOldOneIsGone() throws IOException {
    createAndUpload("lost");
    awaitMarker();
    assertThat(accept()).isFalse();

    unmount();
    TestCluster.delete(volume);
    AdminApi.Answer drop = cluster.api().delete("/tables/lost");
    await("the store is refused", () -> storeError().contains("./pika object-store accept"));
    assertThat(accept()).isTrue();

    cluster.awaitJob(drop);
    awaitWorkingStore();
    createAndUpload("fresh");
  }

  private boolean accept() {
    return cluster.api().post("/object-store/accept", Map.of()).good().get("changed").asBoolean();
  }

  private void createAndUpload(String table) throws IOException {
    cluster.createTable(table);
    try (RespConnection client = cluster.connect(table)) {
      assertThat(client.call("SET", "key", "uploaded")).isEqualTo(RespValue.OK);
    }
    cluster.suspendAndTrim(table);
  }

  private void awaitMarker() {
    await("the store is marked", () -> !cluster.status().get("objectStoreId").asString().isEmpty());
  }

  private void unmount() throws IOException {
    awaitMarker();
    Files.move(root, volume);
    Files.createDirectory(root);
  }

  private String storeError() {
    return cluster.status().get("storage").get(0).get("error").asString();
  }

  private void awaitWorkingStore() {
    await("the storage server reports no error", () -> storeError().isEmpty());
  }
}
