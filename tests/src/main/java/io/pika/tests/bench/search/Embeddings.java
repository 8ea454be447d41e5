package io.pika.tests.bench.search;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** Seeded embeddings: 200 overlapping topics in 32 latent dimensions, projected to 384, with noise in each of those. For one thread. */
final class Embeddings {
  static final int DIMENSIONS = 384;
  private static final int LATENT = 32;
  private static final int TOPICS = 200;
  private static final int QUERIES = 100;

  private final SplittableRandom random;
  private final double[][] topics;
  /** By latent dimension, so that the JIT compiler vectorizes the projection. */
  private final double[][] projection;
  private final List<byte[]> queries;

  /** Every instance yields the same vectors. */
  Embeddings() {
    this.random = new SplittableRandom(1);
    this.topics = matrix(TOPICS);
    this.projection = new double[LATENT][DIMENSIONS];
    double[][] weights = matrix(DIMENSIONS);
    for (int i = 0; i < LATENT; i++) {
      for (int dimension = 0; dimension < DIMENSIONS; dimension++) {
        projection[i][dimension] = weights[dimension][i];
      }
    }
    this.queries = Stream.generate(this::next).limit(QUERIES).toList();
  }

  private Embeddings(Embeddings parent) {
    this.random = parent.random.split();
    this.topics = parent.topics;
    this.projection = parent.projection;
    this.queries = parent.queries;
  }

  /** Other vectors about the same topics. */
  Embeddings split() {
    return new Embeddings(this);
  }

  /** Those that recall is measured with. {@link #next} does not yield them. */
  List<byte[]> queries() {
    return queries;
  }

  private double[][] matrix(int rows) {
    return Stream.generate(() -> DoubleStream.generate(random::nextGaussian).limit(LATENT).toArray())
        .limit(rows).toArray(double[][]::new);
  }

  /** A vector is as far from its topic as the topic is from the origin. */
  byte[] next() {
    double[] latent = Arrays.stream(topics[random.nextInt(TOPICS)])
        .map(center -> center + random.nextGaussian()).toArray();
    double[] components = new double[DIMENSIONS];
    Arrays.setAll(components, _ -> 2 * random.nextGaussian());
    for (int i = 0; i < LATENT; i++) {
      addScaled(components, projection[i], latent[i]);
    }
    ByteBuffer vector = ByteBuffer.allocate(DIMENSIONS * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    for (double component : components) {
      vector.putFloat((float) component);
    }
    return vector.array();
  }

  static void addScaled(double[] sum, double[] values, double factor) {
    for (int i = 0; i < sum.length; i++) {
      sum[i] += values[i] * factor;
    }
  }
}
