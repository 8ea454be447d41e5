package io.pika.node.json;

import io.pika.node.json.path.JsonPath;
import io.pika.node.json.path.Match;
import io.pika.node.json.text.JsonLimits;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplySize;
import java.util.ArrayList;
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
      return Reply.array(applyAll(matches, action).stream().map(each -> each.orElse(Reply.NIL)).toList());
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

  /** A legacy path changes every match too, and answers for the last. */
  static Reply update(JsonDocument document, JsonPath path, String type, Action action) {
    List<Optional<Reply>> replies = applyAll(document.find(path), action);
    document.save();
    if (!path.isLegacy()) {
      return Reply.array(replies.stream().map(each -> each.orElse(Reply.NIL)).toList());
    }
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
    return value.isLong() ? Reply.of(value.longValue()) : Reply.doubleNumber(value.doubleValue());
  }
}
