package io.pika.manager.monitoring.history;

import io.pika.core.journal.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest records of one kind on the disk, in two files: when the newer one has enough of them it takes the place of the older
 * one. Nothing is forced to the disk and nobody is told when it does not take something: this is for looking back, and
 * the manager does its work without it. Used by one thread.
 *
 * <pre>
 * file | length u32 of the record | crc32c u32 of the record | record | ...
 * </pre>
 */
final class RollingFile implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(RollingFile.class);
  private static final int MAX_RECORD_BYTES = 1 << 20;

  private final Disk disk;
  private final String name;
  private final int kept;
  private Disk.Output output;
  private int records;
  private boolean troubled;

  /**
   * Opens it, and shows what it has, the oldest first.
   *
   * @param kept at least so many of the newest records, and at most twice as many
   */
  RollingFile(Disk disk, String name, int kept, Consumer<ByteBuffer> known) throws IOException {
    this.disk = disk;
    this.name = name;
    this.kept = kept;
    if (disk.files().contains(older())) {
      read(older(), known);
    }
    records = 0;
    long end = disk.files().contains(name) ? read(name, known) : 0;
    output = disk.append(name);
    if (output.size() > end) {
      output.truncate(end);
    }
  }

  private String older() {
    return name + ".old";
  }

  /** Up to the first record that is not whole; says where that is. */
  private long read(String file, Consumer<ByteBuffer> known) throws IOException {
    long[] end = new long[1];
    disk.read(file, content -> {
      while (content.remaining() >= 8) {
        int length = content.getInt();
        int checksum = content.getInt();
        if (length < 0 || length > Math.min(MAX_RECORD_BYTES, content.remaining())) {
          return;
        }
        ByteBuffer record = content.slice(content.position(), length);
        if (checksum(record.duplicate()) != checksum) {
          return;
        }
        known.accept(record);
        records++;
        content.position(content.position() + length);
        end[0] = content.position();
      }
    });
    return end[0];
  }

  private static int checksum(ByteBuffer record) {
    CRC32C crc = new CRC32C();
    crc.update(record);
    return (int) crc.getValue();
  }

  void append(byte[] record) {
    if (record.length > MAX_RECORD_BYTES) {
      return;
    }
    try {
      if (records >= kept) {
        output.close();
        disk.rename(name, older());
        output = disk.append(name);
        records = 0;
      }
      long before = output.size();
      try {
        output.write(ByteBuffer.allocate(8 + record.length).putInt(record.length)
            .putInt(checksum(ByteBuffer.wrap(record))).put(record).flip());
      } catch (IOException full) {
        output.truncate(before);
        throw full;
      }
      records++;
      troubled = false;
    } catch (IOException trouble) {
      if (!troubled) {
        LOG.warn("cannot append to {} in {}: {}", name, disk.name(), trouble.getMessage());
      }
      troubled = true;
    }
  }

  @Override
  public void close() throws IOException {
    output.close();
  }
}
