package io.pika.node.wal.server;

import static io.pika.node.wal.server.WalCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.disk.DiskReserve;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalExecuteRequest;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalWriter;
import io.pika.node.wal.TestRecords;
import io.pika.node.wal.disk.MemberDirectory;
import io.pika.node.wal.disk.RaftFiles;
import io.pika.node.wal.disk.SoleLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A standalone server writes the raft log without Ratis, and each can continue the other's files. */
@Timeout(180)
final class SoleLogTest {
  private static final String SNAPSHOTS = "snapshots";

  @TempDir Path root;
  private final Random random = new Random(87);
  private DiskReserve reserve;
  private WalCluster cluster;
  private CheckedTable table;

  @BeforeEach
  void start(TestInfo test) throws Exception {
    Duration snapshotInterval = test.getTags().contains(SNAPSHOTS)
        ? Duration.ofMillis(100)
        : Duration.ofHours(1);
    reserve = new DiskReserve(root, () -> 1L << 40);
    cluster = new WalCluster(root, WalCluster.PLAIN, List.of(1), snapshotInterval);
    cluster.startStandalone(reserve);
    table = new CheckedTable(cluster.wal, 1);
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
    reserve.close();
  }

  @Test
  void anAppendIsCommittedOnTheCallersThread() throws Exception {
    WalCommand command = WalCommand.newBuilder().setTable(1)
        .setAppend(TestRecords.record(table.writer, 0, 1, 100))
        .setWriter(WalWriter.newBuilder().setEpoch(table.writer.epoch()).setId(table.writer.id())).build();

    CompletableFuture<WalReply> reply = cluster.server(1).onlyMembers()
        .execute(WalExecuteRequest.newBuilder().setGroup(1).setCommand(command).build());

    assertThat(reply).isCompletedWithValueMatching(done -> done.getStatus() == WalReply.Status.OK);
  }

  @Test
  void ratisAndTheSoleMemberTakeTurnsOnOneLog() throws Exception {
    for (int turn = 0; turn < 4; turn++) {
      appendMixedSizes();
      cluster.stop(1);
      if (turn % 2 == 0) {
        cluster.start(1);
      } else {
        cluster.startStandalone(reserve);
      }
      table.verify();
    }
    assertThat(cluster.files(1, ".*/log_\\d+-\\d+")).as("closed segments").hasSizeGreaterThan(4);
  }

  @Test
  @Tag(SNAPSHOTS)
  void theGroupGrowsFromASnapshotAndAPurgedLog() throws Exception {
    appendMixedSizes();
    eventually(() -> assertThat(cluster.files(1, ".*/log_\\d+-\\d+")).isEmpty());
    cluster.stop(1);
    cluster.startStandalone(reserve);
    table.append(100);
    cluster.stop(1);

    cluster.members(List.of(1, 2, 3));
    cluster.start(1, 2, 3);
    eventually(() -> assertThat(cluster.status(2).getVotersList()).containsExactly(1, 2, 3));
    cluster.stop(1);

    table.append(100);
    table.verify();
  }

  @Test
  void aTornWriteIsCutOff() throws Exception {
    table.append(3000);
    cluster.stop(1);
    Path open = cluster.files(1, ".*/log_inprogress_\\d+").getFirst();
    byte[] bytes = Files.readAllBytes(open);
    Arrays.fill(bytes, 8192, 8704, (byte) 7);
    Files.write(open, bytes);

    cluster.startStandalone(reserve);

    table.append(100);
    table.verify();
  }

  @Test
  void aPurgeKeepsASegmentThatAwaitsItsFirstEntry() throws Exception {
    appendMixedSizes();
    cluster.stop(1);
    MemberDirectory member = MemberDirectory.find(walDirectory(), 1, 1).orElseThrow();
    Path created = Files.createFile(member.raft().resolve("current/log_inprogress_1000"));

    SoleLog.purge(member, 999);

    assertThat(created).exists();
    assertThat(cluster.files(1, ".*/log_\\d+-\\d+")).isEmpty();
  }

  @Test
  void aCrashBeforeASegmentsFirstEntryLosesNothing() throws Exception {
    table.append(100);
    cluster.stop(1);
    MemberDirectory member = MemberDirectory.find(walDirectory(), 1, 1).orElseThrow();
    List<Long> before = indexes(member);
    Files.createFile(member.raft().resolve("current/log_inprogress_" + (before.getLast() + 1)));

    assertThat(indexes(member)).isEqualTo(before);

    cluster.startStandalone(reserve);
    table.append(100);
    table.verify();
  }

  @Test
  void aMissingSegmentIsRefused() throws Exception {
    table.append(100);
    cluster.stop(1);
    cluster.startStandalone(reserve);
    table.append(100);
    cluster.stop(1);
    Files.delete(cluster.files(1, ".*/log_\\d+-\\d+").getLast());

    cluster.startStandalone(reserve);

    eventually(() -> assertThat(cluster.status(1).getError()).contains("damaged", "is missing"));
  }

  private Path walDirectory() throws IOException {
    return cluster.files(1, ".*/current/raft-meta").getFirst().resolve("../../../..").normalize();
  }

  private static List<Long> indexes(MemberDirectory member) throws IOException {
    List<Long> indexes = new ArrayList<>();
    RaftFiles.readLog(member, entry -> indexes.add(entry.getIndex()));
    return indexes;
  }

  /** More than one segment, in entries that end anywhere in a block. */
  private void appendMixedSizes() throws Exception {
    for (int i = 0; i < 60; i++) {
      table.append(i % 4 == 0 ? 300_000 + random.nextInt(100_000) : random.nextInt(9000));
    }
  }
}
