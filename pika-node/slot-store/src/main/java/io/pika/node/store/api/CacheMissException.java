package io.pika.node.store.api;

import java.util.function.Consumer;

/**
 * A read that must not block needs data from another machine. Whoever holds the slot's lock undoes the command, releases the lock,
 * fetches the data and runs the command again. Command handlers must let it pass.
 */
public final class CacheMissException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CacheMissException() {
    super("the data is not cached", null, false, false);
  }

  /** Runs independent reads. It continues after a miss and throws at the end, so that all their data is fetched together. */
  public static <T> void forEach(Iterable<T> items, Consumer<T> read) {
    CacheMissException missed = null;
    for (T item : items) {
      try {
        read.accept(item);
      } catch (CacheMissException miss) {
        missed = miss;
      }
    }
    if (missed != null) {
      throw missed;
    }
  }
}
