package io.pika.manager.rest.http;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The fields of a request's body. Each is taken once; {@link #end} refuses those that nobody took. */
public final class JsonFields {
  private final JsonNode json;
  private final Set<String> taken = new HashSet<>();

  JsonFields(JsonNode json) {
    this.json = json;
  }

  public String text(String name) {
    String value = optionalText(name);
    if (value == null) {
      throw ApiError.badRequest("missing_field", "the field " + name + " is missing", "");
    }
    return value;
  }

  @Nullable
  public String optionalText(String name) {
    JsonNode value = take(name);
    if (value == null) {
      return null;
    }
    if (!value.isString()) {
      throw wrongType(name, "a string");
    }
    return value.asString();
  }

  public boolean has(String name) {
    return take(name) != null;
  }

  public int integer(String name, int otherwise) {
    JsonNode value = take(name);
    if (value == null) {
      return otherwise;
    }
    if (!value.isIntegralNumber() || !value.canConvertToInt()) {
      throw wrongType(name, "a whole number");
    }
    return value.asInt();
  }

  public double number(String name, double otherwise) {
    JsonNode value = take(name);
    if (value != null && !value.isNumber()) {
      throw wrongType(name, "a number");
    }
    return value == null ? otherwise : value.numberValue().doubleValue();
  }

  /** A required whole number from 0 to {@code max}. */
  public long nonNegative(String name, long max) {
    JsonNode value = take(name);
    if (value == null || !value.isIntegralNumber() || !value.canConvertToLong() || value.asLong() < 0
        || value.asLong() > max) {
      throw wrongType(name, "a whole number from 0 to " + max);
    }
    return value.asLong();
  }

  /** A missing object has no fields. */
  public JsonFields object(String name) {
    JsonNode value = take(name);
    if (value != null && !value.isObject()) {
      throw wrongType(name, "an object");
    }
    return new JsonFields(value == null ? Call.object() : value);
  }

  public boolean flag(String name, boolean otherwise) {
    JsonNode value = take(name);
    if (value == null) {
      return otherwise;
    }
    if (!value.isBoolean()) {
      throw wrongType(name, "true or false");
    }
    return value.asBoolean();
  }

  public List<String> texts(String name, List<String> otherwise) {
    JsonNode value = json.get(name);
    return value == null || value.isNull() ? otherwise : texts(name);
  }

  public List<String> texts(String name) {
    return texts(name, take(name), "a list of strings");
  }

  public List<List<String>> listsOfTexts(String name) {
    JsonNode value = take(name);
    String wanted = "a list of lists of strings";
    if (value == null || !value.isArray()) {
      throw wrongType(name, wanted);
    }
    return value.valueStream().map(each -> texts(name, each, wanted)).toList();
  }

  private static List<String> texts(String name, @Nullable JsonNode value, String wanted) {
    if (value == null || !value.isArray()) {
      throw wrongType(name, wanted);
    }
    List<String> texts = new ArrayList<>();
    for (JsonNode each : value) {
      if (!each.isString()) {
        throw wrongType(name, wanted);
      }
      texts.add(each.asString());
    }
    return texts;
  }

  public void end() {
    for (String name : json.propertyNames()) {
      if (!taken.contains(name)) {
        throw ApiError.badRequest("unknown_field", "there is no field " + Call.printable(name),
            taken.isEmpty()
                ? "this route takes none"
                : "supported: " + String.join(", ", taken.stream().sorted().toList()));
      }
    }
  }

  private @Nullable JsonNode take(String name) {
    taken.add(name);
    JsonNode value = json.get(name);
    return value == null || value.isNull() ? null : value;
  }

  private static ApiError wrongType(String name, String wanted) {
    return ApiError.badRequest("invalid_field", "the field " + name + " must be " + wanted, "");
  }
}
