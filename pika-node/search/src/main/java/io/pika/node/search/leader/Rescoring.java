package io.pika.node.search.leader;

import io.pika.node.search.index.CellPage;
import io.pika.node.search.index.Quantized;
import io.pika.node.search.index.SignCodes;
import io.pika.node.search.leader.VectorScan.Neighbor;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.VectorSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.lucene.util.LongHeap;
import org.apache.lucene.util.NumericUtils;

/** Finds the nearest vectors of pages that have {@link SignCodes}. It reads the stored forms of those that may be among them. One thread. */
final class Rescoring {
  /** Callers ask for about twice the neighbors that they need, so those have a wider margin. */
  private static final float DEVIATIONS = 1.5f;
  private static final int READ_AT_ONCE = 32;
  /** Limits what a query holds of the pages that the cache does not keep. */
  private static final int MAX_PENDING_BYTES = 2 << 20;

  private final IndexReader reader;
  private final Field field;
  private final Quantized quantized;
  private final Best<Neighbor> best;
  private final List<Pending> pending = new ArrayList<>();
  /** A lower bound in the high half, and the place in {@link #pending} in the low half. The lowest bound is on top. */
  private final LongHeap candidates = new LongHeap(CellPage.MAX_ROWS);
  private long pendingBytes;

  private record Pending(int cell, CellPage page) {}

  Rescoring(IndexReader reader, Field field, Quantized quantized, Best<Neighbor> best) {
    this.reader = reader;
    this.field = field;
    this.quantized = quantized;
    this.best = best;
  }

  void add(int cell, CellPage page, SignCodes codes) {
    long bytes = page.bytes() + (long) Long.BYTES * codes.size();
    reader.budget().hold(bytes);
    pendingBytes += bytes;

    float[] bounds = codes.lowerBounds(quantized, DEVIATIONS);
    int limit = limit();
    for (int row = 0; row < bounds.length; row++) {
      // A bound that has overflowed excludes nothing.
      int bound = Float.isFinite(bounds[row])
          ? NumericUtils.floatToSortableInt(bounds[row])
          : Integer.MIN_VALUE;
      if (bound <= limit) {
        candidates.push(((long) bound << Integer.SIZE) | (pending.size() * CellPage.MAX_ROWS + row));
      }
    }
    pending.add(new Pending(cell, page));
    if (pendingBytes >= MAX_PENDING_BYTES) {
      finish();
    }
  }

  /** Offers the pending vectors in the order of their bounds, until no further one can be among the best. */
  void finish() {
    VectorSpec.Metric metric = field.vector().metric();
    for (List<IndexReader.Member> next = take(); !next.isEmpty(); next = take()) {
      reader.members(field, next,
          (member, stored) -> best.offer(new Neighbor(member.key(), quantized.rank(stored, metric))));
    }
    candidates.clear();
    pending.clear();
    reader.budget().hold(-pendingBytes);
    pendingBytes = 0;
  }

  /** The highest bound that can still be among the best. */
  private int limit() {
    Neighbor last = best.last();
    return last == null ? Integer.MAX_VALUE : NumericUtils.floatToSortableInt((float) last.distance());
  }

  /** The next candidates, with those of a cell in the order of their rows. */
  private List<IndexReader.Member> take() {
    int limit = limit();
    int[] places = new int[READ_AT_ONCE];
    int count = 0;
    while (count < places.length && candidates.size() > 0 && (candidates.top() >> Integer.SIZE) <= limit) {
      places[count++] = (int) candidates.pop();
    }
    Arrays.sort(places, 0, count);
    List<IndexReader.Member> members = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Pending from = pending.get(places[i] / CellPage.MAX_ROWS);
      members.add(new IndexReader.Member(from.cell, from.page.key(places[i] % CellPage.MAX_ROWS)));
    }
    return members;
  }
}
