package io.pika.node.json.paged;

import io.pika.node.json.paged.Container.Segment;
import io.pika.node.json.text.JsonWriter;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The members of a stored object, in their order. A lookup parses the pages that have a name with the same hash. */
final class PagedMembers extends AbstractMap<String, JsonNode> {
  private static final int HASHES_PER_MICROSECOND = 1024;

  private final Container container;
  private final RowReader reader;
  /** The page of each member that has been parsed. */
  private final Map<String, ObjectNode> pages = new HashMap<>();
  private int size;

  PagedMembers(Container container, RowReader reader, int size) {
    this.container = container;
    this.reader = reader;
    this.size = size;
  }

  private ObjectNode load(Segment segment) {
    boolean isNew = segment.children == null;
    ObjectNode page = (ObjectNode) container.children(segment);
    if (isNew) {
      page.propertyNames().forEach(name -> pages.put(name, page));
    }
    return page;
  }

  private @Nullable ObjectNode pageOf(String name) {
    if (pages.size() == size || pages.containsKey(name)) {
      return pages.get(name);
    }
    reader.work((size - pages.size() + container.segments.size()) / HASHES_PER_MICROSECOND);
    byte[] quoted = JsonWriter.text(JsonNodeFactory.instance.stringNode(name));
    short hash = Part.hash(quoted, 0, quoted.length);
    for (Segment segment : container.segments) {
      if (segment.children == null && segment.part.mayContain(hash) && load(segment).has(name)) {
        return pages.get(name);
      }
    }
    return null;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return get(key) != null;
  }

  @Override
  public @Nullable JsonNode get(@Nullable Object key) {
    ObjectNode page = key instanceof String name ? pageOf(name) : null;
    return page == null ? null : page.get((String) key);
  }

  @Override
  public @Nullable JsonNode put(String name, JsonNode value) {
    ObjectNode page = pageOf(name);
    if (page == null) {
      page = load(container.segments.getLast());
      pages.put(name, page);
      size++;
    }
    return page.replace(name, value);
  }

  @Override
  public @Nullable JsonNode remove(@Nullable Object key) {
    ObjectNode page = key instanceof String name ? pageOf(name) : null;
    if (page == null) {
      return null;
    }
    pages.remove(key);
    size--;
    return page.remove((String) key);
  }

  @Override
  public void clear() {
    container.clear();
    pages.clear();
    size = 0;
  }

  /** It cannot remove members. */
  @Override
  public Set<Map.Entry<String, JsonNode>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Map.Entry<String, JsonNode>> iterator() {
        return container.segments.stream().flatMap(segment -> load(segment).propertyStream()).iterator();
      }

      @Override
      public int size() {
        return size;
      }
    };
  }
}
