package io.pika.node.objectstore;

import static java.util.Objects.requireNonNull;

import io.pika.node.storage.ObjectStoreException;
import io.pika.node.storage.ObjectStoreException.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * One file per object. A put syncs a temporary file and hard-links it to its key, which fails if the key exists. Several processes may
 * share the directory.
 */
final class DirectoryObjectStore implements ObjectStore {
  private static final Duration ABANDONED_AFTER = Duration.ofHours(1);
  private static final int LINK_ATTEMPTS = 10;
  /** The channel copies heap content into a direct buffer of this size, which its thread keeps. */
  private static final int WRITE_BYTES = 256 << 10;

  private final Path root;
  private final Path incoming;

  DirectoryObjectStore(Path directory) {
    root = directory.toAbsolutePath().normalize();
    incoming = root.resolve(".incoming");
  }

  @Override
  public String location() {
    return root.toString();
  }

  @Override
  public boolean putIfAbsent(String key, ByteBuffer content) throws ObjectStoreException {
    Path target = root.resolve(ObjectKeys.checkKey(key));
    Path temporary = incoming.resolve(UUID.randomUUID().toString());
    try {
      createDurably(incoming);
      deleteAbandonedFiles();
      try (FileChannel file = FileChannel.open(temporary, StandardOpenOption.CREATE_NEW,
          StandardOpenOption.WRITE)) {
        for (int at = content.position(); at < content.limit();) {
          at += file.write(content.slice(at, Math.min(content.limit() - at, WRITE_BYTES)));
        }
        file.force(true);
        return link(target, temporary);
      } finally {
        Files.deleteIfExists(temporary);
      }
    } catch (IOException e) {
      throw failure("PUT " + key, e);
    }
  }

  private static boolean link(Path target, Path temporary) throws IOException {
    Path parent = requireNonNull(target.getParent());
    for (int attempt = 1;; attempt++) {
      try {
        createDurably(parent);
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

  private static void createDurably(Path directory) throws IOException {
    Path parent = directory.getParent();
    if (parent != null && !Files.isDirectory(directory)) {
      createDurably(parent);
      Files.createDirectories(directory);
      sync(parent);
    }
  }

  private static void sync(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory)) {
      channel.force(true);
    }
  }

  /** Removes what killed processes left behind. */
  private void deleteAbandonedFiles() throws IOException {
    long cutoffMs = System.currentTimeMillis() - ABANDONED_AFTER.toMillis();
    for (Path file : children(incoming)) {
      long modifiedMs = file.toFile().lastModified();
      if (modifiedMs > 0 && modifiedMs < cutoffMs) {
        Files.deleteIfExists(file);
      }
    }
  }

  @Override
  public byte[] get(String key, long offset, int length) throws ObjectStoreException {
    try (FileChannel file = FileChannel.open(root.resolve(ObjectKeys.checkKey(key)))) {
      ByteBuffer range = ByteBuffer.allocate(Math.clamp(file.size() - offset, 0, length));
      while (range.hasRemaining()) {
        if (file.read(range, offset + range.position()) < 0) {
          throw new IOException("the file was truncated during the read");
        }
      }
      return range.array();
    } catch (NoSuchFileException e) {
      throw ObjectStoreException.notFound(location(), key);
    } catch (IOException e) {
      throw failure("GET " + key, e);
    }
  }

  @Override
  public List<String> list(String prefix) throws ObjectStoreException {
    return list(prefix, "", Integer.MAX_VALUE);
  }

  @Override
  public List<String> list(String prefix, String after, int limit) throws ObjectStoreException {
    List<String> keys = new ArrayList<>();
    try {
      collect(root.resolve(ObjectKeys.checkPrefix(prefix)), after, keys);
    } catch (IOException e) {
      throw failure("LIST " + prefix, e);
    }
    keys.sort(null);
    return keys.stream().filter(key -> key.compareTo(after) > 0).limit(limit).toList();
  }

  private void collect(Path directory, String after, List<String> keys) throws IOException {
    for (Path child : children(directory)) {
      String key = root.relativize(child).toString();
      // '0' follows '/', so this skips files and whole directories without asking which they are.
      if ((key + '0').compareTo(after) <= 0) {
        continue;
      }
      if (!Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)) {
        keys.add(key);
      } else if (!child.equals(incoming)) {
        collect(child, after, keys);
      }
    }
  }

  private static List<Path> children(Path directory) throws IOException {
    try (Stream<Path> children = Files.list(directory)) {
      return children.toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (UncheckedIOException e) {
      throw requireNonNull(e.getCause());
    }
  }

  @Override
  public void delete(String key) throws ObjectStoreException {
    Path path = root.resolve(ObjectKeys.checkKey(key));
    try {
      for (; path != null && !path.equals(root) && !Files.isSymbolicLink(path); path = path.getParent()) {
        Files.deleteIfExists(path);
      }
    } catch (DirectoryNotEmptyException e) {
      // The object and its empty parent directories are gone.
    } catch (IOException e) {
      throw failure("DELETE " + key, e);
    }
  }

  private ObjectStoreException failure(String request, IOException e) {
    if (e instanceof AccessDeniedException) {
      return ObjectStoreException.failed(Kind.MISCONFIGURED, location(), "permission denied", request);
    }
    if (e instanceof FileAlreadyExistsException) {
      return ObjectStoreException.failed(Kind.MISCONFIGURED, location(),
          e.getMessage() + " is not a directory", request);
    }
    return ObjectStoreException.failed(Kind.UNAVAILABLE, location(), e.toString(), request);
  }

  @Override
  public void close() {
    // No file stays open between calls.
  }
}
