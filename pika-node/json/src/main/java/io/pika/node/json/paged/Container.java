package io.pika.node.json.paged;

import io.pika.node.json.text.JsonReader;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A stored array or object as one command sees it. Its {@link #node} is an ordinary tree to the command, and parses a part when it is first used. */
final class Container {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  final int row;
  final Directory directory;
  final List<Segment> segments;
  /** The children with directories that were opened, by their nodes. */
  final IdentityHashMap<JsonNode, Container> nested = new IdentityHashMap<>();
  final JsonNode node;
  private final RowReader reader;

  /** A part, and its children as the command has left them. */
  static final class Segment {
    final Part part;
    /** Null until they are used. */
    @Nullable JsonNode children;

    Segment(Part part) {
      this.part = part;
    }

    int size() {
      return children == null ? Math.max(1, part.children()) : children.size();
    }
  }

  Container(RowReader reader, int row) {
    this.reader = reader;
    this.row = row;
    directory = Directory.read(reader, row);
    segments = directory.parts().stream().map(Segment::new).toList();
    int size = segments.stream().mapToInt(Segment::size).sum();
    node = directory.isObject()
        ? new ObjectNode(NODES, new PagedMembers(this, reader, size))
        : new ArrayNode(NODES, new PagedElements(this, size));
  }

  JsonNode children(Segment segment) {
    if (segment.children == null) {
      segment.children = segment.part.isDirectory()
          ? open(segment.part.row())
          : reader.parsePage(segment.part.row(), directory.isObject());
    }
    return segment.children;
  }

  private JsonNode open(int childRow) {
    Container child = new Container(reader, childRow);
    nested.put(child.node, child);
    if (!directory.isObject()) {
      return NODES.arrayNode().add(child.node);
    }
    byte[] opening = child.directory.opening();
    String name = JsonReader.parse(Arrays.copyOf(opening, opening.length - 2)).stringValue();
    return NODES.objectNode().set(name, child.node);
  }

  /** An empty container of the same type. */
  JsonNode newChildren() {
    return directory.isObject() ? NODES.objectNode() : NODES.arrayNode();
  }

  void clear() {
    segments.forEach(segment -> segment.children = newChildren());
  }
}
