package io.pika.node.wal.disk;

import io.pika.core.rpc.WalSnapshot;
import io.pika.node.wal.state.RecordStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.apache.ratis.util.FileUtils;

/**
 * Keeps each table's records in its own segment files, so a table that is not trimmed holds only its own bytes and never pins the raft log.
 * Snapshots share the files by hard links; a shared file is never modified. The directory is rebuilt from a snapshot at every start.
 */
public final class SegmentFiles implements RecordStore, AutoCloseable {
  private static final int SEGMENT_BYTES = 8 << 20;
  /** A smaller shared segment is copied and continued. Otherwise a slow table would gain a file per snapshot. */
  private static final int COPY_BYTES = 64 << 10;
  private static final int MAX_OPEN_FILES = 64;

  private final Path directory;
  /** By table and start offset. A segment's content ends where the next one starts, even if its file is longer. */
  private final SortedMap<Integer, NavigableMap<Long, Segment>> tables = new TreeMap<>();
  private final LinkedHashMap<Segment, FileChannel> open = new LinkedHashMap<>(16, 0.75f, true);

  private final class Segment {
    final int table;
    final long start;
    final Path file;
    final CRC32C checksum = new CRC32C();
    int length;
    boolean shared;

    Segment(int table, long start) {
      this.table = table;
      this.start = start;
      file = directory.resolve(name(table, start));
    }

    boolean canAppendAt(long offset) {
      return start + length == offset && length < (shared ? COPY_BYTES : SEGMENT_BYTES);
    }
  }

  public SegmentFiles(Path directory) {
    this.directory = directory;
  }

  static String name(int table, long start) {
    return "table-" + table + "-" + start;
  }

  /** Replaces the content with a snapshot's segments, verifying their checksums. */
  public void restore(Path snapshot, List<WalSnapshot.Segment> saved) throws IOException {
    close();
    tables.clear();
    FileUtils.deleteFully(directory);
    Files.createDirectories(directory);
    byte[] buffer = new byte[COPY_BYTES];
    for (WalSnapshot.Segment each : saved) {
      Segment segment = add(each.getTable(), each.getStart());
      Path source = snapshot.resolve(segment.file.getFileName());
      try (InputStream in = Files.newInputStream(source)) {
        for (int read = in.read(buffer); read > 0; read = in.read(buffer)) {
          segment.checksum.update(buffer, 0, read);
          segment.length += read;
        }
      }
      if (!describe(segment).equals(each)) {
        throw new IOException(source + " is damaged: wrong length or checksum");
      }
      Files.createLink(segment.file, source);
      segment.shared = true;
    }
  }

  /** Links all segments into a snapshot's directory, without syncing them. */
  public List<WalSnapshot.Segment> linkInto(Path snapshot) throws IOException {
    close();
    List<WalSnapshot.Segment> saved = new ArrayList<>();
    for (NavigableMap<Long, Segment> segments : tables.values()) {
      for (Segment segment : segments.values()) {
        segment.shared = true;
        Files.createLink(snapshot.resolve(segment.file.getFileName()), segment.file);
        saved.add(describe(segment));
      }
    }
    return saved;
  }

  @Override
  public void write(int table, long offset, ByteBuffer bytes) throws IOException {
    NavigableMap<Long, Segment> segments = segments(table);
    delete(segments.tailMap(offset));
    Map.Entry<Long, Segment> last = segments.lastEntry();
    Segment segment = last != null && last.getValue().canAppendAt(offset)
        ? last.getValue()
        : add(table, offset);
    if (segment.shared) {
      Files.move(Files.copy(segment.file, directory.resolve("copy")), segment.file,
          StandardCopyOption.REPLACE_EXISTING);
      segment.shared = false;
    }
    segment.checksum.update(bytes.duplicate());
    FileChannel channel = channel(segment);
    while (bytes.hasRemaining()) {
      segment.length += channel.write(bytes, segment.length);
    }
  }

  @Override
  public byte[] read(int table, long offset, int length) throws IOException {
    NavigableMap<Long, Segment> segments = segments(table);
    byte[] bytes = new byte[length];
    for (int done = 0; done < length;) {
      long at = offset + done;
      Segment segment = Objects.requireNonNull(segments.floorEntry(at)).getValue();
      Long next = segments.higherKey(at);
      int count = next == null ? length - done : (int) Math.min(length - done, next - at);
      try (RandomAccessFile file = new RandomAccessFile(segment.file.toFile(), "r")) {
        file.seek(at - segment.start);
        file.readFully(bytes, done, count);
      }
      done += count;
    }
    return bytes;
  }

  @Override
  public void retain(int table, long from, long to) throws IOException {
    NavigableMap<Long, Segment> segments = segments(table);
    if (from == to) {
      delete(segments);
      tables.remove(table);
    } else {
      delete(segments.tailMap(to));
      delete(segments.headMap(Objects.requireNonNull(segments.floorKey(from))));
    }
  }

  private NavigableMap<Long, Segment> segments(int table) {
    return tables.computeIfAbsent(table, _ -> new TreeMap<>());
  }

  private Segment add(int table, long start) {
    Segment segment = new Segment(table, start);
    segments(table).put(start, segment);
    return segment;
  }

  private FileChannel channel(Segment segment) throws IOException {
    FileChannel channel = open.get(segment);
    if (channel == null) {
      if (open.size() == MAX_OPEN_FILES) {
        open.pollFirstEntry().getValue().close();
      }
      channel = FileChannel.open(segment.file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      open.put(segment, channel);
    }
    return channel;
  }

  private void delete(Map<Long, Segment> segments) throws IOException {
    for (Segment segment : segments.values()) {
      FileChannel channel = open.remove(segment);
      if (channel != null) {
        channel.close();
      }
      Files.delete(segment.file);
    }
    segments.clear();
  }

  private static WalSnapshot.Segment describe(Segment segment) {
    return WalSnapshot.Segment.newBuilder().setTable(segment.table).setStart(segment.start)
        .setLength(segment.length)
        .setCrc32C((int) segment.checksum.getValue()).build();
  }

  /** Closes the open files. A later write opens them again. */
  @Override
  public void close() throws IOException {
    while (!open.isEmpty()) {
      open.pollFirstEntry().getValue().close();
    }
  }
}
