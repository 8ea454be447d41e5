package io.pika.node.notification.pubsub;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import io.pika.node.isolation.PatternBudgets;
import io.pika.proxy.protocol.Glob;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Who on this node listens to what, for each scope by itself: a message never leaves the table, or the shared databases, that it
 * was published in. Subscribers name their scope, and everybody else a table. A subscription that was made before a message is published gets it; order among messages is the order of the
 * publishing calls of one thread. Any thread; publishing takes no lock.
 */
public final class Subscriptions {
  private final Map<Integer, OfTable> tables = new ConcurrentHashMap<>();
  private final LongAdder published = new LongAdder();
  private final LongAdder delivered = new LongAdder();
  private final IntFunction<IntConsumer> budgets;
  private final IntUnaryOperator scopes;

  public Subscriptions() {
    this(table -> PatternBudgets.ofDefaultTenant());
  }

  /** @param budgets gives the pattern-matching budget of one request on a table */
  Subscriptions(IntFunction<IntConsumer> budgets) {
    this(budgets, table -> table);
  }

  Subscriptions(IntFunction<IntConsumer> budgets, IntUnaryOperator scopes) {
    this.scopes = scopes;
    this.budgets = budgets;
  }

  /** What one pattern or channel has; no entry is empty. */
  private record Listeners(Glob glob, Set<Subscriber> subscribers) {}

  /** Changed under the lock of its entry in {@link #tables}, read by anybody. */
  private static final class OfTable {
    final Map<Bytes, Listeners> channels = new ConcurrentHashMap<>();
    final Map<Bytes, Listeners> patterns = new ConcurrentHashMap<>();
    final Map<Bytes, Listeners> shards = new ConcurrentHashMap<>();

    Map<Bytes, Listeners> of(ChannelKind kind) {
      return switch (kind) {
        case CHANNEL -> channels;
        case PATTERN -> patterns;
        case SHARD -> shards;
      };
    }

    void add(ChannelKind kind, Bytes name, Subscriber subscriber) {
      of(kind).computeIfAbsent(name,
          any -> new Listeners(new Glob(name.array()), ConcurrentHashMap.newKeySet(1))).subscribers
          .add(subscriber);
    }

    void remove(ChannelKind kind, Bytes name, Subscriber subscriber) {
      Listeners listeners = of(kind).get(name);
      if (listeners != null && listeners.subscribers.remove(subscriber) && listeners.subscribers.isEmpty()) {
        of(kind).remove(name);
      }
    }

    boolean isEmpty() { return channels.isEmpty() && patterns.isEmpty() && shards.isEmpty(); }
  }

  /** Does nothing if the subscriber is there already. */
  public void subscribe(int table, ChannelKind kind, Bytes name, Subscriber subscriber, OwnChannels own) {
    if (own.add(kind, name)) {
      tables.compute(table, (id, known) -> {
        OfTable subscriptions = known == null ? new OfTable() : known;
        subscriptions.add(kind, name, subscriber);
        return subscriptions;
      });
    }
  }

  /** Does nothing if the subscriber is not there. */
  public void unsubscribe(int table, ChannelKind kind, Bytes name, Subscriber subscriber, OwnChannels own) {
    if (own.remove(kind, name)) {
      tables.computeIfPresent(table, (id, known) -> {
        known.remove(kind, name, subscriber);
        return known.isEmpty() ? null : known;
      });
    }
  }

  public void unsubscribeAll(int table, Subscriber subscriber, OwnChannels own) {
    for (ChannelKind kind : ChannelKind.values()) {
      own.names(kind).forEach(name -> unsubscribe(table, kind, name, subscriber, own));
    }
  }

  /** To those of the channel, then to those whose patterns fit. Returns how many got it. */
  public int publish(int table, Bytes channel, byte[] content) {
    published.increment();
    int scope = scopes.applyAsInt(table);
    OfTable of = tables.get(scope);
    if (of == null) {
      return 0;
    }
    // All matching comes before any delivery, so that a message that exceeds the budget is refused as a whole.
    Map<Bytes, Listeners> patterns = matching(table, of, channel);
    EventChannel event = EventChannel.of(channel);
    if (event == null || event.database() == 0) {
      boolean hasOthers = event != null && Tenant.isServerScope(scope);
      return deliver(scope, of, patterns, channel, content, each -> !hasOthers || each.databaseZero() == 0);
    }
    Map<Bytes, Listeners> onlyAsZero = matching(table, of, event.asZero());
    onlyAsZero.keySet().removeAll(patterns.keySet());
    return deliver(scope, of, patterns, channel, content, _ -> true)
        + deliver(scope, of, onlyAsZero, event.asZero(), content,
            each -> each.databaseZero() == event.database());
  }

