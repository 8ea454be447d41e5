package io.pika.node.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.node.json.path.JsonPath;
import io.pika.node.json.path.Match;
import io.pika.node.json.text.JsonLimits;
import io.pika.node.json.text.JsonWriter;
import io.pika.node.json.text.JsonWriter.Format;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplySize;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The JSON commands that return values, types and sizes. */
final class JsonReads {
  private static final Reply HELP = Reply.array(Reply.bulk("MEMORY <key> [path] - reports the stored bytes"),
      Reply.bulk("HELP - this message"));
  private static final Reply NEEDS_RESP3 = Reply.error("ERR FORMAT argument is not supported on RESP2");

  private JsonReads() {}

  static Reply get(Args args, KeySpace keys) {
    JsonDocument document = JsonDocument.open(keys, args.takeBytes());
    Format format = Format.COMPACT;
    ReplyFormat shape = ReplyFormat.STRING;
    boolean needsResp3 = false;
    List<JsonPath> paths = new ArrayList<>();
    while (args.hasNext()) {
      if (args.takeIf("INDENT")) {
        format = new Format(args.takeText(), format.newline(), format.space());
      } else if (args.takeIf("NEWLINE")) {
        format = new Format(format.indent(), args.takeText(), format.space());
      } else if (args.takeIf("SPACE")) {
        format = new Format(format.indent(), format.newline(), args.takeText());
      } else if (args.takeIf("FORMAT")) {
        // As in Redis, RESP2 refuses the option before the first path and ignores it afterwards.
        needsResp3 |= paths.isEmpty();
        shape = ReplyFormat.take(args, ReplyFormat.STRING);
      } else if (!args.takeIf("NOESCAPE")) {
        paths.add(PathReplies.takePath(args));
      }
      if (paths.size() > JsonLimits.MAX_PATHS) {
        throw new RefusalException("ERR more than " + JsonLimits.MAX_PATHS + " JSON paths");
      }
    }
    if (paths.isEmpty()) {
      paths.add(JsonPath.LEGACY_ROOT);
    }
    Reply reply = document == null
        ? Reply.NIL
        : shape.isExpanded() ? expanded(document, paths, shape, format) : asText(document, paths, format);
    if (needsResp3) {
      return new Reply.ByProtocol(NEEDS_RESP3, reply);
    }
    return document != null && shape.isExpanded()
        ? new Reply.ByProtocol(textOrError(document, paths, format), reply)
        : reply;
  }

  /** An array for each path, in either dialect, with an item for each match. */
  private static Reply expanded(JsonDocument document, List<JsonPath> paths, ReplyFormat shape,
      Format format) {
    List<Reply> byPath = new ArrayList<>();
    long bytes = 0;
    for (JsonPath path : paths) {
      List<Reply> values = new ArrayList<>();
      for (Match match : document.find(path)) {
        values.add(shape.reply(match.value(), format));
        bytes += ReplySize.of(values.getLast());
        JsonLimits.checkBytes(bytes);
      }
      byPath.add(Reply.array(values));
    }
    return Reply.array(byPath);
  }

  /** A legacy path without a match fails only as text. */
  private static Reply textOrError(JsonDocument document, List<JsonPath> paths, Format format) {
    try {
      return asText(document, paths, format);
    } catch (RefusalException refusal) {
      return refusal.reply();
    }
  }

  private static Reply asText(JsonDocument document, List<JsonPath> paths, Format format) {
    if (paths.size() == 1) {
      return Reply.bulk(text(document, paths.getFirst(), format));
    }
    boolean isLegacy = paths.stream().allMatch(JsonPath::isLegacy);
    ObjectNode byPath = JsonNodeFactory.instance.objectNode();
    paths.forEach(path -> byPath.set(path.text(), isLegacy ? first(document, path) : all(document, path)));
    return Reply.bulk(JsonWriter.text(byPath, format));
  }

  private static byte[] text(JsonDocument document, JsonPath path, Format format) {
    if (!path.isRoot() || !format.equals(Format.COMPACT)) {
      return JsonWriter.text(path.isLegacy() ? first(document, path) : all(document, path), format);
    }
    byte[] whole = document.text();
    return path.isLegacy()
        ? whole
        : ByteBuffer.allocate(whole.length + 2).put((byte) '[').put(whole).put((byte) ']').array();
  }

  private static JsonNode first(JsonDocument document, JsonPath path) {
    return document.find(path).stream().findFirst().orElseThrow(() -> PathReplies.missing(path)).value();
  }

