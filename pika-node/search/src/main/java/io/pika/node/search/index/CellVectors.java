package io.pika.node.search.index;

/** The vectors of a {@link CellPage}, in the form in which queries scan them. Immutable. */
public sealed interface CellVectors permits VectorBlock, SignCodes {
  int size();

  int bytes();
}
