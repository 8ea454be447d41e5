package io.pika.node.notification.monitor;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.node.notification.feed.Feed;
import io.pika.node.notification.feed.FeedListener;
import io.pika.node.notification.pubsub.Message;
import io.pika.node.notification.pubsub.Subscriber;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.CommandSpec;
import io.pika.proxy.protocol.Flag;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports commands at the node that received them, and delivers those of all nodes to this node's MONITOR clients. Any thread. */
public final class Monitors implements Feed.Producers, MeterBinder {
  /** Every connection starts on table 0, so these would show its monitors the logins of other tables. */
  private static final Set<Command> HIDDEN = EnumSet.of(Command.AUTH, Command.HELLO, Command.SELECT);

  private final Topology topology;
  private final Clock clock;
  private final Feed feed;
  private final Map<Integer, Audience> tables = new HashMap<>();
  private final LongAdder gaps = new LongAdder();

  private final class Audience implements FeedListener {
    final Set<Subscriber> clients = ConcurrentHashMap.newKeySet();
    final int table;
    final CompletableFuture<Void> ready;

    Audience(int table) {
      this.table = table;
      this.ready = feed.subscribe(table, this);
    }

    @Override
    public void event(byte[] line) {
      Message message = Message.direct(table, Reply.simple(new String(line, StandardCharsets.US_ASCII)));
      clients.forEach(client -> client.deliver(message));
    }

    @Override
    public void gap() {
      if (!clients.isEmpty()) {
        gaps.increment();
      }
    }
  }

  public Monitors(Feed.Network network, Clock clock) {
    this.topology = network.topology();
    this.clock = clock;
    this.feed = new Feed("COMMANDS", network, this);
  }

  public Feed feed() {
    return feed;
  }

  @Override
  public Set<Integer> nodes(Table table) {
    // Compute nodes report the commands of scripts.
    return Stream.concat(topology.nodes().stream().filter(NodeInfo::acceptsClients).map(NodeInfo::id),
        table.ranges().stream().map(SlotRange::leader).filter(node -> node != SlotRange.NO_LEADER))
        .collect(Collectors.toSet());
  }

  @Override
  public boolean hasHistory(int table) {
    return false;
  }

  /** Completes when every node has been asked for its commands. */
  public synchronized CompletableFuture<Void> add(int table, Subscriber client) {
    Audience audience = tables.computeIfAbsent(table, Audience::new);
    audience.clients.add(client);
    return audience.ready;
  }

  public synchronized void remove(int table, Subscriber client) {
    Audience audience = tables.get(table);
    if (audience != null && audience.clients.remove(client) && audience.clients.isEmpty()) {
      tables.remove(table);
      feed.unsubscribe(table);
    }
  }

  /** As in Redis, administrative commands are left out. */
  public void report(int table, String address, Request request, CommandSpec row) {
    FeedListener source = feed.source(table);
    Table known = topology.table(table);
    if (source != null && known != null && !row.has(Flag.ADMIN) && !HIDDEN.contains(request.command())) {
      source.event(MonitorLine.of(clock.instant(), known.database(), address, request));
    }
  }

  private synchronized int clients() {
    return tables.values().stream().mapToInt(audience -> audience.clients.size()).sum();
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("pika.monitor.clients", this, Monitors::clients).description("Connections in MONITOR mode")
        .register(registry);
    FunctionCounter.builder("pika.monitor.gaps", gaps, LongAdder::doubleValue)
        .description("Times that MONITOR may have missed commands of another node").register(registry);
  }
}
