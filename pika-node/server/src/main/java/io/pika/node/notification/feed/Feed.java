package io.pika.node.notification.feed;

import io.netty.buffer.ByteBuf;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.proxy.peer.PeerOperation;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.routing.ReplyReader;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One kind of event, produced on some nodes and long-polled by others. Unlike with pub/sub, a producer knows whether anybody reads, and a
 * reader knows when it missed something. Polls bypass the router, so they neither wake a table nor keep it awake. Any thread.
 */
public final class Feed {
  static final int TICK_MS = 1_000;
  private static final int TIMEOUT_MS = 5_000;
  private static final Reply LOST = Reply.error("ERR this feed is not open");

  /**
   * What the feed needs to reach other nodes.
   *
   * @param self this node's id
   */
  public record Network(int self, Topology topology, Upstream upstream, PeerTimer timer) {}

  /** Where a feed's events come from. Must not block. */
  public interface Producers {
    Set<Integer> nodes(Table table);

    /** False if a reader that starts now has missed nothing of this node. */
    boolean hasHistory(int table);
  }

  private final String name;
  private final Network network;
  private final Producers producers;
  /** Changed under this object's monitor. */
  private final Map<Integer, FeedSource> sources = new ConcurrentHashMap<>();
  private final Map<Integer, FeedSubscription> subscriptions = new ConcurrentHashMap<>();
  private final AtomicLong lastId = new AtomicLong();
  private final LongAdder losses = new LongAdder();

  /** @param name identifies the feed on the wire, in upper case */
  public Feed(String name, Network network, Producers producers) {
    this.name = name;
    this.network = network;
    this.producers = producers;
    network.topology.listen(_ -> subscriptions.forEach(this::update));
  }

  /** Where to report a table's events; null while nobody reads them. A hot path. */
  public @Nullable FeedListener source(int table) {
    return sources.isEmpty() ? null : sources.get(table);
  }

  /** The tables that have a {@link #source}. */
  public Set<Integer> tables() {
    return Set.copyOf(sources.keySet());
  }

  /**
   * Starts reading a table's events from all nodes. A table has one subscription at a time.
   *
   * @return completes when every producer has answered or failed once
   */
  public CompletableFuture<Void> subscribe(int table, FeedListener listener) {
    FeedSubscription subscription = new FeedSubscription(this, table, listener);
    subscriptions.put(table, subscription);
    update(table, subscription);
    return subscription.ready();
  }

  public void unsubscribe(int table) {
    Objects.requireNonNull(subscriptions.remove(table)).close();
  }

  private void update(int id, FeedSubscription subscription) {
    // Reading the topology under the monitor keeps an older view from replacing a newer one.
    synchronized (subscription) {
      Table table = network.topology.table(id);
      subscription.follow(table == null ? Set.of() : producers.nodes(table));
    }
  }

  public String name() {
    return name;
  }

  /** Answers {@link PeerOperation.OpenFeed}. */
  public Reply open(int node, int table, long id) {
    ReaderQueue queue = new ReaderQueue(id, losses);
    attach(table, node, queue);
    tick(table, node, queue);
    return producers.hasHistory(table) ? Reply.ONE : Reply.ZERO;
  }

  /** Answers {@link PeerOperation.PollFeed}. The reply comes once, within a tick. */
  public void poll(int node, int table, long id, Consumer<Reply> reply) {
    FeedSource source = sources.get(table);
    if (source != null && source.readers.get(node) instanceof ReaderQueue queue && queue.id() == id) {
      queue.poll(reply);
    } else {
      reply.accept(LOST);
    }
  }

  private void tick(int table, int node, ReaderQueue queue) {
    if (queue.tick()) {
      network.timer.after(TICK_MS, () -> tick(table, node, queue));
    } else {
      detach(table, node, queue);
      queue.gap();
    }
  }

  synchronized void attach(int table, int node, FeedListener reader) {
    sources.computeIfAbsent(table, _ -> new FeedSource()).readers.put(node, reader);
  }

  synchronized void detach(int table, int node, FeedListener reader) {
    FeedSource source = sources.get(table);
    if (source != null && source.readers.remove(node, reader) && source.readers.isEmpty()) {
      sources.remove(table);
    }
  }

  /** A failure of any kind becomes an error reply. */
  void send(int node, int table, PeerOperation operation, Consumer<Reply> done) {
    network.upstream.send(node,
        new PeerRequest(table, 0, 0, 0, PeerRequest.Order.NONE, 2, TIMEOUT_MS, operation.encode().raw()),
        outcome -> done.accept(outcome instanceof PeerOutcome.Answered(ByteBuf bytes)
            ? ReplyReader.open(Reply.raw(bytes))
            : LOST));
  }

  long nextId() {
    return lastId.incrementAndGet();
  }

  Network network() {
    return network;
  }

  /** Counts failed polls and overflowed queues. */
  public LongAdder losses() {
    return losses;
  }
}
