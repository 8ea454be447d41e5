package io.pika.node.store.format;

import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.StoreException.Kind;
import io.pika.node.store.api.StoreIdentity;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.DefaultPrettyPrinter;

/**
 * The store's directory: one process at a time ({@code lock}), of one store ({@code store.json}), with RocksDB in
 * {@code db} and the log in {@code log}.
 */
public final class StoreDirectory implements AutoCloseable {
  /** 2: strings in pages; keys that are listed as due before they are. */
  static final int FORMAT_VERSION = 2;

  private static final String FILE = "store.json";
  /** Not a mapper: to make one takes a tenth of a node's start. */
  private static final JsonFactory JSON = new JsonFactory();
  private static final ObjectWriteContext INDENTED = new ObjectWriteContext.Base() {
    @Override
    public PrettyPrinter getPrettyPrinter() { return new DefaultPrettyPrinter(); }
  };

  private final Path root;
  private final FileChannel lockFile;
  private StoreIdentity identity;

  private record Described(int formatVersion, StoreIdentity identity) {}

  private StoreDirectory(Path root, FileChannel lockFile, StoreIdentity identity) {
    this.root = root;
    this.lockFile = lockFile;
    this.identity = identity;
  }

  public static StoreDirectory open(Path root, UUID newStoreId) throws IOException {
    Files.createDirectories(root);
    FileChannel lockFile = FileChannel.open(root.resolve("lock"), StandardOpenOption.CREATE,
        StandardOpenOption.WRITE);
    try {
      lock(root, lockFile);
      Described known = read(root);
      StoreDirectory directory = new StoreDirectory(root, lockFile,
          known == null ? new StoreIdentity(newStoreId, "", 0) : known.identity);
      if (known == null) {
        refuseForeignData(root);
      }
      // Before the identity, whose writing syncs their names too.
      Files.createDirectories(directory.base());
      Files.createDirectories(directory.log());
      // From here on earlier builds refuse what they would misread.
      if (known == null || known.formatVersion < FORMAT_VERSION) {
        directory.write(directory.identity);
      }
      return directory;
    } catch (IOException | RuntimeException e) {
      lockFile.close();
      throw e;
    }
  }

  private static void lock(Path root, FileChannel file) throws IOException {
    FileLock lock;
    try {
      lock = file.tryLock();
    } catch (OverlappingFileLockException e) {
      lock = null;
    }
    if (lock == null) {
      throw new StoreException(Kind.LOCKED, "directory " + root
          + " is in use by another process; stop it, or give this node its own directory");
    }
  }

  private static @Nullable Described read(Path root) throws IOException {
    Path file = root.resolve(FILE);
    if (!Files.exists(file)) {
      return null;
    }
    try {
      Map<String, String> json = fields(Files.readAllBytes(file));
      int version = Integer.parseInt(required(json, "formatVersion"));
      if (version > FORMAT_VERSION) {
        throw new StoreException(Kind.FOREIGN, "directory " + root + " has format " + version
            + ", but this release reads only formats up to " + FORMAT_VERSION + "; start a newer version");
      }
      return new Described(version, new StoreIdentity(UUID.fromString(required(json, "storeId")),
          required(json, "clusterId"), Integer.parseInt(required(json, "nodeId"))));
    } catch (JacksonException | IllegalArgumentException e) {
      throw new StoreException(Kind.DAMAGED, file + " is malformed (" + e.getMessage()
          + "); restore it from a backup", e);
    }
  }

  /** Of an object, as text; none of anything else. */
  private static Map<String, String> fields(byte[] json) {
    Map<String, String> fields = new HashMap<>();
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), json)) {
      parser.nextToken();
      for (String name = parser.nextName(); name != null; name = parser.nextName()) {
        parser.nextToken();
        fields.put(name, parser.getString());
        parser.skipChildren();
      }
    }
    return fields;
  }

  private static String required(Map<String, String> fields, String name) {
    String value = fields.get(name);
    if (value == null) {
      throw new IllegalArgumentException(name + " is missing");
    }
    return value;
  }

  /** Whether a store has been opened in the directory before. */
  public static boolean hasStore(Path root) {
    String[] files = root.resolve("db").toFile().list();
    return files != null && files.length > 0;
  }

  private static void refuseForeignData(Path root) throws IOException {
    for (String folder : new String[]{"db", "log"}) {
      Path path = root.resolve(folder);
      if (Files.isDirectory(path)) {
        try (Stream<Path> content = Files.list(path)) {
          if (content.findAny().isPresent()) {
            throw new StoreException(Kind.FOREIGN,
                "directory " + root + " has data in '" + folder + "' but no " + FILE
                    + "; restore that file from a backup, or choose an empty directory");
          }
        }
      }
    }
  }

  public StoreIdentity identity() {
    return identity;
  }

  /** Writes down whose directory it is; for good. */
  public synchronized void bind(String clusterId, int nodeId) throws IOException {
    StoreIdentity wanted = new StoreIdentity(identity.storeId(), clusterId, nodeId);
    if (identity.equals(wanted)) {
      return;
    }
    if (identity.bound()) {
      throw new StoreException(Kind.OTHER_OWNER, "directory " + root + " belongs to node " + identity.nodeId()
          + " of cluster " + identity.clusterId() + ", not to node " + nodeId + " of cluster " + clusterId);
    }
    write(wanted);
    identity = wanted;
  }

  /** By a new file that replaces the old one, so that there is always a whole one. */
  private void write(StoreIdentity content) throws IOException {
    ByteArrayOutputStream json = new ByteArrayOutputStream();
    try (JsonGenerator out = JSON.createGenerator(INDENTED, json)) {
      out.writeStartObject().writeNumberProperty("formatVersion", FORMAT_VERSION)
          .writeStringProperty("storeId", content.storeId().toString())
          .writeStringProperty("clusterId", content.clusterId())
          .writeNumberProperty("nodeId", content.nodeId())
          .writeEndObject();
    }
    Path next = root.resolve(FILE + ".new");
    try (FileChannel file = FileChannel.open(next, StandardOpenOption.CREATE, StandardOpenOption.WRITE,
        StandardOpenOption.TRUNCATE_EXISTING)) {
      ByteBuffer bytes = ByteBuffer.wrap(json.toByteArray());
      while (bytes.hasRemaining()) {
        file.write(bytes);
      }
      file.force(true);
    }
    Files.move(next, root.resolve(FILE), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    try (FileChannel directory = FileChannel.open(root, StandardOpenOption.READ)) {
      directory.force(true);
    }
  }

  public Path base() {
    return root.resolve("db");
  }

  public Path log() {
    return root.resolve("log");
  }

  @Override
  public void close() throws IOException {
    lockFile.close();
  }
}
