package io.pika.node.wal.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.protobuf.CodedOutputStream;
import io.pika.core.rpc.WalSnapshot;
import io.pika.node.wal.state.WalFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The segment starts with raft entry 10. */
class TornTailTest {
  private static final int SECTOR = 512;

  @TempDir Path raft;
  private Path segment;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  /** The offset after each entry. */
  private final List<Integer> ends = new ArrayList<>();

  @BeforeEach
  void beginSegment() throws IOException {
    segment = Files.createDirectory(raft.resolve("current")).resolve("log_inprogress_10");
    log.writeBytes("RaftLog1".getBytes(StandardCharsets.US_ASCII));
  }

  @Test
  void anyMixOfLostSectorsInTheLastBatchIsCutAtTheFirstIncompleteEntry() throws IOException {
    // The second entry's length and the third one's checksum each span two sectors.
    append(497, 900, 115, 700);
    assertThat(ends).startsWith(SECTOR - 1, 1417, 3 * SECTOR + 1);
    hint(10);
    byte[] whole = padded();
    for (int lost = 1; lost < 1 << 5; lost++) {
      byte[] torn = whole.clone();
      for (int sector = 0; sector < 5; sector++) {
        if (((lost >> sector) & 1) == 1) {
          Arrays.fill(torn, Math.max(ends.getFirst(), sector * SECTOR), (sector + 1) * SECTOR, (byte) 0);
        }
      }
      int firstLost = Arrays.mismatch(whole, torn);
      int kept = ends.stream().filter(end -> end <= firstLost).toList().getLast();
      byte[] repaired = repair(torn);
      assertThat(Arrays.copyOf(repaired, whole.length)).as("lost sectors %s", Integer.toBinaryString(lost))
          .isEqualTo(Arrays.copyOf(Arrays.copyOf(whole, kept), whole.length));
    }
  }

  @Test
  void aTornEntryIsCutOffWhereverTheWriteEnded() throws IOException {
    append(4, 4);
    for (int written = ends.getFirst() + 1; written < ends.getLast(); written++) {
      byte[] torn = Arrays.copyOf(log.toByteArray(), written);
      assertThat(repair(torn)).hasSize(ends.getFirst());
      assertThat(repair(Arrays.copyOf(torn, 100))).hasSize(ends.getFirst());
    }
  }

  @Test
  void wholeEntriesAreKeptEvenIfTheyEndInZero() throws IOException {
    for (int length = 1; log.toByteArray()[log.size() - 1] != 0; length++) {
      append(length);
    }
    hint(9 + ends.size());
    assertThat(repair(padded())).isEqualTo(padded());
  }

  @Test
  void aLostSectorInACommittedEntryIsRefused() throws IOException {
    append(100, 2000, 100);
    hint(11);
    assertRefused(withZeros(SECTOR, 2 * SECTOR),
        "raft entry 11 at offset 113 is corrupt, although the log was synced up to entry 11");
    assertRefused(withZeros(ends.getFirst(), ends.getLast()),
        "raft entry 11 at offset 113 is missing, although the log was synced up to entry 11");
  }

  @Test
  void aLostSectorInAnEntryThatASnapshotCoversIsRefused() throws IOException {
    append(100, 2000);
    Files.write(Files.createDirectories(new SnapshotFiles(raft).directory(11)).resolve("state"),
        WalFormat.encodeSnapshot(WalSnapshot.newBuilder().setTerm(1).setIndex(11).build()));
    assertRefused(withZeros(SECTOR, 2 * SECTOR), "the log was synced up to entry 11");
  }

  @Test
  void damageThatNoPowerLossCausesIsRefusedEvenInTheLastEntry() throws IOException {
    append(100, 2000);
    assertRefused(withZeros(SECTOR + 1, 2 * SECTOR), "raft entry 11 at offset 113 is corrupt in a way");
    assertRefused(withZeros(ends.getFirst(), ends.getFirst() + 1), "an interrupted write cannot cause");
  }

  @Test
  void damageInAClosedSegmentIsNamed() throws IOException {
    append(100, 2000);
    Path closed = Files.write(segment.resolveSibling("log_10-11"), withZeros(SECTOR, 2 * SECTOR));
    assertThatIOException().isThrownBy(() -> TornTail.checkClosedSegments(raft))
        .withMessageStartingWith(closed + " is damaged: raft entry 11 at offset 113");
  }

  @Test
  void theHintKeepsItsFormatAndABadOneIsIgnored() throws IOException {
    Path file = segment.resolveSibling("commit-hint");
    byte[] fixture = HexFormat.of().parseHex("010000000000000102bd42566b");
    hint(258);
    assertThat(file).hasBinaryContent(fixture);
    try (CommitHint hint = new CommitHint(raft)) {
      assertThat(hint.read()).isEqualTo(258);
      fixture[7] ^= 2;
      for (byte[] bad : List.of(fixture, new byte[fixture.length], new byte[0])) {
        Files.write(file, bad);
        assertThat(hint.read()).isEqualTo(-1);
      }
    }
  }

  private void append(int... lengths) throws IOException {
    for (int length : lengths) {
      byte[] content = new byte[length];
      Arrays.fill(content, (byte) 'x');
      byte[] entry = new byte[CodedOutputStream.computeByteArraySizeNoTag(content)];
      CodedOutputStream.newInstance(entry).writeByteArrayNoTag(content);
      CRC32C crc = new CRC32C();
      crc.update(entry);
      log.writeBytes(entry);
      log.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array());
      ends.add(log.size());
    }
  }

  private void hint(long index) throws IOException {
    try (CommitHint hint = new CommitHint(raft)) {
      hint.write(index);
    }
  }

  private byte[] padded() {
    return Arrays.copyOf(log.toByteArray(), log.size() + 2 * SECTOR);
  }

  private byte[] withZeros(int from, int to) {
    byte[] bytes = padded();
    Arrays.fill(bytes, from, to, (byte) 0);
    return bytes;
  }

  private byte[] repair(byte[] content) throws IOException {
    Files.write(segment, content);
    TornTail.repair(raft);
    return Files.readAllBytes(segment);
  }

  private void assertRefused(byte[] content, String why) {
    assertThatIOException().isThrownBy(() -> repair(content))
        .withMessageStartingWith(segment + " is damaged: ").withMessageContaining(why);
    assertThat(segment).hasBinaryContent(content);
  }
}
