package io.pika.node.search.index;

import io.pika.node.search.schema.VectorSpec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.apache.lucene.util.VectorUtil;

/**
 * A vector with one byte per component, for estimates of distances.
 *
 * <pre>| component i8 ... | scale f32 | squared length f32 |</pre>
 */
public final class Quantized {
  static final int TRAILER_BYTES = 2 * Float.BYTES;

  private final byte[] stored;
  /** With zeros for the trailer, so that a product with a stored row needs no copy of the row. */
  private final byte[] padded;
  private final float scale;

  Quantized(byte[] stored) {
    this.stored = stored;
    this.scale = scaleOf(stored);
    this.padded = stored.clone();
    Arrays.fill(padded, padded.length - TRAILER_BYTES, padded.length, (byte) 0);
  }

  public static Quantized of(float[] vector) {
    float largest = Float.MIN_NORMAL;
    for (float component : vector) {
      largest = Math.max(largest, Math.abs(component));
    }
    float scale = largest / Byte.MAX_VALUE;
    ByteBuffer out = ByteBuffer.allocate(vector.length + TRAILER_BYTES);
    long squares = 0;
    for (float component : vector) {
      long level = Math.round(component / largest * Byte.MAX_VALUE);
      squares += level * level;
      out.put((byte) level);
    }
    return new Quantized(out.putFloat(scale).putFloat((float) squares * scale * scale).array());
  }

  static Quantized mean(List<Quantized> vectors) {
    return of(meanOf(vectors.getFirst().stored.length - TRAILER_BYTES,
        vectors.stream().map(Quantized::stored).toList()));
  }

  static float[] meanOf(int dimensions, List<byte[]> rows) {
    float[] sum = new float[dimensions];
    for (byte[] row : rows) {
      float weight = scaleOf(row) / rows.size();
      for (int i = 0; i < sum.length; i++) {
        sum[i] += row[i] * weight;
      }
    }
    return sum;
  }

  static float scaleOf(byte[] row) {
    return ByteBuffer.wrap(row).getFloat(row.length - TRAILER_BYTES);
  }

  static float squaredLengthOf(byte[] row) {
    return ByteBuffer.wrap(row).getFloat(row.length - Float.BYTES);
  }

  byte[] stored() {
    return stored;
  }

  /** Orders stored vectors as their Euclidean distances from this one do. */
  float rank(byte[] other) {
    return rank(other, VectorSpec.Metric.L2);
  }

  /** The {@link VectorBlock.Probe#rank} of a stored vector. */
  public float rank(byte[] other, VectorSpec.Metric metric) {
    float product = VectorUtil.dotProduct(padded, other) * scale * scaleOf(other);
    return metric == VectorSpec.Metric.IP ? -product : squaredLengthOf(other) - 2 * product;
  }
}