  private static JsonNode all(JsonDocument document, JsonPath path) {
    return JsonNodeFactory.instance.arrayNode()
        .addAll(document.find(path).stream().map(Match::value).toList());
  }

  static Reply getMany(Args args, KeySpace keys) {
    JsonPath path = PathReplies.takePath(new Args(args.request(), args.request().size() - 1));
    List<Reply> values = new ArrayList<>();
    long bytes = 0;
    while (args.remaining() > 1) {
      byte[] key = args.takeBytes();
      Entry entry = keys.find(key);
      JsonDocument document = entry == null || !Entry.isJson(entry.type())
          ? null
          : JsonDocument.open(keys, key);
      values.add(document == null || lacks(document, path)
          ? Reply.NIL
          : Reply.bulk(text(document, path, Format.COMPACT)));
      bytes += ReplySize.of(values.getLast());
      JsonLimits.checkBytes(bytes);
    }
    return Reply.array(values);
  }

  private static boolean lacks(JsonDocument document, JsonPath path) {
    return path.isLegacy() && !path.isRoot() && document.find(path).isEmpty();
  }

  static Reply type(Args args, KeySpace keys) {
    JsonDocument document = JsonDocument.open(keys, args.takeBytes());
    JsonPath path = PathReplies.takeLastPath(args);
    Reply types = document == null || lacks(document, path)
        ? Reply.NIL
        : PathReplies.read(document, path, "a value",
            match -> Reply.bulk(PathReplies.typeName(match.value())));
    return new Reply.ByProtocol(types, Reply.array(types));
  }

  static Reply stringLength(Args args, KeySpace keys) {
    return measure(args, keys, "string", value -> Reply.of(value.stringValue().getBytes(UTF_8).length));
  }

  static Reply arrayLength(Args args, KeySpace keys) {
    return measure(args, keys, "array", value -> Reply.of(value.size()));
  }

  static Reply objectLength(Args args, KeySpace keys) {
    return measure(args, keys, "object", value -> Reply.of(value.size()));
  }

  static Reply objectKeys(Args args, KeySpace keys) {
    return measure(args, keys, "object",
        value -> Reply.array(value.propertyNames().stream().map(Reply::bulk).toList()));
  }

  private static Reply measure(Args args, KeySpace keys, String type, Function<JsonNode, Reply> measure) {
    JsonDocument document = JsonDocument.open(keys, args.takeBytes());
    JsonPath path = PathReplies.takeLastPath(args);
    if (document == null && !path.isLegacy()) {
      throw JsonDocument.noKey();
    }
    if (document == null || (type.equals("object") && lacks(document, path))) {
      return Reply.NIL;
    }
    return PathReplies.read(document, path, type, match -> {
      if (match.value().isString()) {
        document.budget().spendOn(match.value());
      }
      return PathReplies.typeName(match.value()).equals(type) ? measure.apply(match.value()) : null;
    });
  }

  static Reply resp(Args args, KeySpace keys) {
    JsonDocument document = JsonDocument.open(keys, args.takeBytes());
    JsonPath path = PathReplies.takeLastPath(args);
    return document == null
        ? Reply.NIL
        : PathReplies.read(document, path, "a value", match -> toResp(match.value()));
  }

  private static Reply toResp(JsonNode value) {
    return switch (value.getNodeType()) {
      case OBJECT -> marked("{", value.propertyStream()
          .flatMap(member -> Stream.of(Reply.bulk(member.getKey()), toResp(member.getValue()))));
      case ARRAY -> marked("[", value.valueStream().map(JsonReads::toResp));
      case STRING -> Reply.bulk(value.stringValue());
      case NUMBER -> PathReplies.number(value);
      case BOOLEAN -> Reply.simple(value.asString());
      default -> Reply.NIL;
    };
  }

  private static Reply marked(String mark, Stream<Reply> items) {
    return Reply.array(Stream.concat(Stream.of(Reply.simple(mark)), items).toList());
  }

  static Reply help(Args args, KeySpace keys) {
    return HELP;
  }

  static Reply memory(Args args, KeySpace keys) {
    JsonDocument document = JsonDocument.open(keys, args.takeBytes());
    JsonPath path = PathReplies.takeLastPath(args);
    if (document == null) {
      return path.isLegacy() ? Reply.ZERO : Reply.EMPTY_ARRAY;
    }
    return PathReplies.read(document, path, "a value", match -> {
      int bytes = JsonWriter.text(match.value()).length;
      document.budget().spend(bytes / 8);
      return Reply.of(bytes);
    });
  }
}
