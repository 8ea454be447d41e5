package io.pika.node.search.leader;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.index.CellPage;
import io.pika.node.search.index.IndexRows;
import io.pika.node.search.index.Quantized;
import io.pika.node.search.index.RowNames;
import io.pika.node.search.index.SignCodes;
import io.pika.node.search.index.VectorBlock;
import io.pika.node.search.query.Hit;
import io.pika.node.search.query.VectorQuery;
import io.pika.node.search.schema.VectorSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Measures the vectors of one slot against a query. For one thread. */
final class VectorScan {
  private static final int MIN_APPROXIMATE_DOCUMENTS = 2000;
  /** Times the square root of the documents: the quantized rows that a query reads at the default effort. */
  private static final int PROBE_FACTOR = 16;
  private static final int DEFAULT_NEIGHBORS = 10;
  /** A filter asks for many candidates, and those that pass it lie in farther cells. So many of them count as one neighbor. */
  private static final int CANDIDATES_PER_NEIGHBOR = 16;

  private final IndexReader reader;
  private final VectorQuery query;
  private final VectorSpec spec;
  private final float[] decoded;

  /** A document and its distance, or its rank among quantized vectors. */
  record Neighbor(Bytes key, double distance) {}

  VectorScan(IndexReader reader, VectorQuery query) {
    this.reader = reader;
    this.query = query;
    this.spec = query.field().vector();
    this.decoded = new float[spec.dimensions()];
  }

  private Neighbor measure(Bytes key, byte[] stored) {
    IndexRows.decodeVector(stored, decoded);
    return new Neighbor(key, spec.distance(query.vector(), decoded));
  }

  void all(Consumer<Neighbor> visitor) {
    reader.scan(RowNames.vectors(query.field()), Long.MAX_VALUE,
        (key, stored) -> visitor.accept(measure(key, stored)));
  }

  void of(List<Bytes> keys, Consumer<Neighbor> visitor) {
    byte[] prefix = RowNames.vectors(query.field());
    reader.lookUp(keys,
        (index, key) -> Optional.ofNullable(index.rows().get(RowNames.join(prefix, key.array()))),
        stored -> stored.length, (key, stored) -> visitor.accept(measure(key, stored)));
  }

  /** The nearest keys in order, which is approximate in a large HNSW field. */
  List<Bytes> nearest(long count) {
    Best<Neighbor> best = new Best<>(count,
        Comparator.comparingDouble(Neighbor::distance).thenComparing(Neighbor::key),
        each -> (long) Hit.OVERHEAD_BYTES + each.key.size(), reader.budget());
    long documents = reader.state().documents();
    double neighbors = Math.max(query.bound(), (double) count / CANDIDATES_PER_NEIGHBOR);
    double rows = Math.max((double) count, (double) query.effort() / VectorSpec.DEFAULT_EFFORT * PROBE_FACTOR
        * Math.sqrt(documents * Math.max(1, neighbors / DEFAULT_NEIGHBORS)));
    if (spec.algorithm() == VectorSpec.Algorithm.FLAT || documents < MIN_APPROXIMATE_DOCUMENTS
        || rows >= documents) {
      all(best::offer);
    } else {
      scanCells(rows, best);
    }
    // A split of a cell can move a vector ahead of the scan.
    return best.finish().stream().map(Neighbor::key).distinct().toList();
  }

  /** Offers the vectors of the nearest cells, until it has seen so many rows. */
  private void scanCells(double rows, Best<Neighbor> best) {
    Quantized quantized = Quantized.of(query.vector());
    VectorBlock.Probe probe = new VectorBlock.Probe(quantized, spec.metric());
    Rescoring rescoring = new Rescoring(reader, query.field(), quantized, best);
    IndexReader.Cells cells = reader.cells(query.field());
    int[] order = cells.centroids().nearestFirst(probe);
    long[] seen = {0};
    for (int i = 0; i < order.length && seen[0] < rows; i++) {
      int cell = order[i];
      reader.scanCell(cells, cell, page -> {
        switch (page.vectors()) {
          case VectorBlock vectors -> offer(page, vectors, probe, best);
          case SignCodes codes -> rescoring.add(cell, page, codes);
        }
        seen[0] += page.vectors().size();
      });
    }
    rescoring.finish();
  }

  /** A hot path. It allocates only for a vector that is among the best so far. */
  private static void offer(CellPage page, VectorBlock vectors, VectorBlock.Probe probe,
      Best<Neighbor> best) {
    int size = vectors.size();
    Neighbor last = best.last();
    for (int row = 0; row < size; row++) {
      double rank = probe.rank(vectors, row);
      if (last == null || Double.compare(rank, last.distance) <= 0) {
        best.offer(new Neighbor(page.key(row), rank));
        last = best.last();
      }
    }
  }
}
