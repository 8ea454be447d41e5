package io.pika.node.search.index;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.schema.Field;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Consecutive rows of a cell, usually all of them: the vectors, and their documents' keys in one array. Immutable. */
public final class CellPage {
  public static final int MAX_ROWS = 1024;
  /** G1 gives an array of half a region or more whole regions of its own. */
  private static final int MAX_VECTOR_BYTES = 384 << 10;
  private static final int OVERHEAD_BYTES = 112;

  private final CellVectors vectors;
  private final byte[] keys;
  /** Where each key starts, and where the last one ends. */
  private final int[] offsets;

  public enum Form {
    QUANTIZED, SIGNS
  }

  /** @param rows keys with their stored {@link Quantized} vectors */
  public CellPage(Field field, List<Map.Entry<Bytes, byte[]>> rows, Form form) {
    List<byte[]> stored = rows.stream().map(Map.Entry::getValue).toList();
    this.vectors = switch (form) {
      case QUANTIZED -> new VectorBlock(field.vector().dimensions(), stored);
      case SIGNS -> new SignCodes(field.vector(), stored);
    };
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

  public CellVectors vectors() {
    return vectors;
  }

  public Bytes key(int row) {
    return Bytes.of(Arrays.copyOfRange(keys, offsets[row], offsets[row + 1]));
  }

  public long bytes() {
    return (long) OVERHEAD_BYTES + vectors.bytes() + keys.length + (long) Integer.BYTES * offsets.length;
  }
}
