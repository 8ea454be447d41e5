package io.pika.node.wal.disk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.WalSnapshot;
import io.pika.node.wal.state.WalFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CrashRepairTest {
  private static final ByteString HEADER = ByteString.copyFromUtf8("RaftLog1");
  private static final ByteString PADDING = ByteString.copyFrom(new byte[100]);

  @Test
  void aTornEntryIsCutOffWhereverTheWriteEnded(@TempDir Path root) throws IOException {
    ByteString intact = HEADER.concat(entry(1));
    for (int written = 1; written < entry(2).size(); written++) {
      ByteString torn = intact.concat(entry(2).substring(0, written));
      assertThat(repair(root, torn)).isEqualTo(intact.size());
      assertThat(repair(root, torn.concat(PADDING))).isEqualTo(intact.size());
    }
  }

  @Test
  void wholeEntriesAndDamageBeforeThemAreKept(@TempDir Path root) throws IOException {
    ByteString endsInZero = IntStream.range(0, 10_000).mapToObj(CrashRepairTest::entry)
        .filter(entry -> entry.byteAt(8) == 0).findFirst().orElseThrow();
    for (ByteString entries : List.of(endsInZero,
        entry(1).substring(0, 3).concat(PADDING.substring(0, 6)).concat(entry(2)))) {
      ByteString segment = HEADER.concat(entries).concat(PADDING);
      assertThat(repair(root, segment)).isEqualTo(segment.size());
    }
  }

  @Test
  void aHalfFinishedSnapshotSwapIsUndone(@TempDir Path root) throws IOException {
    WalSnapshot snapshot = WalSnapshot.newBuilder().setTerm(1).setIndex(5).build();
    Path old = Files.createDirectories(root.resolve("sm.tmp20260101/snapshot-0000000000000005"));
    Files.write(old.resolve("state"), WalFormat.encodeSnapshot(snapshot));
    SnapshotFiles files = new SnapshotFiles(root);
    files.recover();
    assertThat(files.readLatest()).contains(snapshot);
  }

  private static long repair(Path root, ByteString segment) throws IOException {
    Path file = Files.write(root.resolve("segment"), segment.toByteArray());
    TornTail.repair(file);
    return Files.size(file);
  }

  private static ByteString entry(int content) {
    ByteBuffer entry = ByteBuffer.allocate(9).put((byte) 4).putInt(content);
    CRC32C crc = new CRC32C();
    crc.update(entry.array(), 0, 5);
    return ByteString.copyFrom(entry.putInt((int) crc.getValue()).array());
  }
}
