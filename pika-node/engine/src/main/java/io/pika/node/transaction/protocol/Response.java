package io.pika.node.transaction.protocol;

import io.pika.core.bytes.Bytes;

/** A participant's answer to a {@link Message}. */
public sealed interface Response {
  Response BUSY = new Busy();
  Response TOUCHED = new Touched();
  Response LOST = new Lost();
  Response DONE = new Done();
  Response COMMITTED = new Committed();
  Response ABORTED = new Aborted();

  /**
   * The lock is granted.
   *
   * @param token identifies this grant; a delayed duplicate of the LOCK cannot revive it
   * @param nowMs the lock's time, at which the reads ran: the later of the requested time and the slot's clock
   */
  record Locked(long token, long nowMs, Bytes results) implements Response {}

  /** Another transaction holds the lock, or others wait for it. */
  record Busy() implements Response {}

  /** A watched key has changed. The lock was not taken. */
  record Touched() implements Response {}

  record Data(Bytes results) implements Response {}

  /** The lock is no longer held, and nothing was done. */
  record Lost() implements Response {}

  record Done() implements Response {}

  record Committed() implements Response {}

  /** The primary has no decision, and will never commit the transaction. */
  record Aborted() implements Response {}
}
