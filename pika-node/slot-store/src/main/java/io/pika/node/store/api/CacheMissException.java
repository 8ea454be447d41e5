package io.pika.node.store.api;

/**
 * A read that must not block needs data from another machine. Whoever holds the slot's lock undoes the command, releases the lock,
 * fetches the data and runs the command again. Command handlers must let it pass.
 */
public final class CacheMissException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CacheMissException() {
    super("the data is not cached", null, false, false);
  }
}
