package io.pika.node.search.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.RowWriter;
import io.pika.node.search.schema.Syntax;
import io.pika.node.search.schema.VectorSpec;
import io.pika.proxy.protocol.RefusalException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the difference between a key's stored rows and its current value.
 *
 * @param text null unless the index has posting blocks
 */
record DocumentUpdate(IndexRows index, Centroids.Loader centroids, @Nullable TextWriter text, Bytes key) {
  private static final DocumentRow ABSENT = new DocumentRow(0, 0, 0, List.of());
  private static final byte[] NO_VALUE = {};
  /** A posting that is a row repeats the key. */
  private static final int MAX_KEY_BYTES = 1024;
  private static final int MAX_POSTING_BYTES = 2 << 20;
  private static final int POSTING_OVERHEAD_BYTES = 64;

  void run() {
    byte[] stored = index.storedRow(key);
    DocumentAnalysis analysis = new DocumentAnalysis(index.slot(), index.schema());
    DocumentRow current = null;
    List<String> failure = List.of();
    try {
      current = checked(analysis.row(key.array()));
    } catch (RefusalException unfit) {
      failure = List.of(unfit.reply().text().replaceFirst("^ERR ", ""),
          new String(key.array(), 0, Math.min(key.size(), MAX_KEY_BYTES), UTF_8));
    }
    DocumentRow before = stored == null ? ABSENT : DocumentRow.decode(stored);
    byte[] encoded = current == null ? null : current.withNumber(before.number()).encode();
    if (Arrays.equals(stored, encoded) && failure.isEmpty()) {
      return;
    }
    DocumentRow after = Objects.requireNonNullElse(current, ABSENT);
    long records = 0;
    if (text != null) {
      TextWriter.Result result = text.update(key, stored == null ? null : before, current);
      records = result.addedPostings();
      if (result.number() != before.number() && current != null) {
        encoded = current.withNumber(result.number()).encode();
      }
    }
    for (Field field : index.schema().fields()) {
      if (!field.has(Field.Option.NOINDEX) && !(text != null && TextState.hasBlocks(field))
          && !Arrays.equals(before.encoded(field), after.encoded(field))) {
        records += field.type() == Field.Type.VECTOR
            ? updateVector(field, before, after, analysis)
            : updatePostings(field, before, after);
      }
    }
    write(RowNames.documents(), encoded);
    IndexState change = new IndexState(Boolean.compare(encoded != null, stored != null),
        (long) after.length() - before.length(),
        records, failure.isEmpty() ? 0 : 1, failure);
    if (!change.equals(IndexState.EMPTY)) {
      index.rows().put(RowNames.state(), index.state().plus(change).write(new RowWriter()).toArray());
    }
  }

  private @Nullable DocumentRow checked(@Nullable DocumentRow row) {
    if (row != null) {
      Syntax.checkLimit(key.size(), MAX_KEY_BYTES, "bytes in an indexed key");
      long postingBytes = (long) key.size() + POSTING_OVERHEAD_BYTES;
      // A row has more bytes than postings, so only a large one needs counting.
      if (row.bytes() * postingBytes > MAX_POSTING_BYTES) {
        Syntax.checkLimit(
            postingBytes
                * index.schema().fields().stream().mapToLong(field -> postings(field, row).size()).sum(),
            MAX_POSTING_BYTES, "bytes of postings for a document");
      }
    }
    return row;
  }

  private void write(byte[] prefix, byte @Nullable [] value) {
    if (value == null) {
      index.rows().delete(RowNames.join(prefix, key.array()));
    } else {
      index.rows().put(RowNames.join(prefix, key.array()), value);
    }
  }

  private int updatePostings(Field field, DocumentRow before, DocumentRow after) {
    Set<Bytes> old = postings(field, before);
    Set<Bytes> wanted = postings(field, after);
    old.stream().filter(each -> !wanted.contains(each)).forEach(each -> write(each.array(), null));
    wanted.stream().filter(each -> !old.contains(each)).forEach(each -> write(each.array(), NO_VALUE));
    return wanted.size() - old.size();
  }

  /** A point is listed under its latitude. */
  static Set<Bytes> postings(Field field, DocumentRow row) {
    FieldValues values = row.of(field);
    Set<Bytes> prefixes = new HashSet<>();
    Stream.concat(values.terms().stream(), values.stems().stream().filter(stem -> !stem.isEmpty())).distinct()
        .forEach(term -> prefixes.add(Bytes.of(RowNames.term(field, term))));
    int step = field.type() == Field.Type.GEO ? 2 : 1;
    for (int i = step - 1; i < values.numbers().size(); i += step) {
      prefixes.add(Bytes.of(RowNames.number(field, values.numbers().get(i))));
    }
    return prefixes;
  }

  private int updateVector(Field field, DocumentRow before, DocumentRow after, DocumentAnalysis analysis) {
    write(RowNames.vectors(field), after.has(field) ? IndexRows.encodeVector(analysis.vector(field)) : null);
    if (field.vector().algorithm() == VectorSpec.Algorithm.HNSW) {
      VectorCells cells = new VectorCells(index, field, centroids);
      if (before.has(field)) {
        cells.remove(key);
      }
      if (after.has(field)) {
        cells.add(key, Quantized.of(analysis.vector(field)));
      }
    }
    return Boolean.compare(after.has(field), before.has(field));
  }
}
