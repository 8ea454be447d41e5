package io.pika.node.type.rank;

import java.util.Arrays;

/**
 * The first eight bytes of every name in one leaf, in order. In a sorted set these are the scores, so a member whose score is unique in its leaf
 * is ranked without reading a row. A hot path.
 */
final class LeafWords {
  static final int TIED = -1;
  private static final int OVERHEAD_BYTES = 40;
  private static final int SPARE = 4;

  private long[] words;
  private int size;

  LeafWords(int expectedSize) {
    words = new long[expectedSize + SPARE];
  }

  /** The number of names before one that is in the leaf, or {@link #TIED}. */
  int rankOf(long word) {
    int at = countBelow(word);
    return at + 1 < size && words[at + 1] == word ? TIED : at;
  }

  void add(long word) {
    if (size == words.length) {
      words = Arrays.copyOf(words, size + 2 * SPARE);
    }
    int at = countBelow(word);
    System.arraycopy(words, at, words, at + 1, size - at);
    words[at] = word;
    size++;
  }

  /** The word must be in the leaf. */
  void remove(long word) {
    int at = countBelow(word);
    size--;
    System.arraycopy(words, at + 1, words, at, size - at);
  }

  long bytes() {
    return OVERHEAD_BYTES + (long) Long.BYTES * words.length;
  }

  /** Unlike the steps of a binary search, these loads do not wait for each other. */
  private int countBelow(long word) {
    int at = 0;
    while (at < size && words[at] < word) {
      at++;
    }
    return at;
  }
}
