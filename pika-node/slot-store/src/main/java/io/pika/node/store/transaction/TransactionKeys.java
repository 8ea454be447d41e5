package io.pika.node.store.transaction;

/**
 * The slot-relative keys of the rows of cross-slot transactions. They lie between {@link #prepared} and {@link #end}.
 *
 * <pre>
 * | 0x04 | 0x02 |          the prepared write set
 * | 0x04 | 0x03 | id 16 |  a commit decision
 * </pre>
 */
public final class TransactionKeys {
  public static final int PREFIX_BYTES = 2;
  private static final byte INTERNAL = 4;
  private static final byte PREPARED = 2;
  private static final byte DECISION = 3;

  private TransactionKeys() {}

  public static byte[] prepared() {
    return new byte[]{INTERNAL, PREPARED};
  }

  /** The prefix of all decisions. */
  public static byte[] decisions() {
    return new byte[]{INTERNAL, DECISION};
  }

  /** Exclusive. */
  public static byte[] end() {
    return new byte[]{INTERNAL, DECISION + 1};
  }

  public static boolean isPrepared(byte[] key) {
    return key.length == PREFIX_BYTES && key[0] == INTERNAL && key[1] == PREPARED;
  }

  public static boolean isDecision(byte[] key) {
    return key.length > PREFIX_BYTES && key[0] == INTERNAL && key[1] == DECISION;
  }
}
