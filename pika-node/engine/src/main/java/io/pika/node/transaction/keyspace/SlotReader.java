package io.pika.node.transaction.keyspace;

/** A transaction's access to the leaders of its table's slots. */
@FunctionalInterface
public interface SlotReader {
  /**
   * Locks the slot unless the transaction holds it, and returns the result of {@link SlotReads#serve} at its leader. Blocks. An unchecked
   * exception passes through the command handlers and ends the attempt.
   */
  byte[] read(int slot, byte[] request);
}
