package io.pika.node.storage;

/** A read that must not wait needs the disk, the network or a key. Its caller repeats it as one that may. */
public final class WouldBlockException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public WouldBlockException() {
    super("the read would have to wait", null, false, false);
  }
}
