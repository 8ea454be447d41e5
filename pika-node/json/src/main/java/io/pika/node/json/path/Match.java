package io.pika.node.json.path;

import java.util.function.Consumer;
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

  void forEachChild(Consumer<Match> action) {
    value.properties()
        .forEach(member -> action.accept(new Match(member.getValue(), this, member.getKey(), 0)));
    for (int i = 0; value.isArray() && i < value.size(); i++) {
      action.accept(element(i));
    }
  }
}
