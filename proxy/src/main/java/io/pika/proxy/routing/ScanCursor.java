package io.pika.proxy.routing;

import io.pika.core.model.FeatureLevel;

/**
 * Converts SCAN cursors between the form that nodes exchange and the form that clients see. JavaScript and Lua keep a cursor in a double, so a
 * client's cursor stays below 2^53.
 *
 * <pre>
 * nodes:   | slot 14         | zero 9           | token 39 |
 * clients: | low slot bits 5 | high slot bits 9 | token 39 |
 * </pre>
 *
 * Both forms are equal for slots 0 to 31, and no other cursor is valid in both. A scan therefore survives a change of the feature level.
 */
public enum ScanCursor {
  /** Clients see the nodes' form, because older nodes fill the zero bits with a longer token. */
  WIDE, COMPACT;

  static final int SLOT_SHIFT = 48;
  private static final int TOKEN_BITS = 39;
  private static final int EXACT_BITS = 53;
  private static final long HIGH_SLOT_BITS = (1L << SLOT_SHIFT) - (1L << TOKEN_BITS);

  public static ScanCursor at(int featureLevel) {
    return featureLevel >= FeatureLevel.SERVERLESS ? COMPACT : WIDE;
  }

  public long toClient(long cursor) {
    return this == WIDE ? cursor : cursor % (1L << EXACT_BITS) | (cursor >>> EXACT_BITS) << TOKEN_BITS;
  }

  /** Leaves negative numbers unchanged. */
  public long fromClient(long cursor) {
    if (this == WIDE || cursor >>> EXACT_BITS != 0) {
      return cursor;
    }
    return (cursor & ~HIGH_SLOT_BITS) | (cursor & HIGH_SLOT_BITS) << (EXACT_BITS - TOKEN_BITS);
  }
}
