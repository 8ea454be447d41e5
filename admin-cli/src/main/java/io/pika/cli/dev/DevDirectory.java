package io.pika.cli.dev;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalTrouble;
import io.pika.core.process.LocalFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * The server's directory, locked for as long as the process lives. A temporary one is deleted at the end, or by the next start if its process
 * was killed.
 */
final class DevDirectory implements AutoCloseable {
  private static final String PREFIX = "pika-dev-";
  /** Empty until it is locked, so that a directory which is being created does not look abandoned. */
  private static final String TEMPORARY_LOCK = "temporary.lock";
  private static final String KEPT_LOCK = "run/dev.lock";
  /** Exists once a start has succeeded. Until then, the data is at most a part of a seed. */
  private static final String USED = "run/dev.used";
  private static final int DELETE_ATTEMPTS = 5;

  private final Path root;
  private final FileChannel lock;
  private final boolean temporary;

  private DevDirectory(Path root, FileChannel lock, boolean temporary) {
    this.root = root;
    this.lock = lock;
    this.temporary = temporary;
  }

  static DevDirectory temporary(Path parent) throws IOException {
    Path root = Files.createTempDirectory(parent, PREFIX);
    FileChannel lock = FileChannel.open(root.resolve(TEMPORARY_LOCK), StandardOpenOption.CREATE_NEW,
        StandardOpenOption.WRITE);
    var _ = lock.lock();
    lock.write(ByteBuffer.allocate(1));
    return new DevDirectory(root, lock, true);
  }

  /** Refuses a directory with other contents: a start replaces a tenant's password, and opens its data to this machine. */
  static DevDirectory kept(Path root) throws IOException, LocalTrouble {
    Path file = root.resolve(KEPT_LOCK);
    if (Files.exists(root) && !Files.exists(file) && !(Files.isDirectory(root) && children(root).isEmpty())) {
      throw new LocalTrouble(root + " is neither empty nor a directory of pika dev",
          List.of("Nothing was changed. Give --dir a new directory."));
    }
    Files.createDirectories(root.resolve("run"));
    FileChannel lock = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (lock.tryLock() == null) {
      lock.close();
      throw new LocalTrouble("another pika dev is using " + root);
    }
    return new DevDirectory(root, lock, false);
  }

  /** Deletes the temporary directories of killed processes. Call it first: closing any channel to a lock file releases the lock. */
  static void sweep(Path parent) throws IOException {
    try (DirectoryStream<Path> candidates = Files.newDirectoryStream(parent, PREFIX + "*")) {
      for (Path candidate : candidates) {
        try {
          deleteIfAbandoned(candidate);
        } catch (IOException | OverlappingFileLockException _) {
          // It is not a temporary directory of this user, or another start is deleting it.
        }
      }
    }
  }

  private static void deleteIfAbandoned(Path root) throws IOException {
    if (!Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS)
        || !isOwn(root)) {
      return;
    }
    try (FileChannel file = FileChannel.open(root.resolve(TEMPORARY_LOCK), StandardOpenOption.WRITE,
        LinkOption.NOFOLLOW_LINKS)) {
      if (file.size() > 0 && file.tryLock() != null) {
        delete(root);
      }
    }
  }

  /** A container's user may have no name. The directories' mode then keeps it to its own. */
  private static boolean isOwn(Path directory) throws IOException {
    String user = System.getProperty("user.name");
    return user.equals("?") || user.equals(Files.getOwner(directory).getName());
  }

  /** The lock goes last, so that the next start can finish an interrupted deletion. */
  private static void delete(Path root) throws IOException {
    for (Path child : children(root)) {
      if (!child.endsWith(TEMPORARY_LOCK)) {
        LocalFiles.deleteTree(child);
      }
    }
    LocalFiles.deleteTree(root);
  }

  private static List<Path> children(Path directory) throws IOException {
    try (Stream<Path> children = Files.list(directory)) {
      return children.toList();
    }
  }

  ClusterDir dir() {
    return new ClusterDir(root);
  }

  boolean wasUsed() {
    return Files.exists(root.resolve(USED));
  }

  void markUsed() throws IOException {
    ClusterDir.writePrivate(root.resolve(USED), "");
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      for (int attempt = 1; temporary && Files.exists(root); attempt++) {
        try {
          delete(root);
        } catch (DirectoryNotEmptyException writtenMeanwhile) {
          if (attempt == DELETE_ATTEMPTS) {
            throw writtenMeanwhile;
          }
        }
      }
    }
  }
}
