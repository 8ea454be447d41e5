package io.pika.node.json.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Writes JSON as Redis does. It stops at {@link JsonLimits}, so a tree that shares subtrees cannot exhaust memory. */
public final class JsonWriter {
  /** The array of a path's matches, and the object of several paths. */
  private static final int REPLY_LEVELS = 2;
  private static final int MAX_PLAIN_EXPONENT = 15;
  private static final int MIN_PLAIN_EXPONENT = -5;

  private final StringBuilder out = new StringBuilder(256);
  private final Format format;
  private int values;
  private int deepest;

  /** The options of JSON.GET. */
  public record Format(String indent, String newline, String space) {
    public static final Format COMPACT = new Format("", "", "");
  }

  private JsonWriter(Format format) {
    this.format = format;
  }

  /** The stored form, which {@link JsonReader} is certain to accept. */
  public static byte[] document(JsonNode root) {
    JsonWriter writer = new JsonWriter(Format.COMPACT);
    byte[] text = writer.write(root);
    JsonLimits.checkDepth(writer.deepest);
    JsonLimits.checkValues(writer.values);
    return text;
  }

  public static byte[] text(JsonNode value) {
    return text(value, Format.COMPACT);
  }

  public static byte[] text(JsonNode value, Format format) {
    return new JsonWriter(format).write(value);
  }

  private byte[] write(JsonNode root) {
    value(root, 0);
    byte[] text = out.toString().getBytes(UTF_8);
    JsonLimits.checkBytes(text.length);
    return text;
  }

  private void value(JsonNode node, int depth) {
    values++;
    JsonLimits.checkBytes(out.length());
    if (node.isContainer()) {
      container(node, depth + 1);
    } else if (node.isString()) {
      string(node.stringValue());
    } else if (node.isDouble()) {
      out.append(number(node.doubleValue()));
    } else {
      out.append(node.isNull() ? "null" : node.asString());
    }
  }

  private void container(JsonNode node, int depth) {
    JsonLimits.checkDepth(depth - REPLY_LEVELS);
    deepest = Math.max(deepest, depth);
    out.append(node.isObject() ? '{' : '[');
    for (Map.Entry<String, JsonNode> member : node.properties()) {
      newLine(depth);
      string(member.getKey());
      out.append(':').append(format.space);
      value(member.getValue(), depth);
      out.append(',');
    }
    for (int i = 0; node.isArray() && i < node.size(); i++) {
      newLine(depth);
      value(node.get(i), depth);
      out.append(',');
    }
    if (!node.isEmpty()) {
      out.setLength(out.length() - 1);
      newLine(depth - 1);
    }
    out.append(node.isObject() ? '}' : ']');
  }

  private void newLine(int depth) {
    JsonLimits.checkBytes((long) format.indent.length() * depth + format.newline.length() + out.length());
    out.append(format.newline).repeat(format.indent, depth);
  }

  private void string(String text) {
    out.append('"');
    int from = 0;
    for (int at = 0; at < text.length();) {
      int point = text.codePointAt(at);
      if (point < ' ' || point == '"' || point == '\\'
          || (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE)) {
        int known = "\"\\\b\f\n\r\t".indexOf(point);
        out.append(text, from, at).append('\\');
        if (known < 0) {
          out.append('u').append(Integer.toHexString(0x10000 | point), 1, 5);
        } else {
          out.append("\"\\bfnrt".charAt(known));
        }
        from = at + 1;
      }
      at += Character.charCount(point);
    }
    out.append(text.substring(from)).append('"');
  }

  /** The shortest digits that identify the number, always with a point or an exponent. */
  private static String number(double value) {
    String text = Double.toString(value);
    int mark = text.indexOf('E');
    if (mark < 0) {
      return text;
    }
    int exponent = Integer.parseInt(text.substring(mark + 1));
    if (exponent < MIN_PLAIN_EXPONENT || exponent > MAX_PLAIN_EXPONENT) {
      return text.replace(".0E", "E").replace('E', 'e');
    }
    String plain = new BigDecimal(text).stripTrailingZeros().toPlainString();
    return plain.contains(".") ? plain : plain + ".0";
  }
}
