package io.pika.node.wal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.WalMemberStatus;
import io.pika.core.tls.ClusterTls;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.service.Credentials;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import io.pika.node.wal.transport.RaftTransport;
import io.pika.testkit.tls.TestCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.util.FileUtils;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three real servers and a client in one JVM. */
@Timeout(300)
class WalServerTest {
  private static final String FIRST_LOG_SEGMENT = ".*/log_(inprogress_0|0-\\d+)";

  @Test
  void concurrentWritersGetPastAFrozenLeaderAndLoseNothing(@TempDir Path root) throws Exception {
    try (WalCluster cluster = new WalCluster(root, WalCluster.PLAIN);
        ExecutorService writers = Executors.newCachedThreadPool()) {
      cluster.start(1, 2, 3);
      AtomicBoolean frozen = new AtomicBoolean();
      List<Future<CheckedTable>> tables = new ArrayList<>();
      try {
        for (int id = 1; id <= 4; id++) {
          CheckedTable table = new CheckedTable(cluster.wal, id);
          tables.add(writers.submit(() -> {
            while (!frozen.get()) {
              table.append(100);
            }
            table.append(1 << 20);
            return table;
          }));
        }
        cluster.freeze(cluster.leader());
      } finally {
        frozen.set(true);
      }
      for (Future<CheckedTable> table : tables) {
        table.get().verify();
      }
      assertThat(WalCluster.retry(cluster.wal::backlog)).extracting(Wal.Extent::table).containsExactly(1, 2,
          3, 4);
      MeterRegistry registry = new SimpleMeterRegistry();
      cluster.server(cluster.leader()).bindTo(registry);
      WalCluster.eventually(() -> assertThat(registry.get("pika.wal.member.retained.bytes").gauge().value())
          .isGreaterThan(4 << 20));
      WalCluster.eventually(() -> {
        WalCluster.retry(() -> cluster.wal.extent(1));
        assertThat(registry.get("pika.wal.stream.commands").functionCounter().count()).isPositive();
      });
    }
  }

  @Test
  void followerServesCommittedRecordsToItsOwnProcessAndLeavesTheRestToTheLeader(@TempDir Path root)
      throws Exception {
    try (WalCluster cluster = new WalCluster(root, WalCluster.PLAIN)) {
      cluster.start(1, 2, 3);
      CheckedTable table = new CheckedTable(cluster.wal, 1);
      table.append(100);
      long start = table.read(0).remaining();
      table.trimAll();
      table.append(200);
      ByteBuffer committed = table.read(start);
      int follower = cluster.leader() % 3 + 1;
      cluster.awaitCaughtUp(follower);
      Wal beside = cluster.beside(follower);
      assertThatThrownBy(() -> WalCluster.retry(() -> beside.read(1, 0))).hasMessageContaining("trimmed");

      cluster.stop(follower % 3 + 1, (follower + 1) % 3 + 1);

      assertThat(WalCluster.retry(() -> beside.read(1, start))).isEqualTo(committed);
      assertThatThrownBy(() -> beside.read(1, start + committed.remaining()))
          .hasMessageContaining("no quorum");
    }
  }

  @Test
  void untrimmedRecordsAndFencesSurviveAPurgeATornWriteAndARestartAtNewAddresses(@TempDir Path root)
      throws Exception {
    try (WalCluster cluster = new WalCluster(root, WalCluster.PLAIN)) {
      cluster.start(1, 2, 3);
      CheckedTable stuck = new CheckedTable(cluster.wal, 1);
      CheckedTable busy = new CheckedTable(cluster.wal, 2);
      stuck.append(1000);
      busy.append(9 << 20);
      busy.verify();
      busy.trimAll();
      for (int node : List.of(1, 2, 3)) {
        WalCluster.eventually(
            () -> assertThat(cluster.files(node, FIRST_LOG_SEGMENT + "|.*/table-2-.*")).isEmpty());
      }
      stuck.append(10);
      cluster.stop(1, 2, 3);
      for (int node : List.of(1, 2, 3)) {
        for (Path segment : cluster.files(node, ".*/log_inprogress_.*")) {
          Files.write(segment, Arrays.copyOf(new byte[]{100, 8, 1, 16}, 4096), StandardOpenOption.APPEND);
        }
      }
      cluster.start(1, 2, 3);

      stuck.verify();
      busy.append(10);
      busy.verify();
      assertRefused(WalException.Kind.TRIMMED, () -> busy.read(0));
      assertRefused(WalException.Kind.FENCED,
          () -> WalCluster.retry(() -> cluster.wal.fence(new Wal.Writer(1, 0, 0, 1, 78))));
      assertThat(WalCluster.retry(() -> cluster.wal.fence(new Wal.Writer(1, 0, 0, 2, 78))).released())
          .isFalse();
      assertRefused(WalException.Kind.FENCED, () -> stuck.append(10));
    }
  }

