package io.pika.node.json;

import io.pika.node.json.text.JsonWriter;
import io.pika.node.json.text.JsonWriter.Format;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The FORMAT option: whether values are returned as JSON text or as RESP3 types. */
enum ReplyFormat {
  /** The default of JSON.GET: one text for all matches. */
  STRING,
  /** The default of JSON.ARRPOP: a text for each match. */
  STRINGS,
  /** Numbers, booleans and null as RESP3 types, and other values as text. */
  EXPAND1,
  /** RESP3 types at every level. */
  EXPAND;

  /** Takes the option's value. Of the two text formats, a command accepts only its default. */
  static ReplyFormat take(Args args, ReplyFormat byDefault) {
    String name = args.takeText();
    return Stream.of(byDefault, EXPAND1, EXPAND).filter(format -> format.name().equals(name)).findFirst()
        .orElseThrow(() -> new RefusalException("ERR wrong reply format"));
  }

  boolean isExpanded() { return this == EXPAND1 || this == EXPAND; }

  Reply reply(JsonNode value, Format layout) {
    boolean isText = !isExpanded() || (this == EXPAND1 && (value.isContainer() || value.isString()));
    return isText ? Reply.bulk(JsonWriter.text(value, layout)) : expand(value);
  }

  private static Reply expand(JsonNode value) {
    return switch (value.getNodeType()) {
      case OBJECT -> Reply.map(value.propertyStream()
          .flatMap(member -> Stream.of(Reply.bulk(member.getKey()), expand(member.getValue()))).toList());
      case ARRAY -> Reply.array(value.valueStream().map(ReplyFormat::expand).toList());
      case STRING -> Reply.bulk(value.stringValue());
      case NUMBER -> PathReplies.number(value);
      case BOOLEAN -> Reply.bool(value.booleanValue());
      default -> Reply.NIL;
    };
  }
}
