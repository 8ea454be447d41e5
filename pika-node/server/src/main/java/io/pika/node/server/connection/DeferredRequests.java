package io.pika.node.server.connection;

import io.pika.proxy.routing.RouteErrors;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The commands of a frame that its leader left because the replies before them were long. They have their places in the order of replies,
 * and are routed a few at a time, each group when the client has taken the replies of the last. On the connection's event loop.
 */
final class DeferredRequests {
  private final Dispatcher dispatcher;
  private final ClientConnection connection;
  private final Deque<PendingReply> places = new ArrayDeque<>(0);
  private int groupSize = 1;

  DeferredRequests(Dispatcher dispatcher, ClientConnection connection) {
    this.dispatcher = dispatcher;
    this.connection = connection;
  }

  /** Takes a request whose leader has answered this many commands of its frame, which is about as many as fit next time. */
  void add(PendingReply place, int answered) {
    groupSize = Math.max(1, answered);
    places.add(place);
  }

  boolean isEmpty() { return places.isEmpty(); }

  /** If not, a reply or the client resumes the connection. */
  boolean isDue() {
    return !places.isEmpty() && connection.replies().isNext(places.element())
        && connection.channel().isWritable() && connection.memory().maySend();
  }

  /** Routes the next group if it is due, or all if the connection takes no more turns. */
  void route(boolean all) {
    int count = all ? places.size() : !isDue() ? 0 : connection.memory().hasRoom() ? groupSize : 1;
    for (int i = 0; i < count && !places.isEmpty(); i++) {
      PendingReply place = places.remove();
      dispatcher.runNow(connection, place.request(), place);
    }
  }

  /** The client is gone. */
  void discard() {
    while (!places.isEmpty()) {
      places.remove().complete(RouteErrors.DROPPED);
    }
  }
}
