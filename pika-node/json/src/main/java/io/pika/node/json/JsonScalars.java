package io.pika.node.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.node.json.path.JsonPath;
import io.pika.node.json.path.Match;
import io.pika.node.json.text.JsonWriter;
import io.pika.node.store.api.KeySpace;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.math.BigInteger;
import java.util.function.BinaryOperator;
import java.util.function.DoubleBinaryOperator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** The JSON commands that change numbers, strings and booleans in place. */
final class JsonScalars {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private JsonScalars() {}

  static Reply increment(Args args, KeySpace keys) {
    return calculate(args, keys, BigInteger::add, Double::sum);
  }

  static Reply multiply(Args args, KeySpace keys) {
    return calculate(args, keys, BigInteger::multiply, (left, right) -> left * right);
  }

  private static Reply calculate(Args args, KeySpace keys, BinaryOperator<BigInteger> exact,
      DoubleBinaryOperator rounded) {
    JsonDocument document = JsonDocument.require(keys, args.takeBytes());
    JsonPath path = PathReplies.takePath(args);
    JsonNode operand = JsonDocument.parse(keys, args.takeBytes());
    if (!operand.isNumber()) {
      throw new RefusalException("ERR bad input number");
    }
    ArrayNode results = NODES.arrayNode();
    Reply last = PathReplies.update(document, path, "a number", match -> {
      if (!match.value().isNumber()) {
        results.addNull();
        return null;
      }
      JsonNode result = result(match, operand, exact, rounded);
      document.replace(match, result);
      results.add(result);
      return Reply.bulk(JsonWriter.text(result));
    });
    return new Reply.ByProtocol(path.isLegacy() ? last : Reply.bulk(JsonWriter.text(results)),
        Reply.array(results.valueStream().map(each -> each.isNull() ? Reply.NIL : PathReplies.number(each))
            .toList()));
  }

  private static JsonNode result(Match match, JsonNode right, BinaryOperator<BigInteger> exact,
      DoubleBinaryOperator rounded) {
    JsonNode left = match.value();
    if (left.isIntegralNumber() && right.isIntegralNumber()) {
      BigInteger integer = exact.apply(left.bigIntegerValue(), right.bigIntegerValue());
      if (integer.bitLength() < Long.SIZE) {
        return NODES.numberNode(integer.longValue());
      }
      // As in Redis, two signed integers give an unsigned one only in an array, and only an unsigned operand outside one gives a double.
      Match parent = match.parent();
      boolean isElement = parent != null && parent.value().isArray();
      boolean areSigned = left.isLong() && right.isLong();
      if ((isElement || !areSigned) && integer.signum() > 0 && integer.bitLength() == Long.SIZE) {
        return NODES.numberNode(integer);
      }
      if (isElement || areSigned) {
        throw new RefusalException("ERR numeric overflow");
      }
    }
    double result = rounded.applyAsDouble(left.doubleValue(), right.doubleValue());
    if (!Double.isFinite(result)) {
      throw new RefusalException("ERR result is not a number");
    }
    return NODES.numberNode(result);
  }

  static Reply append(Args args, KeySpace keys) {
    JsonDocument document = JsonDocument.require(keys, args.takeBytes());
    JsonPath path = args.remaining() > 1 ? PathReplies.takePath(args) : JsonPath.LEGACY_ROOT;
    JsonNode suffix = JsonDocument.parse(keys, args.takeBytes());
    args.expectEnd();
    if (!suffix.isString()) {
      throw new RefusalException(
          "WRONGTYPE wrong type of value - expected string but found " + PathReplies.typeName(suffix));
    }
    return PathReplies.update(document, path, "a string", match -> {
      if (!match.value().isString()) {
        return null;
      }
      String joined = match.value().stringValue() + suffix.stringValue();
      document.budget().spend(joined.length());
      document.replace(match, NODES.stringNode(joined));
      return Reply.of(joined.getBytes(UTF_8).length);
    });
  }

  static Reply toggle(Args args, KeySpace keys) {
    JsonDocument document = JsonDocument.require(keys, args.takeBytes());
    JsonPath path = PathReplies.takeLastPath(args);
    return PathReplies.update(document, path, "a bool", match -> {
      if (!match.value().isBoolean()) {
        return null;
      }
      boolean toggled = !match.value().booleanValue();
      document.replace(match, NODES.booleanNode(toggled));
      return path.isLegacy() ? Reply.bulk(Boolean.toString(toggled)) : Reply.of(toggled ? 1 : 0);
    });
  }
}
