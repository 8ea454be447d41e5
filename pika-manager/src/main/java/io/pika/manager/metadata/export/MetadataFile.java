package io.pika.manager.metadata.export;

import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Write;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * All entries of a metadata store as lines of JSON; docs/manager.md has it for people.
 *
 * <pre>
 * {"format":"pika-metadata","version":1}
 * {"key":"pika/1/table/00000007","value":{"id":7,"n":"shop", ...}}
 * {"key":"pika/1/attachment/00000007/user/ann","base64":"CgNhbm4..."}        what is no JSON in the store
 * {"entries":2,"sha256":"9f86d0..."}                                         of all lines before, each with its end
 * </pre>
 */
public final class MetadataFile {
  static final int VERSION = 1;
  private static final String FORMAT = "pika-metadata";
  private static final JsonMapper JSON = JsonMapper.builder().build();

  private MetadataFile() {}

  /** Makes the file, for its owner only. One that is there stays as it is. */
  public static void write(Path file, List<Write.Put> entries) throws IOException, TransferRefused {
    if (Files.exists(file)) {
      throw new TransferRefused(file + " already exists: choose another name");
    }
    Path part = file.resolveSibling(file.getFileName() + ".part");
    Files.deleteIfExists(part);
    Files.createFile(part,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    MessageDigest digest = sha256();
    try (BufferedWriter out = Files.newBufferedWriter(part, StandardOpenOption.WRITE)) {
      line(out, digest, JSON.createObjectNode().put("format", FORMAT).put("version", VERSION));
      for (Write.Put entry : entries) {
        line(out, digest, entry(entry));
      }
      out.write(JSON.writeValueAsString(JSON.createObjectNode().put("entries", entries.size()).put("sha256",
          HexFormat.of().formatHex(digest.digest()))) + "\n");
    }
    sync(part);
    Files.move(part, file);
    sync(Objects.requireNonNull(file.toAbsolutePath().getParent()));
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  private static void line(BufferedWriter out, MessageDigest digest, ObjectNode json) throws IOException {
    String line = JSON.writeValueAsString(json) + "\n";
    digest.update(line.getBytes(StandardCharsets.UTF_8));
    out.write(line);
  }

  private static ObjectNode entry(Write.Put entry) {
    ObjectNode line = JSON.createObjectNode().put("key", entry.key().utf8());
    JsonNode value = json(entry.value());
    if (value == null) {
      return line.put("base64", Base64.getEncoder().encodeToString(entry.value().array()));
    }
    line.set("value", value);
    return line;
  }

  /** Null unless exactly these bytes come of it again. */
  private static @Nullable JsonNode json(Bytes value) {
    try {
      JsonNode json = JSON.readTree(value.array());
      return json.isObject() && Bytes.of(JSON.writeValueAsBytes(json)).equals(value) ? json : null;
    } catch (JacksonException bytes) {
      return null;
    }
  }

  /** Everything, or a refusal: a file that is not whole gives nothing. */
  public static List<Write.Put> read(Path file) throws IOException, TransferRefused {
    MessageDigest digest = sha256();
    List<Write.Put> entries = new ArrayList<>();
    try (BufferedReader in = Files.newBufferedReader(file)) {
      String first = in.readLine();
      checkHead(file, first);
      digest.update((first + "\n").getBytes(StandardCharsets.UTF_8));
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        JsonNode json = JSON.readTree(line);
        if (json.has("sha256")) {
          if (json.path("sha256").asString().equals(HexFormat.of().formatHex(digest.digest()))
              && json.path("entries").asInt() == entries.size() && in.readLine() == null) {
            return entries;
          }
          throw new TransferRefused(
              file + " was modified or damaged after the export; nothing was imported");
        }
        digest.update((line + "\n").getBytes(StandardCharsets.UTF_8));
        entries.add(entry(json));
      }
    } catch (JacksonException | IllegalArgumentException | CharacterCodingException torn) {
      throw new TransferRefused(
          file + " cannot be read after entry " + entries.size() + ": it is truncated or damaged");
    }
    throw new TransferRefused(file + " is truncated after entry " + entries.size() + "; copy it again");
  }

  private static void checkHead(Path file, @Nullable String first) throws TransferRefused {
    JsonNode head = first == null || !first.startsWith("{\"format\"")
        ? JSON.createObjectNode()
        : JSON.readTree(first);
    if (!head.path("format").asString("").equals(FORMAT)) {
      throw new TransferRefused(file + " was not written by ./pika meta export");
    }
    if (head.path("version").asInt() != VERSION) {
      throw new TransferRefused(file + " has format version " + head.path("version").asInt()
          + ", but this program supports version " + VERSION
          + ": use the pika that wrote it, or a newer one");
    }
  }

  private static Write.Put entry(JsonNode line) {
    Bytes value = line.has("value")
        ? Bytes.of(JSON.writeValueAsBytes(line.get("value")))
        : Bytes.of(Base64.getDecoder().decode(line.path("base64").asString()));
    return new Write.Put(Bytes.of(line.path("key").asString()), value);
  }

  /** Whether others than its owner may read the file. */
  public static boolean isOpen(Path file) throws IOException {
    Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
    return permissions.contains(PosixFilePermission.GROUP_READ)
        || permissions.contains(PosixFilePermission.OTHERS_READ);
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException("this JDK has no SHA-256", missing);
    }
  }
}
