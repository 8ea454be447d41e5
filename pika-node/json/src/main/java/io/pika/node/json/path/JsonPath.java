package io.pika.node.json.path;

import io.pika.node.json.text.JsonLimits;
import io.pika.proxy.protocol.RefusalException;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** A parsed path. One that starts with {@code $} yields all its matches; a legacy path yields one value. Immutable. */
public final class JsonPath {
  public static final JsonPath LEGACY_ROOT = new JsonPath(".", List.of());
  private static final JsonPath ROOT = new JsonPath("$", List.of());

  private final String text;
  private final List<PathSelector> steps;

  private JsonPath(String text, List<PathSelector> steps) {
    this.text = text;
    this.steps = steps;
  }

  public static JsonPath parse(String text) {
    return switch (text) {
      case "$" -> ROOT;
      case "." -> LEGACY_ROOT;
      default -> new JsonPath(text, new PathParser(normalized(text)).parse());
    };
  }

  private static String normalized(String text) {
    if (!isLegacyText(text)) {
      return text;
    }
    return (text.startsWith(".") ? "$" : "$.") + text;
  }

  private static boolean isLegacyText(String text) {
    return !text.equals("$") && !text.startsWith("$.") && !text.startsWith("$[");
  }

  public String text() {
    return text;
  }

  public boolean isLegacy() { return isLegacyText(text); }

  public boolean isRoot() { return steps.isEmpty(); }

  public List<Match> find(JsonNode root, PathBudget budget) {
    return follow(steps, root, new PathSelector.Context(root, budget));
  }

  /** Refuses a path that could have several matches, because only a path of names and indexes can add a member. */
  public void requireStatic() {
    if (!steps.stream()
        .allMatch(step -> step instanceof PathSelector.Name || step instanceof PathSelector.Index)) {
      throw new RefusalException("ERR wrong static path");
    }
  }

  /** Where a path without matches would add its last name. */
  public List<Match> vacancies(JsonNode root, PathBudget budget) {
    requireStatic();
    if (!(steps.getLast() instanceof PathSelector.Name(String name))) {
      throw new RefusalException("ERR array index out of range");
    }
    List<Match> parents = follow(steps.subList(0, steps.size() - 1), root,
        new PathSelector.Context(root, budget));
    return parents.stream().filter(parent -> parent.value().isObject())
        .map(parent -> new Match(JsonNodeFactory.instance.missingNode(), parent, name, 0)).toList();
  }

  static List<Match> follow(List<PathSelector> steps, JsonNode start, PathSelector.Context context) {
    context.budget().spend(1L + steps.size());
    List<Match> matches = List.of(Match.root(start));
    for (PathSelector step : steps) {
      List<Match> next = new ArrayList<>();
      for (Match from : matches) {
        step.select(from, context, found -> {
          // A match stays in memory, so it costs more than a visit.
          context.budget().spend(8);
          next.add(found);
          JsonLimits.checkValues(next.size());
        });
      }
      matches = next;
    }
    return matches;
  }
}