  private int deliver(int scope, OfTable of, Map<Bytes, Listeners> patterns, Bytes channel, byte[] content,
      Predicate<Subscriber> wanted) {
    int receivers = deliver(of.channels.get(channel), wanted,
        () -> Message.onChannel(scope, ChannelKind.CHANNEL, channel, content));
    for (Map.Entry<Bytes, Listeners> pattern : patterns.entrySet()) {
      receivers += deliver(pattern.getValue(), wanted,
          () -> Message.onPattern(scope, pattern.getKey(), channel, content));
    }
    return receivers;
  }

  private Map<Bytes, Listeners> matching(int table, OfTable of, Bytes channel) {
    Map<Bytes, Listeners> found = new LinkedHashMap<>();
    if (!of.patterns.isEmpty()) {
      IntConsumer budget = budgets.apply(table);
      of.patterns.forEach((pattern, listeners) -> {
        if (listeners.glob.surelyMatches(channel.array(), budget)) {
          found.put(pattern, listeners);
        }
      });
    }
    return found;
  }

  /** How many would get a message that was published on this channel now. */
  int receivers(int table, Bytes channel) {
    OfTable of = of(table);
    return of == null
        ? 0
        : listeners(table, ChannelKind.CHANNEL, channel)
            + matching(table, of, channel).values().stream().mapToInt(each -> each.subscribers.size()).sum();
  }

  /** To those of a shard channel. Returns how many got it. */
  public int publishToShard(int table, Bytes channel, byte[] content) {
    published.increment();
    OfTable of = of(table);
    return of == null
        ? 0
        : deliver(of.shards.get(channel), _ -> true,
            () -> Message.onChannel(scopes.applyAsInt(table), ChannelKind.SHARD, channel, content));
  }

  private @Nullable OfTable of(int table) {
    return tables.get(scopes.applyAsInt(table));
  }

  private interface Encoding {
    Message message();
  }

  private int deliver(@Nullable Listeners listeners, Predicate<Subscriber> wanted, Encoding encoding) {
    if (listeners == null) {
      return 0;
    }
    int receivers = 0;
    Message message = encoding.message();
    for (Subscriber subscriber : listeners.subscribers) {
      if (wanted.test(subscriber)) {
        subscriber.deliver(message);
        receivers++;
      }
    }
    delivered.add(receivers);
    return receivers;
  }

  /** Takes a subscriber's channels along to another scope. */
  public void move(int fromScope, int toScope, Subscriber subscriber, OwnChannels own) {
    for (ChannelKind kind : ChannelKind.values()) {
      for (Bytes name : own.names(kind)) {
        unsubscribe(fromScope, kind, name, subscriber, own);
        subscribe(toScope, kind, name, subscriber, own);
      }
    }
  }

  /** The scopes that have subscribers. */
  public Set<Integer> scopes() {
    return Collections.unmodifiableSet(tables.keySet());
  }

  /** Whether somebody here could hear of this table's expired keys. A pattern counts if it could match a channel of notifications. */
  public boolean listensForExpiry(Table table) {
    OfTable of = of(table.id());
    if (of == null) {
      return false;
    }
    return of.channels.entrySet().stream().anyMatch(channel -> {
      EventChannel event = EventChannel.of(channel.getKey());
      String name = channel.getKey().utf8();
      return event != null && (name.startsWith("__keyspace") || name.endsWith("expired"))
          && channel.getValue().subscribers.stream()
              .anyMatch(each -> (event.database() == 0 ? each.databaseZero() : event.database()) == table
                  .database());
    }) || of.patterns.keySet().stream().map(pattern -> pattern.utf8().split("[*?\\[\\\\]", 2)[0])
        .anyMatch(literal -> literal.startsWith("__key") || "__key".startsWith(literal));
  }

  /** Names that somebody listens to. @param pattern null: all */
  public List<Bytes> names(int table, ChannelKind kind, @Nullable Glob pattern) {
    OfTable of = of(table);
    List<Bytes> found = new ArrayList<>();
    if (of != null) {
      IntConsumer budget = budgets.apply(table);
      of.of(kind).keySet().stream().filter(name -> pattern == null || pattern.matches(name.array(), budget))
          .forEach(found::add);
    }
    return found;
  }

  /** How many listen to a name. */
  public int listeners(int table, ChannelKind kind, Bytes name) {
    OfTable of = of(table);
    Listeners listeners = of == null ? null : of.of(kind).get(name);
    return listeners == null ? 0 : listeners.subscribers.size();
  }

  /** How many names somebody listens to. */
  public int size(int table, ChannelKind kind) {
    OfTable of = of(table);
    return of == null ? 0 : of.of(kind).size();
  }

  /** The same of all tables. */
  public int size(ChannelKind kind) {
    return tables.values().stream().mapToInt(of -> of.of(kind).size()).sum();
  }

  /** Messages that were published to this node, by its own clients and by others'. */
  public long published() {
    return published.sum();
  }

  /** Messages that were given to subscribers. */
  public long delivered() {
    return delivered.sum();
  }
}
