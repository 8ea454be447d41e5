package io.pika.node.wal.disk;

import com.sun.nio.file.ExtendedOpenOption;
import io.pika.core.disk.DiskReserve;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes raft log segments in the format that {@link TornTail} describes, with one write and one sync per entry. It writes whole blocks and
 * bypasses the page cache where the file system allows that, because the log is read only at a start. One thread; a hot path.
 */
final class SegmentWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentWriter.class);
  private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
  private static final int BLOCK_BYTES = 4096;
  /** The file grows by this many zeros, so that most syncs write no metadata. */
  private static final int STEP_BYTES = 256 << 10;
  private static final int MAX_ENTRY_BYTES = 1000 << 10;
  private static final byte[] ZEROS = new byte[BLOCK_BYTES];

  private final DiskReserve reserve;
  /** Holds the file's last, partial block between two appends. */
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(MAX_ENTRY_BYTES + STEP_BYTES + 4 * BLOCK_BYTES)
      .alignedSlice(BLOCK_BYTES);
  private boolean isDirect;
  private @Nullable FileChannel file;
  /** Where the buffer's content belongs. */
  private long blockOffset;
  private long fileBytes;

  SegmentWriter(Path directory, DiskReserve reserve) {
    this.reserve = reserve;
    try {
      isDirect = BLOCK_BYTES % Files.getFileStore(directory).getBlockSize() == 0;
    } catch (IOException | UnsupportedOperationException unknown) {
      LOG.debug("the block size of {} is unknown", directory, unknown);
    }
  }

  /** Closes the last file and starts another. Its name is not synced. */
  void create(Path path) throws IOException {
    close();
    reserve.write(0, () -> file = open(path));
    blockOffset = 0;
    fileBytes = 0;
    buffer.clear().put(HEADER);
  }

  private FileChannel open(Path path) throws IOException {
    Files.write(path, new byte[0]);
    if (isDirect) {
      try {
        return FileChannel.open(path, StandardOpenOption.WRITE, ExtendedOpenOption.DIRECT);
      } catch (IOException | UnsupportedOperationException refused) {
        LOG.debug("{} is written through the page cache", path, refused);
        isDirect = false;
      }
    }
    return FileChannel.open(path, StandardOpenOption.WRITE);
  }

  /** Without the zeros at its end. */
  long length() {
    return blockOffset + buffer.position();
  }

  void append(LogEntryProto entry) throws IOException {
    FileChannel out = Objects.requireNonNull(file);
    encode(entry);
    int end = buffer.position();
    boolean grows = length() > fileBytes && entry.getSerializedSize() < STEP_BYTES / 2;
    int padded = Math.ceilDiv(end, BLOCK_BYTES) * BLOCK_BYTES + (grows ? STEP_BYTES : 0);
    while (buffer.position() < padded) {
      buffer.put(ZEROS, 0, Math.min(BLOCK_BYTES, padded - buffer.position()));
    }
    reserve.write(padded, () -> {
      for (ByteBuffer blocks = buffer.slice(0, padded); blocks.hasRemaining();) {
        out.write(blocks, blockOffset + blocks.position());
      }
    });
    out.force(false);
    fileBytes = Math.max(fileBytes, blockOffset + padded);
    int partial = end % BLOCK_BYTES;
    blockOffset += end - partial;
    buffer.put(0, buffer, end - partial, partial).position(partial);
  }

  private void encode(LogEntryProto entry) throws IOException {
    int size = entry.getSerializedSize();
    if (size > MAX_ENTRY_BYTES) {
      throw new IOException("a raft entry of " + size + " bytes is too long");
    }
    int start = buffer.position();
    CodedOutputStream out = CodedOutputStream.newInstance(buffer);
    out.writeUInt32NoTag(size);
    entry.writeTo(out);
    out.flush();
    CRC32C crc = new CRC32C();
    crc.update(buffer.slice(start, buffer.position() - start));
    buffer.putInt((int) crc.getValue());
  }

  @Override
  public void close() throws IOException {
    try (var _ = file) {
      file = null;
    }
  }
}
