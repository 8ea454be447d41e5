package io.pika.node.wal.server;

import static io.pika.node.wal.server.WalCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.pika.core.disk.DiskReserve;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalExecuteRequest;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalWriter;
import io.pika.node.wal.TestRecords;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import io.pika.node.wal.disk.MemberDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The WAL of a standalone server, whose disk is reported as full. What its reserve releases never becomes free. */
final class SoleMemberTest {
  private static final long PLENTY = 1L << 40;

  @TempDir Path root;
  private volatile long freeBytes = PLENTY;
  private DiskReserve reserve;
  private WalCluster cluster;
  private CheckedTable table;

  @BeforeEach
  void start() throws Exception {
    reserve = new DiskReserve(root, () -> freeBytes);
    cluster = new WalCluster(root, WalCluster.PLAIN, List.of(1), Duration.ofHours(1));
    cluster.startStandalone(reserve);
    table = new CheckedTable(cluster.wal, 1);
    table.append(1000);
    eventually(() -> assertThat(reserve.heldBytes()).isEqualTo(DiskReserve.BYTES));
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
    reserve.close();
  }

  @Test
  void withoutAnySpaceItGrantsLeasesButNotToAFencedWriter() throws Exception {
    freeBytes = 0;
    table.append(1000);
    Wal.Writer successor = new Wal.Writer(1, 0, 0, 2, 78);
    assertThat(cluster.wal.fence(successor).extent().limitBytes()).isEqualTo(Wal.Extent.DISK_FULL);
    assertThat(reserve.heldBytes()).isLessThan(DiskReserve.BYTES);
    assertThat(reserve.makeRoom(reserve.heldBytes())).isTrue();

    long applied = cluster.status(1).getAppliedIndex();
    assertThat(lease(successor).limitBytes()).isEqualTo(Wal.Extent.DISK_FULL);
    assertThatThrownBy(() -> lease(table.writer)).isInstanceOfSatisfying(WalException.class,
        refused -> assertThat(refused.kind()).isEqualTo(WalException.Kind.FENCED));
    assertThat(table.read(cluster.wal.extent(1).end()).hasRemaining()).isFalse();
    assertThat(appendOnce(successor).getMessage()).isEqualTo("its disk is full");
    assertThat(cluster.status(1).getAppliedIndex()).isEqualTo(applied);
  }

  @Test
  void aFailedMemberServesReadsUntilThereIsSpaceToRestart() throws Exception {
    ByteBuffer written = table.read(0);
    Wal.Writer other = new CheckedTable(cluster.wal, 2).writer;
    // The next segment has one of these serial numbers, and cannot be opened.
    Path records = MemberDirectory.find(cluster.directory(1), 1, 1).orElseThrow().records();
    for (int serial = 0; serial < 10; serial++) {
      Files.createDirectory(records.resolve("table-2-0." + serial));
    }
    freeBytes = 0;
    assertThat(appendOnce(other).getStatus()).isEqualTo(WalReply.Status.UNAVAILABLE);
    eventually(() -> assertThat(reserve.heldBytes()).as("it has tried to make room for a restart")
        .isLessThan(DiskReserve.BYTES - (16 << 20)));

    assertThat(cluster.status(1).getLeader()).isFalse();
    assertThat(lease(table.writer).limitBytes()).isEqualTo(Wal.Extent.DISK_FULL);
    assertThat(cluster.server(1).onlyMembers().isDiskFull()).isTrue();
    assertThat(table.read(0)).isEqualTo(written);

    freeBytes = PLENTY;
    table.append(1000);
    table.verify();
  }

  private Wal.Extent lease(Wal.Writer writer) throws WalException {
    return cluster.wal.append(writer, ByteBuffer.allocate(0));
  }

  /** Without the client's retries. */
  private WalReply appendOnce(Wal.Writer writer) {
    ByteString record = TestRecords.record(writer, 0, 1, 100);
    WalCommand command = WalCommand.newBuilder().setTable(writer.table()).setAppend(record)
        .setWriter(WalWriter.newBuilder().setEpoch(writer.epoch()).setId(writer.id())).build();
    return Objects.requireNonNull(cluster.server(1).onlyMembers()
        .execute(WalExecuteRequest.newBuilder().setGroup(1).setCommand(command).build())).join();
  }
}
