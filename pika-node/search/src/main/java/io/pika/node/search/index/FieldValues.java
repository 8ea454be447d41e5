package io.pika.node.search.index;

import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;
import java.util.List;

/**
 * What a document has in one field, after analysis.
 *
 * @param sortKey the start of its first text; for a vector, a hash that reveals changes
 * @param terms its tags, or its words in order with {@link #GAP} between the texts of an array
 * @param stems for each word, its stem, or an empty string if that is the word itself
 * @param numbers its numbers, or longitudes and latitudes in turn
 */
public record FieldValues(String sortKey, List<String> terms, List<String> stems, List<Double> numbers) {
  public static final FieldValues NONE = new FieldValues("", List.of(), List.of(), List.of());
  /** Words are in lower case, so this is none. */
  public static final String GAP = "G";

  byte[] encode() {
    return new RowWriter().text(sortKey).list(terms, RowWriter::text).list(stems, RowWriter::text)
        .list(numbers, RowWriter::real).toArray();
  }

  static FieldValues decode(byte[] bytes) {
    RowReader in = new RowReader(bytes);
    return new FieldValues(in.text(), in.list(RowReader::text), in.list(RowReader::text),
        in.list(RowReader::real));
  }

  public String stem(int position) {
    return position < stems.size() && !stems.get(position).isEmpty()
        ? stems.get(position)
        : terms.get(position);
  }
}
