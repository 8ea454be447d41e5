package io.pika.node.store.api;

/**
 * What is known of a key without its value.
 *
 * @param type a code of {@link Entry}
 * @param expireAtMs Unix time in milliseconds; 0: never
 */
public record KeyHead(byte type, long expireAtMs) {
  public boolean expires() {
    return expireAtMs != 0;
  }
}
