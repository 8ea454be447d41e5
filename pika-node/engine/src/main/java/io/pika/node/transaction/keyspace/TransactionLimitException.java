package io.pika.node.transaction.keyspace;

import io.pika.proxy.protocol.Reply;

/** A transaction needs too much memory. Unlike a refused command, this aborts all of it, and a script cannot catch it. */
public final class TransactionLimitException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Reply.Err reply;

  TransactionLimitException(String text) {
    super(text, null, false, false);
    this.reply = Reply.error(text);
  }

  public Reply.Err reply() {
    return reply;
  }
}
