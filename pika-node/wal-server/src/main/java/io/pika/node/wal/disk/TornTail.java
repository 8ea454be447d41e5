package io.pika.node.wal.disk;

import com.google.protobuf.CodedInputStream;
import io.pika.node.wal.Wal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Removes a half-written last entry from Ratis's open log segment. Segments are preallocated with zeros, so Ratis takes such an entry for
 * corruption and refuses to start. It was never synced, hence never acknowledged. Other damage is left for Ratis to report.
 *
 * <pre>
 * | "RaftLog1" | ( length varint | entry | CRC32C of both 4 )* | zeros |
 * </pre>
 */
final class TornTail {
  private static final int HEADER_BYTES = 8;
  private static final int MAX_VARINT_BYTES = 5;
  private static final int MAX_ENTRY_BYTES = 2 * Wal.FRAGMENT_BYTES;

  private TornTail() {}

  static void repair(Path segment) throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    int written = bytes.length;
    while (written > 0 && bytes[written - 1] == 0) {
      written--;
    }
    for (int at = HEADER_BYTES; at < written;) {
      CodedInputStream varint = CodedInputStream
          .newInstance(Arrays.copyOfRange(bytes, at, at + MAX_VARINT_BYTES));
      int length = varint.readRawVarint32();
      if (length < 0 || length > MAX_ENTRY_BYTES) {
        return;
      }
      int end = at + varint.getTotalBytesRead() + length + Integer.BYTES;
      if (end > bytes.length || !isIntact(bytes, at, end)) {
        if (end > written) {
          truncate(segment, at);
        }
        return;
      }
      at = end;
    }
  }

  private static boolean isIntact(byte[] bytes, int from, int to) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, to - Integer.BYTES - from);
    return (int) crc.getValue() == ByteBuffer.wrap(bytes).getInt(to - Integer.BYTES);
  }

  private static void truncate(Path segment, int length) throws IOException {
    try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      channel.truncate(length);
    }
  }
}
