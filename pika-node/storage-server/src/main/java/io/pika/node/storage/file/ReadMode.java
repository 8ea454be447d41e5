package io.pika.node.storage.file;

/** What a read may wait for. Instead of waiting for anything else, it throws a {@link io.pika.node.storage.WouldBlockException}. */
public enum ReadMode {
  BLOCKING,
  /** One key of a batch, which must not delay the others. It may open a local file, but reads only what is in memory. */
  BATCHED,
  /** On an event loop. */
  IMMEDIATE;

  private static final int MAX_READY_STEPS = 4096;

  /** The entries and tombstones that one scan may pass. */
  public long maxSteps() {
    return this == BLOCKING ? Long.MAX_VALUE : MAX_READY_STEPS;
  }
}
