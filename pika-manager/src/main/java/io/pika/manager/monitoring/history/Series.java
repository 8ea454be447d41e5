package io.pika.manager.monitoring.history;

/** What is kept over time. */
public enum Series {
  /** Commands of clients a second. */
  OPERATIONS(0),
  /** Microseconds within which half of them were answered. */
  P50(1),
  /** The same of 99 in a hundred. */
  P99(2),
  /** Bytes that nodes have in use. */
  MEMORY(3),
  /** Bytes in files. */
  DISK(4), CONNECTIONS(5), KEYS(6),
  /** Capacity units of a serverless table, over all its nodes. */
  CAPACITY(7),
  /** Its CPU demand in capacity units. */
  LOAD(8), READERS(9), WRITERS(10);

  static final int COUNT = values().length;

  private final int place;

  Series(int place) {
    this.place = place;
  }

  /** Among the values of a subject, also on the disk: a new series takes the next one. */
  int place() {
    return place;
  }
}
