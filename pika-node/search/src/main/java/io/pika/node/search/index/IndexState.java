package io.pika.node.search.index;

import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;
import java.util.List;

/**
 * The counters of an index in one slot, or their sum.
 *
 * @param records its postings and vectors
 * @param failures how often a document was left out because a value did not fit its field
 * @param lastFailure empty, or the error and the key
 */
public record IndexState(long documents, long words, long records, long failures, List<String> lastFailure) {
  public static final IndexState EMPTY = new IndexState(0, 0, 0, 0, List.of());

  public IndexState plus(IndexState other) {
    return new IndexState(documents + other.documents, words + other.words, records + other.records,
        failures + other.failures,
        other.lastFailure.isEmpty() ? lastFailure : other.lastFailure);
  }

  public RowWriter write(RowWriter out) {
    return out.number(documents).number(words).number(records).number(failures).list(lastFailure,
        RowWriter::text);
  }

  public static IndexState read(RowReader in) {
    return new IndexState(in.number(), in.number(), in.number(), in.number(), in.list(RowReader::text));
  }
}
