package io.pika.node.json.paged;

import io.pika.node.json.text.JsonReader;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.KeySpace;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Reads a document's rows for one command: one at a time, and all in one range read once it is clear that many are needed. */
final class RowReader {
  private static final int MAX_SINGLE_PAGES = 32;
  /** After a cache miss, each further row may cost a fetch and another run of the command. */
  private static final int MAX_SINGLE_COLD_ROWS = 8;

  private final KeySpace keys;
  private final Elements stored;
  private final Map<Integer, Row> rows = new HashMap<>();
  private int pages;
  private boolean hasAll;

  RowReader(KeySpace keys, Elements stored) {
    this.keys = keys;
    this.stored = stored;
  }

  Row read(int number) {
    if (keys.retry() != null && rows.size() >= MAX_SINGLE_COLD_ROWS && !rows.containsKey(number)) {
      readAll();
    }
    return rows.computeIfAbsent(number, _ -> {
      byte[] row = stored.get(Row.name(number));
      if (row == null) {
        throw new IllegalStateException("row " + number + " of a JSON document is missing");
      }
      return new Row(row);
    });
  }

  Row readPage(int number) {
    if (!rows.containsKey(number) && ++pages > MAX_SINGLE_PAGES) {
      readAll();
    }
    return read(number);
  }

  void readAll() {
    if (!hasAll) {
      try (ElementWalk walk = stored.walk(Elements.FROM_START, null)) {
        while (walk.next()) {
          rows.put(ByteBuffer.wrap(walk.name()).getInt(), new Row(walk.value()));
        }
      }
      hasAll = true;
    }
  }

  /** A page's children, in a container of their own. */
  JsonNode parsePage(int number, boolean isObject) {
    ByteBuffer content = readPage(number).content();
    keys.work(content.remaining() / JsonReader.BYTES_PER_MICROSECOND);
    return JsonReader.parse(ByteBuffer.allocate(content.remaining() + 2).put((byte) (isObject ? '{' : '['))
        .put(content).put((byte) (isObject ? '}' : ']')).array());
  }

  void work(int microseconds) {
    keys.work(microseconds);
  }
}
