package io.pika.node.store;

/**
 * A slot-relative key with its {@link KeyHash}: one command looks for it in several tables, and then writes it. The array is shared, and
 * compares by identity.
 */
record HashedKey(byte[] bytes, long hash) {
  static HashedKey of(byte[] bytes) {
    return new HashedKey(bytes, KeyHash.of(bytes));
  }
}
