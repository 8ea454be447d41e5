package io.pika.node.search.index;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.pika.node.json.JsonDocument;
import io.pika.node.json.path.Match;
import io.pika.node.json.text.JsonWriter;
import io.pika.node.search.schema.Schema;
import io.pika.node.search.schema.Syntax;
import io.pika.node.store.api.Cleanup;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.collection.FieldExpiries;
import io.pika.proxy.protocol.Numbers;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** A live hash or JSON key, read under its slot's lock. */
public sealed interface StoredDocument {
  Entry entry();

  /** Null if the key is absent or has another type. */
  static @Nullable StoredDocument open(KeySpace slot, byte[] key, Schema.KeyType type) {
    Entry entry = slot.find(key);
    if (entry == null || entry.shownType() != (type == Schema.KeyType.HASH ? Entry.HASH : Entry.JSON)) {
      return null;
    }
    if (type == Schema.KeyType.JSON) {
      return new Json(entry, requireNonNull(JsonDocument.open(slot, key)));
    }
    Elements fields = slot.elements(entry.head().id());
    return new Hash(entry, entry.head().cleanup() instanceof Cleanup.ExpiringFields expiring
        ? new FieldExpiries(slot, expiring).live(fields)
        : fields);
  }

  /** A hash field, or the first match of a path, as a result shows it. */
  byte @Nullable [] value(String identifier);

  /** When the key or one of its fields may expire; 0 if never. */
  default long changesAtMs() {
    Cleanup cleanup = entry().isCollection() ? entry().head().cleanup() : null;
    return cleanup == null || entry().expiredAt(cleanup.dueMs()) ? entry().expireAtMs() : cleanup.dueMs();
  }

  /** Without its expired fields. */
  record Hash(Entry entry, Elements fields) implements StoredDocument {
    @Override
    public byte @Nullable [] value(String identifier) {
      return fields.get(identifier.getBytes(UTF_8));
    }

    public void forEach(BiConsumer<byte[], byte[]> field) {
      try (ElementWalk walk = fields.walk(Elements.FROM_START, null)) {
        while (walk.next()) {
          field.accept(walk.name(), walk.value());
        }
      }
    }
  }

  /** Identifiers are paths. */
  record Json(Entry entry, JsonDocument document) implements StoredDocument {
    @Override
    public byte @Nullable [] value(String identifier) {
      return identifier.equals("$") ? document.text() : shown(firstMatch(identifier));
    }

    /** A missing node if there is none. */
    public JsonNode firstMatch(String identifier) {
      List<Match> matches = document.find(Syntax.path(identifier));
      return matches.isEmpty() ? JsonNodeFactory.instance.missingNode() : matches.getFirst().value();
    }

    /** The same, but of an array only its first element. */
    public JsonNode firstElement(String identifier) {
      JsonNode first = firstMatch(identifier);
      return first.isArray() ? first.path(0) : first;
    }

    /** What Redis keeps of a sortable field: its first element, and a boolean as a word. */
    public byte @Nullable [] sortValue(String identifier) {
      JsonNode first = firstElement(identifier);
      return first.isBoolean() ? JsonWriter.text(first) : shown(first);
    }

    public static byte @Nullable [] shown(JsonNode first) {
      return switch (first.getNodeType()) {
        case NULL, MISSING -> null;
        case STRING -> first.stringValue().getBytes(UTF_8);
        case BOOLEAN -> Numbers.format(first.booleanValue() ? 1 : 0);
        default -> JsonWriter.text(first);
      };
    }

    /** All matches as a JSON array, as dialect 3 returns them. */
    public byte @Nullable [] values(String identifier) {
      List<JsonNode> all = document.find(Syntax.path(identifier)).stream().map(Match::value).toList();
      return all.isEmpty() ? null : JsonWriter.text(JsonNodeFactory.instance.arrayNode().addAll(all));
    }

  }
}
