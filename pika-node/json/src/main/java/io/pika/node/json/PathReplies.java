package io.pika.node.json;

import io.pika.node.json.path.JsonPath;
import io.pika.node.json.path.Match;
import io.pika.node.json.text.JsonLimits;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplySize;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Applies a command to the matches of a path, and shapes the reply by the path's dialect. */
final class PathReplies {
  private PathReplies() {}

  /** Returns null if the match has the wrong type for the command. */
  interface Action {
    @Nullable
    Reply apply(Match match);
  }

  static JsonPath takePath(Args args) {
    return args.hasNext() ? JsonPath.parse(args.takeText()) : JsonPath.LEGACY_ROOT;
  }

  static JsonPath takeLastPath(Args args) {
    JsonPath path = takePath(args);
    args.expectEnd();
    return path;
  }

  /** A legacy path answers for its first match. */
  static Reply read(JsonDocument document, JsonPath path, String type, Action action) {
    List<Match> matches = document.find(path);
    if (!path.isLegacy()) {
      return all(applyAll(matches, action));
    }
    if (matches.isEmpty()) {
      throw missing(path);
    }
    Reply reply = action.apply(matches.getFirst());
    if (reply == null) {
      throw new RefusalException("WRONGTYPE wrong type of path value - expected " + type + " but found "
          + typeName(matches.getFirst().value()));
    }
    return reply;
  }

  /** A legacy path changes every match too, and answers for the last. A value that matches twice is changed twice. */
  static Reply update(JsonDocument document, JsonPath path, String type, Action action) {
    List<Optional<Reply>> replies = applyAll(document.find(path),
        match -> action.apply(match.current(document.budget())));
    saveIfApplied(document, path, replies);
    return path.isLegacy() ? last(replies, path, type) : all(replies);
  }

  /** Like {@link #update}, for commands that move the elements of arrays: it changes the matches in {@link ChangeOrder}. */
  static Reply rearrange(JsonDocument document, JsonPath path, Action action) {
    List<Match> matches = document.find(path);
    List<Integer> order = ChangeOrder.ofArrays(matches, document.budget());
    List<Optional<Reply>> replies = applyAll(order.stream().map(matches::get).toList(), action);
    saveIfApplied(document, path, replies);
    if (path.isLegacy()) {
      return last(replies, path, "an array");
    }
    List<Optional<Reply>> byMatch = new ArrayList<>(Collections.nCopies(matches.size(), Optional.empty()));
    for (int i = 0; i < order.size(); i++) {
      byMatch.set(order.get(i), replies.get(i));
    }
    return all(byMatch);
  }

  /** A nil reply is a pop from an empty array, which Redis counts as a write only for a legacy path. */
  private static void saveIfApplied(JsonDocument document, JsonPath path, List<Optional<Reply>> replies) {
    if (replies.stream().flatMap(Optional::stream)
        .anyMatch(each -> path.isLegacy() || !each.equals(Reply.NIL))) {
      document.save();
    }
  }

  private static Reply all(List<Optional<Reply>> replies) {
    return Reply.array(replies.stream().map(each -> each.orElse(Reply.NIL)).toList());
  }

  private static Reply last(List<Optional<Reply>> replies, JsonPath path, String type) {
    return replies.reversed().stream().flatMap(Optional::stream).findFirst()
        .orElseThrow(
            () -> new RefusalException("ERR Path '" + path.text() + "' does not exist or not " + type));
  }

  private static List<Optional<Reply>> applyAll(List<Match> matches, Action action) {
    List<Optional<Reply>> replies = new ArrayList<>();
    long bytes = 0;
    for (Match match : matches) {
      Reply reply = action.apply(match);
      bytes += reply == null ? 0 : ReplySize.of(reply);
      JsonLimits.checkBytes(bytes);
      replies.add(Optional.ofNullable(reply));
    }
    return replies;
  }

  static RefusalException missing(JsonPath path) {
    return new RefusalException("ERR Path '" + path.text() + "' does not exist");
  }

  static String typeName(JsonNode value) {
    return value.isIntegralNumber() ? "integer" : value.getNodeType().name().toLowerCase(Locale.ROOT);
  }

  static Reply number(JsonNode value) {
    if (value.isBigInteger()) {
      return Reply.bigNumber(value.asString());
    }
    return value.isLong() ? Reply.of(value.longValue()) : Reply.doubleNumber(value.doubleValue());
  }
}
