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
 * A write-once buffer that overflows into a {@link BufferPool}, and from there into an unlinked file, which is then memory-mapped. This is
 * how records, keys and values larger than the heap pass through a storage server. One thread writes, and any may read the content.
 * Disk errors are {@link UncheckedIOException}s.
 */
public final class Spool implements AutoCloseable {
  private static final int MAX_HEAP_BYTES = 256 << 10;

  private final Path directory;
  private final LongConsumer diskUsage;
  private final BufferPool pool;
  private long fileBytes;
  private ByteBuffer buffer = ByteBuffer.allocate(1024);
  private boolean pooled;
  private int size;
  private @Nullable FileChannel file;
  private @Nullable Arena mapping;

  /** @param directory for the file; created when needed */
  public Spool(Path directory) {
    this(directory, bytes -> {}, BufferPool.NONE);
  }

  /** @param diskUsage receives the bytes that the file is about to grow by, and their negative sum when it is gone */
  public Spool(Path directory, LongConsumer diskUsage, BufferPool pool) {
    this.directory = directory;
    this.diskUsage = diskUsage;
    this.pool = pool;
  }

  public int size() {
    return size;
  }

  /** Makes room for this many more bytes in one step, if memory can hold them. Only a hint. */
  public void expect(long bytes) {
    if (bytes > buffer.remaining() && size + bytes <= Integer.MAX_VALUE) {
      boolean _ = grow(buffer.position() + (int) bytes);
    }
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
    if (buffer.remaining() < count && !grow(buffer.position() + count)) {
      spill();
      if (buffer.remaining() < count) {
        replaceBuffer(ByteBuffer.allocate(MAX_HEAP_BYTES));
      }
    }
    return buffer;
  }

  /** Returns false if memory cannot hold this much. */
  private boolean grow(int bytes) {
    if (bytes > MAX_HEAP_BYTES) {
      return borrow(bytes);
    }
    replaceBuffer(
        ByteBuffer.allocate(Math.clamp(2L * buffer.capacity(), bytes, MAX_HEAP_BYTES)).put(buffer.flip()));
    return true;
  }

  private boolean borrow(int bytes) {
    ByteBuffer borrowed = file == null ? pool.take(bytes) : null;
    if (borrowed != null) {
      replaceBuffer(borrowed.put(buffer.flip()));
      pooled = true;
    }
    return borrowed != null;
  }

  private void replaceBuffer(ByteBuffer next) {
    if (pooled) {
      pool.release(buffer);
      pooled = false;
    }
    buffer = next;
  }

  /** Moves the content to the pool or the file, so that any number of spools take bounded memory. */
  public void offload() {
    if (!pooled && !borrow(size)) {
      spill();
    }
  }

  /** Moves the content to the file, however small it is. */
  public void spill() {
    try {
      if (file == null) {
        file = FileChannel.open(Files.createDirectories(directory).resolve(UUID.randomUUID() + ".spool"),
            StandardOpenOption.CREATE_NEW,
            StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
      }
      int end = buffer.position();
      fileBytes += end;
      diskUsage.accept(end);
      // In pieces, because the channel copies each into a direct buffer that its thread keeps.
      for (int at = 0; at < end;) {
        at += file.write(buffer.slice(at, Math.min(end - at, MAX_HEAP_BYTES)));
      }
      buffer.clear();
      if (pooled) {
        replaceBuffer(ByteBuffer.allocate(MAX_HEAP_BYTES));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Ends writing. The result is valid until {@link #close}. */
  @SuppressWarnings("MustBeClosedChecker") // The arena outlives this call.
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
    if (pooled) {
      replaceBuffer(ByteBuffer.allocate(0));
    }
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
