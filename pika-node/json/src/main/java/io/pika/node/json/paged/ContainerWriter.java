package io.pika.node.json.paged;

import io.pika.node.json.paged.Container.Segment;
import io.pika.node.json.text.JsonReader;
import io.pika.node.json.text.JsonWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Encodes again the parts of a container that a command has used. It leaves the tree as it is. */
final class ContainerWriter {
  private final Container container;
  private final int level;
  private final RowReader reader;
  private final RowChanges changes;
  private final List<Part> parts = new ArrayList<>();
  /** The first rows of the nested directories that remain. */
  private final Set<Integer> kept = new HashSet<>();
  /** Children that wait for a page. */
  private JsonNode pending;

  ContainerWriter(Container container, int level, RowReader reader, RowChanges changes) {
    this.container = container;
    this.level = level;
    this.reader = reader;
    this.changes = changes;
    pending = container.newChildren();
  }

  void write(byte[] opening) {
    for (Segment segment : container.segments) {
      if (segment.children == null) {
        parts.add(segment.part);
      } else {
        rewrite(segment.part, segment.children);
      }
    }
    for (Segment segment : container.segments) {
      if (segment.children != null && !kept.contains(segment.part.row())) {
        remove(segment.part);
      }
    }
    removeRows(container.directory);
    Directory.write(changes, container.row, opening, parts);
  }

  private void rewrite(Part old, JsonNode children) {
    int first = parts.size();
    if (!old.isDirectory()) {
      changes.reuse(old.row());
    }
    if (children instanceof ObjectNode members) {
      members.forEachEntry(this::add);
    } else {
      children.forEach(element -> add("", element));
    }
    flush();
    if (parts.size() > first) {
      parts.set(first, parts.get(first).startingRow(old.directoryRow()));
    }
  }

  private void add(String name, JsonNode child) {
    Container stored = child.isEmpty() ? null : container.nested.get(child);
    if (stored != null && kept.add(stored.row)) {
      flush();
      addNested(name, stored);
    } else if (pending instanceof ObjectNode members) {
      members.set(name, child);
    } else {
      ((ArrayNode) pending).add(child);
    }
  }

  private void addNested(String name, Container child) {
    byte[] opening = {};
    ByteBuffer hash = ByteBuffer.allocate(pending.isObject() ? Short.BYTES : 0);
    if (pending.isObject()) {
      byte[] quoted = JsonWriter.text(JsonNodeFactory.instance.stringNode(name));
      hash.putShort(0, Part.hash(quoted, 0, quoted.length));
      opening = append(quoted, ':');
    }
    new ContainerWriter(child, level + 1, reader, changes)
        .write(append(opening, child.node.isObject() ? '{' : '['));
    parts.add(new Part(child.row, 0, hash, 0));
  }

  private static byte[] append(byte[] text, char letter) {
    byte[] longer = Arrays.copyOf(text, text.length + 1);
    longer[text.length] = (byte) letter;
    return longer;
  }

  private void flush() {
    if (!pending.isEmpty()) {
      byte[] text = JsonWriter.text(pending);
      reader.work(text.length / JsonReader.BYTES_PER_MICROSECOND);
      parts.addAll(TextSplitter.split(text, level, changes));
      pending = container.newChildren();
    }
  }

  private void remove(Part part) {
    if (part.isDirectory()) {
      Directory directory = Directory.read(reader, part.row());
      directory.parts().forEach(this::remove);
      removeRows(directory);
    } else {
      changes.remove(part.row(), reader.readPage(part.row()));
    }
  }

  private void removeRows(Directory directory) {
    directory.rows().forEach(number -> changes.remove(number, reader.read(number)));
  }
}
