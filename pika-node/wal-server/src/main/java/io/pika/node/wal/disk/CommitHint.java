package io.pika.node.wal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A raft index up to which a member's log is synced and committed, which Ratis does not store. It tells damage from a torn write. The file
 * is never synced: an old or missing index is still a lower bound, because committed entries are never truncated. Thread-safe.
 *
 * <pre>
 * | version 1 | index 8 | CRC32C of both 4 |
 * </pre>
 */
public final class CommitHint implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CommitHint.class);
  private static final byte VERSION = 1;
  private static final int CHECKED_BYTES = 1 + Long.BYTES;

  private final Path file;
  private @Nullable FileChannel channel;

  /** @param raft Ratis's storage directory of the group */
  public CommitHint(Path raft) {
    file = raft.resolve("current/commit-hint");
  }

  /** -1 if the file is missing, torn or of another version. */
  long read() throws IOException {
    byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    long index = bytes.length < CHECKED_BYTES ? -1 : ByteBuffer.wrap(bytes).getLong(1);
    return encode(index).equals(ByteBuffer.wrap(bytes)) ? index : -1;
  }

  /** A failure leaves the earlier index, or none. */
  public synchronized void write(long index) {
    try {
      if (channel == null) {
        channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      }
      channel.write(encode(index), 0);
    } catch (IOException error) {
      LOG.debug("{} was not written", file, error);
    }
  }

  private static ByteBuffer encode(long index) {
    ByteBuffer bytes = ByteBuffer.allocate(CHECKED_BYTES + Integer.BYTES).put(VERSION).putLong(index);
    CRC32C crc = new CRC32C();
    crc.update(bytes.array(), 0, CHECKED_BYTES);
    return bytes.putInt((int) crc.getValue()).flip();
  }

  @Override
  public synchronized void close() throws IOException {
    if (channel != null) {
      channel.close();
    }
  }
}
