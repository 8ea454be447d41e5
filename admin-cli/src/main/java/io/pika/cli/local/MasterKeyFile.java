package io.pika.cli.local;

import io.pika.core.encryption.KeyException;
import io.pika.core.encryption.MasterKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;

/** A local cluster's master key: a generated file, or a symbolic link to the user's. Without either, the cluster does not encrypt. */
public record MasterKeyFile(Path path) {
  private static final int KEY_BYTES = 32;

  /** A dangling link counts, so that the manager reports the missing file instead of starting without a key. */
  public boolean exists() {
    return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
  }

  void generateIfMissing(SecureRandom random) throws IOException {
    if (!exists()) {
      byte[] key = new byte[KEY_BYTES];
      random.nextBytes(key);
      ClusterDir.writePrivate(path, Base64.getEncoder().encodeToString(key) + "\n");
    }
  }

  /** Objects outside the cluster's directory outlive every later purge, so their key must too. */
  void retainFor(String objectStore) throws IOException {
    if (exists()) {
      Files.writeString(retentionMarker(),
          "down --purge keeps master.key, which decrypts " + objectStore + "\n");
    }
  }

  void purge() throws IOException {
    if (!Files.exists(retentionMarker())) {
      Files.deleteIfExists(path);
    }
  }

  private Path retentionMarker() {
    return path.resolveSibling("master.key.keep");
  }

  /** Links to the given file and returns whether that is a change. A generated key is never replaced: it may be the only copy. */
  boolean linkTo(Path given) throws IOException, LocalTrouble {
    if (!Files.isRegularFile(given)) {
      throw new LocalTrouble("the master key file " + given + " is missing or not a regular file");
    }
    try {
      MasterKeys.read(given.toString());
    } catch (KeyException invalid) {
      throw new LocalTrouble(String.valueOf(invalid.getMessage()));
    }
    if (Files.exists(path) && Files.isSameFile(path, given)) {
      return false;
    }
    if (exists() && !Files.isSymbolicLink(path)) {
      throw new LocalTrouble("this cluster already has a master key in " + path,
          List.of("to read another cluster's data, append the lines of " + given
              + " to that file and run ./pika encryption rotate"));
    }
    Files.deleteIfExists(path);
    Files.createSymbolicLink(path, given.toAbsolutePath());
    return true;
  }
}
