package io.pika.node.wal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.model.WalGroup;
import io.pika.core.rpc.WalGroupStatus;
import io.pika.node.wal.Wal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class GroupRecoveryTest {
  private static final List<Integer> MEMBERS = List.of(1, 2, 3);

  @Test
  void theSurvivorContinuesAfterACrashAndAMemberThatReturnsGivesUpItsLongerLog(@TempDir Path root)
      throws Exception {
    try (WalCluster cluster = new WalCluster(root, WalCluster.PLAIN)) {
      cluster.start(1, 2);
      CheckedTable table = new CheckedTable(cluster.wal, 1);
      table.append(100);
      long kept = table.read(0).remaining();
      cluster.start(3);
      cluster.awaitCaughtUp(3);
      WalCluster.eventually(() -> assertThat(cluster.status(1).getCompleteUntilMs()).isPositive());
      cluster.awaitCaughtUp(1);
      cluster.stop(1);
      table.append(200);
      cluster.stop(2, 3);
      FileUtils.deleteFully(cluster.directory(2));
      cluster.start(2);
      WalCluster
          .eventually(() -> assertThat(cluster.status(2).getLog()).isEqualTo(WalGroupStatus.Log.LOG_NONE));
      // An attempt that crashed before it wrote its vote file.
      Path interrupted = Files
          .createDirectories(cluster.directory(1).resolve("group-1-recovery-1-member-1-5/records"));

      cluster.members(MEMBERS, new WalGroup.Recovery(1, 1, 2));
      cluster.start(1, 3);
      assertThat(cluster.leader()).isEqualTo(1);
      assertThat(interrupted).doesNotExist();
      cluster.stop(1);
      cluster.start(1);
      assertThat(WalCluster.retry(() -> cluster.wal.awaitingResume(1))).map(Wal.Extent::end).contains(kept);
      assertThatThrownBy(() -> table.append(10)).hasMessageContaining("recovered from one member");

      cluster.members(MEMBERS, new WalGroup.Recovery(1, 0, 2));
      WalCluster.retry(() -> {
        cluster.wal.resume(1, new Wal.Resumption(1, 0, List.of(), 1));
        return true;
      });
      for (int node : MEMBERS) {
        WalCluster.eventually(() -> {
          assertThat(cluster.status(node).getVotersList()).isEqualTo(MEMBERS);
          assertThat(cluster.files(node, "group-1-member-.*")).isEmpty();
        });
      }
      cluster.stop(1);

      assertThat(table.read(0).remaining()).isEqualTo(kept);
      assertThat(WalCluster.retry(() -> cluster.wal.fence(new Wal.Writer(1, 0, 0, 2, 78))).extent().end())
          .isEqualTo(kept);
    }
  }
}
