package io.pika.node.search.leader;

import static io.pika.node.search.index.PostingBlock.SEGMENT_DOCUMENTS;

import io.pika.node.search.index.PostingBlock;
import java.util.BitSet;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A set of document numbers, as a bitmap for each segment. */
final class DocumentNumbers {
  private final NavigableMap<Long, BitSet> bySegment = new TreeMap<>();
  private long size;

  private BitSet offsets(long segment) {
    return bySegment.computeIfAbsent(segment, _ -> new BitSet(SEGMENT_DOCUMENTS));
  }

  void add(long number) {
    BitSet offsets = offsets(number / SEGMENT_DOCUMENTS);
    int offset = (int) (number % SEGMENT_DOCUMENTS);
    size += offsets.get(offset) ? 0 : 1;
    offsets.set(offset);
  }

  void addAll(PostingBlock block) {
    BitSet offsets = offsets(block.segment());
    size -= offsets.cardinality();
    block.forEachOffset(offsets::set);
    size += offsets.cardinality();
  }

  boolean contains(long number) {
    BitSet offsets = size == 0 || number < 0 ? null : bySegment.get(number / SEGMENT_DOCUMENTS);
    return offsets != null && offsets.get((int) (number % SEGMENT_DOCUMENTS));
  }

  long size() {
    return size;
  }

  /** In ascending order. */
  Stream<Long> stream() {
    return bySegment.entrySet().stream().flatMap(
        each -> each.getValue().stream().mapToObj(offset -> each.getKey() * SEGMENT_DOCUMENTS + offset));
  }
}
