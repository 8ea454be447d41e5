package io.pika.proxy.routing;

import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.function.UnaryOperator;

/** Can finish a split write of which only some parts ran before another table took its table's place. */
public interface ResumableSink extends ReplySink {
  /**
   * Called instead of {@link #reply}.
   *
   * @param rest makes a request for the keys that are left, from the original one
   * @param merge turns that request's reply into the client's
   */
  void resume(UnaryOperator<Request> rest, UnaryOperator<Reply> merge);
}
