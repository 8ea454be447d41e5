package io.pika.node.log.disk;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open file of the {@link RealDisk}. An interrupt does nothing to it: the JDK closes a {@link FileChannel} for everybody when one thread is
 * interrupted in it, and a sync that fails is the end of the log. An asynchronous channel is not closed so; here the caller does its work.
 */
final class RealFile implements Disk.File {
  private static final Logger LOG = LoggerFactory.getLogger(RealFile.class);
  /** The JDK copies a heap buffer into a cached direct one of the same size: large ones would stay for good. */
  private static final int WRITE_BYTES = 256 << 10;
  /** Room for a file that grows is taken by so much at a time. */
  private static final long ROOM_BYTES = 16 << 20;
  /** A file that stays smaller needs none. */
  private static final long SMALL_BYTES = 1 << 20;

  private final Path path;
  private final AsynchronousFileChannel channel;
  /** Up to where there is room on the disk, or it need not be tried. */
  private volatile long room = SMALL_BYTES;

  RealFile(Path path) throws IOException {
    this.path = path;
    this.channel = AsynchronousFileChannel.open(path, Set.of(CREATE, READ, WRITE), DirectExecutor.INSTANCE);
  }

  @Override
  public long size() throws IOException {
    return channel.size();
  }

  @Override
  public int read(long at, ByteBuffer into) throws IOException {
    int total = 0;
    while (into.hasRemaining()) {
      int read = bytes(channel.read(into, at + total));
      if (read < 0) {
        break;
      }
      total += read;
    }
    return total;
  }

  @Override
  public void write(long at, ByteBuffer from) throws IOException {
    if (at >= room) {
      takeRoom(at);
    }
    long to = at;
    int limit = from.limit();
    while (from.position() < limit) {
      from.limit(Math.min(limit, from.position() + WRITE_BYTES));
      while (from.hasRemaining()) {
        to += bytes(channel.write(from, to));
      }
    }
  }

  /** Not where it has some, as a spare does: even then the call waits for whoever brings this file to the disk. */
  private void takeRoom(long at) throws IOException {
    long next = (at / ROOM_BYTES + 1) * ROOM_BYTES;
    long size = size();
    if (size >= next) {
      room = size;
    } else {
      room = FileHints.reserve(path, at, next - at) ? next : Long.MAX_VALUE;
    }
  }

  private static int bytes(Future<Integer> done) throws IOException {
    try {
      return done.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } catch (InterruptedException e) {
      throw new IllegalStateException("a file was waited for, though the caller does its work", e);
    }
  }

  @Override
  public void truncate(long size) throws IOException {
    channel.truncate(size);
    room = Math.max(SMALL_BYTES, size);
  }

  @Override
  public void sync() throws IOException {
    channel.force(false);
  }

  /** For Linux {@code msync} is {@code fdatasync} of a range, also of what was not written through the mapping. No page of it is touched. */
  @Override
  public void sync(long bytes) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment part = FileHints.LINUX ? map(bytes, arena) : null;
      if (part == null) {
        sync();
      } else {
        part.force();
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Null: this file system cannot, or the thread was interrupted. */
  private @Nullable MemorySegment map(long bytes, Arena arena) {
    try (FileChannel own = FileChannel.open(path, READ, WRITE)) {
      return own.map(FileChannel.MapMode.READ_WRITE, 0, bytes, arena);
    } catch (IOException e) {
      LOG.debug("All of a file is synced, not a part: {}", e.toString());
      return null;
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
