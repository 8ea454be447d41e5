package io.pika.node.wal.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalFragment;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalReply.Status;
import io.pika.core.rpc.WalSeed;
import io.pika.core.rpc.WalSlotEnd;
import io.pika.core.rpc.WalSnapshot;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.wal.TestRecords;
import io.pika.node.wal.Wal;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WalStateTest {
  private static final Wal.Writer WRITER = new Wal.Writer(7, 0, 1, 3, 99);
  private static final Wal.Writer LEFT = new Wal.Writer(7, 0, 0, 4, 1);
  private static final Wal.Writer RIGHT = new Wal.Writer(7, 1, 1, 5, 2);

  private final MemoryRecords store = new MemoryRecords();
  private final WalState state = new WalState(WalSnapshot.getDefaultInstance(), store);

  @BeforeEach
  void fenceAtTopologyVersion10() throws IOException {
    state.apply(TestRecords.command(WRITER).setFence(10).build());
  }

  @Test
  void anAppendWithOneBadRecordChangesNothing() throws IOException {
    ByteString good = TestRecords.record(WRITER, 0, 1, 10);
    ByteString next = TestRecords.record(WRITER, 0, 2, 10);
    WalSnapshot before = Snapshots.of(state).build();
    for (ByteString bad : List.of(good, TestRecords.record(WRITER, 0, 3, 10),
        TestRecords.record(WRITER, 2, 1, 10),
        TestRecords.record(new Wal.Writer(8, 0, 1, 3, 99), 0, 2, 10),
        TestRecords.record(new Wal.Writer(7, 0, 1, 2, 99), 0, 2, 10),
        next.substring(0, 20), next.substring(0, 50), ByteString.copyFrom(new byte[60]),
        ByteString.fromHex("7fffffff".repeat(20)))) {
      assertThat(append(good.concat(bad))).isEqualTo(Status.OUT_OF_ORDER);
      assertThat(Snapshots.of(state).build()).isEqualTo(before);
    }
  }

  @Test
  void aDifferentRecordWithACommittedIndexIsNotTakenForARetry() throws IOException {
    assertThat(append(TestRecords.record(WRITER, 0, 1, 10))).isEqualTo(Status.OK);
    assertThat(append(TestRecords.record(WRITER, 0, 1, 11))).isEqualTo(Status.OUT_OF_ORDER);
  }

  @Test
  void aTrimBeyondTheEndIsRefused() throws IOException {
    assertThat(state.apply(TestRecords.command(WRITER).setTrim(1).build()).getStatus())
        .isEqualTo(Status.OUT_OF_ORDER);
  }

  @Test
  void onlyANewerTopologyProvesThatATableIsGone() throws IOException {
    state.apply(TestRecords.command(new Wal.Writer(8, 0, 0, 1, 1)).setFence(0).build());
    assertThat(state.obsoleteTables(topology(9))).isEmpty();
    assertThat(state.obsoleteTables(topology(11, TableState.READY))).isEmpty();
    assertThat(state.obsoleteTables(topology(11))).as("a live table is not scanned again").isEmpty();
    state.recheck(7);
    assertThat(state.obsoleteTables(topology(11, TableState.DROPPING))).containsExactly(7);
    assertThat(state.obsoleteTables(topology(11))).containsExactly(7);
  }

  @Test
  void aDroppedTableFreesItsRecordsAndStaysDropped() throws IOException {
    append(TestRecords.record(WRITER, 0, 1, 10));
    state.apply(WalCommand.newBuilder().setTable(7).setDrop(true).build());
    assertThat(store.bytes(7)).isEmpty();
    assertThat(state.backlog()).isEmpty();
    WalState reloaded = new WalState(Snapshots.of(state).build(), store);
    assertThat(reloaded.apply(TestRecords.command(WRITER).setFence(10).build()).getStatus())
        .isEqualTo(Status.FENCED);
    assertThat(reloaded.read(7, 0).getMessage()).contains("dropped");
  }

  @Test
  void commandsThatWouldStopAMemberAreNotWellFormed() {
    WalFragment.Builder fragment = WalFragment.newBuilder().setUpload(1).setTotalBytes(1)
        .setData(ByteString.fromHex("0102"));
    assertThat(List.of(TestRecords.command(WRITER), TestRecords.command(WRITER).setDrop(true),
        TestRecords.command(WRITER).setFragment(fragment),
        TestRecords.command(WRITER).setAppend(ByteString.copyFrom(new byte[1 << 20])),
        TestRecords.command(new Wal.Writer(7, 1, 0, 1, 1)).setFence(0)))
        .noneMatch(command -> WalState.isWellFormed(command.build()));
  }

  @Test
  void aSeededLogContinuesFromItsSeedAndIgnoresARepeat() throws IOException {
    Wal.Writer writer = new Wal.Writer(8, 0, 1, 3, 99);
    assertThat(state.apply(seed(8)).getStatus()).isEqualTo(Status.OK);
    WalReply fenced = state.apply(TestRecords.command(writer).setFence(10).build());
    assertThat(fenced.getEndsList()).isEqualTo(seed(8).getSeed().getEndsList());
    assertThat(fenced.getReleased()).isTrue();

    ByteString record = TestRecords.record(writer, 1, 6, 10);
    assertThat(state.apply(TestRecords.command(writer).setAppend(record).build()).getStatus())
        .isEqualTo(Status.OK);
    assertThat(state.apply(seed(8)).getStatus()).isEqualTo(Status.OK);
    assertThat(state.read(8, 100).getData()).isEqualTo(record);
    assertThat(state.read(8, 0).getStatus()).isEqualTo(Status.TRIMMED);
  }

  @Test
  void aLogInUseIsNotSeeded() throws IOException {
    WalSnapshot before = Snapshots.of(state).build();
    assertThat(state.apply(seed(7)).getStatus()).isEqualTo(Status.OUT_OF_ORDER);
    assertThat(Snapshots.of(state).build()).isEqualTo(before);
  }

  @Test
  void aStoredSeedStaysReadable() throws IOException {
    assertThat(WalFormat
        .decodeEntry(HexFormat.of().parseHex("010a17080852130864120d08011005190900000000000000180a"))
        .getCommandsList())
        .containsExactly(seed(8));
  }

  @Test
  void aConditionalFenceLeavesTheWriterAloneUntilItReleases() throws IOException {
    assertThat(state.apply(fenceIfReleased(LEFT)).getStatus()).isEqualTo(Status.HELD);
    assertThat(append(TestRecords.record(WRITER, 0, 1, 10))).isEqualTo(Status.OK);
    state.apply(TestRecords.command(WRITER).setRelease(true).build());

    for (Wal.Writer successor : List.of(LEFT, RIGHT, LEFT)) {
      assertThat(state.apply(fenceIfReleased(successor)).getReleased()).isTrue();
    }
  }

  @Test
  void largeAppendsOfTwoWritersInterleaveAndSurviveASnapshot() throws IOException {
    ByteString small = TestRecords.record(RIGHT, 1, 1, 10);
    ByteString left = TestRecords.record(LEFT, 0, 1, 58);
    ByteString right = TestRecords.record(RIGHT, 1, 2, 58);
    state.apply(TestRecords.command(LEFT).setFence(10).build());
    state.apply(fragment(LEFT, left, 0));
    state.apply(TestRecords.command(RIGHT).setFence(10).build());
    state.apply(TestRecords.command(RIGHT).setAppend(small).build());
    state.apply(fragment(RIGHT, right, 0));

    WalState reloaded = new WalState(Snapshots.of(state).build(), store);
    reloaded.apply(fragment(RIGHT, right, 50));
    reloaded.apply(fragment(LEFT, left, 50));

    assertThat(reloaded.read(7, 0).getData()).isEqualTo(small.concat(right).concat(left));
    assertThat(List.of(store.bytes(-1), store.bytes(-2))).allMatch(Map::isEmpty);
  }

  @Test
  void aFenceOrADropFreesStagedFragments() throws IOException {
    for (Wal.Writer writer : List.of(LEFT, RIGHT)) {
      state.apply(TestRecords.command(writer).setFence(10).build());
      state.apply(fragment(writer, TestRecords.record(writer, writer.fromSlot(), 1, 58), 0));
    }
    state.apply(TestRecords.command(new Wal.Writer(7, 0, 0, 6, 3)).setFence(10).build());
    assertThat(store.bytes(-1)).isEmpty();
    assertThat(store.bytes(-2)).hasSize(50);
    state.apply(WalCommand.newBuilder().setTable(7).setDrop(true).build());
    assertThat(store.bytes(-2)).isEmpty();
  }

  @Test
  void aStoredConcurrentUploadStaysReadable() throws IOException {
    String writer = "0b1804210100000000000000";
    state.apply(TestRecords.command(WRITER).setRelease(true).build());
    List<WalCommand> commands = WalFormat.decodeEntry(HexFormat.of().parseHex(
        "010a13080712" + writer + "180a5801" + "0a21080712" + writer
            + "2a10090600000000000000182a2201002801"))
        .getCommandsList();
    assertThat(commands).startsWith(fenceIfReleased(LEFT));
    for (WalCommand command : commands) {
      state.apply(command);
    }
    WalSnapshot.Table stored = WalSnapshot.Table
        .parseFrom(ByteString.fromHex("4a1a0a" + writer + "11060000000000000018012001"));
    assertThat(Snapshots.of(state).getTables(0).getUploadsList()).hasSize(1)
        .isEqualTo(stored.getUploadsList());
  }

  private static WalCommand fenceIfReleased(Wal.Writer writer) {
    return TestRecords.command(writer).setFence(10).setIfReleased(true).build();
  }

  private static WalCommand fragment(Wal.Writer writer, ByteString records, int offset) {
    return TestRecords.command(writer).setFragment(WalFragment.newBuilder().setUpload(1).setConcurrent(true)
        .setTotalBytes(records.size()).setOffset(offset).setData(records.substring(offset, offset + 50)))
        .build();
  }

  private static WalCommand seed(int table) {
    return WalCommand.newBuilder().setTable(table)
        .setSeed(WalSeed.newBuilder().setOffset(100).setTopologyVersion(10)
            .addEnds(WalSlotEnd.newBuilder().setSlot(1).setIndex(5).setDigest(9)))
        .build();
  }

  private Status append(ByteString records) throws IOException {
    return state.apply(TestRecords.command(WRITER).setAppend(records).build()).getStatus();
  }

  private static Topology topology(long version, TableState... table) {
    List<Table> tables = Stream.of(table)
        .map(each -> new Table(7, "shop", 1, each, false, "", List.of(new SlotRange(0, 0, 1, 1, List.of(1)))))
        .toList();
    Topology topology = new Topology();
    topology.apply(new TopologyChange(version, true, List.of(), tables, List.of(), List.of()));
    return topology;
  }
}
