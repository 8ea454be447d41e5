package io.pika.node.coordinator;

import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.ReplySink;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Bounds the bytes of unanswered transactions, which outlive a client that disconnects. Thread-safe. */
public final class RequestBudget {
  /** The queues bound the number of these, so large requests cannot crowd them out. */
  private static final int SMALL_BYTES = 4096;

  private final long limitBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  public RequestBudget(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Returns the sink to answer, or null after refusing the request. One request alone may exceed the limit. */
  public @Nullable ReplySink admit(Request request, ReplySink sink) {
    long bytes = request.rawLength();
    if (bytes <= SMALL_BYTES) {
      return sink;
    }
    ReplySink releasing = reply -> {
      usedBytes.addAndGet(-bytes);
      sink.reply(reply);
    };
    if (usedBytes.addAndGet(bytes) > Math.max(limitBytes, bytes)) {
      releasing.reply(TransactionErrors.OVERLOADED);
      return null;
    }
    return releasing;
  }
}
