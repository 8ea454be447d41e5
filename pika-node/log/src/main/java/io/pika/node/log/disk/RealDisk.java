package io.pika.node.log.disk;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The operating system's files. */
public final class RealDisk implements Disk {
  private static final int READ_BYTES = 64 << 10;
  /** Beyond the end of a reserved file, for the write that begins within it and does not end there. */
  private static final long MARGIN_BYTES = 1 << 20;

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
    return new RealFile(path);
  }

  @Override
  public boolean reserve(Path path, long bytes) throws IOException {
    Files.createFile(path);
    if (FileHints.reserve(path, 0, bytes + MARGIN_BYTES)) {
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
    // An interrupt does not close this kind of channel; see RealFile.
    try (AsynchronousFileChannel channel = AsynchronousFileChannel.open(directory,
        Set.of(StandardOpenOption.READ), DirectExecutor.INSTANCE)) {
      channel.force(true);
    }
  }
}
