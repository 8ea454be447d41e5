package io.pika.node.notification.event;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Attachment;
import io.pika.core.model.AttachmentEdit;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Table;
import io.pika.core.settings.Settings;
import io.pika.core.topology.AttachmentsChange;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.control.Attachments;
import io.pika.node.settings.EventClasses;
import io.pika.node.settings.NodeSettings;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The value of notify-keyspace-events for each table: its own, which the manager stores as an attachment, or else the node's. Any thread.
 *
 * <pre>attachment: | version u8 | letters |</pre>
 */
public final class EventSettings {
  public static final String NAME = NodeSettings.NOTIFY_KEYSPACE_EVENTS.name();
  private static final Logger LOG = LoggerFactory.getLogger(EventSettings.class);
  private static final String VERSION = "\1";

  private final Topology topology;
  private final Attachments attachments;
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
  public EventSettings(Settings settings, Topology topology, Attachments attachments,
      Consumer<Boolean> expiryEvents) {
    this.topology = topology;
    this.attachments = attachments;
    this.expiryEvents = expiryEvents;
    settings.onChange(NodeSettings.NOTIFY_KEYSPACE_EVENTS, this::setDefault);
    topology.listen(this::topologyChanged);
    setDefault(settings.get(NodeSettings.NOTIFY_KEYSPACE_EVENTS));
    reload(topology.tables().stream().map(Table::id));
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
    return tables.isEmpty() ? node : tables.getOrDefault(table, node);
  }

  /** Whether the cluster's feature level allows a value per table. */
  public boolean isPerTable() {
    return topology.config().featureLevel() >= FeatureLevel.SERVERLESS;
  }

  /** Blocks on the manager, unless the table has this value already: applications set it at every start. */
  public Attachments.Outcome set(int table, String letters) throws InterruptedException {
    Bytes content = Bytes.of(VERSION + letters);
    Attachments.Outcome outcome = attachments.change(table, AttachmentKind.SETTING, now -> {
      Attachment stored = now.get(NAME);
      return stored != null && stored.content().equals(content)
          ? List.of()
          : List.of(AttachmentEdit.put(NAME, content));
    });
    // The topology shows a change before its listeners have run.
    reload(Stream.of(table));
    return outcome;
  }

  private void setDefault(String letters) {
    node = Value.of(letters);
    reload(Stream.empty());
  }

  private void topologyChanged(TopologyChange change) {
    Collection<Integer> removed = change.snapshot() ? List.copyOf(tables.keySet()) : change.removedTables();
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
    String content = stored.content().utf8();
    if (content.startsWith(VERSION) && EventClasses.isValid(content.substring(1))) {
      return Value.of(content.substring(1));
    }
    LOG.error("Ignoring {} of table {}: a newer version wrote it; upgrade this node", NAME, table);
    return null;
  }
}
