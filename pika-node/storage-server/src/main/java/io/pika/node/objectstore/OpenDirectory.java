package io.pika.node.objectstore;

import static java.util.Objects.requireNonNull;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and deletes below a directory through its file descriptor ({@code openat}). All calls therefore reach the same volume, even if it
 * is mounted or unmounted between them. Paths are relative, and the empty one is the directory itself.
 */
final class OpenDirectory implements Closeable {
  interface NameTest {
    boolean test(String name) throws IOException;
  }

  private final Path path;
  private final SecureDirectoryStream<Path> handle;

  private OpenDirectory(Path path, SecureDirectoryStream<Path> handle) {
    this.path = path;
    this.handle = handle;
  }

  /** Null if there is no such directory. */
  @SuppressWarnings("StreamResourceLeak") // The result closes it.
  static @Nullable OpenDirectory open(Path directory) throws IOException {
    DirectoryStream<Path> stream;
    try {
      stream = Files.newDirectoryStream(directory);
    } catch (NoSuchFileException e) {
      return null;
    }
    if (stream instanceof SecureDirectoryStream<Path> handle) {
      return new OpenDirectory(directory, handle);
    }
    stream.close();
    throw new IOException("this platform does not support openat");
  }

  /** Where it was opened. Another volume may be there by now. */
  Path path() {
    return path;
  }

  /** Null if there is no such file. */
  @Nullable
  BasicFileAttributes find(String path, LinkOption... options) throws IOException {
    try {
      return handle.getFileAttributeView(relative(path), BasicFileAttributeView.class, options)
          .readAttributes();
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  SeekableByteChannel read(String path) throws IOException {
    return handle.newByteChannel(relative(path), Set.of(StandardOpenOption.READ));
  }

  /** In no particular order. A missing directory has no entries. */
  void forEachName(String directory, Consumer<String> action) throws IOException {
    anyName(directory, name -> {
      action.accept(name);
      return false;
    });
  }

  /** Stops reading at the first name that passes the test. */
  boolean anyName(String directory, NameTest test) throws IOException {
    try (DirectoryStream<Path> entries = handle.newDirectoryStream(relative(directory))) {
      for (Path entry : entries) {
        if (test.test(requireNonNull(entry.getFileName()).toString())) {
          return true;
        }
      }
    } catch (NoSuchFileException e) {
      // A concurrent delete removed it while it was empty.
    } catch (DirectoryIteratorException e) {
      throw requireNonNull(e.getCause());
    }
    return false;
  }

  /** Deletes a file or an empty directory, if it exists. Returns false for a symbolic link, which is left alone. */
  boolean delete(String path) throws IOException {
    BasicFileAttributes file = find(path, LinkOption.NOFOLLOW_LINKS);
    if (file == null || file.isSymbolicLink()) {
      return file == null;
    }
    try {
      if (file.isDirectory()) {
        handle.deleteDirectory(relative(path));
      } else {
        handle.deleteFile(relative(path));
      }
    } catch (NoSuchFileException e) {
      // A concurrent delete was first.
    }
    return true;
  }

  private static Path relative(String path) {
    return Path.of(path.isEmpty() ? "." : path);
  }

  @Override
  public void close() throws IOException {
    handle.close();
  }
}
