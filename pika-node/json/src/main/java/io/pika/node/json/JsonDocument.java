package io.pika.node.json;

import io.pika.node.json.paged.PagedDocument;
import io.pika.node.json.path.JsonPath;
import io.pika.node.json.path.Match;
import io.pika.node.json.path.PathBudget;
import io.pika.node.json.text.JsonCompactor;
import io.pika.node.json.text.JsonReader;
import io.pika.node.json.text.JsonWriter;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The JSON key that one command has opened. It is parsed only if a path needs that. A large one is a {@link PagedDocument}, and any other lies in its
 * entry:
 *
 * <pre>| format u8 = 1 | compact JSON text |</pre>
 */
public final class JsonDocument {
  private static final byte FORMAT = 1;

  private final KeySpace keys;
  private final byte[] key;
  private final Entry entry;
  private final PathBudget budget;
  private final @Nullable PagedDocument pages;
  private @Nullable JsonNode root;

  private JsonDocument(KeySpace keys, byte[] key, Entry entry) {
    this.keys = keys;
    this.key = key;
    this.entry = entry;
    this.budget = new PathBudget(keys::work);
    this.pages = entry.type() == Entry.PAGED_JSON ? new PagedDocument(keys, entry) : null;
  }

  /** Null if there is no such key. A key of another type is refused. */
  public static @Nullable JsonDocument open(KeySpace keys, byte[] key) {
    Entry entry = keys.find(key);
    if (entry != null && !Entry.isJson(entry.type())) {
      throw new RefusalException(Reply.WRONG_TYPE);
    }
    return entry == null ? null : new JsonDocument(keys, key, entry);
  }

  static JsonDocument require(KeySpace keys, byte[] key) {
    JsonDocument document = open(keys, key);
    if (document == null) {
      throw noKey();
    }
    return document;
  }

  static RefusalException noKey() {
    return new RefusalException("ERR could not perform this operation on a key that doesn't exist");
  }

  static JsonNode parse(KeySpace keys, byte[] text) {
    keys.work(text.length / JsonReader.BYTES_PER_MICROSECOND);
    return JsonReader.parse(text);
  }

  /** Checks a client's text, and stores it in place of whatever the key has. */
  public static void put(KeySpace keys, byte[] key, byte[] text, long expireAtMs) {
    byte[] compact = JsonCompactor.compact(text);
    store(keys, key, compact == null ? JsonWriter.document(parse(keys, text)) : compact, expireAtMs);
  }

  private static void store(KeySpace keys, byte[] key, byte[] compact, long expireAtMs) {
    if (!PagedDocument.put(keys, key, compact, expireAtMs)) {
      byte[] value = ByteBuffer.allocate(1 + compact.length).put(FORMAT).put(compact).array();
      keys.put(key, new Entry(Entry.JSON, expireAtMs, value));
    }
  }

  public static byte[] textOf(KeySpace keys, byte[] key) {
    return require(keys, key).text();
  }

  /** As it was opened. */
  public byte[] text() {
    if (pages != null) {
      return pages.text();
    }
    if (entry.value()[0] != FORMAT) {
      throw new IllegalStateException(
          "JSON format " + entry.value()[0] + " needs a newer version of the node");
    }
    return Arrays.copyOfRange(entry.value(), 1, entry.value().length);
  }

  long expireAtMs() {
    return entry.expireAtMs();
  }

  PathBudget budget() {
    return budget;
  }

  JsonNode root() {
    if (root == null) {
      root = pages == null ? parse(keys, text()) : pages.root();
    }
    return root;
  }

  public List<Match> find(JsonPath path) {
    return path.find(root(), budget);
  }

  void replace(Match match, JsonNode value) {
    Match parent = match.parent();
    if (parent == null) {
      root = value;
    } else if (parent.value() instanceof ObjectNode object) {
      object.set(match.name(), value);
    } else {
      ((ArrayNode) parent.value()).set(match.index(), value);
    }
  }

  /** Writes the tree even if it is unchanged, because Redis then sends an event and aborts the key's watchers. */
  void save() {
    if (pages == null || !pages.save(key, root())) {
      store(keys, key, JsonWriter.document(root()), entry.expireAtMs());
    }
  }
}
