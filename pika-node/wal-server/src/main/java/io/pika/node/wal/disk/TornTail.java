package io.pika.node.wal.disk;

import io.pika.core.rpc.WalSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a torn write from the end of Ratis's log, which Ratis would take for corruption. The write was never synced, hence never
 * acknowledged. Segments are preallocated with zeros and a disk writes whole sectors in any order, so a torn entry has a sector of zeros
 * or ends early (etcd's WAL uses the same rule). Any other bad entry is damage, as is one that a snapshot or the {@link CommitHint} covers.
 *
 * <pre>
 * | "RaftLog1" | ( length varint | entry | CRC32C of both 4 )* | zeros |
 * </pre>
 */
public final class TornTail {
  private static final Logger LOG = LoggerFactory.getLogger(TornTail.class);
  private static final int HEADER_BYTES = 8;
  private static final int SECTOR_BYTES = 512;
  private static final int MAX_VARINT_BYTES = 4;
  /** Ratis's write buffer, which must hold a whole entry. */
  private static final int MAX_ENTRY_BYTES = 1 << 20;

  private final Path segment;
  private final byte[] bytes;
  /** Offset after the last byte that is not zero. */
  private int written;
  /** Offset after the last intact entry. */
  private int offset = HEADER_BYTES;
  /** Raft index of the entry that belongs at that offset. */
  private long index;

  private TornTail(Path segment) throws IOException {
    this.segment = segment;
    bytes = Files.readAllBytes(segment);
    written = bytes.length;
    while (written > 0 && bytes[written - 1] == 0) {
      written--;
    }
    for (index = firstIndex(segment); offset < written && isIntact(); index++) {
      offset = entryEnd();
    }
  }

  /**
   * Cuts off a torn write and syncs the open segments. Damage is an exception, and changes nothing.
   *
   * @param raft Ratis's storage directory of the group
   */
  static void repair(Path raft) throws IOException {
    List<Path> open = segments(raft, "log_inprogress_\\d+");
    for (Path segment : open) {
      TornTail tail = new TornTail(segment);
      if (segment.equals(open.getLast())) {
        try (CommitHint hint = new CommitHint(raft)) {
          tail.cut(hint.read(), new SnapshotFiles(raft).readLatest().map(WalSnapshot::getIndex).orElse(-1L));
        }
      } else {
        tail.checkComplete();
      }
      // Ratis counts all it finds as durable, including what a killed process left in the page cache.
      Directories.sync(segment);
    }
  }

  /** Throws if a closed segment is damaged. Ratis finds that too, but names neither the file nor the entry. */
  public static void checkClosedSegments(Path raft) throws IOException {
    for (Path segment : segments(raft, "log_\\d+-\\d+")) {
      new TornTail(segment).checkComplete();
    }
  }

  private static List<Path> segments(Path raft, String regex) throws IOException {
    return Directories.list(raft.resolve("current"), regex).stream()
        .sorted(Comparator.comparingLong(TornTail::firstIndex)).toList();
  }

  static long firstIndex(Path segment) {
    return Long.parseLong(segment.getFileName().toString().replaceFirst("\\D+(\\d+).*", "$1"));
  }

  private void checkComplete() throws IOException {
    if (offset < written) {
      throw damaged("is corrupt, although its segment was synced");
    }
  }

  private void cut(long committed, long snapshot) throws IOException {
    if (offset >= written) {
      // A log may end before a snapshot that came from the leader.
      if (index <= committed && committed > snapshot) {
        throw damaged("is missing, although the log was synced up to entry " + committed);
      }
      return;
    }
    long synced = Math.max(committed, snapshot);
    if (index <= synced) {
      throw damaged("is corrupt, although the log was synced up to entry " + synced);
    }
    if (entryEnd() - offset > MAX_ENTRY_BYTES || (entryEnd() <= written && !hasZeroSector())) {
      throw damaged("is corrupt in a way that an interrupted write cannot cause");
    }
    try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      channel.truncate(offset);
    }
    LOG.warn("{}: cut off a torn write of {} bytes, starting with raft entry {}", segment, written - offset,
        index);
  }

  /** Where the entry at the offset claims to end. */
  private int entryEnd() {
    int length = 0;
    int at = offset;
    for (boolean more = true; more && at < offset + MAX_VARINT_BYTES; at++) {
      int next = at < bytes.length ? bytes[at] : 0;
      length |= (next & 0x7f) << (7 * (at - offset));
      more = next < 0;
    }
    return at + length + Integer.BYTES;
  }

  private boolean isIntact() {
    int checksumAt = entryEnd() - Integer.BYTES;
    if (checksumAt + Integer.BYTES > bytes.length) {
      return false;
    }
    CRC32C crc = new CRC32C();
    crc.update(bytes, offset, checksumAt - offset);
    return (int) crc.getValue() == ByteBuffer.wrap(bytes).getInt(checksumAt);
  }

  /** The entry's first sector may begin with earlier entries, which a lost write leaves as they were. */
  private boolean hasZeroSector() {
    int end = entryEnd();
    for (int from = offset; from < end;) {
      int to = (from / SECTOR_BYTES + 1) * SECTOR_BYTES;
      if (isZero(from, Math.min(to, bytes.length))) {
        return true;
      }
      from = to;
    }
    return false;
  }

  private boolean isZero(int from, int to) {
    for (int at = from; at < to; at++) {
      if (bytes[at] != 0) {
        return false;
      }
    }
    return true;
  }

  private IOException damaged(String why) {
    return new IOException(segment + " is damaged: raft entry " + index + " at offset " + offset + " " + why);
  }
}
