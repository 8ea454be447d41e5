package io.pika.node.storage.format;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A write-once buffer that overflows from the heap into an unlinked file, which is then memory-mapped. This is how records, keys and
 * values larger than the heap pass through a storage server. One thread writes, and any may read the content.
 * Disk errors are {@link UncheckedIOException}s.
 */
public final class Spool implements AutoCloseable {
  private static final int MAX_HEAP_BYTES = 256 << 10;

  private final Path directory;
  private final LongConsumer diskUsage;
  private long fileBytes;
  private ByteBuffer buffer = ByteBuffer.allocate(1024);
  private int size;
  private @Nullable FileChannel file;
  private @Nullable Arena mapping;

  /** @param directory for the file; created when needed */
  public Spool(Path directory) {
    this(directory, bytes -> {});
  }

  /** @param diskUsage receives the bytes that the file is about to grow by, and their negative sum when it is gone */
  public Spool(Path directory, LongConsumer diskUsage) {
    this.directory = directory;
    this.diskUsage = diskUsage;
  }

  public int size() {
    return size;
  }

  public void writeInt(int value) {
    reserve(Integer.BYTES).putInt(value);
  }

  public void writeLong(long value) {
    reserve(Long.BYTES).putLong(value);
  }

  /** Writes {@code | length u32 | bytes |}. */
  public void writeField(ByteBuffer bytes) {
    writeInt(bytes.remaining());
    write(bytes);
  }

  /** Leaves the source's position unchanged. */
  public void write(ByteBuffer source) {
    for (int at = source.position(); at < source.limit();) {
      int count = Math.min(source.limit() - at, MAX_HEAP_BYTES);
      ByteBuffer out = reserve(count);
      out.put(out.position(), source, at, count).position(out.position() + count);
      at += count;
    }
  }

  private ByteBuffer reserve(int count) {
    size = Math.addExact(size, count);
    if (buffer.position() + count > MAX_HEAP_BYTES) {
      spill();
    }
    if (buffer.remaining() < count) {
      buffer = ByteBuffer
          .allocate(Math.clamp(2L * buffer.capacity(), buffer.position() + count, MAX_HEAP_BYTES))
          .put(buffer.flip());
    }
    return buffer;
  }

  /** Moves the content to the file, however small it is. */
  public void spill() {
    try {
      if (file == null) {
        file = FileChannel.open(Files.createDirectories(directory).resolve(UUID.randomUUID() + ".spool"),
            StandardOpenOption.CREATE_NEW,
            StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
      }
      buffer.flip();
      fileBytes += buffer.remaining();
      diskUsage.accept(buffer.remaining());
      while (buffer.hasRemaining()) {
        file.write(buffer);
      }
      buffer.clear();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Ends writing. The result is valid until {@link #close}. */
  public ByteBuffer content() {
    if (file != null && mapping == null) {
      try (FileChannel written = file) {
        spill();
        mapping = Arena.ofShared();
        buffer = written.map(FileChannel.MapMode.READ_ONLY, 0, size, mapping).asByteBuffer();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return buffer.slice(0, size);
  }

  @Override
  public void close() {
    if (mapping != null && mapping.scope().isAlive()) {
      mapping.close();
    }
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      if (fileBytes > 0) {
        diskUsage.accept(-fileBytes);
        fileBytes = 0;
      }
    }
  }
}
