package io.pika.node.store.api;

/**
 * An in-memory form of some of a collection's rows, such as a search tree over them. The store may keep it between commands, see
 * {@link Elements#takeDecoded}. It must not refer to the command that built it.
 */
public interface DecodedRows {
  /** The first byte of the names of the rows that it depends on. */
  byte prefix();

  /** The heap that it takes now. */
  long bytes();
}
