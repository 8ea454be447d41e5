package io.pika.node.server.handler;

import io.pika.core.model.AttachmentEdit;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.EvictionPolicy;
import io.pika.core.model.Table;
import io.pika.core.model.TableSetting;
import io.pika.core.model.Tenant;
import io.pika.core.topology.Topology;
import io.pika.node.control.Attachments;
import io.pika.node.notification.event.EventSettings;
import io.pika.node.server.session.Session;
import io.pika.node.settings.EventClasses;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** The values of CONFIG that belong to a table, or to a tenant's shared databases, and that the manager stores. Any thread. */
public final class TableConfig {
  private final Topology topology;
  private final Attachments attachments;
  private final EventSettings events;

  public TableConfig(Topology topology, Attachments attachments, EventSettings events) {
    this.topology = topology;
    this.attachments = attachments;
    this.events = events;
  }

  Map<String, String> values(Session session) {
    int table = session.table() == Session.NO_TABLE ? session.holder() : session.table();
    return Map.of(EventSettings.NAME, events.text(table), EvictionPolicy.SETTING, policy(table).word(),
        "maxmemory", Long.toString(maxBytes(session.tenant(), table)));
  }

  EvictionPolicy policy(int table) {
    return topology.evictionPolicy(table);
  }

  /** The lower of the table's and the tenant's storage quota; 0 if neither has one. */
  long maxBytes(int tenantId, int tableId) {
    Table table = topology.table(tableId);
    Tenant tenant = topology.tenant(tenantId);
    return LongStream
        .of(table == null ? 0 : table.limits().storedBytes(),
            tenant == null ? 0 : tenant.limits().storedBytes())
        .filter(bytes -> bytes > 0).min().orElse(0);
  }

  /**
   * Removes this class's settings from the changes, and returns them as they are stored.
   *
   * @throws RefusalException a value is not valid
   */
  Map<String, String> take(Map<String, String> changes) {
    Map<String, String> own = new TreeMap<>();
    String letters = events.isPerTable() ? changes.remove(EventSettings.NAME) : null;
    if (letters != null) {
      if (!EventClasses.isValid(letters)) {
        throw ConfigCommands.failed(EventSettings.NAME,
            "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.");
      }
      own.put(EventSettings.NAME, letters);
    }
    String policy = changes.remove(EvictionPolicy.SETTING);
    if (policy != null) {
      own.put(EvictionPolicy.SETTING, EvictionPolicy.of(policy)
          .orElseThrow(() -> ConfigCommands.failed(EvictionPolicy.SETTING,
              "argument(s) must be one of the following: " + EvictionPolicy.words()))
          .word());
    }
    return own;
  }

  /**
   * Blocks on the manager, unless the table has these values already: applications set them at every start.
   *
   * @param wholeServer false for a login that opens only this one of the shared databases
   */
  Attachments.Outcome set(int table, boolean wholeServer, Map<String, String> values)
      throws InterruptedException {
    int holder = wholeServer ? topology.holder(table) : table;
    Attachments.Outcome outcome = attachments.change(holder, AttachmentKind.SETTING,
        now -> values.entrySet().stream()
            .filter(each -> !TableSetting.decode(now.get(each.getKey())).equals(Optional.of(each.getValue())))
            .map(each -> AttachmentEdit.put(each.getKey(), TableSetting.encode(each.getValue()))).toList());
    if (holder != table && outcome instanceof Attachments.Outcome.Done) {
      // The table's own value would hide the server's.
      outcome = attachments.change(table, AttachmentKind.SETTING,
          now -> values.keySet().stream().filter(name -> now.get(name) != null).map(AttachmentEdit::remove)
              .toList());
    }
    events.changed(table);
    return outcome;
  }
}
