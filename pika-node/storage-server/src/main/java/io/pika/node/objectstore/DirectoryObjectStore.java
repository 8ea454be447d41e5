package io.pika.node.objectstore;

import static java.util.Objects.requireNonNull;

import io.pika.core.disk.FreeSpace;
import io.pika.node.storage.ObjectStoreException;
import io.pika.node.storage.ObjectStoreException.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One file per object. A put syncs a temporary file and hard-links it to its key, which fails if the key exists. Several processes may
 * share the directory.
 */
final class DirectoryObjectStore implements ObjectStore {
  /** Holds temporary files. The first put creates it, and nothing deletes it. */
  static final String INCOMING = ".incoming";
  private static final Duration ABANDONED_AFTER = Duration.ofHours(1);
  private static final int LINK_ATTEMPTS = 10;
  /** The channel copies heap content into a direct buffer of this size, which its thread keeps. */
  private static final int WRITE_BYTES = 256 << 10;

  /**
   * What tells the store's volume from its empty mount point.
   *
   * @param path of a file or directory, relative to the root
   * @param missing the error of a request that does not find it
   */
  record Anchor(String path, Supplier<ObjectStoreException> missing) {}

  private interface Request<T> {
    T run(OpenDirectory directory) throws IOException;
  }

  private final Path root;
  private final SortedNames names;
  private final @Nullable Anchor anchor;

  DirectoryObjectStore(Path directory) {
    this(directory.toAbsolutePath().normalize(), new SortedNames(), null);
  }

  DirectoryObjectStore(Path root, SortedNames names, @Nullable Anchor anchor) {
    this.root = root;
    this.names = names;
    this.anchor = anchor;
  }

  /** A view whose requests take effect only on a volume that has the anchor, and fail otherwise, whenever it is unmounted. */
  ObjectStore anchoredAt(Anchor required) {
    return new DirectoryObjectStore(root, names, required);
  }

  boolean wasEverWritten() {
    return Files.isDirectory(root.resolve(INCOMING));
  }

  @Override
  public String location() {
    return root.toString();
  }

  @Override
  public boolean putIfAbsent(String key, ByteBuffer content) throws ObjectStoreException {
    ObjectKeys.checkKey(key);
    try {
      if (anchor == null) {
        createDurably(requireNonNull(root.getRoot()), root);
      }
      return inRoot("PUT " + key, _ -> write(key, content))
          .orElseThrow(() -> new NoSuchFileException(location()));
    } catch (IOException e) {
      throw failure("PUT " + key, e);
    } finally {
      names.added(key);
    }
  }

