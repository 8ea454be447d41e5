package io.pika.node.notification.event;

import io.pika.core.model.Attachment;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Table;
import io.pika.core.model.TableSetting;
import io.pika.core.model.Tenant;
import io.pika.core.settings.Settings;
import io.pika.core.topology.AttachmentsChange;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.settings.EventClasses;
import io.pika.node.settings.NodeSettings;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The value of notify-keyspace-events for each table: its own, that of its shared server, or else the node's. Any thread. */
public final class EventSettings {
  public static final String NAME = NodeSettings.NOTIFY_KEYSPACE_EVENTS.name();
  private static final Logger LOG = LoggerFactory.getLogger(EventSettings.class);

  private final Topology topology;
  private final Consumer<Boolean> expiryEvents;
  private final Map<Integer, Value> tables = new ConcurrentHashMap<>();
  private volatile Value node = Value.of("");

  private record Value(String text, EventClasses classes, boolean isOn) {
    static Value of(String text) {
      EventClasses classes = EventClasses.parse(text);
      return new Value(text, classes, classes.isOn());
    }

    boolean publishesExpiry() {
      return isOn && classes.has('x');
    }
  }

  /** @param expiryEvents told whether any table publishes the expiry of keys */
  public EventSettings(Settings settings, Topology topology,
      Consumer<Boolean> expiryEvents) {
    this.topology = topology;
    this.expiryEvents = expiryEvents;
    settings.onChange(NodeSettings.NOTIFY_KEYSPACE_EVENTS, this::setDefault);
    topology.listen(this::topologyChanged);
    setDefault(settings.get(NodeSettings.NOTIFY_KEYSPACE_EVENTS));
    reload(topology.attachments().stream().map(AttachmentsChange::table));
  }

  /** A hot path. */
  public boolean isOn(int table) {
    return value(table).isOn;
  }

  public String text(int table) {
    return value(table).text;
  }

  /** The number in the table's channel names. */
  int database(int table) {
    Table known = topology.table(table);
    return known == null ? 0 : known.database();
  }

  EventClasses classes(int table) {
    return value(table).classes;
  }

  private Value value(int table) {
    if (tables.isEmpty()) {
      return node;
    }
    Value own = tables.get(table);
    return own == null ? tables.getOrDefault(topology.holder(table), node) : own;
  }

  public boolean publishesExpiry(int table) {
    return value(table).publishesExpiry();
  }

  /** Whether the cluster's feature level allows a value per table. */
  public boolean isPerTable() {
    return topology.config().featureLevel() >= FeatureLevel.SERVERLESS;
  }

  /** After a change by this node: the topology shows it before its listeners have run. */
  public void changed(int table) {
    reload(Stream.of(table, topology.holder(table)));
  }

  private void setDefault(String letters) {
    node = Value.of(letters);
    reload(Stream.empty());
  }

  private void topologyChanged(TopologyChange change) {
    Collection<Integer> removed = change.snapshot()
        ? List.copyOf(tables.keySet())
        : Stream.concat(change.removedTables().stream(),
            change.removedTenants().stream().map(Tenant::serverScope)).toList();
    if (!removed.isEmpty() || !change.attachments().isEmpty()) {
      reload(Stream.concat(removed.stream(), change.attachments().stream().map(AttachmentsChange::table)));
    }
  }

  private synchronized void reload(Stream<Integer> ids) {
    ids.forEach(table -> tables.compute(table, (_, _) -> read(table)));
    expiryEvents.accept(node.publishesExpiry() || tables.values().stream().anyMatch(Value::publishesExpiry));
  }

  private @Nullable Value read(int table) {
    Attachment stored = topology.attachments(table, AttachmentKind.SETTING).get(NAME);
    if (stored == null) {
      return null;
    }
    Optional<String> letters = TableSetting.decode(stored).filter(EventClasses::isValid);
    if (letters.isPresent()) {
      return Value.of(letters.get());
    }
    LOG.error("Ignoring {} of table {}: a newer version wrote it; upgrade this node", NAME, table);
    return null;
  }
}
