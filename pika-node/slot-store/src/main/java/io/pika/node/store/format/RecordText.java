package io.pika.node.store.format;

import io.pika.node.log.LogRecord;
import io.pika.node.log.LogRecord.Delete;
import io.pika.node.log.LogRecord.DeleteRange;
import io.pika.node.log.LogRecord.DropTable;
import io.pika.node.log.LogRecord.Effect;
import io.pika.node.log.LogRecord.Put;
import io.pika.node.store.api.Entry;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Records of a slot as text for an operator. What was done to strings and whole keys are commands that redis-cli takes; what has no
 * such form, elements of collections and pages of long strings as they are stored, are remarks:
 *
 * <pre>
 * # 2026-12-19T01:02:03.456Z epoch 3 index 1234
 * SET "name" "ann" PXAT 1797632523456
 * # HASH "user:1": element "city" is now "Rome"
 * </pre>
 *
 * Records have to come in their order: which key a collection belongs to is known when the key was written before.
 */
public final class RecordText {
  private static final int PRINTABLE_FROM = 0x20;
  private static final int PRINTABLE_TO = 0x7e;

  /** By the number of a collection: its type and key. */
  private final Map<Long, String> collections = new HashMap<>();

  public String of(LogRecord record) {
    StringBuilder text = new StringBuilder();
    text.append("# ").append(Instant.ofEpochMilli(record.timeMs())).append(" epoch ").append(record.epoch())
        .append(" index ").append(record.index()).append('\n');
    // First what says whose elements the others are.
    record.effects().forEach(this::learn);
    record.effects().forEach(effect -> add(effect, text));
    return text.toString();
  }

  private void learn(Effect effect) {
    if (effect instanceof Put(byte[] key, byte[] value) && key[0] == Layout.META
        && Layout.isCollection(value)) {
      collections.put(Layout.collectionOf(value), type(value[0]) + " " + quoted(Layout.userKey(key)));
    }
  }

  private void add(Effect effect, StringBuilder text) {
    if ((effect instanceof Put put && isIndexRow(put.key()))
        || (effect instanceof Delete delete && isIndexRow(delete.key()))) {
      return;
    }
    switch (effect) {
      case Put(byte[] key, byte[] value) when key[0] == Layout.META && value[0] == Entry.JSON ->
        addJson(quoted(Layout.userKey(key)), Layout.entry(value), text);
      case Put(byte[] key, byte[] value) when key[0] == Layout.META && !Layout.isCollection(value) -> {
        Entry entry = Layout.entry(value);
        text.append("SET ").append(quoted(Layout.userKey(key))).append(' ').append(quoted(entry.value()));
        if (entry.expires()) {
          text.append(" PXAT ").append(entry.expireAtMs());
        }
        text.append('\n');
      }
      case Put(byte[] key, byte[] value) when key[0] == Layout.META && Layout.isPacked(value) -> {
        String collection = collections.get(Layout.collectionOf(value));
        text.append("# ").append(collection).append(": all elements were replaced\n");
        PackedRows rows = PackedRows.of(value);
        for (int i = 0; i < rows.count(); i++) {
          add(new Put(Layout.element(Layout.collectionOf(value), rows.name(i)), rows.value(i)), text);
        }
      }
      case Put(byte[] key, byte[] value) when key[0] == Layout.ELEMENT ->
        text.append("# ").append(collection(key)).append(": element ").append(quoted(Layout.nameOf(key)))
            .append(" is now ").append(quoted(value)).append('\n');
      case Delete(byte[] key) when key[0] == Layout.META ->
        text.append("DEL ").append(quoted(Layout.userKey(key))).append('\n');
      case Delete(byte[] key) when key[0] == Layout.ELEMENT ->
        text.append("# ").append(collection(key)).append(": element ").append(quoted(Layout.nameOf(key)))
            .append(" was deleted\n");
      case DeleteRange(byte[] from, byte[] _) when from[0] == Layout.ELEMENT ->
        text.append("# ").append(collection(from)).append(": elements were deleted\n");
      case DeleteRange _,DropTable _ -> text.append("# everything in a range of keys was deleted\n");
      case Put _,Delete _ -> {
        // Heads of collections are remembered; the index of expiry and the slot's header say nothing new.
      }
    }
  }

  private static boolean isIndexRow(byte[] key) {
    return key[0] == Layout.ELEMENT && CollectionIds.recordIndex(Layout.collectionOfElement(key)) == 0;
  }

  private static void addJson(String key, Entry entry, StringBuilder text) {
    text.append("JSON.SET ").append(key).append(" $ ")
        .append(quoted(Arrays.copyOfRange(entry.value(), 1, entry.value().length))).append('\n');
    if (entry.expires()) {
      text.append("PEXPIREAT ").append(key).append(' ').append(entry.expireAtMs()).append('\n');
    }
  }

  private String collection(byte[] elementKey) {
    long number = Layout.collectionOfElement(elementKey);
    return collections.getOrDefault(number, "collection " + number);
  }

  private static String type(byte code) {
    return switch (code) {
      case Entry.PAGED_STRING -> "pages of STRING";
      case Entry.HASH -> "HASH";
      case Entry.LIST -> "LIST";
      case Entry.SET -> "SET";
      case Entry.ZSET -> "ZSET";
      case Entry.STREAM -> "STREAM";
      case Entry.BLOOM -> "pages of BLOOM";
      case Entry.PAGED_JSON -> "pages of JSON";
      default -> "collection";
    };
  }

  /** As redis-cli writes and reads it. */
  static String quoted(byte[] bytes) {
    StringBuilder text = new StringBuilder(bytes.length + 2).append('"');
    for (byte each : bytes) {
      if (each == '"' || each == '\\') {
        text.append('\\').append((char) each);
      } else if (each >= PRINTABLE_FROM && each <= PRINTABLE_TO) {
        text.append((char) each);
      } else {
        text.append("\\x").append(Character.forDigit(each >> 4 & 0xf, 16))
            .append(Character.forDigit(each & 0xf, 16));
      }
    }
    return text.append('"').toString();
  }
}
