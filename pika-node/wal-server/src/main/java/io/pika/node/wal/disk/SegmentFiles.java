package io.pika.node.wal.disk;

import io.pika.core.disk.DiskReserve;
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
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.apache.ratis.util.FileUtils;

/**
 * Keeps each table's records in its own segment files, so a table that is not trimmed holds only its own bytes and never pins the raft log.
 * Snapshots share the files by hard links. A shared file is never modified, and only the next snapshot deletes it, so a snapshot can link
 * it while records are written. The directory is rebuilt from a snapshot at every start.
 */
public final class SegmentFiles implements RecordStore, AutoCloseable {
  private static final int SEGMENT_BYTES = 8 << 20;
  /** A smaller shared segment is copied and continued. Otherwise a slow table would gain a file per snapshot. */
  private static final int COPY_BYTES = 64 << 10;
  private static final int MAX_OPEN_FILES = 64;

  private final Path directory;
  private final DiskReserve reserve;
  /** By table and start offset. A segment's content ends where the next one starts, even if its file is longer. */
  private final SortedMap<Integer, NavigableMap<Long, Segment>> tables = new TreeMap<>();
  private final LinkedHashMap<Segment, FileChannel> open = new LinkedHashMap<>(16, 0.75f, true);
  /** Since {@link #freeze}. All other segments are shared. */
  private Set<Segment> added = new HashSet<>();
  /** The shared segments that were trimmed or replaced since {@link #freeze}. */
  private List<Segment> removed = new ArrayList<>();
  /** The segments of the last snapshot. Used by the thread that takes snapshots. */
  private Set<Segment> linked = new HashSet<>();
  private long files;

  private final class Segment {
    final int table;
    final long start;
    /** Has a serial number, because a shared segment and its successor may have the same start. */
    final Path file;
    /** Passes to the copy that continues this segment. */
    CRC32C checksum = new CRC32C();
    int crc;
    int length;

    Segment(int table, long start) {
      this.table = table;
      this.start = start;
      file = directory.resolve(name(table, start) + "." + files++);
    }

    boolean canAppendAt(long offset) {
      return start + length == offset && length < (added.contains(this) ? SEGMENT_BYTES : COPY_BYTES);
    }
  }

  /** The segments at the moment of {@link #freeze}. */
  public static final class Frozen {
    private final Set<Segment> linked;
    private final Set<Segment> added;
    private final List<Segment> removed;

    private Frozen(Set<Segment> linked, Set<Segment> added, List<Segment> removed) {
      this.linked = linked;
      this.added = added;
      this.removed = removed;
    }

    /** Links them into a snapshot's directory, without syncing them. Call it once, before the next freeze. Needs no lock. */
    public List<WalSnapshot.Segment> linkInto(Path snapshot) throws IOException {
      linked.addAll(added);
      removed.forEach(linked::remove);
      for (Segment segment : removed) {
        Files.deleteIfExists(segment.file);
      }
      List<WalSnapshot.Segment> saved = new ArrayList<>();
      for (Segment segment : linked) {
        Files.createLink(snapshot.resolve(name(segment.table, segment.start)), segment.file);
        saved.add(describe(segment));
      }
      saved.sort(Comparator.comparingInt(WalSnapshot.Segment::getTable)
          .thenComparingLong(WalSnapshot.Segment::getStart));
      return saved;
    }
  }

  public SegmentFiles(Path directory) {
    this(directory, DiskReserve.NONE);
  }

  public SegmentFiles(Path directory, DiskReserve reserve) {
    this.directory = directory;
    this.reserve = reserve;
  }

  static String name(int table, long start) {
    return "table-" + table + "-" + start;
  }

  /** Replaces the content with a snapshot's segments, verifying their checksums. */
  public void restore(Path snapshot, List<WalSnapshot.Segment> saved) throws IOException {
    close();
    tables.clear();
    added.clear();
    removed.clear();
    FileUtils.deleteFully(directory);
    Files.createDirectories(directory);
    byte[] buffer = new byte[COPY_BYTES];
    for (WalSnapshot.Segment each : saved) {
      Segment segment = add(each.getTable(), each.getStart());
      Path source = snapshot.resolve(name(segment.table, segment.start));
      try (InputStream in = Files.newInputStream(source)) {
        for (int read = in.read(buffer); read > 0; read = in.read(buffer)) {
          segment.checksum.update(buffer, 0, read);
          segment.length += read;
        }
      }
      segment.crc = (int) segment.checksum.getValue();
      if (!describe(segment).equals(each)) {
        throw new IOException(source + " is damaged: wrong length or checksum");
      }
      Files.createLink(segment.file, source);
    }
    linked = added;
    added = new HashSet<>();
  }

  /** Makes all segments shared. Takes constant time and does no I/O. */
  public Frozen freeze() {
    Frozen frozen = new Frozen(linked, added, removed);
    added = new HashSet<>();
    removed = new ArrayList<>();
    return frozen;
  }

  @Override
  public void write(int table, long offset, ByteBuffer bytes) throws IOException {
    NavigableMap<Long, Segment> segments = segments(table);
    delete(segments.tailMap(offset));
    Map.Entry<Long, Segment> last = segments.lastEntry();
    Segment segment = last != null && last.getValue().canAppendAt(offset)
        ? unshared(last.getValue())
        : add(table, offset);
    segment.checksum.update(bytes.duplicate());
    segment.crc = (int) segment.checksum.getValue();
    while (bytes.hasRemaining()) {
      reserve.write(bytes.remaining(), () -> segment.length += channel(segment).write(bytes, segment.length));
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
    return add(new Segment(table, start));
  }

  private Segment add(Segment segment) {
    segments(segment.table).put(segment.start, segment);
    added.add(segment);
    return segment;
  }

  private Segment unshared(Segment segment) throws IOException {
    if (added.contains(segment)) {
      return segment;
    }
    Segment copy = new Segment(segment.table, segment.start);
    reserve.write(segment.length,
        () -> Files.copy(segment.file, copy.file, StandardCopyOption.REPLACE_EXISTING));
    // Only now, so that the records stay readable if the copy fails.
    add(copy);
    copy.checksum = segment.checksum;
    copy.length = segment.length;
    delete(segment);
    return copy;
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
      delete(segment);
    }
    segments.clear();
  }

  private void delete(Segment segment) throws IOException {
    FileChannel channel = open.remove(segment);
    if (channel != null) {
      channel.close();
    }
    if (added.remove(segment)) {
      Files.delete(segment.file);
    } else {
      removed.add(segment);
    }
  }

  private static WalSnapshot.Segment describe(Segment segment) {
    return WalSnapshot.Segment.newBuilder().setTable(segment.table).setStart(segment.start)
        .setLength(segment.length).setCrc32C(segment.crc).build();
  }

  /** Closes the open files. A later write opens them again. */
  @Override
  public void close() throws IOException {
    while (!open.isEmpty()) {
      open.pollFirstEntry().getValue().close();
    }
  }
}
