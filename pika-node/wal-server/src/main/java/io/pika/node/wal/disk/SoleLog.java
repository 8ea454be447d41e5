package io.pika.node.wal.disk;

import io.pika.core.disk.DiskReserve;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/**
 * Appends to the raft log of a group's only member, without Ratis. The files are those that Ratis would write, so Ratis can continue the
 * log when the group grows, and so can an earlier release. One thread appends, and another may {@link #purge}.
 */
public final class SoleLog implements AutoCloseable {
  /** Ratis caches whole segments. */
  private static final int SEGMENT_BYTES = 4 << 20;

  private final Path directory;
  private final SegmentWriter writer;
  private @Nullable Path open;
  private long firstIndex;
  private long nextIndex;

  /** The indexes that a file's name gives. An open segment's last one is -1. */
  private record Segment(Path path, long first, long last) {
    static Segment of(Path path) {
      String[] range = path.getFileName().toString().replaceFirst("\\D+", "").split("-", -1);
      return new Segment(path, Long.parseLong(range[0]), range.length == 1 ? -1 : Long.parseLong(range[1]));
    }

    boolean isOpen() { return last < 0; }
  }

  /**
   * Continues a log that has been repaired and read to its end. The next entry starts a new segment, so opening needs no disk space.
   *
   * @param lastIndex of the log, or of the snapshot if the log is empty; -1 for a new member
   */
  public SoleLog(MemberDirectory member, long lastIndex, DiskReserve reserve) throws IOException {
    directory = member.raft().resolve("current");
    nextIndex = lastIndex + 1;
    List<Segment> segments = segments(member);
    try (CommitHint hint = new CommitHint(member.raft())) {
      long written = segments.stream().mapToLong(Segment::last).reduce(hint.read(), Math::max);
      if (written > lastIndex) {
        throw new IOException(member.path() + " is damaged: raft entry " + nextIndex + " is missing");
      }
    }
    long end = nextIndex;
    for (Segment segment : segments.reversed()) {
      if (segment.isOpen()) {
        finish(segment.path, segment.first, end);
      }
      end = segment.first;
    }
    writer = new SegmentWriter(directory, reserve);
  }

  /** Returns when the entry is durable. After an exception, the log must be opened again. */
  public void append(LogEntryProto entry) throws IOException {
    if (entry.getIndex() != nextIndex) {
      throw new IllegalArgumentException("entry " + entry.getIndex() + " does not follow " + (nextIndex - 1));
    }
    Path current = open;
    boolean startsSegment = current == null || writer.length() + entry.getSerializedSize() > SEGMENT_BYTES;
    if (startsSegment) {
      if (current != null) {
        finish(current, firstIndex, nextIndex);
      }
      firstIndex = nextIndex;
      open = directory.resolve("log_inprogress_" + firstIndex);
      writer.create(open);
    }
    writer.append(entry);
    if (startsSegment) {
      Directories.sync(directory);
    }
    nextIndex++;
  }

  private void finish(Path segment, long start, long end) throws IOException {
    if (end <= start) {
      Files.delete(segment);
    } else {
      Files.move(segment, directory.resolve("log_" + start + "-" + (end - 1)),
          StandardCopyOption.ATOMIC_MOVE);
    }
  }

  /** Deletes the closed segments that a durable snapshot covers, oldest first. */
  public static void purge(MemberDirectory member, long snapshotIndex) throws IOException {
    for (Segment segment : segments(member)) {
      if (segment.isOpen() || segment.last > snapshotIndex) {
        return;
      }
      Files.delete(segment.path);
    }
  }

  private static List<Segment> segments(MemberDirectory member) throws IOException {
    return RaftFiles.segments(member.raft()).stream().map(Segment::of).toList();
  }

  @Override
  public void close() throws IOException {
    writer.close();
  }
}
