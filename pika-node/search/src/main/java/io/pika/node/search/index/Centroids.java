package io.pika.node.search.index;

import static java.util.Objects.requireNonNull;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pika.core.bytes.Bytes;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.VectorSpec;
import io.pika.node.store.api.ElementWalk;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntPredicate;
import org.apache.lucene.util.NumericUtils;
import org.jspecify.annotations.Nullable;

/** The centers of a vector field's cells in one slot, by cell number. Immutable. */
public final class Centroids {
  private static final int OVERHEAD_BYTES = 200;

  /** Ascending, and in the order of the vectors. */
  private final int[] cells;
  private final VectorBlock vectors;

  private Centroids(int dimensions, NavigableMap<Integer, byte[]> byCell) {
    this.cells = byCell.keySet().stream().mapToInt(Integer::intValue).toArray();
    this.vectors = new VectorBlock(dimensions, byCell.values());
  }

  int size() {
    return cells.length;
  }

  int lastCell() {
    return cells[cells.length - 1];
  }

  private NavigableMap<Integer, byte[]> byCell(IntPredicate wanted) {
    NavigableMap<Integer, byte[]> byCell = new TreeMap<>();
    for (int i = 0; i < cells.length; i++) {
      if (wanted.test(cells[i])) {
        byCell.put(cells[i], vectors.stored(i));
      }
    }
    return byCell;
  }

  Centroids only(Set<Integer> wanted) {
    return new Centroids(vectors.dimensions(), byCell(wanted::contains));
  }

  int nearest(Quantized vector) {
    VectorBlock.Probe probe = new VectorBlock.Probe(vector, VectorSpec.Metric.L2);
    int best = cells[0];
    float least = Float.POSITIVE_INFINITY;
    for (int i = 0; i < cells.length; i++) {
      float rank = probe.rank(vectors, i);
      if (rank < least) {
        least = rank;
        best = cells[i];
      }
    }
    return best;
  }

  /** Returns the numbers of all cells. */
  public int[] nearestFirst(VectorBlock.Probe probe) {
    long[] ranked = new long[cells.length];
    for (int i = 0; i < cells.length; i++) {
      ranked[i] = ((long) NumericUtils.floatToSortableInt(probe.rank(vectors, i)) << Integer.SIZE) | cells[i];
    }
    Arrays.sort(ranked);
    int[] order = new int[ranked.length];
    Arrays.setAll(order, i -> (int) ranked[i]);
    return order;
  }

  /** Caches centroids by a random stamp that is rewritten with each change, so rollbacks and replication need no invalidation. */
  public static final class Loader {
    private final Cache<Bytes, Centroids> cache = Caffeine.newBuilder().executor(Runnable::run)
        .maximumWeight(Runtime.getRuntime().maxMemory() / 16).expireAfterAccess(Duration.ofMinutes(5))
        .<Bytes, Centroids>weigher(
            (_, all) -> OVERHEAD_BYTES + all.vectors.bytes() + Integer.BYTES * all.size())
        .build();

    public Centroids load(IndexRows index, Field field) {
      byte[] stamp = index.rows().get(RowNames.ofField('s', field));
      int dimensions = field.vector().dimensions();
      Centroids known = stamp == null
          ? new Centroids(dimensions, new TreeMap<>())
          : cache.getIfPresent(Bytes.of(stamp));
      if (known != null) {
        return known;
      }
      NavigableMap<Integer, byte[]> byCell = new TreeMap<>();
      byte[] prefix = RowNames.ofField('c', field);
      try (ElementWalk walk = index.rows().walk(prefix, RowNames.end(prefix))) {
        while (walk.next()) {
          byCell.put(ByteBuffer.wrap(walk.name()).getInt(prefix.length), walk.value());
        }
      }
      Centroids read = new Centroids(dimensions, byCell);
      cache.put(Bytes.of(requireNonNull(stamp)), read);
      return read;
    }

    /** Sets a cell's centroid, or removes it if that is null. */
    Centroids change(IndexRows index, Field field, int cell, @Nullable Quantized centroid) {
      NavigableMap<Integer, byte[]> byCell = load(index, field).byCell(other -> other != cell);
      if (centroid == null) {
        index.rows().delete(RowNames.ofCell('c', field, cell));
      } else {
        byCell.put(cell, centroid.stored());
        index.rows().put(RowNames.ofCell('c', field, cell), centroid.stored());
      }
      byte[] old = index.rows().get(RowNames.ofField('s', field));
      if (old != null) {
        cache.invalidate(Bytes.of(old));
      }
      byte[] stamp = new byte[2 * Long.BYTES];
      ThreadLocalRandom.current().nextBytes(stamp);
      index.rows().put(RowNames.ofField('s', field), stamp);
      Centroids changed = new Centroids(field.vector().dimensions(), byCell);
      cache.put(Bytes.of(stamp), changed);
      return changed;
    }
  }
}
