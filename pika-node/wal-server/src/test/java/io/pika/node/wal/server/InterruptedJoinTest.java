package io.pika.node.wal.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Node 2 is joining a group of one, whose leader cannot read a log segment, as if it had just been purged. */
@Timeout(300)
class InterruptedJoinTest {
  private WalCluster cluster;
  private CheckedTable table;
  private Path segment;
  private Path hidden;

  @BeforeEach
  void interruptAJoin(@TempDir Path root) throws Exception {
    cluster = new WalCluster(root, WalCluster.PLAIN, List.of(1), Duration.ofDays(1));
    cluster.start(1, 2, 3);
    table = new CheckedTable(cluster.wal, 1);
    // Enough to evict the first segments from Ratis's cache.
    for (int i = 0; i < 80; i++) {
      table.append(300_000);
    }
    segment = cluster.files(1, ".*/log_0-\\d+").getFirst();
    hidden = Files.move(segment, root.resolve("hidden"));
    cluster.members(List.of(1, 2));
    WalCluster.eventually(() -> assertThat(cluster.status(2).getTerm()).isPositive());
    // The leader commits an entry at each tick of a membership change.
    long contactedAt = cluster.status(1).getAppliedIndex();
    WalCluster
        .eventually(() -> assertThat(cluster.status(1).getAppliedIndex()).isGreaterThan(contactedAt + 5));
    assertThat(cluster.status(2).getAppliedIndex()).isZero();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void theJoinContinuesAfterAFailedRead() throws Exception {
    Files.move(hidden, segment);
    assertTakesOver(2);
  }

  @Test
  void aNewMemberThatStopsDoesNotBlockTheNext() throws Exception {
    cluster.stop(2);
    Files.move(hidden, segment);
    assertTakesOver(3);
  }

  private void assertTakesOver(int node) throws Exception {
    cluster.members(List.of(node));
    WalCluster.eventually(() -> assertThat(cluster.status(node).getVotersList()).containsExactly(node));
    table.verify();
  }
}
