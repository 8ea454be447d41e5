package io.pika.node.wal.server;

import static io.pika.node.wal.server.WalCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.WalGroup;
import io.pika.core.topology.TopologyChange;
import io.pika.node.wal.Wal;
import io.pika.node.wal.disk.MemberDirectory;
import io.pika.node.wal.state.MemberId;
import io.pika.node.wal.transport.RaftTransport;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real servers in one JVM, whose disks block or lose pages. */
@Timeout(300)
class DiskFaultsTest {
  private static final int PAGE = 4096;

  @TempDir Path root;

  @Test
  void aLeaderWhoseLogSyncBlocksStepsDownStaysOutOfElectionsAndRejoins() throws Exception {
    try (WalCluster cluster = new WalCluster(root, WalCluster.PLAIN)) {
      CheckedTable table = startThree(cluster);
      int stalled = cluster.leader();
      try (var _ = BlockedLogSync.on(stalled)) {
        eventually(() -> {
          table.append(100);
          assertStalled(cluster, stalled, "the raft log");
        });
        eventually(() -> assertThat(cluster.status(stalled).getLeader()).isFalse());

        int successor = cluster.leader();
        int last = 6 - stalled - successor;
        cluster.stop(successor);
        eventually(() -> assertThat(cluster.server(last).problems())
            .contains("WAL group 1: node " + stalled + " is unavailable: its disk is stalled"));
        assertThat(cluster.status(stalled).getLeader()).isFalse();
      }
      table.append(100);
      cluster.awaitCaughtUp(stalled);
      assertThat(stalledGroups(cluster, stalled)).isZero();
      table.verify();
    }
  }

  @Test
  void commitsPassEitherStalledFollowerWhichReportsItself() throws Exception {
    try (WalCluster cluster = new WalCluster(root, WalCluster.PLAIN)) {
      CheckedTable table = startThree(cluster);
      int leader = cluster.leader();
      // Once the first has been blocked, the second is the follower that commits wait for.
      int first = leader % 3 + 1;
      try (var _ = BlockedLogSync.on(first)) {
        table.append(100);
        table.append(100);
      }
      int second = first % 3 + 1;
      try (var _ = BlockedLogSync.on(second)) {
        eventually(() -> {
          table.append(100);
          assertStalled(cluster, second, "the raft log");
        });
        table.append(100);
      }
      cluster.awaitCaughtUp(second);
      table.verify();
    }
  }

  @Test
  void aLeaderWhoseSegmentFileBlocksStepsDownAndLocalReadsGoToItsSuccessor() throws Exception {
    try (WalCluster cluster = new WalCluster(root, WalCluster.PLAIN)) {
      CheckedTable old = startThree(cluster);
      CheckedTable table = new CheckedTable(cluster.wal, 2);
      int stalled = cluster.leader();
      // Opening a FIFO for writing blocks in the kernel until it has a reader. The next segment has one of these serial numbers.
      Path records = MemberDirectory.find(cluster.directory(stalled), 1, stalled).orElseThrow().records();
      List<Path> fifos = IntStream.range(0, 10).mapToObj(serial -> records.resolve("table-2-0." + serial))
          .toList();
      for (Path fifo : fifos) {
        assertThat(new ProcessBuilder("mkfifo", fifo.toString()).start().waitFor()).isZero();
      }
      try {
        table.append(100);
        eventually(() -> assertStalled(cluster, stalled, "the member's other files"));
        Wal beside = cluster.beside(stalled);
        assertThat(WalCluster.retry(() -> beside.read(1, 0))).isEqualTo(old.read(0));
      } finally {
        release(fifos);
      }
      cluster.awaitCaughtUp(stalled);
      table.verify();
    }
  }

