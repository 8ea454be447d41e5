package io.pika.tests.bench.search;

import io.pika.tests.bench.apps.Side;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** One of the compared approximate indexes, with the cosine metric. Vectors are numbered in the order of {@link Embeddings}. Blocks. */
interface VectorIndex extends Closeable {
  int NEIGHBORS = 10;
  /** A vector's tag is its number modulo this. */
  int TAGS = 10;
  /** The default {@code EF_RUNTIME}, and the least {@code ef} that finds {@link #NEIGHBORS}. */
  int MIN_EFFORT = 10;

  /** {@code TAGGED} admits the vectors whose tag is 0. */
  enum Filter {
    NONE, TAGGED
  }

  /** The effort is {@code EF_RUNTIME} or {@code ef}. */
  record Search(Filter filter, int effort) {}

  /** Valid until the next wake. */
  Side side() throws IOException;

  /** Returns the vectors per second. */
  double load(int count) throws IOException;

  /** Moves the index out of memory, and returns the milliseconds until it has answered the query. */
  double wakeMillis(byte[] query, Search search) throws IOException, InterruptedException;

  List<Integer> nearest(byte[] query, Search search) throws IOException;

  /** Queries per second, none of which is repeated. */
  double rate(Embeddings queries, Search search, int clients, Duration time)
      throws IOException, InterruptedException;
}
