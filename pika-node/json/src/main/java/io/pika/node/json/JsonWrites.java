package io.pika.node.json;

import static java.util.Objects.requireNonNull;

import io.pika.node.json.path.JsonPath;
import io.pika.node.json.path.Match;
import io.pika.node.json.path.PathBudget;
import io.pika.node.store.api.KeySpace;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.util.IdentityHashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The JSON commands that set, merge and delete values. */
final class JsonWrites {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  /** A merged member stays in memory. */
  private static final int STEPS_PER_MEMBER = 32;
  private static final long STEPS_PER_COPIED_VALUE = 16;

  private enum Condition {
    NONE, NX, XX
  }

  private JsonWrites() {}

  static Reply set(Args args, KeySpace keys) {
    byte[] key = args.takeBytes();
    JsonPath path = PathReplies.takePath(args);
    byte[] text = args.takeBytes();
    Condition condition = Condition.NONE;
    while (args.hasNext()) {
      if (condition == Condition.NONE && args.takeIf("NX")) {
        condition = Condition.NX;
      } else if (condition == Condition.NONE && args.takeIf("XX")) {
        condition = Condition.XX;
      } else if (args.takeIf("FORMAT")) {
        checkInputFormat(args.takeText());
      } else if (args.takeIf("FPHA")) {
        throw new RefusalException("ERR FPHA is not supported");
      } else {
        throw new RefusalException(Reply.SYNTAX_ERROR);
      }
    }
    return setOne(keys, key, path, text, condition) ? Reply.OK : Reply.NIL;
  }

  private static void checkInputFormat(String name) {
    if (!name.equals("JSON") && !name.equals("STRING")) {
      throw new RefusalException(
          name.equals("BSON") ? "ERR FORMAT BSON is not supported" : "ERR wrong format");
    }
  }

  private static boolean setOne(KeySpace keys, byte[] key, JsonPath path, byte[] text, Condition condition) {
    JsonDocument document = JsonDocument.open(keys, key);
    if (path.isRoot() && condition != (document == null ? Condition.XX : Condition.NX)) {
      JsonDocument.put(keys, key, text, document == null ? 0 : document.expireAtMs());
      return true;
    }
    JsonNode value = JsonDocument.parse(keys, text);
    if (document == null && condition != Condition.XX) {
      throw new RefusalException("ERR new objects must be created at the root");
    }
    return document != null && change(document, path, condition, match -> document.replace(match, value));
  }

  private static boolean change(JsonDocument document, JsonPath path, Condition condition,
      Consumer<Match> action) {
    if (condition == Condition.NX) {
      path.requireStatic();
    }
    List<Match> matches = document.find(path);
    if (condition == (matches.isEmpty() ? Condition.XX : Condition.NX)) {
      return false;
    }
    List<Match> targets = matches.isEmpty() ? path.vacancies(document.root(), document.budget()) : matches;
    if (targets.isEmpty()) {
      return false;
    }
    targets.forEach(action);
    document.save();
    return true;
  }

  static Reply setMany(Args args, KeySpace keys) {
    if (args.remaining() % 3 != 0) {
      throw new RefusalException(Reply.wrongArity(Command.JSON_MSET.redisName()));
    }
    while (args.hasNext()) {
      byte[] key = args.takeBytes();
      JsonPath path = PathReplies.takePath(args);
      if (!setOne(keys, key, path, args.takeBytes(), Condition.NONE)) {
        throw PathReplies.missing(path);
      }
    }
    return Reply.OK;
  }

  static Reply merge(Args args, KeySpace keys) {
    byte[] key = args.takeBytes();
    JsonPath path = PathReplies.takePath(args);
    byte[] text = args.takeBytes();
    JsonDocument document = JsonDocument.open(keys, key);
    if (document == null) {
      return setOne(keys, key, path, text, Condition.NONE) ? Reply.OK : Reply.NIL;
    }
    JsonNode patch = JsonDocument.parse(keys, text);
    boolean found = change(document, path, Condition.NONE, match -> mergeAt(document, match, patch));
    return found ? Reply.OK : Reply.NIL;
  }

