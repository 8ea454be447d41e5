package io.pika.node.settings;

import io.pika.core.model.NodeRole;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/** The value of the setting {@code roles}. */
public final class RoleList {
  private RoleList() {}

  static boolean isValid(String text) {
    return !parse(text).isEmpty();
  }

  /** Empty if the text names no role, an unknown one, or compute together with another. */
  public static Set<NodeRole> parse(String text) {
    Set<NodeRole> roles = EnumSet.noneOf(NodeRole.class);
    // Limit 0 tolerates a trailing comma.
    for (String word : text.strip().split("[,\\s]+", 0)) {
      Optional<NodeRole> role = NodeRole.of(word);
      if (role.isEmpty()) {
        return Set.of();
      }
      roles.add(role.get());
    }
    return roles.contains(NodeRole.COMPUTE) && roles.size() > 1 ? Set.of() : roles;
  }
}
