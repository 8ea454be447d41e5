package io.pika.node.wal.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalEntry;
import io.pika.core.rpc.WalFragment;
import io.pika.core.rpc.WalReply.Status;
import io.pika.core.rpc.WalResume;
import io.pika.core.rpc.WalSeed;
import io.pika.core.rpc.WalSnapshot;
import io.pika.core.rpc.WalStamp;
import io.pika.core.rpc.WalUnusedIds;
import io.pika.node.wal.TestRecords;
import io.pika.node.wal.Wal;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The fixtures are bytes of format versions 1 and 2. Never regenerate them. */
class WalFormatTest {
  private static final String ENTRY = "010a150807120f080210021803216200000000000000180a0a150807120f080210021803"
      + "21620000000000000030010a150807120f080110011803216300000000000000180a0a3f"
      + "0807120f080110011803216300000000000000222a000000260000000700010000000000"
      + "0000030000000000000001000000000000000000000000000000000a4c0807120f080110"
      + "0118032163000000000000002a37090500000000000000182a222a000000260000000700"
      + "0100000000000000030000000000000002000000000000000000000000000000000a2308"
      + "07120f0801100118032163000000000000002a0e090600000000000000182a2201000a25"
      + "0807120f0801100118032163000000000000002a100906000000000000001001182a2201"
      + "000a040807382a0a04080740010a0408084801";
  private static final String SNAPSHOT = "5057414c018e0edfa8080210091a600807102a1854200a2a150a0f080210021803216200"
      + "000000000000100118012a250a0f080110011803216300000000000000180121218a69cc"
      + "9b1921ca290500000000000000320d0801100219794f136192dd28a73906000000000000"
      + "0040022201082a0b0807102a182c2501000000";

  private static List<WalCommand> everyKindOfCommand() {
    Wal.Writer released = new Wal.Writer(7, 2, 2, 3, 98);
    Wal.Writer writer = new Wal.Writer(7, 1, 1, 3, 99);
    WalFragment.Builder whole = WalFragment.newBuilder().setUpload(5).setTotalBytes(42)
        .setData(TestRecords.record(writer, 1, 2, 0));
    WalFragment.Builder part = WalFragment.newBuilder().setUpload(6).setTotalBytes(42)
        .setData(ByteString.fromHex("00"));
    return Stream.of(TestRecords.command(released).setFence(10),
        TestRecords.command(released).setRelease(true),
        TestRecords.command(writer).setFence(10),
        TestRecords.command(writer).setAppend(TestRecords.record(writer, 1, 1, 0)),
        TestRecords.command(writer).setFragment(whole), TestRecords.command(writer).setFragment(part),
        TestRecords.command(writer).setFragment(part.setOffset(1)),
        WalCommand.newBuilder().setTable(7).setTrim(42), WalCommand.newBuilder().setTable(7).setExtent(true),
        WalCommand.newBuilder().setTable(8).setDrop(true)).map(WalCommand.Builder::build).toList();
  }

  private static WalSnapshot snapshotAfter(List<WalCommand> commands) throws IOException {
    WalState state = new WalState(WalSnapshot.getDefaultInstance(), new MemoryRecords());
    for (WalCommand command : commands) {
      assertThat(state.apply(command).getStatus()).isEqualTo(Status.OK);
    }
    return Snapshots.of(state).setTerm(2).setIndex(9)
        .addSegments(WalSnapshot.Segment.newBuilder().setTable(7).setStart(42).setLength(44).setCrc32C(1))
        .build();
  }

  @Test
  void aVersion1EntryLeadsToTheVersion1Snapshot() throws IOException {
    List<WalCommand> commands = WalFormat.decodeEntry(HexFormat.of().parseHex(ENTRY)).getCommandsList();
    assertThat(commands).isEqualTo(everyKindOfCommand());
    assertThat(snapshotAfter(commands))
        .isEqualTo(WalFormat.decodeSnapshot(HexFormat.of().parseHex(SNAPSHOT)));
  }

  @Test
  void version2IsReadAndWrittenUnchanged() throws IOException {
    WalStamp stamp = WalStamp.newBuilder().setTimeMs(5).setTopologyVersion(10).build();
    byte[] entry = HexFormat.of().parseHex("020a0862060a040808100c0a0c08076a08080112020864180312040805100a");
    assertThat(WalFormat.decodeEntry(entry)).isEqualTo(WalEntry.newBuilder().setStamp(stamp)
        .addCommands(
            WalCommand.newBuilder().setDropUnused(WalUnusedIds.newBuilder().addRanges(IdRanges.range(8, 12))))
        .addCommands(WalCommand.newBuilder().setTable(7).setResume(
            WalResume.newBuilder().setRecovery(1).setStored(WalSeed.newBuilder().setOffset(100))
                .setFencedEpoch(3)))
        .build());
    assertThat(WalFormat.encodeEntry(WalFormat.decodeEntry(entry))).isEqualTo(entry);

    byte[] snapshot = HexFormat.of()
        .parseHex("5057414c021237fe6f080210091a040807500132040805100a380342040808100c48015014");
    assertThat(WalFormat.decodeSnapshot(snapshot)).isEqualTo(WalSnapshot.newBuilder().setTerm(2).setIndex(9)
        .addTables(WalSnapshot.Table.newBuilder().setId(7).setRecovery(1)).setStamp(stamp).setBaseIndex(3)
        .addDroppedRanges(IdRanges.range(8, 12)).setRecovery(1).setFirstNewTable(20).build());
    assertThat(WalFormat.encodeSnapshot(WalFormat.decodeSnapshot(snapshot))).isEqualTo(snapshot);
  }

  @Test
  void anEntryOfEarlierCommandsKeepsVersion1() throws IOException {
    assertThat(WalFormat.encodeEntry(WalEntry.newBuilder().addAllCommands(everyKindOfCommand()).build()))
        .isEqualTo(HexFormat.of().parseHex(ENTRY));
  }

  @Test
  void newerVersionsAreRefused() {
    byte[] snapshot = HexFormat.of().parseHex(SNAPSHOT);
    snapshot[4] = 3;
    assertThatThrownBy(() -> WalFormat.decodeSnapshot(snapshot)).hasMessageContainingAll("version 3",
        "upgrade this node");
    assertThatThrownBy(() -> WalFormat.decodeEntry(new byte[]{3})).hasMessageContainingAll("version 3",
        "upgrade this node");
  }

  @Test
  void aTruncatedSnapshotIsDamaged() {
    for (int length = 0; length < SNAPSHOT.length(); length += 2) {
      byte[] part = HexFormat.of().parseHex(SNAPSHOT, 0, length);
      assertThatThrownBy(() -> WalFormat.decodeSnapshot(part)).hasMessageContaining("damaged");
    }
  }
}
