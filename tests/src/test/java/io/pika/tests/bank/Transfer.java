package io.pika.tests.bank;

/** Moves an amount between two accounts, and appends its id to a journal in the same transaction. */
record Transfer(String id, String from, String to, String journal, long amount) {
  /** What the client was told. */
  enum Outcome {
    COMMITTED, ABORTED, UNKNOWN
  }
}
