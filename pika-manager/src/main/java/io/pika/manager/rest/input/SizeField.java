package io.pika.manager.rest.input;

import io.pika.core.model.ComputeSize;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.JsonFields;

/** The fields units, readers and writers. */
public final class SizeField {
  private SizeField() {}

  /** Missing fields stay as they were, and other fields are refused. */
  public static ComputeSize parse(JsonFields fields, ComputeSize before) {
    double halfUnits = 2 * fields.number("units", before.halfUnits() / 2.0);
    if (halfUnits != Math.rint(halfUnits)) {
      throw ApiError.badRequest("invalid_field", "the field units must be a multiple of 0.5", "");
    }
    ComputeSize size = new ComputeSize((int) halfUnits, fields.integer("readers", before.readers()),
        fields.integer("writers", before.writers()));
    fields.end();
    return size;
  }
}
