package io.pika.node.store.memtable;

import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * Sorts addresses of {@link MemtableEntries} by their keys: by the four bytes that follow what all have in common, and where these are
 * alike by what follows then. To compare whole keys is to go to each of them again and again, and they lie anywhere in memory.
 */
final class KeySort {
  /** So few are compared. */
  private static final int FEW = 8;

  private final MemtableEntries entries;
  private final int[] addresses;
  private final ArrayDeque<Part> alike = new ArrayDeque<>();

  private record Part(int from, int to) {}

  private KeySort(MemtableEntries entries, int[] addresses) {
    this.entries = entries;
    this.addresses = addresses;
  }

  static void sort(MemtableEntries entries, int[] addresses) {
    new KeySort(entries, addresses).run();
  }

  private void run() {
    long[] words = new long[addresses.length];
    sort(new Part(0, addresses.length), 0);
    while (!alike.isEmpty()) {
      Part part = alike.pop();
      int common = entries.commonPrefix(addresses, part.from, part.to);
      for (int i = part.from; i < part.to; i++) {
        words[i] = entries.word(addresses[i], common) >> Integer.SIZE << Integer.SIZE
            | Integer.toUnsignedLong(addresses[i]);
      }
      Arrays.sort(words, part.from, part.to);
      int from = part.from;
      for (int i = part.from; i < part.to; i++) {
        addresses[i] = (int) words[i];
        if (words[i] >> Integer.SIZE != words[from] >> Integer.SIZE) {
          sort(new Part(from, i), common + Integer.BYTES);
          from = i;
        }
      }
      sort(new Part(from, part.to), common + Integer.BYTES);
    }
  }

  /** Now if they are few, else later. @param length of what their keys have in common, but for zeros where some end before */
  private void sort(Part part, int length) {
    if (part.to - part.from <= FEW) {
      insertionSort(part.from, part.to);
    } else {
      alike.push(new Part(endedFirst(part, length), part.to));
    }
  }

  /** The keys that are no longer than this, a few, come first; returns where the others begin. */
  private int endedFirst(Part part, int length) {
    int others = part.from;
    for (int i = part.from; i < part.to; i++) {
      int at = addresses[i];
      if (entries.keyLength(at) <= length) {
        addresses[i] = addresses[others];
        addresses[others++] = at;
      }
    }
    insertionSort(part.from, others);
    return others;
  }

  private void insertionSort(int low, int high) {
    for (int i = low + 1; i < high; i++) {
      int at = addresses[i];
      int place = i;
      while (place > low && entries.compareKeys(addresses[place - 1], at) > 0) {
        addresses[place] = addresses[place - 1];
        place--;
      }
      addresses[place] = at;
    }
  }
}
