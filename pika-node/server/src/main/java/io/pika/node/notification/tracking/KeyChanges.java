package io.pika.node.notification.tracking;

import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeRole;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.node.engine.Engine;
import io.pika.node.engine.spi.Leadership;
import io.pika.node.idle.TableActivity;
import io.pika.node.notification.feed.Feed;
import io.pika.node.notification.feed.FeedListener;
import io.pika.node.store.api.ChangeListener;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The leader's side of tracking: feeds changed keys to the nodes that track them, and a gap when it stops serving a slot. Any thread. */
public final class KeyChanges implements Feed.Producers {
  private final int self;
  private final Topology topology;
  private final Leadership leadership;
  private final TableActivity activity;
  private final Feed feed;
  private final Map<Integer, Set<Term>> served = new HashMap<>();

  /** One leadership of a slot range. */
  record Term(int from, int to, long epoch) {
    static Set<Term> of(@Nullable Table table, Predicate<SlotRange> filter) {
      return table == null
          ? Set.of()
          : table.ranges().stream().filter(filter)
              .map(range -> new Term(range.from(), range.to(), range.epoch())).collect(Collectors.toSet());
    }
  }

  private record Forwarder(FeedListener source) implements ChangeListener {
    @Override
    public void changed(byte[] key) {
      source.event(key);
    }

    @Override
    public void changedAll() {
      source.gap();
    }
  }

  public KeyChanges(Feed.Network network, Engine engine, Leadership leadership, TableActivity activity) {
    this.self = network.self();
    this.topology = network.topology();
    this.leadership = leadership;
    this.activity = activity;
    this.feed = new Feed("CHANGES", network, this);
    engine.store().ifPresent(store -> store.reportChanges(this::listener));
    topology.listen(_ -> checkLeadership());
  }

  public Feed feed() {
    return feed;
  }

  private @Nullable ChangeListener listener(int table) {
    FeedListener source = feed.source(table);
    return source == null ? null : new Forwarder(source);
  }

  @Override
  public Set<Integer> nodes(Table table) {
    return table.ranges().stream().map(SlotRange::leader).filter(node -> node != SlotRange.NO_LEADER)
        .collect(Collectors.toSet());
  }

  /** Nothing can be cached from a compute node that has run no command, so a wake usually needs no flush. */
  @Override
  public boolean hasHistory(int id) {
    NodeInfo node = topology.node(self);
    return node == null || !node.has(NodeRole.COMPUTE) || activity.count(id) > 0;
  }

  /** Call periodically: a lease ends without a topology change, and a reader may be cut off from the manager. */
  public synchronized void checkLeadership() {
    Set<Integer> tables = feed.tables();
    served.keySet().retainAll(tables);
    for (int id : tables) {
      Set<Term> now = Term.of(topology.table(id), range -> leadership.epoch(id, range.from()) != 0);
      Set<Term> before = served.put(id, now);
      FeedListener source = feed.source(id);
      if (source != null && before != null && !now.containsAll(before)) {
        source.gap();
      }
    }
  }
}
