package io.pika.manager.rest.input;

import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.state.table.ComputeClass;
import org.jspecify.annotations.Nullable;

/** The field {@code compute} of a request. */
public final class ComputeField {
  private ComputeField() {}

  /** Null if the field is absent. */
  public static @Nullable ComputeClass optional(JsonFields body) {
    return body.has("compute") ? required(body) : null;
  }

  public static ComputeClass required(JsonFields body) {
    return ComputeClass.of(body.text("compute"))
        .orElseThrow(
            () -> ApiError.badRequest("invalid_field", "compute must be shared, dedicated or auto", ""));
  }
}
