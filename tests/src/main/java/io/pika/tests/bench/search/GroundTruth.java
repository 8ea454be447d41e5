package io.pika.tests.bench.search;

import io.pika.tests.bench.search.VectorIndex.Filter;
import io.pika.tests.bench.search.VectorIndex.Search;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.Stream;

/** The exact neighbors of the queries. It regenerates the vectors in one pass, because they exceed the heap. */
final class GroundTruth {
  private static final int MAX_EFFORT = 640;

  private final List<byte[]> queries;
  /** For each query, the farthest first. */
  private final List<Queue<Neighbor>> ofAll;
  private final List<Queue<Neighbor>> ofTagged;

  private record Neighbor(int number, double similarity) {}

  GroundTruth(int count) {
    Embeddings embeddings = new Embeddings();
    this.queries = embeddings.queries();
    this.ofAll = queues(queries.size());
    this.ofTagged = queues(queries.size());
    double[][] byDimension = new double[Embeddings.DIMENSIONS][queries.size()];
    for (int query = 0; query < queries.size(); query++) {
      double[] components = normalized(queries.get(query));
      for (int i = 0; i < components.length; i++) {
        byDimension[i][query] = components[i];
      }
    }
    for (int number = 0; number < count; number++) {
      add(number, normalized(embeddings.next()), byDimension);
    }
  }

  private static List<Queue<Neighbor>> queues(int count) {
    return Stream
        .<Queue<Neighbor>>generate(
            () -> new PriorityQueue<>(Comparator.comparingDouble(Neighbor::similarity)))
        .limit(count).toList();
  }

  private static double[] normalized(byte[] vector) {
    ByteBuffer in = ByteBuffer.wrap(vector).order(ByteOrder.LITTLE_ENDIAN);
    double[] components = new double[Embeddings.DIMENSIONS];
    double squares = 0;
    for (int i = 0; i < components.length; i++) {
      components[i] = in.getFloat();
      squares += components[i] * components[i];
    }
    double[] normalized = new double[components.length];
    Embeddings.addScaled(normalized, components, 1 / Math.sqrt(squares));
    return normalized;
  }

  private void add(int number, double[] vector, double[][] queriesByDimension) {
    double[] similarities = new double[queries.size()];
    for (int i = 0; i < vector.length; i++) {
      Embeddings.addScaled(similarities, queriesByDimension[i], vector[i]);
    }
    for (int query = 0; query < similarities.length; query++) {
      offer(ofAll.get(query), number, similarities[query]);
      if (number % VectorIndex.TAGS == 0) {
        offer(ofTagged.get(query), number, similarities[query]);
      }
    }
  }

  private static void offer(Queue<Neighbor> nearest, int number, double similarity) {
    if (nearest.size() == VectorIndex.NEIGHBORS) {
      if (similarity <= nearest.element().similarity) {
        return;
      }
      nearest.remove();
    }
    nearest.add(new Neighbor(number, similarity));
  }

  double recall(VectorIndex index, Search search) throws IOException {
    List<Queue<Neighbor>> exact = search.filter() == Filter.NONE ? ofAll : ofTagged;
    long found = 0;
    for (int query = 0; query < queries.size(); query++) {
      List<Integer> returned = index.nearest(queries.get(query), search);
      found += exact.get(query).stream().map(Neighbor::number).filter(returned::contains).count();
    }
    return (double) found / (queries.size() * VectorIndex.NEIGHBORS);
  }

  /** The search with the lowest effort that reaches the recall. An index that cannot, because it quantizes, must reach its best. */
  Search tune(VectorIndex index, Filter filter, double recall) throws IOException {
    int low = VectorIndex.MIN_EFFORT;
    int high = low;
    double best = recall(index, new Search(filter, high));
    while (best < recall && high < MAX_EFFORT) {
      high *= 2;
      best = recall(index, new Search(filter, high));
    }
    double wanted = Math.min(recall, best);
    while (low < high) {
      int middle = (low + high) / 2;
      if (recall(index, new Search(filter, middle)) >= wanted) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return new Search(filter, high);
  }
}
