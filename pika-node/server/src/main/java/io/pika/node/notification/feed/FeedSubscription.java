package io.pika.node.notification.feed;

import io.pika.proxy.peer.PeerOperation;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.routing.ReplyReader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Reads one table's events, with one request in flight per producer. Any request that fails is a gap. Any thread. */
final class FeedSubscription {
  private final Feed feed;
  private final int table;
  private final FeedListener listener;
  /** The current reader id at each producer. Replies for other ids are stale. */
  private final Map<Integer, Long> ids = new HashMap<>();
  private final Set<Integer> opening = new HashSet<>();
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private boolean closed;

  FeedSubscription(Feed feed, int table, FeedListener listener) {
    this.feed = feed;
    this.table = table;
    this.listener = listener;
  }

  CompletableFuture<Void> ready() {
    return ready;
  }

  synchronized void follow(Set<Integer> nodes) {
    if (closed) {
      return;
    }
    if (ids.keySet().retainAll(nodes)) {
      opening.retainAll(nodes);
      if (!nodes.contains(feed.network().self())) {
        feed.detach(table, feed.network().self(), listener);
      }
      listener.gap();
    }
    nodes.stream().filter(node -> !ids.containsKey(node)).forEach(this::open);
    checkReady();
  }

  synchronized void close() {
    follow(Set.of());
    closed = true;
  }

  private void open(int node) {
    long id = feed.nextId();
    ids.put(node, id);
    if (node == feed.network().self()) {
      feed.attach(table, node, listener);
      listener.gap();
    } else {
      opening.add(node);
      feed.send(node, table, new PeerOperation.OpenFeed(feed.name(), id), reply -> answered(node, id, reply));
    }
  }

  private synchronized void answered(int node, long id, Reply reply) {
    if (!isCurrent(node, id)) {
      reply.release();
      return;
    }
    if (reply instanceof Reply.Array(List<Reply> events)) {
      events.forEach(this::deliver);
    } else if (!reply.equals(Reply.ZERO)) {
      listener.gap();
    }
    if (reply instanceof Reply.Err) {
      feed.losses().increment();
      feed.network().timer().after(Feed.TICK_MS, () -> reopen(node, id));
    } else {
      feed.send(node, table, new PeerOperation.PollFeed(feed.name(), id), next -> answered(node, id, next));
    }
    opening.remove(node);
    checkReady();
  }

  private void deliver(Reply event) {
    if (ReplyReader.open(event) instanceof Reply.Bulk(byte[] bytes)) {
      listener.event(bytes);
    } else {
      listener.gap();
    }
  }

  private synchronized void reopen(int node, long id) {
    if (isCurrent(node, id)) {
      open(node);
    }
  }

  private boolean isCurrent(int node, long id) {
    return ids.getOrDefault(node, 0L) == id;
  }

  private void checkReady() {
    if (opening.isEmpty()) {
      ready.complete(null);
    }
  }
}
