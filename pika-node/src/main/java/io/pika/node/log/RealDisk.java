package io.pika.node.log;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** The operating system's files. */
public final class RealDisk implements Disk {
  /** The JDK copies a heap buffer into a cached direct one of the same size: large ones would stay for good. */
  private static final int WRITE_BYTES = 256 << 10;
  private static final int READ_BYTES = 64 << 10;
  /** Room for a file that grows is taken by so much at a time. */
  private static final long ROOM_BYTES = 16 << 20;
  /** A file that stays smaller needs none. */
  private static final long SMALL_BYTES = 1 << 20;

  @Override
  public List<String> list(Path directory) throws IOException {
    Files.createDirectories(directory);
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.filter(Files::isRegularFile).map(path -> path.getFileName().toString()).sorted()
          .toList();
    }
  }

  @Override
  public File open(Path path) throws IOException {
    return new OpenFile(path);
  }

  @Override
  public boolean reserve(Path path, long bytes) throws IOException {
    Files.createFile(path);
    if (FileHints.reserve(path, 0, bytes)) {
      try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
        file.setLength(bytes);
      }
      return true;
    }
    // It may have got a part, which others need.
    Files.delete(path);
    return false;
  }

  @Override
  public void cache(Path path, long from, long bytes) throws IOException {
    if (bytes <= SHORT_BYTES) {
      FileHints.cache(path, from, bytes);
      return;
    }
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
      file.seek(from);
      byte[] zeros = new byte[READ_BYTES];
      for (long left = bytes; left > 0; left -= zeros.length) {
        file.readFully(zeros, 0, (int) Math.min(left, zeros.length));
      }
    }
  }

  @Override
  public void evict(Path path) {
    FileHints.evict(path);
  }

  @Override
  public void delete(Path path) throws IOException {
    Files.deleteIfExists(path);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  private static final class OpenFile implements File {
    private final Path path;
    private volatile FileChannel channel;
    private volatile boolean closed;
    /** Up to where there is room on the disk, or it need not be tried. */
    private volatile long room = SMALL_BYTES;

    OpenFile(Path path) throws IOException {
      this.path = path;
      this.channel = open(path);
    }

    private static FileChannel open(Path path) throws IOException {
      return FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ,
          StandardOpenOption.WRITE);
    }

    /** The JDK closes a channel under a thread that is interrupted in it: the next user opens it again. */
    private FileChannel channel() throws IOException {
      if (!channel.isOpen() && !closed) {
        synchronized (this) {
          if (!channel.isOpen()) {
            channel = open(path);
          }
        }
      }
      return channel;
    }

    @Override
    public long size() throws IOException {
      return channel().size();
    }

    @Override
    public int read(long at, ByteBuffer into) throws IOException {
      int total = 0;
      while (into.hasRemaining()) {
        int read = channel().read(into, at + total);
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
        long next = (at / ROOM_BYTES + 1) * ROOM_BYTES;
        room = FileHints.reserve(path, at, next - at) ? next : Long.MAX_VALUE;
      }
      long to = at;
      int limit = from.limit();
      while (from.position() < limit) {
        from.limit(Math.min(limit, from.position() + WRITE_BYTES));
        while (from.hasRemaining()) {
          to += channel().write(from, to);
        }
      }
    }

    @Override
    public void truncate(long size) throws IOException {
      channel().truncate(size);
      room = Math.max(SMALL_BYTES, size);
    }

    @Override
    public void sync() throws IOException {
      channel().force(false);
    }

    @Override
    public void close() throws IOException {
      closed = true;
      channel.close();
    }
  }
}
