package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.core.model.NodeRole;
import io.pika.testkit.dataset.MixedDataset;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.s3.MinioServer;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A table on MinIO that is larger than all local caches. */
@EnabledOnOs(OS.LINUX) // reads /proc
class LargeTableIT {
  private static final int TABLE_MB = 192;
  private static final int STORAGE_CACHE_MB = 160;
  private static final int COMPUTE_CACHE_MB = 16;
  private static final int COMPUTE_DISK_MB = 500;
  /** The retained records, those of the last snapshot, and the raft log, with the default wal-table-limit. */
  private static final int WAL_DISK_MB = 1024;

  @Test
  void everyTypeIsReadBackAfterASuspendWithinTheCaps(@TempDir Path directory) throws IOException {
    assumeTrue(MinioServer.program().isPresent(), "minio is not installed");
    TestCluster.Builder layout = TestCluster.of(0).node("gateway-1", "gateway").node("compute-1", "compute")
        .node("compute-2", "compute").node("storage-1", "storage").node("wal-1", "wal")
        .nodeSetting("upload-interval", "1s").nodeSetting("wake-timeout", "60s")
        .nodeSetting("request-timeout", "15s").nodeHeapMb(384)
        .nodeSetting("storage-cache", STORAGE_CACHE_MB + "mb")
        .nodeSetting("compute-cache", COMPUTE_CACHE_MB + "mb");
    try (FaultyS3 s3 = new FaultyS3(directory);
        ServerlessCluster cluster = ServerlessCluster.prepare(layout).withDedicatedCompute()) {
      s3.createBucket("tables");
      s3.configure(cluster, "tables");
      cluster.startAll().createTable("large", Map.of("retention", "0"));
      try (ResourcePeaks peaks = new ResourcePeaks(cluster.processes())) {
        writeSuspendAndVerify(cluster);
        System.out.println("LargeTableIT: " + TABLE_MB + " MB, " + peaks);
        cluster.processes().nodes().forEach(node -> assertWithinCaps(node, peaks));
      } finally {
        ClusterPerClass.copyLogs(cluster.processes(), "LargeTableIT");
      }
    }
  }

  private static void writeSuspendAndVerify(ServerlessCluster cluster) throws IOException {
    MixedDataset data = new MixedDataset(TABLE_MB);
    try (RespConnection client = cluster.connect("large")) {
      data.write(client);
      cluster.suspendAndTrim("large");
      data.verify(client);
    }
  }

  private static void assertWithinCaps(Member node, ResourcePeaks peaks) {
    long diskMb = node.has(NodeRole.WAL)
        ? WAL_DISK_MB
        : node.has(NodeRole.STORAGE) ? STORAGE_CACHE_MB : COMPUTE_DISK_MB;
    assertThat(peaks.diskMb(node)).as("disk of %s", node.name()).isLessThanOrEqualTo(diskMb);
    assertThat(peaks.memoryMb(node)).as("memory of %s", node.name())
        .isLessThanOrEqualTo(Long.parseLong(node.setting("memory").replace("mb", "")));
  }
}
