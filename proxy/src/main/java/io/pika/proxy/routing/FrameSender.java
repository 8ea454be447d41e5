package io.pika.proxy.routing;

import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.RequestLimits;
import io.pika.proxy.protocol.StreakRequests;
import org.jspecify.annotations.Nullable;

/** The session whose pipeline becomes a frame for a serverless table. A frame ends before the first request that it does not admit. */
public interface FrameSender {
  /** See {@link LocalBatch#client}; not 0. */
  int client();

  RequestLimits limits();

  boolean mayBeginWith(Command command);

  /** Admits the leading string commands, which are not parsed. */
  StreakRequests.Filter filter();

  /** Returns what the leader is to run for a request, or null if it is not admitted. The caller releases both. */
  @Nullable
  Request admit(Request request);
}
