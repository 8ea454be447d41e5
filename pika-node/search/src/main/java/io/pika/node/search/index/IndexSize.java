package io.pika.node.search.index;

import static io.pika.node.store.api.Elements.ROW_BYTES;
import static java.util.Objects.requireNonNull;

import io.pika.core.bytes.Bytes;
import io.pika.node.hash.MurmurHash64;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.VectorSpec;
import io.pika.node.store.api.CacheMissException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/** The stored bytes of the rows that documents have in one index, which eviction counts with them. */
record IndexSize(IndexRows index) {
  /** Measuring a document decodes its forward row, under the slot's lock. */
  private static final int SAMPLES = 16;

  /** A document's chance to be measured grows with its size, so that a few large ones are not missed. */
  long estimate(SequencedMap<Bytes, Long> documents) {
    List<Map.Entry<Bytes, Long>> covered = documents.entrySet().stream()
        .filter(document -> index.schema().covers(document.getKey().array())).toList();
    double stride = (double) covered.stream().mapToLong(Map.Entry::getValue).sum() / SAMPLES;
    Map<Bytes, Double> weights = new LinkedHashMap<>();
    double passed = stride / 2;
    for (Map.Entry<Bytes, Long> document : covered) {
      double size = document.getValue().doubleValue();
      passed += size;
      if (covered.size() <= SAMPLES) {
        weights.put(document.getKey(), 1.0);
      } else if (passed >= stride) {
        weights.put(document.getKey(), Math.floor(passed / stride) * stride / size);
        passed %= stride;
      }
    }
    DoubleSummaryStatistics bytes = new DoubleSummaryStatistics();
    CacheMissException.forEach(weights.entrySet(),
        sample -> bytes.accept(sample.getValue() * (double) of(sample.getKey())));
    return Math.round(bytes.getSum());
  }

  private long of(Bytes key) {
    byte[] stored = index.storedRow(key);
    if (stored == null) {
      return 0;
    }
    DocumentRow row = DocumentRow.decode(stored);
    long perRow = (long) ROW_BYTES + key.size();
    long bytes = perRow + RowNames.documents().length + stored.length;
    boolean isNumbered = row.number() != DocumentRow.NO_NUMBER;
    List<Bytes> inBlocks = new ArrayList<>();
    for (Field field : index.schema().fields()) {
      if (isNumbered && TextState.hasBlocks(field)) {
        inBlocks.addAll(DocumentUpdate.postings(field, row));
      } else if (row.has(field) && !field.has(Field.Option.NOINDEX)) {
        bytes += field.type() == Field.Type.VECTOR
            ? ofVector(field, perRow)
            : DocumentUpdate.postings(field, row).stream().mapToLong(prefix -> perRow + prefix.size()).sum();
      }
    }
    return isNumbered
        ? bytes + perRow + RowNames.keyOfNumber(0).length + shareOfBlocks(inBlocks, row.number())
        : bytes;
  }

  /** The documents of a block have equal shares of it. */
  private long shareOfBlocks(List<Bytes> terms, long number) {
    long segment = number / PostingBlock.SEGMENT_DOCUMENTS;
    List<Bytes> sample = terms.stream()
        .sorted(Comparator.comparingLong(term -> MurmurHash64.of(term.array(), 0)))
        .limit(SAMPLES).toList();
    DoubleSummaryStatistics shares = new DoubleSummaryStatistics();
    CacheMissException.forEach(sample, term -> {
      byte[] name = RowNames.block(term.array(), segment);
      byte[] block = requireNonNull(index.rows().get(name));
      shares.accept(
          (double) (ROW_BYTES + name.length + block.length) / new PostingBlock(segment, block).size());
    });
    return Math.round(shares.getAverage() * terms.size());
  }

  /** An approximate index also stores the quantized vector, and the number of its cell. */
  private static long ofVector(Field field, long perRow) {
    long dimensions = field.vector().dimensions();
    long exact = perRow + RowNames.vectors(field).length + Float.BYTES * dimensions;
    return field.vector().algorithm() == VectorSpec.Algorithm.HNSW
        ? exact + 2 * (perRow + RowNames.members(field, 0).length) + dimensions + Quantized.TRAILER_BYTES
        : exact;
  }
}
