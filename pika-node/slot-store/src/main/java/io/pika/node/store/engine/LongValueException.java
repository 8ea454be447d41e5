package io.pika.node.store.engine;

/** A value is longer than its reader has allowed. The reader may reserve memory for it, and ask again. */
public final class LongValueException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int valueBytes;

  public LongValueException(int valueBytes) {
    super("the value is longer than its reader has allowed", null, false, false);
    this.valueBytes = valueBytes;
  }

  public int valueBytes() {
    return valueBytes;
  }
}
