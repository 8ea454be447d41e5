package io.pika.node.search.query;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A matching document.
 *
 * @param distance from the KNN query's vector, or 0
 * @param sortValue a Double, Bytes, or null if the document lacks the sorted field
 * @param fields its distances, and its content once that is loaded
 */
public record Hit(Bytes key, double score, double distance, @Nullable Object sortValue,
    Map<Bytes, Bytes> fields) {
  public static final Comparator<Hit> NEAREST_FIRST = Comparator.comparingDouble(Hit::distance)
      .thenComparing(Hit::key);
  /** The heap of a hit or a field beside its bytes. */
  public static final int OVERHEAD_BYTES = 96;

  public long bytes() {
    return (long) OVERHEAD_BYTES + key.size() + (sortValue instanceof Bytes text ? text.size() : 0);
  }

  public long fieldBytes() {
    return fields.entrySet().stream()
        .mapToLong(field -> (long) OVERHEAD_BYTES + field.getKey().size() + field.getValue().size()).sum();
  }

  public void write(RowWriter out) {
    out.bytes(key.array()).real(score).real(distance);
    Values.write(out, sortValue);
    out.list(fields.entrySet(),
        (_, field) -> out.bytes(field.getKey().array()).bytes(field.getValue().array()));
  }

  public static Hit read(RowReader in) {
    Hit hit = new Hit(Bytes.of(in.bytes()), in.real(), in.real(), Values.read(in), new LinkedHashMap<>(2));
    for (int left = in.integer(); left > 0; left--) {
      hit.fields.put(Bytes.of(in.bytes()), Bytes.of(in.bytes()));
    }
    return hit;
  }
}
