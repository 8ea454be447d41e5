package io.pika.node.coordinator;

import io.pika.proxy.protocol.Reply;

/** The replies of transactions that did not run to their end. */
public final class TransactionErrors {
  public static final Reply.Err UNKNOWN = Reply.error(
      "IOERR the transaction's commit was not confirmed in time; the outcome of this write is unknown");
  public static final Reply.Err UNAVAILABLE = Reply
      .error("CLUSTERDOWN a slot of this transaction is not served; nothing was changed");
  public static final Reply.Err OVERLOADED = Reply
      .error("TRYAGAIN too many cross-slot transactions are waiting; nothing was changed");
  static final Reply.Err LOCK_TIMEOUT = Reply
      .error("TRYAGAIN the transaction timed out waiting for its slots; nothing was changed");
  static final Reply.Err TOO_SLOW = Reply
      .error("ERR this cross-slot transaction exceeded its time limit; nothing was changed");

  private TransactionErrors() {}
}
