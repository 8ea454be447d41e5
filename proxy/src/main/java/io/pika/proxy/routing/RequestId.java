package io.pika.proxy.routing;

import io.pika.core.model.Table;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.protocol.Reply;
import org.jspecify.annotations.Nullable;

/** The identity of one request to a serverless table, from its first attempt until it is {@linkplain #close closed}. Thread-safe. */
final class RequestId {
  private final RequestIds.Session session;
  private final int client;
  private final RouterStats stats;
  private volatile RequestTag tag;

  RequestId(RequestIds.Session session, int client, RequestTag tag, RouterStats stats) {
    this.session = session;
    this.client = client;
    this.tag = tag;
    this.stats = stats;
  }

  /** The tag for a request without an id, which must be safe to repeat. Null on a classic table. */
  static @Nullable RequestTag repeatable(@Nullable Table table) {
    return table != null && table.isServerless() ? RequestTag.REPEATABLE : null;
  }

  /** For the next attempt. */
  RequestTag tag() {
    return tag;
  }

  int client() {
    return client;
  }

  boolean isReplay() { return tag.isReplay(); }

  /**
   * Its table has been replaced. Returns whether the request may have run there. If so, its replays only look for its reply: a write that ran
   * now would be missing from the copy of a reshard.
   */
  synchronized boolean staysWithReplacedTable() {
    tag = isReplay() ? tag.asLookup() : tag;
    return isReplay();
  }

  /** The id of one command of this fast-path frame. It stays open as long as the frame's. */
  RequestId part(int position) {
    return new RequestId(session, client, tag.withPart(position), stats);
  }

  /** Takes note of an attempt's outcome. Returns whether the request is to be replayed. */
  boolean attempted(PeerOutcome outcome) {
    boolean lost = Outcomes.isLost(outcome);
    if (lost || outcome instanceof PeerOutcome.Unknown) {
      abandonAttempt();
    }
    if (lost) {
      stats.replayed().increment();
    }
    return lost;
  }

  /** Nobody waits for the current attempt any more, but it may still be executed. */
  synchronized void abandonAttempt() {
    RequestTag last = tag;
    tag = new RequestTag(last.session(), last.cell(), last.part(), last.sequence(), last.acknowledged(),
        last.attempt() + 1, true);
  }

  /** Corrects a write's reply from the router: after an unknown outcome, it must not claim that nothing was executed. */
  Reply qualify(Reply reply) {
    if (!isReplay() || !(reply instanceof Reply.Err error) || error.equals(RouteErrors.DROPPED)
        || error.equals(RouteErrors.SWITCHED)
        || error.code().equals("IOERR")) {
      return reply;
    }
    stats.unknownOutcome().increment();
    return RouteErrors.notReplayed(error);
  }

  /** The request will not be sent again. Idempotent. */
  void close() {
    if (tag.part() == 0) {
      session.close(this);
    }
  }
}
