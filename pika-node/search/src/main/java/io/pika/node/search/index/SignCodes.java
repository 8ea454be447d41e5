package io.pika.node.search.index;

import io.pika.node.search.schema.VectorSpec;
import java.util.List;

/**
 * Vectors with one bit per component: the signs of their residuals, which are their differences from their mean. A code gives an
 * estimate of a vector's rank and the standard deviation of its error, so that a query needs the stored forms of only a few vectors. The
 * estimator is that of RaBitQ (Gao and Long, 2024), without its random rotation.
 */
public final class SignCodes implements CellVectors {
  /** With fewer, keys take most of the memory, and estimates exclude too few vectors. */
  static final int MIN_DIMENSIONS = 128;
  private static final int QUERY_BITS = 4;
  private static final int MAX_LEVEL = (1 << QUERY_BITS) - 1;

  private final float[] mean;
  /** The factor of the product with a query in a rank. */
  private final float weight;
  private final int words;
  /** A bit is set for a negative component. */
  private final long[] signs;
  /** The part of each rank that does not depend on the query. */
  private final float[] constants;
  /** A residual is taken to be its signs times this. */
  private final float[] scales;
  /** The root mean square error of that, relative to the scale. */
  private final float[] errors;

  /** @param rows the stored forms of {@link Quantized} vectors */
  SignCodes(VectorSpec spec, List<byte[]> rows) {
    mean = Quantized.meanOf(spec.dimensions(), rows);
    boolean isProduct = spec.metric() == VectorSpec.Metric.IP;
    weight = isProduct ? -1 : -2;
    words = Math.ceilDiv(mean.length, Long.SIZE);
    signs = new long[words * rows.size()];
    constants = new float[rows.size()];
    scales = new float[rows.size()];
    errors = new float[rows.size()];
    for (int vector = 0; vector < rows.size(); vector++) {
      byte[] row = rows.get(vector);
      constants[vector] = (isProduct ? 0 : Quantized.squaredLengthOf(row)) + weight * encode(vector, row);
    }
  }

  /** Returns the vector's product with the mean. */
  private float encode(int vector, byte[] row) {
    float step = Quantized.scaleOf(row);
    float product = 0;
    float magnitudes = 0;
    float squares = 0;
    for (int word = 0; word < words; word++) {
      long bits = 0;
      for (int i = word * Long.SIZE, end = Math.min(mean.length, i + Long.SIZE); i < end; i++) {
        float component = row[i] * step;
        float residual = component - mean[i];
        product += component * mean[i];
        magnitudes += Math.abs(residual);
        squares += residual * residual;
        bits |= (long) (Float.floatToRawIntBits(residual) >>> 31) << i;
      }
      signs[vector * words + word] = bits;
    }
    if (squares > 0) {
      scales[vector] = squares / magnitudes;
      errors[vector] = (float) Math.sqrt(Math.max(0, 1 - magnitudes / scales[vector] / mean.length));
    }
    return product;
  }

  @Override
  public int size() {
    return scales.length;
  }

  @Override
  public int bytes() {
    return signs.length * Long.BYTES + (mean.length + 3 * size()) * Float.BYTES;
  }

  /**
   * For each vector, its estimated {@link VectorBlock.Probe#rank} less so many standard deviations. That is not finite if a float cannot
   * hold it. A hot path; see {@code ./pika bench search}.
   */
  public float[] lowerBounds(Quantized query, float deviations) {
    byte[] levels = query.stored();
    float step = Quantized.scaleOf(levels);
    float[] residual = new float[mean.length];
    float product = 0;
    float squares = 0;
    float largest = MAX_LEVEL * Float.MIN_NORMAL;
    for (int i = 0; i < mean.length; i++) {
      residual[i] = levels[i] * step - mean[i];
      product += residual[i] * mean[i];
      squares += residual[i] * residual[i];
      largest = Math.max(largest, Math.abs(residual[i]));
    }
    float halfStep = largest / MAX_LEVEL;
    long[] planes = bitPlanes(residual, largest);
    float roundingSquares = mean.length * halfStep * halfStep / 3;

    float[] bounds = new float[size()];
    for (int vector = 0; vector < bounds.length; vector++) {
      float withSigns = halfStep * (MAX_LEVEL * mean.length - 2 * differences(vector, planes));
      float deviation = (float) Math.sqrt(errors[vector] * errors[vector] * squares + roundingSquares);
      bounds[vector] = constants[vector]
          + weight * (product + scales[vector] * (withSigns + deviations * deviation));
    }
    return bounds;
  }

  /** Rounds each component to a level, from 0 for the largest to {@link #MAX_LEVEL} for its negation. Each word has a plane per bit. */
  private long[] bitPlanes(float[] residual, float largest) {
    long[] planes = new long[words * QUERY_BITS];
    float levelsPerUnit = MAX_LEVEL / 2f / largest;
    for (int word = 0; word < words; word++) {
      long ones = 0;
      long twos = 0;
      long fours = 0;
      long eights = 0;
      for (int i = word * Long.SIZE, end = Math.min(residual.length, i + Long.SIZE); i < end; i++) {
        long level = (int) ((largest - residual[i]) * levelsPerUnit + 0.5f);
        ones |= (level & 1) << i;
        twos |= ((level >> 1) & 1) << i;
        fours |= ((level >> 2) & 1) << i;
        eights |= (level >> 3) << i;
      }
      int at = word * QUERY_BITS;
      planes[at] = ones;
      planes[at + 1] = twos;
      planes[at + 2] = fours;
      planes[at + 3] = eights;
    }
    return planes;
  }

  /** The Hamming distances from the planes, each weighted by the value of its bit. */
  private int differences(int vector, long[] planes) {
    int sum = 0;
    for (int word = 0; word < words; word++) {
      long bits = signs[vector * words + word];
      int at = word * QUERY_BITS;
      sum += Long.bitCount(bits ^ planes[at]) + 2 * Long.bitCount(bits ^ planes[at + 1])
          + 4 * Long.bitCount(bits ^ planes[at + 2]) + 8 * Long.bitCount(bits ^ planes[at + 3]);
    }
    return sum;
  }
}
