package io.pika.node.search.index;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.schema.Field;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Consecutive rows of a cell, usually all of them: the vectors in one array, and their documents' keys in another. Immutable. */
public final class CellPage {
  /** G1 gives an array of half a region or more whole regions of its own. */
  private static final int MAX_VECTOR_BYTES = 384 << 10;
  private static final int MAX_ROWS = 1024;
  private static final int OVERHEAD_BYTES = 112;

  private final VectorBlock vectors;
  private final byte[] keys;
  /** Where each key starts, and where the last one ends. */
  private final int[] offsets;

  /** @param rows keys with their stored {@link Quantized} vectors */
  public CellPage(Field field, List<Map.Entry<Bytes, byte[]>> rows) {
    this.vectors = new VectorBlock(field.vector().dimensions(),
        rows.stream().map(Map.Entry::getValue).toList());
    this.keys = new byte[rows.stream().mapToInt(row -> row.getKey().size()).sum()];
    this.offsets = new int[rows.size() + 1];
    ByteBuffer out = ByteBuffer.wrap(keys);
    for (int i = 0; i < rows.size(); i++) {
      offsets[i + 1] = out.put(rows.get(i).getKey().array()).position();
    }
  }

  public static int maxRows(Field field) {
    return Math.min(MAX_ROWS, MAX_VECTOR_BYTES / field.vector().dimensions());
  }

  public VectorBlock vectors() {
    return vectors;
  }

  public Bytes key(int row) {
    return Bytes.of(Arrays.copyOfRange(keys, offsets[row], offsets[row + 1]));
  }

  long bytes() {
    return (long) OVERHEAD_BYTES + vectors.bytes() + keys.length + (long) Integer.BYTES * offsets.length;
  }
}
