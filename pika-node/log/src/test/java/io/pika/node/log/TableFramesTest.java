package io.pika.node.log;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.log.disk.RealDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A compute node's log hands its frames to their readers in memory, and writes only large frames and a backlog to its files. */
class TableFramesTest {
  private static final int TABLE = 5;
  private static final int OTHER = 6;

  @TempDir Path directory;
  private NodeLog log;
  private TableFrames frames;
  private LogCursor cursor;
  private long index;

  @BeforeEach
  void open() throws Exception {
    log = NodeLog
        .open(new RealDisk(), directory, new UUID(7, 8), new LogOptions(FsyncMode.NO, 900_000, false),
            0, (_, _) -> {})
        .log();
    frames = log.follow(TABLE);
    cursor = new LogCursor(log, 0);
  }

  @AfterEach
  void close() throws IOException {
    cursor.close();
    log.close();
  }

  @Test
  void aReaderThatKeepsUpCausesNoWrites() throws Exception {
    for (int i = 0; i < 2000; i++) {
      append(10_000, TABLE);
      assertThat(takeAll()).containsExactly(index);
    }
    try (Stream<Path> files = Files.list(directory)) {
      assertThat(files.map(file -> file.toFile().length())).containsOnly((long) SegmentHeader.BYTES);
    }
  }

  @Test
  void aBacklogGoesToTheFilesAndComesBackInOrder() throws Exception {
    SplittableRandom random = new SplittableRandom(87);
    List<Long> taken = new ArrayList<>();
    for (int i = 1; i <= 900; i++) {
      append(random.nextInt(10) == 0 ? 300_000 : random.nextInt(100_000), TABLE);
      if (i % 300 == 0 || i < 100) {
        taken.addAll(takeAll());
      }
    }
    assertThat(taken).isEqualTo(LongStream.rangeClosed(1, 900).boxed().toList());
  }

  @Test
  void eachTableGetsOnlyItsRecordsOfASharedFrame() throws Exception {
    TableFrames other = log.follow(OTHER);
    append(10, OTHER, TABLE, OTHER, TABLE);
    assertThat(takeAll()).containsExactly(2L, 4L);
    frames = other;
    assertThat(takeAll()).containsExactly(1L, 3L);
  }

  @Test
  void aClosedTableGivesItsMemoryBack() throws Exception {
    TableFrames other = log.follow(OTHER);
    for (long bytes = 0; bytes < TableFrames.Index.MAX_MEMORY_BYTES; bytes += 100_000) {
      append(100_000, OTHER);
    }
    append(100_000, TABLE);
    assertThat(requireNonNull(frames.poll()).records()).isNull();

    other.close();
    append(100_000, TABLE);
    assertThat(requireNonNull(frames.poll()).records()).isNotNull();
  }

  private void append(int valueBytes, int... tables) throws LogException {
    RecordBuffer records = new RecordBuffer();
    for (int table : tables) {
      records.begin(table, 0, 1, ++index, 4);
      records.put(new byte[]{1}, new byte[valueBytes]);
      records.end(1);
    }
    log.append(records);
  }

  private List<Long> takeAll() throws Exception {
    List<Long> indexes = new ArrayList<>();
    for (TableFrames.Ref next = frames.poll(); next != null; next = frames.poll()) {
      ByteBuffer records = next.records();
      if (records == null) {
        cursor.seek(next.position());
        records = requireNonNull(cursor.next());
        assertThat(cursor.position()).isEqualTo(next.end());
      }
      while (records.hasRemaining()) {
        RecordHeader header = RecordHeader.peek(records);
        indexes.add(header.position().index());
        records.position(records.position() + header.bytes());
      }
    }
    return indexes;
  }
}
