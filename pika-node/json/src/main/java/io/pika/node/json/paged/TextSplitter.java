package io.pika.node.json.paged;

import io.pika.node.json.text.JsonLimits;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Cuts valid, compact text into pages in one pass. A nested container that needs several pages gets a directory. */
final class TextSplitter {
  private final byte[] text;
  private final RowChanges changes;
  private final int pageBytes;
  /** A stack with the hashes of the names in the unfinished page of each open object. */
  private ByteBuffer hashes = ByteBuffer.allocate(256);
  private int at;
  private int values;

  private TextSplitter(byte[] text, RowChanges changes) {
    this.text = text;
    this.changes = changes;
    this.pageBytes = Row.limitFor(text.length);
  }

  /**
   * Adds the rows for the children of an array or object.
   *
   * @param level its level in the document, where the root has 1
   */
  static List<Part> split(byte[] container, int level, RowChanges changes) {
    return new TextSplitter(container, changes).container(level, true);
  }

  /** Returns no parts for a container that stays in its parent's page. */
  private List<Part> container(int level, boolean needsParts) {
    JsonLimits.checkDepth(level);
    boolean isObject = text[at++] == '{';
    List<Part> parts = new ArrayList<>();
    Page page = new Page();
    while (text[at] != '}' && text[at] != ']') {
      int start = at;
      int valuesBefore = values;
      if (isObject) {
        skipString();
        at++;
      }
      int valueStart = at;
      List<Part> nested = value(level);
      if (page.children > 0 && (!nested.isEmpty() || at - page.from > pageBytes)) {
        parts.add(page.finish(start - 1, valuesBefore));
      }
      if (isObject) {
        pushHash(Part.hash(text, start, valueStart - 1));
      }
      if (nested.isEmpty()) {
        page.add(start, valuesBefore);
      } else {
        int number = changes.newNumber();
        Directory.write(changes, number, Arrays.copyOfRange(text, start, valueStart + 1), nested);
        parts.add(new Part(number, 0, page.popHashes(), 0));
      }
      at += text[at] == ',' ? 1 : 0;
    }
    if (page.children > 0 && (needsParts || !parts.isEmpty())) {
      parts.add(page.finish(at, values));
    }
    hashes.position(page.firstHash);
    at++;
    return parts;
  }

  private List<Part> value(int parentLevel) {
    values++;
    if (text[at] == '{' || text[at] == '[') {
      return container(parentLevel + 1, false);
    }
    if (text[at] == '"') {
      skipString();
    }
    while (text[at] != ',' && text[at] != '}' && text[at] != ']') {
      at++;
    }
    return List.of();
  }

  private void skipString() {
    int end = at + 1;
    while (text[end] != '"') {
      end += text[end] == '\\' ? 2 : 1;
    }
    at = end + 1;
  }

  private void pushHash(short hash) {
    if (!hashes.hasRemaining()) {
      hashes = ByteBuffer.allocate(2 * hashes.capacity()).put(hashes.flip());
    }
    hashes.putShort(hash);
  }

  /** The children of one container that no part has yet. */
  private final class Page {
    final int firstHash = hashes.position();
    int from;
    int valuesBefore;
    int children;

    void add(int start, int valuesBeforeChild) {
      if (children++ == 0) {
        from = start;
        valuesBefore = valuesBeforeChild;
      }
    }

    Part finish(int to, int valuesAfter) {
      int number = changes.newNumber();
      changes.add(number, new Row(Row.allocate(to - from + 1, valuesAfter - valuesBefore, to - from)
          .put(text, from, to - from)));
      Part part = new Part(number, children, popHashes(), 0);
      children = 0;
      return part;
    }

    ByteBuffer popHashes() {
      byte[] own = Arrays.copyOfRange(hashes.array(), firstHash, hashes.position());
      hashes.position(firstHash);
      return ByteBuffer.wrap(own);
    }
  }
}
