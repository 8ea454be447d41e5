package io.pika.tests.bench.serverless;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** Synthetic embeddings: 200 overlapping topics in 32 latent dimensions, projected to 384, with noise in each of those. */
final class Embeddings {
  static final int DIMENSIONS = 384;
  private static final int LATENT = 32;
  private static final int TOPICS = 200;

  private final SplittableRandom random = new SplittableRandom(1);
  private final double[][] topics = matrix(TOPICS);
  private final double[][] projection = matrix(DIMENSIONS);

  private double[][] matrix(int rows) {
    return Stream.generate(() -> DoubleStream.generate(random::nextGaussian).limit(LATENT).toArray())
        .limit(rows).toArray(double[][]::new);
  }

  /** A vector is as far from its topic as the topic is from the origin. */
  byte[] next() {
    double[] latent = Arrays.stream(topics[random.nextInt(TOPICS)])
        .map(center -> center + random.nextGaussian()).toArray();
    ByteBuffer vector = ByteBuffer.allocate(DIMENSIONS * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    for (double[] weights : projection) {
      double component = 2 * random.nextGaussian();
      for (int i = 0; i < LATENT; i++) {
        component += weights[i] * latent[i];
      }
      vector.putFloat((float) component);
    }
    return vector.array();
  }
}