  private boolean write(String key, ByteBuffer content) throws IOException {
    if (content.remaining() > FreeSpace.SMALL_OBJECT_BYTES
        && FreeSpace.of(root) - content.remaining() < FreeSpace.FOR_OBJECTS) {
      throw new IOException("No space left on device: its last " + (FreeSpace.FOR_OBJECTS >> 20)
          + " MB are kept for deletes");
    }
    Path base = anchoredRoot();
    Path incoming = base.resolve(INCOMING);
    Path temporary = incoming.resolve(UUID.randomUUID().toString());
    createDurably(base, incoming);
    deleteAbandonedFiles(incoming);
    try (FileChannel file = FileChannel.open(temporary, StandardOpenOption.CREATE_NEW,
        StandardOpenOption.WRITE)) {
      for (int at = content.position(); at < content.limit();) {
        at += file.write(content.slice(at, Math.min(content.limit() - at, WRITE_BYTES)));
      }
      file.force(true);
      return link(base, base.resolve(key), temporary);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /**
   * The root, spelled as {@code root/anchor/..}. Java has neither {@code mkdirat} nor {@code linkat}, but the kernel cannot resolve this
   * path in an empty mount point, so no call creates anything there.
   */
  private Path anchoredRoot() throws IOException {
    if (anchor == null) {
      return root;
    }
    Path real = root.toRealPath();
    Path file = real.resolve(anchor.path);
    Path directory = Files.isDirectory(file) ? file : requireNonNull(file.getParent());
    return directory.resolve(directory.toRealPath().relativize(real));
  }

  private static boolean link(Path base, Path target, Path temporary) throws IOException {
    Path parent = requireNonNull(target.getParent());
    for (int attempt = 1;; attempt++) {
      try {
        createDurably(base, parent);
        boolean created = tryLink(target, temporary);
        sync(parent);
        return created;
      } catch (NoSuchFileException e) {
        // A concurrent delete removed the directory while it was empty.
        if (attempt == LINK_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private static boolean tryLink(Path target, Path temporary) throws IOException {
    try {
      Files.createLink(target, temporary);
      return true;
    } catch (FileAlreadyExistsException e) {
      return false;
    }
  }

  /** Creates the missing directories below the base. */
  private static void createDurably(Path base, Path directory) throws IOException {
    if (directory.equals(base) || Files.isDirectory(directory)) {
      return;
    }
    Path parent = requireNonNull(directory.getParent());
    createDurably(base, parent);
    try {
      Files.createDirectory(directory);
    } catch (FileAlreadyExistsException e) {
      if (Files.isRegularFile(directory)) {
        throw new NotDirectoryException(directory.normalize().toString());
      }
    }
    sync(parent);
  }

  private static void sync(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory)) {
      channel.force(true);
    }
  }

  /** Removes what killed processes left behind. */
  private static void deleteAbandonedFiles(Path incoming) throws IOException {
    long cutoffMs = System.currentTimeMillis() - ABANDONED_AFTER.toMillis();
    try (Stream<Path> files = Files.list(incoming)) {
      for (Path file : files.toList()) {
        long modifiedMs = file.toFile().lastModified();
        if (modifiedMs > 0 && modifiedMs < cutoffMs) {
          Files.deleteIfExists(file);
        }
      }
    } catch (UncheckedIOException e) {
      throw requireNonNull(e.getCause());
    }
  }

  @Override
  public byte[] get(String key, long offset, int length) throws ObjectStoreException {
    ObjectKeys.checkKey(key);
    Optional<byte[]> range = inRoot("GET " + key, directory -> read(directory, key, offset, length))
        .flatMap(found -> found);
    return range.orElseThrow(() -> ObjectStoreException.notFound(location(), key));
  }

  private static Optional<byte[]> read(OpenDirectory directory, String key, long offset, int length)
      throws IOException {
    try (SeekableByteChannel file = directory.read(key)) {
      ByteBuffer range = ByteBuffer.allocate(Math.clamp(file.size() - offset, 0, length));
      while (range.hasRemaining()) {
        if (file.position(offset + range.position()).read(range) < 0) {
          throw new IOException("the file was truncated during the read");
        }
      }
      return Optional.of(range.array());
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  @Override
  public List<String> list(String prefix) throws ObjectStoreException {
    return list(prefix, "", Integer.MAX_VALUE);
  }

  @Override
  public List<String> list(String prefix, String after, int limit) throws ObjectStoreException {
    ObjectKeys.checkPrefix(prefix);
    return inRoot("LIST " + prefix, directory -> DirectoryPage.read(directory, names, prefix, after, limit))
        .orElse(List.of());
  }

  @Override
  public List<String> listDirectories(String prefix) throws ObjectStoreException {
    ObjectKeys.checkPrefix(prefix);
    return inRoot("LIST " + prefix, directory -> DirectoryPage.directories(directory, prefix))
        .orElse(List.of());
  }

  @Override
  public void delete(String key) throws ObjectStoreException {
    deleteAll(List.of(key));
  }

  /** Also removes the directories that it leaves empty. */
  @Override
  public void deleteAll(List<String> keys) throws ObjectStoreException {
    keys.forEach(ObjectKeys::checkKey);
    if (keys.isEmpty()) {
      return;
    }
    inRoot("DELETE " + keys.getFirst(), directory -> {
      for (Collection<String> paths = keys; !paths.isEmpty();) {
        paths = deleteEach(directory, paths);
      }
      return keys;
    });
  }

  /** Returns the parent directories of the paths that are gone. */
  private Set<String> deleteEach(OpenDirectory directory, Collection<String> paths) throws IOException {
    Set<String> parents = new TreeSet<>();
    for (String path : paths) {
      try {
        if (names.delete(directory, path) && path.contains("/")) {
          parents.add(path.substring(0, path.lastIndexOf('/')));
        }
      } catch (DirectoryNotEmptyException e) {
        // It has other objects.
      }
    }
    return parents;
  }

  /** Empty if the root does not exist and there is no anchor. */
  private <T> Optional<T> inRoot(String description, Request<T> request) throws ObjectStoreException {
    try (OpenDirectory directory = OpenDirectory.open(root)) {
      checkAnchor(directory);
      Optional<T> result = directory == null ? Optional.empty() : Optional.of(request.run(directory));
      // The volume may have been emptied meanwhile.
      checkAnchor(directory);
      return result;
    } catch (IOException e) {
      throw failure(description, e);
    }
  }

  private void checkAnchor(@Nullable OpenDirectory directory) throws IOException, ObjectStoreException {
    if (anchor != null && (directory == null || directory.find(anchor.path) == null)) {
      throw anchor.missing.get();
    }
  }

  private ObjectStoreException failure(String request, IOException e) {
    if (anchor != null && Files.notExists(root.resolve(anchor.path))) {
      return anchor.missing.get();
    }
    if (e instanceof AccessDeniedException) {
      return ObjectStoreException.failed(Kind.MISCONFIGURED, location(), "permission denied", request);
    }
    if (e instanceof NotDirectoryException) {
      return ObjectStoreException.failed(Kind.MISCONFIGURED, location(),
          e.getMessage() + " is not a directory", request);
    }
    return ObjectStoreException.failed(Kind.UNAVAILABLE, location(), e.toString(), request);
  }

  @Override
  public void close() {
    names.close();
  }
}
