package io.pika.node.wal.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.pika.core.model.Acks;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalEntry;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalReply.Status;
import io.pika.core.rpc.WalSlotEnd;
import io.pika.core.rpc.WalSnapshot;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.wal.TestRecords;
import io.pika.node.wal.Wal;
import io.pika.node.wal.disk.Directories;
import io.pika.node.wal.disk.SegmentFiles;
import io.pika.node.wal.disk.SnapshotFiles;
import io.pika.node.wal.server.WalStateMachine.Format;
import io.pika.node.wal.state.WalFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member's state machine and files, without raft. */
class SnapshotCostTest {
  private static final int TABLES = 2000;
  private static final int RECORD_BYTES = 52;

  @TempDir Path root;
  private Supplier<Format> format = () -> Format.WITH_BASE;
  private SnapshotFiles files;
  private WalStateMachine machine;
  private long index;

  @BeforeEach
  void start() throws IOException {
    Files.createDirectories(root.resolve("sm"));
    Files.createDirectories(root.resolve("current"));
    files = new SnapshotFiles(root);
    machine = new WalStateMachine(new SegmentFiles(root.resolve("records")), files, () -> format.get());
    machine.reinitialize();
  }

  @AfterEach
  void stop() throws IOException {
    machine.close();
  }

  @Test
  void idleAndDroppedTablesCostASnapshotNothingAndKeepTheirFences() throws IOException {
    append(1, 1);
    snapshot();
    for (int table = 1; table <= TABLES; table++) {
      wakeAndTrim(table);
    }
    for (int table = 2; table <= TABLES; table += 2) {
      apply(WalCommand.newBuilder().setTable(table).setDrop(true));
    }
    List<WalSlotEnd> ends = apply(TestRecords.command(writer(7, 2)).setFence(1)).getEndsList();
    snapshot();
    append(1, 2);
    Path base = Files.createLink(root.resolve("base"), base(snapshot()));

    for (int record = 3; record < 10; record++) {
      append(1, record);
      WalSnapshot snapshot = snapshot();
      assertThat(snapshot.getTablesList()).extracting(WalSnapshot.Table::getId).containsExactly(1);
      assertThat(Files.size(files.directory(index).resolve("state"))).isLessThan(200);
      assertThat(Files.isSameFile(base(snapshot), base)).isTrue();
      restart();
    }

    assertThat(apply(TestRecords.command(writer(7, 1)).setFence(1)).getStatus()).isEqualTo(Status.FENCED);
    assertThat(append(8, 2).getMessage()).contains("dropped");
    WalReply woken = apply(TestRecords.command(writer(7, 3)).setFence(1));
    assertThat(woken.getEndsList()).hasSize(1).isEqualTo(ends);
    assertThat(woken.getExtents(0).getEnd()).isEqualTo(RECORD_BYTES);
    assertThat(machine.read(1, RECORD_BYTES).getData().size()).isEqualTo(8 * RECORD_BYTES);
  }

  @Test
  void aTableThatIsDroppedAfterItsBaseStaysDropped() throws IOException {
    wakeAndTrim(1);
    snapshot();
    apply(WalCommand.newBuilder().setTable(1).setDrop(true));
    snapshot();
    restart();
    wakeAndTrim(2);
    snapshot();
    restart();
    assertThat(append(1, 2).getMessage()).contains("dropped");
  }

  @Test
  void commitsContinueWhileASnapshotIsBuiltAndAreNotInIt() throws IOException {
    wakeAndTrim(1);
    append(1, 2);
    format = () -> {
      assertThat(Thread.holdsLock(machine)).isFalse();
      assertThat(append(1, 3).getStatus()).isEqualTo(Status.OK);
      return Format.WITH_BASE;
    };
    index = snapshot().getIndex();
    restart();

    assertThat((Object) machine.read(1, RECORD_BYTES).getData()).isEqualTo(record(1, 2));
    assertThat(append(1, 3).getExtents(0).getEnd()).isEqualTo(3 * RECORD_BYTES);
  }

  @Test
  void aDraftThatWasNotPublishedLosesNoChange() throws IOException {
    wakeAndTrim(1);
    machine.capture(files.beginDraft());
    wakeAndTrim(2);
    snapshot();
    restart();
    assertThat(append(1, 2).getStatus()).isEqualTo(Status.OK);
  }

