package io.pika.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RaftEntryTest {
  private final RaftEntry.Assembler assembler = new RaftEntry.Assembler();

  @Test
  void version1StaysReadable() throws IOException {
    byte[] fixture = HexFormat.of()
        .parseHex("0107" + "0000000000000005" + "0000000000000009" + "0000000000000008" + "2a");
    RaftEntry entry = new RaftEntry(RaftEntry.FIRST | RaftEntry.LAST | RaftEntry.RELEASE, 5, 9, 8,
        ByteBuffer.wrap(new byte[]{42}));

    assertThat(RaftEntry.decode(ByteBuffer.wrap(fixture))).isEqualTo(entry);
    assertThat(entry.encode()).isEqualTo(fixture);
    assertThatThrownBy(() -> RaftEntry.decode(ByteBuffer.wrap(new byte[]{2})))
        .hasMessageContaining("upgrade");
  }

  @Test
  void unfinishedBatchesAndEntriesOfAnotherTermAreVoid() throws IOException {
    byte[] records = new byte[RaftEntry.FRAGMENT_BYTES + 1];
    new Random(1).nextBytes(records);
    List<RaftEntry> deposed = new RaftEntry(0, 1, 0, 0, ByteBuffer.allocate(records.length)).fragments();
    List<RaftEntry> current = new RaftEntry(0, 3, 0, 0, ByteBuffer.wrap(records)).fragments();

    assertThat(add(1, deposed.getFirst().encode())).isEmpty();
    assertThat(add(3, deposed.getLast().encode())).isEmpty();
    assertThat(add(3, current.getFirst().encode())).isEmpty();
    assertThat(add(3, RaftEntry.filler())).isEmpty();
    assertThat(add(3, current.getLast().encode())).contains(ByteBuffer.wrap(records));
    assertThat(assembler.isBetweenBatches()).isTrue();
  }

  private Optional<ByteBuffer> add(long logTerm, byte[] entry) throws IOException {
    return Optional.ofNullable(assembler.add(logTerm, ByteBuffer.wrap(entry))).map(RaftEntry::records);
  }
}
