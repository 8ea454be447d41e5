package io.pika.cli.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Reads the manager's JSON into its body records, for any version of the manager. Unknown fields are ignored.
 * A missing field is null if it is {@code @Nullable}, and otherwise zero, false or empty.
 *
 * <p>Jackson's record binding has no such defaults, and it generates a method handle for each constructor,
 * which slows down every start of the CLI. The launcher turns those off for plain reflection.
 */
public final class Bodies {
  private static final Map<Class<?>, List<Field>> FIELDS = new ConcurrentHashMap<>();

  private record Field(String name, Type type, boolean nullable, boolean unwrapped) {
    Field(RecordComponent component) {
      this(component.getName(), component.getGenericType(),
          component.getAnnotatedType().isAnnotationPresent(Nullable.class),
          component.getAccessor().isAnnotationPresent(JsonUnwrapped.class));
    }

    boolean isIn(JsonNode json) {
      return unwrapped
          ? fields((Class<?>) type).stream().anyMatch(each -> each.isIn(json))
          : json.hasNonNull(name);
    }

    @Nullable
    Object read(JsonNode json) {
      return nullable && !isIn(json) ? null : value(unwrapped ? json : json.path(name), type);
    }
  }

  private Bodies() {}

  public static <T> T read(JsonNode json, Class<T> record) {
    try {
      Object[] values = fields(record).stream().map(field -> field.read(json)).toArray();
      return record.cast(record.getConstructors()[0].newInstance(values));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot create " + record, e);
    }
  }

  public static <T> List<T> list(JsonNode array, Class<T> record) {
    return array.valueStream().map(json -> read(json, record)).toList();
  }

  private static List<Field> fields(Class<?> record) {
    return FIELDS.computeIfAbsent(record,
        _ -> Stream.of(record.getRecordComponents()).map(Field::new).toList());
  }

  private static Object value(JsonNode json, Type type) {
    if (type instanceof ParameterizedType generic) {
      Type element = List.of(generic.getActualTypeArguments()).getLast();
      return generic.getRawType().equals(List.class)
          ? json.valueStream().map(each -> value(each, element)).toList()
          : json.propertyStream()
              .collect(Collectors.toMap(Map.Entry::getKey, each -> value(each.getValue(), element)));
    }
    return switch (((Class<?>) type).getSimpleName()) {
      case "String" -> json.asString("");
      case "boolean", "Boolean" -> json.asBoolean(false);
      case "int", "Integer" -> json.asInt(0);
      case "long", "Long" -> json.asLong(0);
      case "double", "Double" -> json.asDouble(0);
      default -> read(json, (Class<?>) type);
    };
  }
}
