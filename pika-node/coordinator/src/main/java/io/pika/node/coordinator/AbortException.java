package io.pika.node.coordinator;

import io.pika.node.transaction.protocol.Response;
import io.pika.proxy.protocol.Reply;

/** Ends a run that has changed nothing. Unlike a refused command, it passes through MULTI and {@code pcall}. */
final class AbortException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Reason reason;

  sealed interface Reason {}

  /** Locks that the run depended on were released to avoid a deadlock. */
  record Yielded() implements Reason {}

  /** A slot stayed locked for so long that the other slots should be released. */
  record Blocked(int slot) implements Reason {}

  /** A slot's leader did not answer, or has lost the lock. */
  record Unavailable(int slot) implements Reason {}

  /** A participant refuses the transaction, and a restart would not help. */
  record Refused(Reply.Err error) implements Reason {}

  /** An earlier transaction of its pipeline is still running, and may be waiting for one that needs these locks. */
  record Early() implements Reason {}

  /** A watched key has changed. */
  record Touched() implements Reason {}

  AbortException(Reason reason) {
    super(null, null, false, false);
    this.reason = reason;
  }

  /** For a delivery that is not the expected response. */
  static AbortException of(int slot, Delivery delivery) {
    if (delivery instanceof Delivery.Failed(Reply.Err error) && !error.code().equals("IOERR")
        && !error.code().equals("TRYAGAIN")) {
      return new AbortException(new Refused(error));
    }
    if (delivery.is(Response.TOUCHED)) {
      return new AbortException(new Touched());
    }
    return new AbortException(delivery.is(Response.BUSY) ? new Blocked(slot) : new Unavailable(slot));
  }

  Reason reason() {
    return reason;
  }
}
