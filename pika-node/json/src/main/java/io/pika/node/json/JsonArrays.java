package io.pika.node.json;

import io.pika.node.json.path.JsonPath;
import io.pika.node.json.path.PathBudget;
import io.pika.node.json.text.JsonLimits;
import io.pika.node.json.text.JsonWriter.Format;
import io.pika.node.store.api.KeySpace;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** The JSON commands that search and change arrays. */
final class JsonArrays {
  private static final int ELEMENTS_MOVED_PER_STEP = 64;

  private JsonArrays() {}

  static Reply append(Args args, KeySpace keys) {
    JsonDocument document = JsonDocument.require(keys, args.takeBytes());
    JsonPath path = PathReplies.takePath(args);
    List<JsonNode> values = takeValues(args, keys, document.budget());
    return PathReplies.update(document, path, "an array",
        onArrays(document, values.size(), array -> Reply.of(array.addAll(values).size())));
  }

  static Reply insert(Args args, KeySpace keys) {
    JsonDocument document = JsonDocument.require(keys, args.takeBytes());
    JsonPath path = PathReplies.takePath(args);
    long index = args.takeLong();
    List<JsonNode> values = takeValues(args, keys, document.budget());
    return update(document, path, values.size(), array -> {
      long at = position(index, array);
      if (at < 0 || at > array.size()) {
        throw new RefusalException("ERR index out of bounds");
      }
      elements(array).addAll((int) at, values);
      return Reply.of(array.size());
    });
  }

  private static List<JsonNode> takeValues(Args args, KeySpace keys, PathBudget budget) {
    JsonLimits.checkBytes(args.request().rawLength());
    List<JsonNode> values = new ArrayList<>();
    long count = 0;
    while (args.hasNext()) {
      values.add(JsonDocument.parse(keys, args.takeBytes()));
      count += budget.spendOn(values.getLast());
      JsonLimits.checkValues(count);
    }
    return values;
  }

  static Reply pop(Args args, KeySpace keys) {
    JsonDocument document = JsonDocument.require(keys, args.takeBytes());
    // A last argument FORMAT is a legacy path.
    ReplyFormat format = args.remaining() > 1 && args.takeIf("FORMAT")
        ? ReplyFormat.take(args, ReplyFormat.STRINGS)
        : ReplyFormat.STRINGS;
    JsonPath path = PathReplies.takePath(args);
    long index = args.hasNext() ? args.takeLong() : -1;
    args.expectEnd();
    if (path.isLegacy() && format.isExpanded()) {
      throw new RefusalException("ERR Legacy paths are supported only with FORMAT STRINGS");
    }
    return update(document, path, 0, array -> array.isEmpty()
        ? Reply.NIL
        : format.reply(array.remove(Math.clamp(position(index, array), 0, array.size() - 1)),
            Format.COMPACT));
  }

  static Reply trim(Args args, KeySpace keys) {
    JsonDocument document = JsonDocument.require(keys, args.takeBytes());
    JsonPath path = PathReplies.takePath(args);
    long start = args.takeLong();
    long stop = args.takeLong();
    return update(document, path, 0, array -> {
      int end = Math.min(array.size(), Math.clamp(position(stop, array), 0, array.size()) + 1);
      int first = Math.clamp(position(start, array), 0, end);
      elements(array).subList(end, array.size()).clear();
      elements(array).subList(0, first).clear();
      return Reply.of(array.size());
    });
  }

  static Reply indexOf(Args args, KeySpace keys) {
    JsonDocument document = JsonDocument.require(keys, args.takeBytes());
    JsonPath path = PathReplies.takePath(args);
    JsonNode wanted = JsonDocument.parse(keys, args.takeBytes());
    long start = args.hasNext() ? args.takeLong() : 0;
    long stop = args.hasNext() ? args.takeLong() : 0;
    args.expectEnd();
    return PathReplies.read(document, path, "array", match -> {
      if (!(match.value() instanceof ArrayNode array)) {
        return null;
      }
      document.budget().spendOn(array);
      int from = Math.clamp(position(start, array), 0, Math.max(0, array.size() - 1));
      int to = stop == 0 ? array.size() : Math.clamp(position(stop, array), 0, array.size());
      return Reply
          .of(IntStream.range(from, to).filter(i -> array.get(i).equals(JsonArrays::compareScalars, wanted))
              .findFirst().orElse(-1));
    });
  }

  /** Zero for equal values of one type, which 0.0 and -0.0 are. */
  private static int compareScalars(JsonNode left, JsonNode right) {
    boolean isEqual = (left.isDouble() && right.isDouble())
        ? left.doubleValue() == right.doubleValue()
        : left.equals(right);
    return isEqual ? 0 : 1;
  }

  /** The array's own list, through which a range changes without a pass over the other elements. */
  static List<JsonNode> elements(ArrayNode array) {
    return (List<JsonNode>) array.values();
  }

  private static long position(long index, ArrayNode array) {
    return index < 0 ? array.size() + index : index;
  }

  private static Reply update(JsonDocument document, JsonPath path, int added,
      Function<ArrayNode, Reply> change) {
    return PathReplies.rearrange(document, path, onArrays(document, added, change));
  }

  private static PathReplies.Action onArrays(JsonDocument document, int added,
      Function<ArrayNode, Reply> change) {
    return match -> {
      document.budget().spend(8L * added + match.value().size() / ELEMENTS_MOVED_PER_STEP);
      return match.value() instanceof ArrayNode array ? change.apply(array) : null;
    };
  }
}
