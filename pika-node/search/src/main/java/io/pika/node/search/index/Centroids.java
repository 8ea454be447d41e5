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
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The centers of a vector field's cells in one slot, by cell number. Immutable. */
public record Centroids(NavigableMap<Integer, byte[]> byCell) {
  private static final int ENTRY_OVERHEAD_BYTES = 80;

  int nearest(Quantized vector) {
    int best = byCell.firstKey();
    float least = Float.POSITIVE_INFINITY;
    for (Map.Entry<Integer, byte[]> cell : byCell.entrySet()) {
      float rank = vector.rank(cell.getValue());
      if (rank < least) {
        least = rank;
        best = cell.getKey();
      }
    }
    return best;
  }

  public List<Integer> nearestFirst(Quantized vector, VectorSpec.Metric metric) {
    return byCell.entrySet().stream()
        .map(cell -> Map.entry(cell.getKey(), vector.rank(cell.getValue(), metric)))
        .sorted(Map.Entry.comparingByValue()).map(Map.Entry::getKey).toList();
  }

  /** Caches centroids by a random stamp that is rewritten with each change, so rollbacks and replication need no invalidation. */
  public static final class Loader {
    private final Cache<Bytes, Centroids> cache = Caffeine.newBuilder().executor(Runnable::run)
        .maximumWeight(Runtime.getRuntime().maxMemory() / 16).expireAfterAccess(Duration.ofMinutes(5))
        .<Bytes, Centroids>weigher(
            (_, all) -> all.byCell.values().stream().mapToInt(row -> row.length + ENTRY_OVERHEAD_BYTES).sum())
        .build();

    public Centroids load(IndexRows index, Field field) {
      byte[] stamp = index.rows().get(RowNames.ofField('s', field));
      Centroids known = stamp == null ? new Centroids(new TreeMap<>()) : cache.getIfPresent(Bytes.of(stamp));
      if (known != null) {
        return known;
      }
      Centroids read = new Centroids(new TreeMap<>());
      byte[] prefix = RowNames.ofField('c', field);
      try (ElementWalk walk = index.rows().walk(prefix, RowNames.end(prefix))) {
        while (walk.next()) {
          read.byCell.put(ByteBuffer.wrap(walk.name()).getInt(prefix.length), walk.value());
        }
      }
      cache.put(Bytes.of(requireNonNull(stamp)), read);
      return read;
    }

    /** Sets a cell's centroid, or removes it if that is null. */
    Centroids change(IndexRows index, Field field, int cell, @Nullable Quantized centroid) {
      Centroids changed = new Centroids(new TreeMap<>(load(index, field).byCell));
      if (centroid == null) {
        changed.byCell.remove(cell);
        index.rows().delete(RowNames.ofCell('c', field, cell));
      } else {
        changed.byCell.put(cell, centroid.stored());
        index.rows().put(RowNames.ofCell('c', field, cell), centroid.stored());
      }
      byte[] old = index.rows().get(RowNames.ofField('s', field));
      if (old != null) {
        cache.invalidate(Bytes.of(old));
      }
      byte[] stamp = new byte[2 * Long.BYTES];
      ThreadLocalRandom.current().nextBytes(stamp);
      index.rows().put(RowNames.ofField('s', field), stamp);
      cache.put(Bytes.of(stamp), changed);
      return changed;
    }
  }
}