  @Test
  void aMemberClosesAlthoughAnEntryFailsToApplyMeanwhile() throws Exception {
    try (WalCluster cluster = new WalCluster(root, WalCluster.PLAIN);
        RaftTransport transport = new RaftTransport(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), cluster.topology, WalCluster.PLAIN)) {
      RaftMember member = new RaftMember(new MemberDirectory(root.resolve("wal"), 1, MemberId.founder(1)),
          List.of(1), transport);
      eventually(() -> assertThat(member.isLeader()).isTrue());
      FutureTask<Boolean> closed = new FutureTask<>(() -> {
        member.close();
        return true;
      });
      // The monitor holds up the apply thread.
      synchronized (member.machine()) {
        long before = member.commitIndex();
        var _ = member.propose(List.of());
        eventually(() -> assertThat(member.commitIndex()).isGreaterThan(before));
        member.machine().fail(new IOException("No space left on device"));
        Thread.ofPlatform().daemon().start(closed);
        eventually(() -> assertThat(Thread.getAllStackTraces().values().stream().flatMap(Arrays::stream))
            .anyMatch(frame -> frame.getMethodName().equals("stopAndJoin")));
      }

      assertThat(closed).succeedsWithin(Duration.ofMinutes(1));
    }
  }

  @Test
  void aLoneMemberReportsAStallAndKeepsLeading() throws Exception {
    try (WalCluster cluster = new WalCluster(root, WalCluster.PLAIN)) {
      CheckedTable table = startAlone(cluster);
      FutureTask<Boolean> write = new FutureTask<>(() -> {
        table.append(100);
        return true;
      });
      try (var _ = BlockedLogSync.on(1)) {
        Thread.startVirtualThread(write);
        eventually(() -> assertStalled(cluster, 1, "the raft log"));
        assertThat(cluster.status(1).getLeader()).isTrue();
      }
      write.get();
      cluster.awaitCaughtUp(1);
      table.verify();
    }
  }

  @Test
  void aLoneMemberStartsAfterATornWriteButNotAfterLosingACommittedPage() throws Exception {
    try (WalCluster cluster = new WalCluster(root, WalCluster.PLAIN)) {
      CheckedTable table = startAlone(cluster);
      cluster.stop(1);
      // An entry that claims four pages, all written but one in the middle.
      byte[] entry = new byte[3 + 4 * PAGE + 4];
      Arrays.fill(entry, (byte) 'x');
      System.arraycopy(new byte[]{(byte) 0x80, (byte) 0x80, 1}, 0, entry, 0, 3);
      Path segment = openSegment(cluster);
      long middle = Files.size(segment) / PAGE + 2;
      losePage(Files.write(segment, entry, StandardOpenOption.APPEND), middle);

      cluster.start(1);
      table.verify();
      table.append(4 * PAGE);
      table.append(10);
      cluster.stop(1);
      assertThat(cluster.files(1, ".*/current/commit-hint")).hasSize(1);
      Path committed = openSegment(cluster);
      losePage(committed, Files.size(committed) / PAGE - 2);

      cluster.start(1);
      eventually(() -> assertThat(cluster.status(1).getError()).startsWith(committed + " is damaged")
          .contains("the log was synced up to entry"));
    }
  }

  @Test
  void membersWhoseVoteAndConfigurationWereEmptiedByAFullDiskStartAgain() throws Exception {
    try (WalCluster cluster = new WalCluster(root, WalCluster.PLAIN)) {
      CheckedTable table = startThree(cluster);
      long term = cluster.status(cluster.leader()).getTerm();
      cluster.stop(1, 2, 3);
      for (int node = 1; node <= 3; node++) {
        assertThat(cluster.files(node, ".*/current/raft-meta(.conf)?.last")).hasSize(2);
        for (Path file : cluster.files(node, ".*/raft-meta(.conf)?")) {
          Files.delete(file);
          Files.createFile(file);
        }
      }

      cluster.start(1, 2, 3);

      table.append(100);
      table.verify();
      assertThat(cluster.status(cluster.leader()).getTerm()).isGreaterThan(term);
    }
  }

  @Test
  void candidatesThatCouldNotWriteTheirVotesCampaignAgain() throws Exception {
    try (WalCluster cluster = new WalCluster(root, WalCluster.PLAIN)) {
      CheckedTable table = startThree(cluster);
      int leader = cluster.leader();
      for (int node = 1; node <= 3; node++) {
        // Ratis cannot open this as a file, and deletes it when the member starts.
        Files.createDirectory(MemberDirectory.find(cluster.directory(node), 1, node).orElseThrow().raft()
            .resolve("current/raft-meta.tmp"));
      }

      cluster.stop(leader);

      table.append(100);
      table.verify();
    }
  }

  private static CheckedTable startThree(WalCluster cluster) throws Exception {
    cluster.start(1, 2, 3);
    CheckedTable table = new CheckedTable(cluster.wal, 1);
    table.append(100);
    List.of(1, 2, 3).forEach(cluster::awaitCaughtUp);
    return table;
  }

  private static CheckedTable startAlone(WalCluster cluster) throws Exception {
    cluster.topology.apply(new TopologyChange(cluster.topology.version() + 1, 0, false, List.of(), List.of(),
        List.of(), List.of(), List.of(),
        new ClusterConfig(FeatureLevel.SAFEGUARDS, List.of(new WalGroup(1, List.of(1), List.of(1))))));
    cluster.start(1);
    CheckedTable table = new CheckedTable(cluster.wal, 1);
    table.append(100);
    return table;
  }

  /** The blocked write then fails, and the member rebuilds the directory, so the FIFOs leave it first. */
  private void release(List<Path> fifos) throws IOException {
    Path moved = Files.createDirectory(root.resolve("fifos"));
    for (Path fifo : fifos) {
      Files.move(fifo, moved.resolve(fifo.getFileName()));
    }
    for (Path fifo : fifos) {
      new RandomAccessFile(moved.resolve(fifo.getFileName()).toFile(), "rw").close();
    }
  }

  private static void assertStalled(WalCluster cluster, int node, String target) {
    assertThat(cluster.server(node).problems()).contains("WAL group 1: the disk of " + cluster.directory(node)
        + " is stalled: a write to " + target + " does not return");
    assertThat(stalledGroups(cluster, node)).isOne();
  }

  private static double stalledGroups(WalCluster cluster, int node) {
    MeterRegistry registry = new SimpleMeterRegistry();
    cluster.server(node).bindTo(registry);
    return registry.get("pika.wal.member.stalled").gauge().value();
  }

  private static Path openSegment(WalCluster cluster) throws IOException {
    return cluster.files(1, ".*/log_inprogress_.*").getFirst();
  }

  private static void losePage(Path file, long page) throws IOException {
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      open.seek(page * PAGE);
      open.write(new byte[PAGE]);
    }
  }
}
