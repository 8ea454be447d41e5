package io.pika.node.storage.history;

import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Iterates over the keys under a prefix in ascending order, fetching a page at a time. */
final class Listing {
  static final int PAGE_KEYS = 250;

  private final BlockStore blocks;
  private final String prefix;
  private final Deque<String> page = new ArrayDeque<>();
  private String after;
  private boolean lastPage;

  Listing(BlockStore blocks, String prefix) {
    this(blocks, prefix, "");
  }

  Listing(BlockStore blocks, String prefix, String after) {
    this.blocks = blocks;
    this.prefix = prefix;
    this.after = after;
  }

  boolean hasNext() throws StorageException {
    if (page.isEmpty() && !lastPage) {
      page.addAll(blocks.listKeys(prefix, after, PAGE_KEYS));
      lastPage = page.size() < PAGE_KEYS;
    }
    return !page.isEmpty();
  }

  String next() {
    after = page.remove();
    return after;
  }

  /** The next keys, at most so many. */
  List<String> take(int count) throws StorageException {
    List<String> keys = new ArrayList<>();
    while (keys.size() < count && hasNext()) {
      keys.add(next());
    }
    return keys;
  }

  List<String> toList() throws StorageException {
    return take(Integer.MAX_VALUE);
  }
}
