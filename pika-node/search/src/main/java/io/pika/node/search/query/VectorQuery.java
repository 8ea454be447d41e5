package io.pika.node.search.query;

import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.Syntax;
import java.util.Locale;

/**
 * A KNN or range query.
 *
 * @param bound the number of neighbors, or the radius
 * @param alias the name of the distance in results; empty if it is not returned
 */
@SuppressWarnings("ArrayRecordComponent") // Never changed or compared.
public record VectorQuery(Field field, float[] vector, double bound, String alias, int effort) {
  VectorQuery with(String attribute, String value) {
    return switch (attribute.toUpperCase(Locale.ROOT)) {
      case "AS", "YIELD_DISTANCE_AS" -> new VectorQuery(field, vector, bound, value, effort);
      case "EF_RUNTIME" ->
        new VectorQuery(field, vector, bound, alias, (int) Math.max(1, Syntax.number(value)));
      case "HYBRID_POLICY" -> switch (value.toUpperCase(Locale.ROOT)) {
        case "ADHOC_BF" -> new VectorQuery(field, vector, bound, alias, Integer.MAX_VALUE);
        case "BATCHES" -> this;
        default -> throw Syntax.unsupported("hybrid policy", value);
      };
      // Hints that cannot change a result: range queries are exact, and batches size themselves.
      case "EPSILON", "BATCH_SIZE" -> this;
      default -> throw Syntax.unsupported("vector query attribute", attribute);
    };
  }
}
