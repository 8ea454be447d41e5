package io.pika.proxy.rdb;

/** Parts of a value that newer servers store and a table cannot. The reader skips and counts them. */
public enum UnsupportedPart {
  FIELD_EXPIRY("expiry times of hash fields"),
  RELEASED_PENDING("pending stream entries released by XNACK"),
  IDEMPOTENCY_IDS("idempotency IDs of stream producers");

  private final String description;

  UnsupportedPart(String description) {
    this.description = description;
  }

  /** A plural noun phrase. */
  public String description() {
    return description;
  }
}
