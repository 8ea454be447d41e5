package io.pika.node.search.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.pika.node.search.schema.VectorSpec;
import io.pika.node.search.schema.VectorSpec.Metric;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SignCodesTest {
  private static final int VECTORS = 1000;

  private final Random random = new Random(1);

  /** Of a normal distribution, 2.3 % lie more than two standard deviations below the mean, and as many above. */
  @ParameterizedTest
  @CsvSource({"L2, 128, 0", "L2, 129, 20", "COSINE, 384, 1", "IP, 200, 0", "IP, 1536, 5"})
  void twoDeviationsHoldNearlyAllRanksAndAreNotWider(Metric metric, int dimensions, float offset) {
    List<byte[]> rows = Stream.generate(() -> Quantized.of(vector(dimensions, offset)).stored())
        .limit(VECTORS).toList();
    SignCodes codes = new SignCodes(spec(metric, dimensions), rows);
    Quantized query = Quantized.of(vector(dimensions, offset));

    float[] lower = codes.lowerBounds(query, 2);
    float[] upper = codes.lowerBounds(query, -2);
    assertThat(IntStream.range(0, VECTORS).filter(i -> query.rank(rows.get(i), metric) < lower[i]).count())
        .isBetween(5L, 45L);
    assertThat(IntStream.range(0, VECTORS).filter(i -> query.rank(rows.get(i), metric) > upper[i]).count())
        .isBetween(5L, 45L);
    assertThat(codes.bytes()).isLessThan(VECTORS * (dimensions / Byte.SIZE + 24));
  }

  @Test
  void equalVectorsHaveTheirExactRank() {
    byte[] row = Quantized.of(vector(128, 1)).stored();
    Quantized query = Quantized.of(vector(128, 1));

    assertThat(new SignCodes(spec(Metric.L2, 128), Collections.nCopies(4, row)).lowerBounds(query, 2))
        .containsOnly(new float[]{query.rank(row)}, within(0.01f));
  }

  private static VectorSpec spec(Metric metric, int dimensions) {
    return new VectorSpec(VectorSpec.Algorithm.HNSW, VectorSpec.Encoding.FLOAT32, dimensions, metric, 10, 16,
        200);
  }

  private float[] vector(int dimensions, float offset) {
    float[] vector = new float[dimensions];
    for (int i = 0; i < dimensions; i++) {
      vector[i] = offset + (float) random.nextGaussian();
    }
    return vector;
  }
}
