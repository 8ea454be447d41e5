package io.pika.node.search.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.search.schema.VectorSpec;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VectorBlockTest {
  private final Random random = new Random(1);

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 31, 384, 8191, 8192})
  void aBlockKeepsItsVectorsAndRanksThemAsTheirStoredFormsDo(int dimensions) {
    List<byte[]> rows = Stream.generate(() -> vector(dimensions).stored()).limit(20).toList();
    VectorBlock block = new VectorBlock(dimensions, rows);
    Quantized query = vector(dimensions);
    VectorBlock.Probe probe = new VectorBlock.Probe(query, VectorSpec.Metric.L2);

    assertThat(block.size()).isEqualTo(rows.size());
    for (int i = 0; i < rows.size(); i++) {
      assertThat(block.stored(i)).isEqualTo(rows.get(i));
      assertThat(probe.rank(block, i)).isEqualTo(query.rank(rows.get(i)));
    }
  }

  @ParameterizedTest
  @ValueSource(floats = {-2, 0, 3})
  void theRankForTheInnerProductIsItsNegation(float factor) {
    VectorBlock block = new VectorBlock(2,
        List.of(Quantized.of(new float[]{127 * factor, -5 * factor}).stored()));
    VectorBlock.Probe probe = new VectorBlock.Probe(Quantized.of(new float[]{1, 127}), VectorSpec.Metric.IP);

    assertThat(probe.rank(block, 0) + (127 - 5 * 127) * factor).isZero();
  }

  private Quantized vector(int dimensions) {
    float[] vector = new float[dimensions];
    for (int i = 0; i < dimensions; i++) {
      vector[i] = (float) random.nextGaussian();
    }
    return Quantized.of(vector);
  }
}
