package io.pika.tests.bench.search;

import static java.util.Objects.requireNonNull;

import io.pika.tests.bench.apps.Rounds;
import io.pika.tests.bench.apps.Side;
import io.pika.tests.bench.search.VectorIndex.Filter;
import io.pika.tests.bench.search.VectorIndex.Search;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The ten nearest vectors on each build with default settings, and on the rivals at this build's recall. All get the same vectors. */
public final class VectorCases {
  private static final int CLIENTS = 2 * Runtime.getRuntime().availableProcessors();
  /** What default settings should reach. */
  private static final double MIN_RECALL = 0.95;

  private final SearchSetup setup;
  private final int count;
  /** In the order of the columns. */
  private final List<VectorIndex> indexes = new ArrayList<>();
  private final Embeddings queries = new Embeddings().split();

  /** {@code NONE} lets the command line select no rival. */
  public enum Rival {
    REDIS, HNSWLIB, NONE
  }

  private interface Figure {
    double of(VectorIndex index) throws IOException, InterruptedException;
  }

  private VectorCases(SearchSetup setup, int count) {
    this.setup = setup;
    this.count = count;
  }

  public static void run(SearchSetup setup, int count, List<Rival> rivals, Path checkout)
      throws IOException, InterruptedException {
    VectorCases cases = new VectorCases(setup, count);
    try {
      setup.clusters().forEach(cluster -> cases.indexes.add(new TenantIndex(cluster, setup.progress())));
      if (rivals.contains(Rival.REDIS)) {
        cases.indexes.add(new RedisVectorSet(checkout, setup));
      }
      if (rivals.contains(Rival.HNSWLIB)) {
        cases.indexes.add(setup.workplace().keep(new Hnswlib(checkout, setup.workplace())));
      }
      cases.cold();
      cases.warm();
    } finally {
      for (VectorIndex index : cases.indexes) {
        index.close();
      }
    }
  }

  /** A table of its own, because a wake replaces a side's processes. */
  private void cold() throws IOException, InterruptedException {
    List<Side> sides = sides();
    Rounds rounds = setup.tables().apply(String.format(Locale.ROOT, "%,d vectors", count), sides);
    row(rounds, sides, "loading", "%,.0f/s", index -> index.load(count));
    for (Filter filter : Filter.values()) {
      row(rounds, sides, "wake and first query" + suffix(filter), "%,.0f ms",
          index -> index.wakeMillis(queries.next(), new Search(filter, VectorIndex.MIN_EFFORT)));
    }
  }

  private void warm() throws IOException, InterruptedException {
    GroundTruth truth = new GroundTruth(count);
    List<Side> sides = sides();
    Rounds rounds = setup.tables().apply(String.format(Locale.ROOT, "ten nearest of %,d", count), sides);
    for (Filter filter : Filter.values()) {
      Search byDefault = new Search(filter, VectorIndex.MIN_EFFORT);
      double recall = truth.recall(indexes.getFirst(), byDefault);
      Map<VectorIndex, Search> searches = new HashMap<>();
      for (VectorIndex index : indexes) {
        searches.put(index, index instanceof TenantIndex ? byDefault : truth.tune(index, filter, recall));
      }
      row(rounds, sides, "recall" + suffix(filter), "%.3f",
          index -> index.equals(indexes.getFirst())
              ? recall
              : truth.recall(index, requireNonNull(searches.get(index))));
      row(rounds, sides, "EF_RUNTIME or ef" + suffix(filter), "%.0f",
          index -> requireNonNull(searches.get(index)).effort());
      if (recall < MIN_RECALL) {
        row(rounds, sides, "the same for a recall of " + MIN_RECALL, "%.0f",
            index -> truth.tune(index, filter, MIN_RECALL).effort());
      }
      // hnswlib calls its filter under Python's global lock.
      for (int clients : filter == Filter.NONE ? List.of(1, CLIENTS) : List.of(1)) {
        rounds.measure((clients == 1 ? "one client" : clients + " clients") + suffix(filter),
            (side, time, _) -> {
              VectorIndex index = indexes.get(sides.indexOf(side));
              return index.rate(queries, requireNonNull(searches.get(index)), clients, time);
            });
      }
    }
    rounds.memory();
  }

  private List<Side> sides() throws IOException {
    List<Side> sides = new ArrayList<>();
    for (VectorIndex index : indexes) {
      sides.add(index.side());
    }
    return sides;
  }

  private static String suffix(Filter filter) {
    return filter == Filter.NONE ? "" : ", filtered to a tenth";
  }

  private void row(Rounds rounds, List<Side> sides, String title, String format, Figure figure)
      throws IOException, InterruptedException {
    List<String> cells = new ArrayList<>();
    for (VectorIndex index : indexes) {
      cells.add(String.format(Locale.ROOT, format, figure.of(index)));
    }
    rounds.row(title, side -> cells.get(sides.indexOf(side)));
  }
}
