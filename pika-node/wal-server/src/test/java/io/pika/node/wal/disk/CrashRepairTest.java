package io.pika.node.wal.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.WalSnapshot;
import io.pika.node.wal.state.WalFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CrashRepairTest {
  @Test
  void aHalfFinishedSnapshotSwapIsUndone(@TempDir Path root) throws IOException {
    WalSnapshot snapshot = WalSnapshot.newBuilder().setTerm(1).setIndex(5).build();
    Path old = Files.createDirectories(root.resolve("sm.tmp20260101/snapshot-0000000000000005"));
    Files.write(old.resolve("state"), WalFormat.encodeSnapshot(snapshot));
    SnapshotFiles files = new SnapshotFiles(root);
    files.recover();
    assertThat(files.readLatest()).contains(snapshot);
  }
}