  @Test
  void snapshotsHaveVersion1UntilTheFeatureLevelIsRaised() throws IOException {
    format = () -> Format.WHOLE;
    wakeAndTrim(1);
    apply(WalCommand.newBuilder().setTable(2).setDrop(true));
    snapshot();
    wakeAndTrim(3);
    WalSnapshot old = snapshot();
    assertThat(WalFormat.encodeSnapshot(old)[4]).isOne();
    assertThat(old.getTablesCount()).isEqualTo(2);
    assertThat(old.getDroppedList()).containsExactly(2);

    restart();
    format = () -> Format.WITH_BASE;
    append(3, 2);
    assertThat(WalFormat.encodeSnapshot(snapshot())[4]).isEqualTo((byte) 2);
    restart();
    assertThat(append(1, 2).getStatus()).isEqualTo(Status.OK);
    assertThat(append(2, 1).getMessage()).contains("dropped");
  }

  @Test
  void droppedIdsBetweenThoseOfOtherGroupsTakeABoundedNumberOfRanges() {
    Topology topology = new Topology();
    DroppedTables dropped = new DroppedTables(1, topology, machine);
    topology.listen(dropped::topologyChanged);
    topology.apply(new TopologyChange(1, 0, false, List.of(), List.of(), List.of(), List.of(), List.of(),
        new ClusterConfig(FeatureLevel.SAFEGUARDS, List.of())));
    int neverWoken = 101;
    for (int id = 2; id <= TABLES; id += 2) {
      List<Table> created = List.of(table(id - 1, id - 1 == neverWoken ? 1 : 2), table(id, 1));
      topology.apply(new TopologyChange(id, false, List.of(), created, List.of(), List.of()));
      apply(TestRecords.command(writer(id, 2)).setFence(id));
      topology.apply(new TopologyChange(id + 1, false, List.of(), List.of(), List.of(), List.of(id)));
      dropped.recheck();
      dropped.commands().forEach(command -> apply(command.toBuilder()));
      assertThat(machine.droppedRangeCount()).isLessThan(70);
    }

    assertThat(append(100, 1).getMessage()).contains("dropped");
    assertThat(apply(TestRecords.command(writer(neverWoken, 2)).setFence(1)).getStatus())
        .isEqualTo(Status.OK);
  }

  private static Table table(int id, int group) {
    return new Table(id, "t" + id, 1, TableState.READY, false, "", CrossSlot.REFUSE, Acks.NONE,
        List.of(new SlotRange(0, 0, 1, 0, List.of(0))), 0,
        new Serverless(group, new Serverless.Storage(1, 1, "t/"), 0,
            Serverless.Activation.of(Serverless.Phase.SUSPENDED, 0)));
  }

  private void wakeAndTrim(int table) {
    apply(TestRecords.command(writer(table, 2)).setFence(1));
    append(table, 1);
    apply(WalCommand.newBuilder().setTable(table).setTrim(RECORD_BYTES));
  }

  private WalReply append(int table, long recordIndex) {
    return apply(TestRecords.command(writer(table, 2)).setAppend(record(table, recordIndex)));
  }

  private static ByteString record(int table, long recordIndex) {
    return TestRecords.record(writer(table, 2), 0, recordIndex, 10);
  }

  private static Wal.Writer writer(int table, long epoch) {
    return new Wal.Writer(table, 0, 0, epoch, 77);
  }

  private WalReply apply(WalCommand.Builder command) {
    try {
      byte[] data = WalFormat.encodeEntry(WalEntry.newBuilder().addCommands(command).build());
      LogEntryProto entry = LogEntryProto.newBuilder().setTerm(1).setIndex(++index)
          .setStateMachineLogEntry(
              StateMachineLogEntryProto.newBuilder().setLogData(UnsafeByteOperations.unsafeWrap(data)))
          .build();
      TransactionContext transaction = TransactionContext.newBuilder().setStateMachine(machine)
          .setLogEntry(entry)
          .setServerRole(RaftPeerRole.FOLLOWER).build();
      return ((WalStateMachine.Replies) machine.applyTransaction(transaction).join()).all().getFirst();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private WalSnapshot snapshot() throws IOException {
    WalSnapshot snapshot = machine.capture(files.beginDraft());
    files.finishDraft(snapshot);
    files.publishDraft(snapshot.getIndex());
    files.deleteBefore(snapshot.getIndex());
    return snapshot;
  }

  private Path base(WalSnapshot snapshot) throws IOException {
    return Directories.list(files.directory(snapshot.getIndex()), "base-.*").getFirst();
  }

  private void restart() throws IOException {
    stop();
    start();
  }
}
