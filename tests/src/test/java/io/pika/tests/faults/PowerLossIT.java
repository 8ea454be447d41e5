package io.pika.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.disk.LoopDisk;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.serverless.SampleData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The metadata, the node log, the WAL and the object store share a disk that loses everything that was not synced. */
@EnabledOnOs(OS.LINUX)
class PowerLossIT {
  @Test
  void syncedWritesSurvive(@TempDir Path directory) throws Exception {
    try (LoopDisk disk = LoopDisk.create(directory);
        ServerlessCluster cluster = start(disk.root())) {
      cluster.processes().createTable("classic", 4, "");
      cluster.createTable("uploaded");
      cluster.createTable("logged");
      Map<String, SampleData> samples = new TreeMap<>();
      samples.put("uploaded", write(cluster, "uploaded"));
      cluster.suspendAndTrim("uploaded");
      samples.put("logged", write(cluster, "logged"));
      samples.put("classic", write(cluster, "classic"));

      cluster.killAll();
      Path unsynced = Files.writeString(disk.root().resolve("unsynced"), "lost");
      disk.losePower();
      assertThat(unsynced.toFile().length()).as("bytes of a file that was not synced").isZero();

      cluster.startAll();
      for (Map.Entry<String, SampleData> sample : samples.entrySet()) {
        try (RespConnection client = cluster.connect(sample.getKey())) {
          sample.getValue().assertIntact(client);
        }
      }
    }
  }

  /** Only a suspend starts an upload, so an active table's writes are in the WAL alone. */
  private static ServerlessCluster start(Path disk) throws IOException {
    ServerlessCluster cluster = ServerlessCluster.prepare(ServerlessCluster.smallLayout()
        .nodeSetting("fsync", "always").nodeSetting("upload-interval", "10m")
        .nodeSetting("request-timeout", "1m"));
    Member node = cluster.processes().node(1);
    for (Member member : List.of(cluster.processes().manager(), node)) {
      Files.createSymbolicLink(member.dir(), Files.createDirectory(disk.resolve(member.name())));
    }
    node.set("object-store", disk.resolve("objects").toString());
    return cluster.startAll();
  }

  private static SampleData write(ServerlessCluster cluster, String table) throws IOException {
    try (RespConnection client = cluster.connect(table)) {
      return SampleData.write(client, table);
    }
  }
}
