package io.pika.node.search.aggregate;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;

/** The place of a row among the input of a step. It breaks ties, so that results do not depend on the slots or on who computes them. */
record Rank(double place, Bytes key) implements Comparable<Rank> {
  static Rank at(int position) {
    return new Rank(position, Bytes.EMPTY);
  }

  @Override
  public int compareTo(Rank other) {
    int byPlace = Double.compare(place, other.place);
    return byPlace == 0 ? key.compareTo(other.key) : byPlace;
  }

  Rank min(Rank other) {
    return compareTo(other) <= 0 ? this : other;
  }

  void write(RowWriter out) {
    out.real(place).bytes(key.array());
  }

  static Rank read(RowReader in) {
    return new Rank(in.real(), Bytes.of(in.bytes()));
  }
}
