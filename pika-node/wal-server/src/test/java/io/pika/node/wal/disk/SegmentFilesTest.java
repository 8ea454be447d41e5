package io.pika.node.wal.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.WalSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentFilesTest {
  private record Saved(Path directory, List<WalSnapshot.Segment> segments, int start, ByteString content) {}

  @Test
  void overwritesAndTrimsNeverChangeASnapshot(@TempDir Path root) throws IOException {
    Random random = new Random(1);
    List<Saved> snapshots = new ArrayList<>();
    ByteString content = ByteString.EMPTY;
    int start = 0;
    try (SegmentFiles files = new SegmentFiles(root.resolve("records"))) {
      files.restore(root, List.of());
      for (int step = 0; step < 500; step++) {
        int end = random.nextInt(4) == 0 ? random.nextInt(start, content.size() + 1) : content.size();
        content = content.substring(0, end);
        if (random.nextInt(5) == 0) {
          start = random.nextInt(4) == 0 ? end : random.nextInt(start, end + 1);
          files.retain(1, start, end);
        } else {
          byte[] bytes = new byte[random.nextInt(1, 30_000)];
          random.nextBytes(bytes);
          files.write(1, end, ByteBuffer.wrap(bytes));
          content = content.concat(ByteString.copyFrom(bytes));
        }
        assertHolds(files, start, content);
        if (random.nextInt(5) == 0) {
          Path directory = Files.createDirectory(root.resolve("snapshot-" + step));
          SegmentFiles.Frozen frozen = files.freeze();
          files.write(1, content.size(), ByteBuffer.allocate(1));
          snapshots.add(new Saved(directory, frozen.linkInto(directory), start, content));
          content = content.concat(ByteString.copyFrom(new byte[1]));
        }
      }
      for (Saved saved : snapshots) {
        files.restore(saved.directory(), saved.segments());
        files.write(1, saved.content().size(), ByteBuffer.allocate(1));
        assertHolds(files, saved.start(), saved.content());
      }
      files.retain(1, 0, 0);
      assertThat(files.freeze().linkInto(root)).isEmpty();
      assertThat(root.resolve("records")).isEmptyDirectory();
    }
  }

  @Test
  void aDamagedSegmentIsNamed(@TempDir Path root) throws IOException {
    try (SegmentFiles files = new SegmentFiles(root.resolve("records"))) {
      files.restore(root, List.of());
      for (int table = 0; table < 100; table++) {
        files.write(table, 0, ByteBuffer.allocate(1));
      }
      List<WalSnapshot.Segment> saved = files.freeze().linkInto(root);
      Files.write(root.resolve("table-99-0"), new byte[]{1});
      assertThatThrownBy(() -> files.restore(root, saved)).hasMessageContaining("table-99-0 is damaged");
    }
  }

  private static void assertHolds(SegmentFiles files, int start, ByteString content) throws IOException {
    assertThat(files.read(1, start, content.size() - start))
        .isEqualTo(content.substring(start).toByteArray());
  }
}
