package io.pika.node.coordinator;

import io.pika.node.transaction.protocol.Response;
import io.pika.proxy.protocol.Reply;

/** What became of one message to a participant. */
public sealed interface Delivery {
  record Answered(Response response) implements Delivery {}

  /** The participant replied with an error. The message may still have taken effect. */
  record Failed(Reply.Err error) implements Delivery {}

  enum Unanswered implements Delivery {
    /** The message was not executed, and never will be. */
    REFUSED,
    /** It may have been executed, or may be executed later. */
    UNKNOWN
  }

  default boolean is(Response expected) {
    return this instanceof Answered(Response response) && response.equals(expected);
  }
}