  @Test
  void aNewMemberGetsPurgedRecordsAndRemovedMembersDeleteTheirCopies(@TempDir Path root) throws Exception {
    try (WalCluster cluster = new WalCluster(root, WalCluster.PLAIN)) {
      cluster.start(1, 2, 3, 4);
      Table shop = new Table(1, "shop", 1, TableState.READY, false, "",
          List.of(new SlotRange(0, 0, 1, 9, List.of(9))));
      cluster.topology.apply(new TopologyChange(100, false, List.of(), List.of(shop), List.of(), List.of()));
      CheckedTable table = new CheckedTable(cluster.wal, 1);
      table.append(5 << 20);
      WalCluster.eventually(() -> assertThat(cluster.files(cluster.leader(), FIRST_LOG_SEGMENT)).isEmpty());

      cluster.members(List.of(4));
      WalCluster.eventually(() -> {
        table.append(10);
        for (int node : List.of(1, 2, 3)) {
          assertThat(cluster.directory(node)).isEmptyDirectory();
        }
        assertThat(cluster.status(4).getVotersList()).containsExactly(4);
      });
      table.verify();

      cluster.topology.apply(new TopologyChange(200, false, List.of(), List.of(), List.of(), List.of(1)));
      WalCluster.eventually(() -> assertThat(cluster.files(4, ".*/table-1-.*")).isEmpty());
      assertRefused(WalException.Kind.FENCED, () -> table.append(10));
    }
  }

  @Test
  void aMemberThatLostItsLogDoesNotVoteUntilItHasRejoined(@TempDir Path root) throws Exception {
    try (WalCluster cluster = new WalCluster(root, WalCluster.PLAIN)) {
      cluster.start(1, 2);
      CheckedTable table = new CheckedTable(cluster.wal, 1);
      table.append(100);
      WalCluster.eventually(() -> assertThat(cluster.files(1, ".*/snapshot-.*/state")).isNotEmpty());
      cluster.stop(1, 2);
      FileUtils.deleteFully(cluster.directory(2));

      // Node 3 has never seen the record. With node 2's vote it would lead an empty log.
      cluster.start(2, 3);
      WalCluster.eventually(() -> assertThat(cluster.server(3).problems())
          .anyMatch(problem -> problem.contains("node 2 is unavailable: it has lost its log")));
      assertThatThrownBy(() -> cluster.wal.extent(1))
          .hasMessageMatching("WAL group 1 has no quorum: nodes? 1.* not answer.*");

      cluster.start(1);
      cluster.awaitCaughtUp(2);
      cluster.members(List.of(2));
      WalCluster.eventually(() -> assertThat(cluster.status(2).getLeader()).isTrue());
      table.verify();
    }
  }

  @Test
  void aMemberWithADamagedSnapshotSaysSoAndCopiesTheLeaders(@TempDir Path root) throws Exception {
    try (WalCluster cluster = new WalCluster(root, WalCluster.PLAIN)) {
      cluster.start(1, 2, 3);
      CheckedTable table = new CheckedTable(cluster.wal, 1);
      table.append(10_000);
      table.append(10);
      cluster.awaitCaughtUp(3);
      WalCluster.eventually(() -> assertThat(cluster.files(3, ".*/snapshot-.*/state")).isNotEmpty());
      cluster.stop(3);
      for (Path state : cluster.files(3, ".*/snapshot-.*/state")) {
        byte[] bytes = Files.readAllBytes(state);
        bytes[bytes.length - 1] ^= 1;
        Files.write(state, bytes);
      }

      cluster.start(3);
      WalCluster.eventually(() -> assertThat(cluster.status(3).getError()).contains("damaged"));
      cluster.awaitCaughtUp(3);
      assertThat(cluster.files(3, "group-1-member-3-0")).isEmpty();
      table.verify();
    }
  }

  @Test
  void overTlsAMemberNeedsBothTheSecretAndATrustedCertificate(@TempDir Path root) throws Exception {
    Path trusted = TestCertificate.of("cluster", root).save(root, "cluster");
    Path foreign = TestCertificate.of("foreign", root).save(root, "foreign");
    ClusterTls tls = ClusterTls.of(trusted, root.resolve("cluster.key"), trusted, System::nanoTime);
    ClusterTls untrusted = ClusterTls.of(foreign, root.resolve("foreign.key"), trusted, System::nanoTime);
    String secret = WalCluster.PLAIN.secret();
    try (WalCluster cluster = new WalCluster(root, new Credentials(secret, tls))) {
      cluster.start(1, 2);
      cluster.startWith(3, new Credentials("another-secret", tls));
      CheckedTable table = new CheckedTable(cluster.wal, 1);
      table.append(1 << 20);
      table.verify();
      WalCluster.eventually(() -> assertThat(cluster.server(cluster.leader()).problems())
          .contains("WAL group 1: node 3 is unavailable: wrong cluster secret"));
      assertThat(cluster.status(3).getTerm()).isZero();

      WalCluster
          .eventually(() -> assertThat(statusOfNode1(cluster, new Credentials(secret, tls))).isPresent());
      assertThat(statusOfNode1(cluster, new Credentials("another-secret", tls))).isEmpty();
      assertThat(statusOfNode1(cluster, new Credentials(secret, untrusted))).isEmpty();
      assertThat(statusOfNode1(cluster, WalCluster.PLAIN)).isEmpty();
    }
  }

  @Test
  void aTakenRaftPortIsAnError(@TempDir Path root) throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var options = new WalServer.Options(1, root, (InetSocketAddress) taken.getLocalSocketAddress(),
          new Topology(), WalCluster.PLAIN, 1);
      assertThatThrownBy(() -> WalServer.start(options))
          .hasMessageStartingWith("cannot listen on raft-port " + taken.getLocalPort());
    }
  }

  private static Optional<WalMemberStatus> statusOfNode1(WalCluster cluster, Credentials credentials)
      throws IOException {
    try (var transport = new RaftTransport(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        cluster.topology, credentials)) {
      return transport.status(1, 1);
    }
  }

  private static void assertRefused(WalException.Kind kind, ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOfSatisfying(WalException.class,
        error -> assertThat(error.kind()).isEqualTo(kind));
  }
}
