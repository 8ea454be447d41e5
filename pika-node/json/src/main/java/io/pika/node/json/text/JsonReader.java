package io.pika.node.json.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.proxy.protocol.RefusalException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Builds a tree that keeps the order of members, and keeps 64-bit integers apart from doubles. */
public final class JsonReader {
  public static final int BYTES_PER_MICROSECOND = 128;
  /** Without a shared table of names, which tenants could fill. */
  private static final JsonFactory PARSERS = JsonFactory.builder()
      .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES).build();
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final char REPLACEMENT = 0xfffd;

  private final JsonParser parser;
  private int values;

  private JsonReader(JsonParser parser) {
    this.parser = parser;
  }

  public static JsonNode parse(byte[] text) {
    JsonLimits.checkBytes(text.length);
    try (JsonParser parser = PARSERS.createParser(ObjectReadContext.empty(), decode(text))) {
      JsonNode root = new JsonReader(parser).value(parser.nextToken(), 1);
      if (parser.nextToken() != null) {
        throw invalid("trailing characters");
      }
      return root;
    } catch (JacksonException e) {
      throw invalid(e.getLocation() == null
          ? "a name or number is too long"
          : "unexpected input at line " + e.getLocation().getLineNr() + " column "
              + e.getLocation().getColumnNr());
    }
  }

  private static String decode(byte[] text) {
    String lenient = new String(text, UTF_8);
    try {
      return lenient.indexOf(REPLACEMENT) < 0
          ? lenient
          : UTF_8.newDecoder().decode(ByteBuffer.wrap(text)).toString();
    } catch (CharacterCodingException e) {
      throw invalid("the text is not UTF-8");
    }
  }

  private JsonNode value(@Nullable JsonToken token, int depth) {
    JsonLimits.checkValues(++values);
    return switch (token) {
      case START_OBJECT -> object(depth);
      case START_ARRAY -> array(depth);
      case VALUE_STRING -> NODES.stringNode(parser.getString());
      case VALUE_NUMBER_INT -> integer();
      case VALUE_NUMBER_FLOAT -> fraction();
      case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(token == JsonToken.VALUE_TRUE);
      case VALUE_NULL -> NODES.nullNode();
      case null, default -> throw invalid("expected a value");
    };
  }

  private JsonNode object(int depth) {
    JsonLimits.checkDepth(depth);
    ObjectNode object = NODES.objectNode();
    for (String name = parser.nextName(); name != null; name = parser.nextName()) {
      object.set(name, value(parser.nextToken(), depth + 1));
    }
    return object;
  }

  private JsonNode array(int depth) {
    JsonLimits.checkDepth(depth);
    ArrayNode array = NODES.arrayNode();
    for (JsonToken next = parser.nextToken(); next != JsonToken.END_ARRAY; next = parser.nextToken()) {
      array.add(value(next, depth + 1));
    }
    return array;
  }

  private JsonNode integer() {
    if (parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
      return NODES.numberNode(parser.getLongValue());
    }
    BigInteger large = parser.getBigIntegerValue();
    return large.signum() > 0 && large.bitLength() <= Long.SIZE ? NODES.numberNode(large) : fraction();
  }

  private JsonNode fraction() {
    double number = parser.getDoubleValue();
    if (!Double.isFinite(number)) {
      throw invalid("number out of range");
    }
    return NODES.numberNode(number);
  }

  private static RefusalException invalid(String reason) {
    return new RefusalException("ERR invalid JSON: " + reason);
  }
}
