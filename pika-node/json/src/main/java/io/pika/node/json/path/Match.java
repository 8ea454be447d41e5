package io.pika.node.json.path;

import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A value and its location in a document.
 *
 * @param parent null for the root
 * @param name its name, if the parent is an object
 * @param index its position, if the parent is an array
 */
public record Match(JsonNode value, @Nullable Match parent, String name, int index) {
  static Match root(JsonNode value) {
    return new Match(value, null, "", 0);
  }

  Match element(int position) {
    return new Match(value.get(position), this, "", position);
  }

  /** The same location after earlier changes. The value is a missing node if they have removed it. */
  public Match current(PathBudget budget) {
    if (parent == null) {
      return this;
    }
    budget.spend(1);
    Match container = parent.current(budget);
    JsonNode now = parent.value().isObject() ? container.value().path(name) : container.value().path(index);
    return new Match(now, container, name, index);
  }

  Iterator<Match> children() {
    Iterator<Map.Entry<String, JsonNode>> members = value.properties().iterator();
    return new Iterator<>() {
      private int position;

      @Override
      public boolean hasNext() {
        return position < value.size();
      }

      @Override
      public Match next() {
        if (value.isArray()) {
          return element(position++);
        }
        position++;
        Map.Entry<String, JsonNode> member = members.next();
        return new Match(member.getValue(), Match.this, member.getKey(), 0);
      }
    };
  }
}
