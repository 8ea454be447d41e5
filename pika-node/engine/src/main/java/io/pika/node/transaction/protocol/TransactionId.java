package io.pika.node.transaction.protocol;

/**
 * Identifies one attempt of a cross-slot transaction. A restart takes a new id.
 *
 * @param coordinator a random number that the coordinator draws when it starts
 */
public record TransactionId(long coordinator, long sequence) implements Comparable<TransactionId> {
  @Override
  public int compareTo(TransactionId other) {
    int order = Long.compareUnsigned(coordinator, other.coordinator);
    return order != 0 ? order : Long.compareUnsigned(sequence, other.sequence);
  }

  @Override
  public String toString() {
    return Long.toHexString(coordinator) + "-" + sequence;
  }
}
