package io.pika.node.json.paged;

import io.pika.node.json.paged.Container.Segment;
import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** The elements of a stored array. */
final class PagedElements extends AbstractList<JsonNode> implements RandomAccess {
  private final Container container;
  private int size;
  /** The segment that was last used, and the index of its first element. Only that segment changes its size, so both stay valid. */
  private int cursor;
  private int start;

  PagedElements(Container container, int size) {
    this.container = container;
    this.size = size;
  }

  /** The end of the array is in the last segment. */
  private ArrayNode seek(int index) {
    List<Segment> segments = container.segments;
    while (index < start) {
      start -= segments.get(--cursor).size();
    }
    while (cursor + 1 < segments.size() && index >= start + segments.get(cursor).size()) {
      start += segments.get(cursor++).size();
    }
    return (ArrayNode) container.children(segments.get(cursor));
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public JsonNode get(int index) {
    ArrayNode page = seek(Objects.checkIndex(index, size));
    return page.get(index - start);
  }

  @Override
  public JsonNode set(int index, JsonNode value) {
    ArrayNode page = seek(Objects.checkIndex(index, size));
    return page.replace(index - start, value);
  }

  @Override
  public void add(int index, JsonNode value) {
    ArrayNode page = seek(Objects.checkIndex(index, size + 1));
    page.insert(index - start, value);
    size++;
  }

  @Override
  public JsonNode remove(int index) {
    ArrayNode page = seek(Objects.checkIndex(index, size));
    size--;
    return page.remove(index - start);
  }

  @Override
  public void clear() {
    container.clear();
    size = 0;
    cursor = 0;
    start = 0;
  }
}
