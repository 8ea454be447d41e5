package io.pika.node.wal.server;

import static io.pika.node.wal.server.WalCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RollingRestartTest {
  @TempDir Path directory;

  @Test
  void aMemberIsNotReadyUntilTheLeaderReachesItsNewAddress() throws IOException {
    try (WalCluster cluster = new WalCluster(directory, WalCluster.PLAIN)) {
      cluster.start(1, 2, 3);
      int follower = cluster.leader() % 3 + 1;
      List.of(1, 2, 3).forEach(cluster::awaitCaughtUp);
      cluster.stop(follower);

      NodeInfo moved = cluster.startUnannounced(follower, WalCluster.PLAIN);
      eventually(() -> assertThat(cluster.status(follower).getCatchingUp()).isTrue());
      assertThat(cluster.server(follower).readinessBlocker())
          .contains("its member of WAL group 1 to catch up");

      cluster.announce(moved);
      eventually(() -> assertThat(cluster.server(follower).readinessBlocker()).isEmpty());
      assertThat(cluster.status(follower).getCatchingUp()).isFalse();
    }
  }

  @Test
  void theFirstServerOfAClusterIsReadyAloneAndALeaderTransfersOnRequest() throws IOException {
    try (WalCluster cluster = new WalCluster(directory, WalCluster.PLAIN)) {
      cluster.start(1);
      eventually(() -> assertThat(cluster.server(1).readinessBlocker()).isEmpty());
      cluster.start(2, 3);
      int wanted = cluster.leader() % 3 + 1;

      eventually(() -> {
        cluster.server(cluster.leader()).requestTransfers(Map.of(1, wanted));
        assertThat(cluster.leader()).isEqualTo(wanted);
      });
    }
  }
}
