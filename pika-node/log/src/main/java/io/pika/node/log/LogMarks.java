package io.pika.node.log;

import java.util.ArrayDeque;
import java.util.stream.Stream;

/**
 * Where some of the newest frames begin: who looks for what was appended a moment ago need not read a whole segment. Together they reach back as far as
 * a segment is long. Under the log's lock of appends.
 */
final class LogMarks {
  private static final int MARKS = 64;

  private final ArrayDeque<Long> marks = new ArrayDeque<>();
  private final long apartBytes;
  private long next;

  LogMarks(long segmentBytes) {
    this.apartBytes = segmentBytes / MARKS;
  }

  /** A frame begins here. A hot path. */
  void offer(long position) {
    if (position >= next) {
      if (marks.size() == MARKS) {
        marks.removeFirst();
      }
      marks.addLast(position);
      next = position + apartBytes;
    }
  }

  Stream<Long> after(long position) {
    return marks.stream().filter(mark -> mark > position);
  }
}
