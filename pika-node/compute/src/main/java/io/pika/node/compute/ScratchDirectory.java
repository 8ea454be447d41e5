package io.pika.node.compute;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A compute node's data directory, emptied when the process starts and when it ends. The local store may hold writes that were never
 * committed, so it must not be recovered.
 */
public final class ScratchDirectory implements AutoCloseable {
  private final Path path;
  private final FileChannel lock;

  private ScratchDirectory(Path path, FileChannel lock) {
    this.path = path;
    this.lock = lock;
  }

  /**
   * Locks the scratch directory for this process.
   *
   * @param parent the setting {@code dir}
   */
  public static ScratchDirectory open(Path parent) throws IOException {
    Path path = pathIn(parent);
    Path lockFile = parent.resolve("compute.lock");
    if (Files.exists(path) && !Files.exists(lockFile)) {
      throw new IOException(
          path + " was not created by a compute node, which would erase it; choose another dir");
    }
    Files.createDirectories(parent);
    FileChannel lock = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (lock.tryLock() == null) {
        throw new IOException("directory " + parent + " is in use by another compute node");
      }
      delete(path);
      return new ScratchDirectory(path, lock);
    } catch (IOException failure) {
      lock.close();
      throw failure;
    }
  }

  /** Where {@link #open} puts it. */
  public static Path pathIn(Path parent) {
    return parent.resolve("compute");
  }

  public Path path() {
    return path;
  }

  private static void delete(Path path) throws IOException {
    if (Files.exists(path)) {
      MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      delete(path);
    }
  }
}