  /** As in Redis, a new member takes the patch as it is, and only a null inside the patch deletes. */
  private static void mergeAt(JsonDocument document, Match match, JsonNode patch) {
    if (match.value().isMissingNode()) {
      document.replace(match, patch);
      return;
    }
    // The merge into an outer match may have replaced or removed this one.
    Match current = match.current(document.budget());
    if (!current.value().isMissingNode()) {
      document.replace(current, merged(current.value(), patch, document.budget()));
    }
  }

  /** RFC 7396. */
  private static JsonNode merged(JsonNode target, JsonNode patch, PathBudget budget) {
    if (!patch.isObject()) {
      // A copy, because an inner match may be merged into it.
      budget.spend(STEPS_PER_COPIED_VALUE * budget.spendOn(patch));
      return patch.deepCopy();
    }
    ObjectNode result = target instanceof ObjectNode object ? object : NODES.objectNode();
    patch.forEachEntry((name, value) -> {
      budget.spend(STEPS_PER_MEMBER);
      if (value.isNull()) {
        result.remove(name);
      } else {
        result.set(name, merged(result.path(name), value, budget));
      }
    });
    return result;
  }

  static Reply delete(Args args, KeySpace keys) {
    byte[] key = args.takeBytes();
    JsonDocument document = JsonDocument.open(keys, key);
    JsonPath path = PathReplies.takeLastPath(args);
    if (document == null || path.isRoot()) {
      return document != null && keys.delete(key) ? Reply.ONE : Reply.ZERO;
    }
    // Marking first keeps the positions of later matches valid, and hides the matches inside deleted values.
    List<Match> matches = document.find(path);
    matches.forEach(match -> document.replace(match, NODES.missingNode()));
    int deleted = sweep(matches.stream().filter(match -> !isInsideMarked(match)).toList());
    if (deleted == 0) {
      return Reply.ZERO;
    }
    if (document.root().isEmpty()) {
      keys.delete(key);
    } else {
      document.save();
    }
    return Reply.of(deleted);
  }

  private static boolean isInsideMarked(Match match) {
    Match child = requireNonNull(match.parent());
    for (Match parent = child.parent(); parent != null; parent = parent.parent()) {
      JsonNode container = parent.value();
      if ((container.isObject() ? container.path(child.name()) : container.path(child.index()))
          .isMissingNode()) {
        return true;
      }
      child = parent;
    }
    return false;
  }

  /** Removes marked values, and returns their number. */
  private static int sweep(List<Match> marked) {
    int removed = 0;
    IdentityHashMap<ArrayNode, IntSummaryStatistics> indexes = new IdentityHashMap<>();
    for (Match match : marked) {
      JsonNode parent = requireNonNull(match.parent()).value();
      if (parent instanceof ObjectNode object) {
        removed += object.remove(match.name()) == null ? 0 : 1;
      } else {
        indexes.computeIfAbsent((ArrayNode) parent, _ -> new IntSummaryStatistics()).accept(match.index());
      }
    }
    for (Map.Entry<ArrayNode, IntSummaryStatistics> each : indexes.entrySet()) {
      List<JsonNode> elements = JsonArrays.elements(each.getKey());
      int before = elements.size();
      elements.subList(each.getValue().getMin(), each.getValue().getMax() + 1)
          .removeIf(JsonNode::isMissingNode);
      removed += before - elements.size();
    }
    return removed;
  }

  static Reply clear(Args args, KeySpace keys) {
    JsonDocument document = JsonDocument.require(keys, args.takeBytes());
    int cleared = 0;
    for (Match match : document.find(PathReplies.takeLastPath(args))) {
      JsonNode value = match.value();
      if (isInsideCleared(match) || (value.isNumber() ? value.doubleValue() == 0 : value.isEmpty())) {
        continue;
      }
      switch (value) {
        case ObjectNode object -> object.removeAll();
        case ArrayNode array -> array.removeAll();
        default -> document.replace(match, NODES.numberNode(0L));
      }
      cleared++;
    }
    if (cleared > 0) {
      document.save();
    }
    return Reply.of(cleared);
  }

  private static boolean isInsideCleared(Match match) {
    Match parent = match.parent();
    return parent != null && (parent.value().isEmpty() || isInsideCleared(parent));
  }
}
