package io.pika.node.search.index;

import static java.util.Objects.requireNonNull;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;
import io.pika.node.search.schema.VectorSpec;
import io.pika.node.store.api.ElementWalk;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Maintains the approximate index of a vector field: an inverted file that needs no training. A vector joins the cell with the nearest
 * centroid. A cell that outgrows its limit is split by 2-means, and its vectors go to whichever cell is nearest then.
 */
record VectorCells(IndexRows index, Field field, Centroids.Loader centroids) {
  /** Between these bounds the limit follows the number of cells, so both grow with the square root of the data. */
  private static final int MIN_LIMIT = 128;
  private static final int MAX_LIMIT = 1024;
  private static final int SPLIT_ROUNDS = 6;
  /** The vectors of a split cell choose among so many cells around it. */
  private static final int NEIGHBORS = 32;

  /** A cell's size, and its size after its last split, which keeps a cell of equal vectors from being split at every insert. */
  private record Size(long vectors, long afterSplit) {}

  void add(Bytes key, Quantized vector) {
    Centroids all = centroids.load(index, field);
    if (all.size() == 0) {
      all = centroids.change(index, field, 0, vector);
    }
    index.slot().work(all.size() / 8);
    int cell = all.nearest(vector);
    // Reading the size can miss the caches, and the rollback of a cell's row would empty the index's cached cells.
    Size size = grow(cell, 1);
    place(key, vector, cell);
    if (size.vectors > Math.max(Math.clamp(all.size() / 2, MIN_LIMIT, MAX_LIMIT),
        size.afterSplit * 3 / 2)) {
      split(cell, all.lastCell() + 1);
    }
  }

  void remove(Bytes key) {
    int cell = new RowReader(requireNonNull(index.rows().get(location(key)))).integer();
    index.rows().delete(location(key));
    grow(cell, -1);
    leave(key, cell);
  }

  private byte[] location(Bytes key) {
    return RowNames.join(RowNames.ofField('l', field), key.array());
  }

  private void place(Bytes key, Quantized vector, int cell) {
    CellCache.write(index, field, cell,
        () -> index.rows().put(RowNames.member(field, cell, key), vector.stored()));
    index.rows().put(location(key), new RowWriter().number(cell).toArray());
  }

  private void leave(Bytes key, int cell) {
    CellCache.write(index, field, cell, () -> index.rows().delete(RowNames.member(field, cell, key)));
  }

  private Size size(int cell) {
    RowReader in = new RowReader(
        Objects.requireNonNullElse(index.rows().get(RowNames.ofCell('e', field, cell)), new byte[2]));
    return new Size(in.number(), in.number());
  }

  private Size grow(int cell, int by) {
    Size before = size(cell);
    return resize(cell, new Size(before.vectors + by, before.afterSplit));
  }

  private Size resize(int cell, Size size) {
    byte[] name = RowNames.ofCell('e', field, cell);
    if (size.vectors == 0) {
      index.rows().delete(name);
      centroids.change(index, field, cell, null);
    } else {
      index.rows().put(name, new RowWriter().number(size.vectors).number(size.afterSplit).toArray());
    }
    return size;
  }

  private Map<Bytes, Quantized> members(int cell) {
    Map<Bytes, Quantized> members = new LinkedHashMap<>();
    byte[] prefix = RowNames.members(field, cell);
    try (ElementWalk walk = index.rows().walk(prefix, RowNames.end(prefix))) {
      while (members.size() < 2 * MAX_LIMIT && walk.next()) {
        members.put(RowNames.keyOf(walk.name()), new Quantized(walk.value()));
      }
    }
    return members;
  }

  private void split(int cell, int newCell) {
    Map<Bytes, Quantized> members = members(cell);
    index.slot().work(8 * members.size());
    List<Quantized> halves = twoMeans(List.copyOf(members.values()));
    centroids.change(index, field, cell, halves.getFirst());
    Centroids all = centroids.change(index, field, newCell, halves.getLast());
    int[] around = all.nearestFirst(new VectorBlock.Probe(Quantized.mean(halves), VectorSpec.Metric.L2));
    Centroids near = all
        .only(IntStream.concat(IntStream.of(cell, newCell), IntStream.of(around).limit(NEIGHBORS))
            .boxed().collect(Collectors.toSet()));
    Map<Integer, Integer> arrivals = new TreeMap<>(Map.of(newCell, 0));
    members.forEach((key, vector) -> {
      int target = near.nearest(vector);
      if (target != cell) {
        leave(key, cell);
        place(key, vector, target);
        arrivals.merge(target, 1, Integer::sum);
      }
    });
    arrivals.forEach(this::grow);
    long left = size(cell).vectors - arrivals.values().stream().mapToLong(Integer::longValue).sum();
    resize(cell, new Size(left, left));
  }

  /** Starts from two arbitrary halves. Single vectors would be poor seeds, because an outlier stays alone. */
  private static List<Quantized> twoMeans(List<Quantized> vectors) {
    List<Quantized> centers = List.of(Quantized.mean(vectors.subList(0, vectors.size() / 2)),
        Quantized.mean(vectors.subList(vectors.size() / 2, vectors.size())));
    for (int round = 0; round < SPLIT_ROUNDS; round++) {
      byte[] first = centers.getFirst().stored();
      byte[] second = centers.getLast().stored();
      centers = vectors.stream().collect(Collectors.groupingBy(each -> each.rank(first) < each.rank(second)))
          .values().stream()
          .map(Quantized::mean).toList();
    }
    return centers;
  }
}
