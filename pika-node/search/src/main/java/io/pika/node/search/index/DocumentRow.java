package io.pika.node.search.index;

import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The forward index of a document. An update derives the old postings from it, and a query decides on it alone whether the document
 * matches. Fields are decoded on first use. For one thread.
 *
 * <pre>| changesAtMs | score | length | fields: FieldValues, or no bytes if it is missing | number, if it has one |</pre>
 */
public final class DocumentRow {
  /** Only a document whose postings are in blocks has a number. */
  static final long NO_NUMBER = -1;
  private static final byte[] MISSING = {};

  private final long changesAtMs;
  private final double score;
  private final int length;
  private final List<byte[]> fields;
  private final long number;
  private final Map<Integer, FieldValues> decoded = new HashMap<>();

  DocumentRow(long changesAtMs, double score, int length, List<byte[]> fields) {
    this(changesAtMs, score, length, fields, NO_NUMBER);
  }

  private DocumentRow(long changesAtMs, double score, int length, List<byte[]> fields, long number) {
    this.number = number;
    this.changesAtMs = changesAtMs;
    this.score = score;
    this.length = length;
    this.fields = fields;
  }

  public static DocumentRow decode(byte[] bytes) {
    RowReader in = new RowReader(bytes);
    return new DocumentRow(in.number(), in.real(), in.integer(), in.list(RowReader::bytes),
        in.hasMore() ? in.number() : NO_NUMBER);
  }

  byte[] encode() {
    RowWriter out = new RowWriter().number(changesAtMs).real(score).number(length).list(fields,
        RowWriter::bytes);
    return (number == NO_NUMBER ? out : out.number(number)).toArray();
  }

  /** Negative if it has none. */
  public long number() {
    return number;
  }

  DocumentRow withNumber(long other) {
    return new DocumentRow(changesAtMs, score, length, fields, other);
  }

  /** Whether something may have expired that the expirer has not deleted yet. */
  boolean isOutdated(long nowMs) {
    return changesAtMs != 0 && changesAtMs <= nowMs;
  }

  public double score() {
    return score;
  }

  /** In words. */
  public int length() {
    return length;
  }

  public long bytes() {
    return fields.stream().mapToLong(field -> field.length).sum();
  }

  byte[] encoded(Field field) {
    return field.number() < fields.size() ? fields.get(field.number()) : MISSING;
  }

  public boolean has(Field field) {
    return encoded(field).length > 0;
  }

  public FieldValues of(Field field) {
    return has(field)
        ? decoded.computeIfAbsent(field.number(), _ -> FieldValues.decode(encoded(field)))
        : FieldValues.NONE;
  }
}
