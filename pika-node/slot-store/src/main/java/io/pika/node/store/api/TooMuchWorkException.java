package io.pika.node.store.api;

/** A command needs more than {@code Batch.bound} allows. Nothing is wrong with it: it belongs to another thread. */
public final class TooMuchWorkException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public TooMuchWorkException() {
    super("more work than this thread may do at a time", null, false, false);
  }
}
