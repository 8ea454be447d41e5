package io.pika.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.log.disk.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class SegmentFilesTest {
  @TempDir Path directory;

  private SegmentFiles halfFull(long segmentBytes) {
    SegmentFiles files = new SegmentFiles(new RealDisk(), directory, new UUID(1, 2), segmentBytes);
    files.filled(segmentBytes / 2, FsyncMode.EVERYSEC);
    files.awaitSpare();
    return files;
  }

  private Path spare() {
    return directory.resolve(SegmentFiles.SPARE);
  }

  private static Path next(SegmentFiles files) throws IOException {
    Segment segment = files.create(7);
    Objects.requireNonNull(segment.file).close();
    return segment.path;
  }

  @Test
  void theSpareBecomesTheNextSegmentWithoutWhatAnEarlierOneHad() throws IOException {
    Files.writeString(spare(), "left over");
    SegmentFiles files = halfFull(SegmentFiles.LEAST_BYTES);
    int full = SegmentHeader.BYTES + (int) SegmentFiles.LEAST_BYTES;
    assertThat(Files.readAllBytes(spare())).isEqualTo(new byte[full]);
    assertThat(next(files)).hasSize(full);
    assertThat(spare()).doesNotExist();
  }

  @Test
  void allButTheNewestSegmentsLeaveTheMemory() throws IOException {
    CrashDisk disk = new CrashDisk();
    SegmentFiles files = new SegmentFiles(disk, directory, new UUID(1, 2), SegmentFiles.LEAST_BYTES);
    List<Path> made = new ArrayList<>();
    for (int start = 0; start < SegmentFiles.CACHED + 2; start++) {
      made.add(files.create(start).path);
      files.filled(SegmentFiles.LEAST_BYTES, FsyncMode.EVERYSEC);
      files.awaitSpare();
    }
    assertThat(disk.evicted).isEqualTo(made.subList(0, 2));
  }

  @Test
  void aSpareIsBegunEarlyAndGetsAllItsPages() {
    CrashDisk disk = new CrashDisk();
    SegmentFiles files = new SegmentFiles(disk, directory, new UUID(1, 2), SegmentFiles.LEAST_BYTES);
    files.filled(SegmentFiles.LEAST_BYTES / 10, FsyncMode.EVERYSEC);
    files.awaitSpare();
    assertThat(disk.cachedBytes).hasValue(0);

    files.filled(SegmentFiles.LEAST_BYTES / 6, FsyncMode.EVERYSEC);
    files.awaitSpare();
    assertThat(disk.cachedBytes).hasValue(SegmentHeader.BYTES + SegmentFiles.LEAST_BYTES);
  }

  @Test
  void aSpareThatSomebodyHasDeletedIsNotMissed() throws IOException {
    SegmentFiles files = halfFull(SegmentFiles.LEAST_BYTES);
    Files.delete(spare());

    assertThat(next(files)).hasSize(SegmentHeader.BYTES);
  }

  @Test
  void aSpareThatCannotBeMadeIsNotMissed() throws IOException {
    Files.createDirectories(spare().resolve("in the way"));

    assertThat(next(halfFull(SegmentFiles.LEAST_BYTES))).hasSize(SegmentHeader.BYTES);
  }
}
