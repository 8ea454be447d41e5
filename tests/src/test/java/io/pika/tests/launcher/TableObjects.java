package io.pika.tests.launcher;

import io.pika.cli.local.ClusterDir;
import io.pika.core.encryption.DataKey;
import io.pika.core.encryption.KeyException;
import io.pika.core.encryption.KeyFormat;
import io.pika.core.encryption.KeyId;
import io.pika.core.encryption.MasterKeys;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.encryption.EncryptedBlock;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.format.Spool;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * The objects of an encrypted table in a standalone server's directory store. The server may be running.
 *
 * @param dir the server's directory
 * @param prefix the table's {@code objectPrefix}
 */
record TableObjects(Path dir, String prefix) {
  private static final int HEAD_READ_ATTEMPTS = 10;

  /** Unlike {@link Files#walk}, this tolerates files that are deleted meanwhile. */
  static Stream<File> files(File directory) {
    File[] children = directory.listFiles();
    if (children == null) {
      return Stream.empty();
    }
    return Stream.of(children).flatMap(child -> child.isDirectory() ? files(child) : Stream.of(child));
  }

  /** Includes the history, and garbage that is not collected yet. */
  long bytes() {
    return files(file(prefix)).mapToLong(File::length).sum();
  }

  /** The newest manifest. */
  Manifest head() {
    for (int attempt = 0; attempt < HEAD_READ_ATTEMPTS; attempt++) {
      String name = files(file(prefix + ObjectName.MANIFESTS)).map(File::getName)
          .filter(each -> each.endsWith(".manifest")).max(Comparator.naturalOrder()).orElse("0.manifest");
      try {
        return readManifest(prefix + ObjectName.MANIFESTS + name);
      } catch (NoSuchFileException _) {
        // The server has replaced it during or since the listing.
      } catch (IOException | StorageException failure) {
        throw new IllegalStateException("cannot read " + name + " of " + prefix, failure);
      }
    }
    throw new IllegalStateException(prefix + " has no manifest");
  }

  private Manifest readManifest(String object) throws IOException, StorageException {
    ByteBuffer stored = ByteBuffer.wrap(Files.readAllBytes(file(object).toPath()));
    try (Spool plain = new Spool(dir); Spool raw = new Spool(dir)) {
      EncryptedBlock.decrypt(stored, this::dataKey, object, 0, plain);
      Block.MANIFEST.decode(plain.content(), object, raw);
      return Manifest.parseFrom(raw.content());
    }
  }

  /** The tenant's key must never have been rotated. */
  private DataKey dataKey(KeyId id) throws StorageException {
    File wrapped = files(file("keys/" + id.keyring())).findFirst().orElseThrow();
    try {
      Keyring keyring = KeyFormat.decode(Files.readAllBytes(wrapped.toPath()), wrapped.getName());
      MasterKeys master = MasterKeys.read(new ClusterDir(dir).masterKey().path().toString());
      return new DataKey(id, master.unwrap(keyring, keyring.getKeys(0)));
    } catch (IOException | KeyException failure) {
      throw StorageException.broken("cannot unwrap " + wrapped + ": " + failure);
    }
  }

  private File file(String key) {
    return dir.resolve("objects").resolve(key).toFile();
  }
}
