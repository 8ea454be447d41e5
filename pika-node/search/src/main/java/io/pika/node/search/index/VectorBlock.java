package io.pika.node.search.index;

import io.pika.node.search.schema.VectorSpec;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;

/**
 * {@link Quantized} vectors in one array, with four components in each int. The JIT compiler turns a loop over ints into SIMD instructions,
 * but not a loop that widens bytes. The Vector API would need an incubator module, which slows the start of every node. Immutable.
 *
 * <pre>| component i8 ... | zeros, up to a whole int | scale f32 | squared length f32 | the next vector ...</pre>
 */
public final class VectorBlock implements CellVectors {
  private static final int TRAILER_INTS = Quantized.TRAILER_BYTES / Integer.BYTES;

  private final int dimensions;
  /** The ints of one vector. */
  private final int stride;
  private final int[] packed;

  /** @param rows the stored forms of the vectors */
  VectorBlock(int dimensions, Collection<byte[]> rows) {
    this.dimensions = dimensions;
    this.stride = Math.ceilDiv(dimensions, Integer.BYTES) + TRAILER_INTS;
    this.packed = new int[stride * rows.size()];
    ByteBuffer padded = ByteBuffer.allocate(stride * Integer.BYTES);
    int offset = 0;
    for (byte[] row : rows) {
      padded.put(0, row, 0, dimensions)
          .put(padded.capacity() - Quantized.TRAILER_BYTES, row, dimensions, Quantized.TRAILER_BYTES)
          .asIntBuffer().get(packed, offset, stride);
      offset += stride;
    }
  }

  @Override
  public int size() {
    return packed.length / stride;
  }

  int dimensions() {
    return dimensions;
  }

  @Override
  public int bytes() {
    return packed.length * Integer.BYTES;
  }

  byte[] stored(int vector) {
    ByteBuffer padded = ByteBuffer.allocate(stride * Integer.BYTES);
    padded.asIntBuffer().put(packed, vector * stride, stride);
    return ByteBuffer.allocate(dimensions + Quantized.TRAILER_BYTES).put(padded.array(), 0, dimensions)
        .put(padded.array(), padded.capacity() - Quantized.TRAILER_BYTES, Quantized.TRAILER_BYTES).array();
  }

  /** A vector that is compared with those of blocks. It has an array for each of the four bytes of an int. */
  public static final class Probe {
    private final int[] first;
    private final int[] second;
    private final int[] third;
    private final int[] fourth;
    private final float scale;
    private final VectorSpec.Metric metric;

    public Probe(Quantized vector, VectorSpec.Metric metric) {
      int[] packed = new VectorBlock(vector.stored().length - Quantized.TRAILER_BYTES,
          List.of(vector.stored())).packed;
      this.first = lane(packed, 24);
      this.second = lane(packed, 16);
      this.third = lane(packed, 8);
      this.fourth = lane(packed, 0);
      this.scale = Float.intBitsToFloat(packed[first.length]);
      this.metric = metric;
    }

    private static int[] lane(int[] packed, int shift) {
      int[] lane = new int[packed.length - TRAILER_INTS];
      for (int i = 0; i < lane.length; i++) {
        lane[i] = (byte) (packed[i] >> shift);
      }
      return lane;
    }

    /** Orders the vectors of blocks as their distances from this one do. A hot path; see {@code ./pika bench search}. */
    public float rank(VectorBlock block, int vector) {
      int offset = vector * block.stride;
      int trailer = offset + first.length;
      float product = dotProduct(block.packed, offset, first, second, third, fourth) * scale
          * Float.intBitsToFloat(block.packed[trailer]);
      return metric == VectorSpec.Metric.IP
          ? -product
          : Float.intBitsToFloat(block.packed[trailer + 1]) - 2 * product;
    }

    /** Whether the compiler vectorizes this loop depends on small details of its form. Measure after any change. */
    private static int dotProduct(int[] packed, int offset, int[] first, int[] second, int[] third,
        int[] fourth) {
      int sum = 0;
      for (int i = 0; i < first.length; i++) {
        int four = packed[offset + i];
        sum += ((four << 24) >> 24) * fourth[i] + ((four << 16) >> 24) * third[i]
            + ((four << 8) >> 24) * second[i]
            + (four >> 24) * first[i];
      }
      return sum;
    }
  }
}
