package io.pika.node.server.handler;

import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import io.pika.core.settings.Setting;
import io.pika.core.settings.Settings;
import io.pika.core.settings.SettingsException;
import io.pika.node.control.Attachments;
import io.pika.node.engine.executor.Workers;
import io.pika.node.notification.event.EventSettings;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.PendingReply;
import io.pika.node.server.session.Session;
import io.pika.node.server.stats.KeyCounts;
import io.pika.node.server.stats.Statistics;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.SubCommand;
import io.pika.proxy.routing.RouteErrors;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * CONFIG. Settings belong to the node, not to a table: everybody may read those that are no secret and tell nothing of
 * the machine, but only a client on this machine that is on the first table (an operator's) may change them.
 * The exceptions are in {@link TableConfig}.
 */
public final class ConfigCommands {
  /** What tools ask every Redis for before they work: fixed truths about this server. */
  private static final Map<String, String> FIXED = Map.of("save", "", "appendonly", "yes");
  private static final String SIZE = "bytes";

  private final Settings settings;
  private final Statistics statistics;
  private final KeyCounts keyCounts;
  private final TableConfig tables;
  private final Workers pool;

  /** @param pool runs changes that wait for the manager */
  public ConfigCommands(Settings settings, Statistics statistics, KeyCounts keyCounts, TableConfig tables,
      Workers pool) {
    this.keyCounts = keyCounts;
    this.tables = tables;
    this.pool = pool;
    this.settings = settings;
    this.statistics = statistics;
  }

  public void run(ClientConnection connection, Request request, PendingReply reply) {
    SubCommand subCommand = request.subCommand();
    Args args = new Args(request, 2);
    switch (subCommand) {
      case CONFIG_GET -> reply.complete(get(connection.session(), args));
      case CONFIG_SET -> set(connection.session(), changes(args), reply);
      case CONFIG_RESETSTAT -> resetStatistics(connection.table(), reply);
      case CONFIG_HELP -> reply.complete(HelpTexts.CONFIG);
      case null, default ->
        throw new IllegalStateException("CONFIG's dispatcher let an unknown sub-command through");
    }
  }

  private void resetStatistics(@Nullable Table table, PendingReply reply) {
    if (table == null) {
      throw new RefusalException(RouteErrors.DROPPED);
    }
    statistics.of(table.id()).reset();
    keyCounts.reset(table, () -> reply.complete(Reply.OK));
  }

  /** Who administers the node: on the machine itself, and not on a tenant's table. */
  private static boolean isOperator(Session session) {
    return session.isLoopback() && session.table() == Session.FIRST_TABLE;
  }

  private Reply get(Session session, Args args) {
    Map<String, String> found = new LinkedHashMap<>();
    Map<String, String> all = readable(session);
    NamePatterns patterns = new NamePatterns();
    while (args.hasNext()) {
      Predicate<byte[]> pattern = patterns
          .matcher(args.takeText().toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8));
      all.forEach((name, value) -> {
        if (pattern.test(name.getBytes(StandardCharsets.UTF_8))) {
          found.put(name, value);
        }
      });
    }
    List<Reply> pairs = new ArrayList<>();
    found.forEach((name, value) -> {
      pairs.add(Reply.bulk(name));
      pairs.add(Reply.bulk(value));
    });
    return Reply.map(pairs);
  }

  /** Addresses and paths are the operator's business. */
  private Map<String, String> readable(Session session) {
    Map<String, String> all = new TreeMap<>(FIXED);
    // The smallest count that includes the session's own index. It reveals nothing about other tables.
    all.put("databases",
        Long.toString(Math.max(session.opensDatabases() ? Tenant.DATABASES : 0, session.database() + 1L)));
    for (Setting<?> row : settings.spec().rows()) {
      if (!row.isSecret() && (row.isChangeable() || isOperator(session))) {
        all.put(row.name(), text(row));
      }
    }
    all.putAll(tables.values(session));
    return all;
  }

  /** Sizes as plain numbers, as Redis gives them. */
  private String text(Setting<?> row) {
    return row.typeName().equals(SIZE) ? String.valueOf(settings.get(row)) : settings.text(row);
  }

  private static Map<String, String> changes(Args args) {
    Map<String, String> changes = new LinkedHashMap<>();
    while (args.hasNext()) {
      if (args.remaining() % 2 != 0) {
        throw new RefusalException(Reply.wrongArity("config|set"));
      }
      String name = args.takeText().toLowerCase(Locale.ROOT);
      if (changes.put(name, args.takeText()) != null) {
        throw failed(name, "duplicate parameter");
      }
    }
    return changes;
  }

  private void set(Session session, Map<String, String> changes, PendingReply reply) {
    Map<String, String> own = tables.take(changes);
    if (!changes.isEmpty()) {
      setOnNode(session, changes);
    }
    if (own.isEmpty()) {
      reply.complete(Reply.OK);
      return;
    }
    boolean wholeServer = session.opensDatabases();
    if (!pool.offer(reply.table(), () -> reply.complete(setOnTable(reply.table(), wholeServer, own)))) {
      throw new RefusalException("TRYAGAIN too many changes are waiting for the manager");
    }
  }

  private Reply setOnTable(int table, boolean wholeServer, Map<String, String> values) {
    try {
      return switch (tables.set(table, wholeServer, values)) {
        case Attachments.Outcome.Done _ -> Reply.OK;
        case Attachments.Outcome.Refused(String why) ->
          failed(values.keySet().iterator().next(), why).reply();
        case Attachments.Outcome.Unreachable(String why) ->
          Reply.error("TRYAGAIN the manager stores this setting and does not answer (" + why + ")");
      };
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return Reply.error("TRYAGAIN this node is stopping");
    }
  }

  private void setOnNode(Session session, Map<String, String> changes) {
    if (!isOperator(session) && changes.containsKey(EventSettings.NAME)) {
      throw new RefusalException("NOPERM a table can set " + EventSettings.NAME
          + " once the operator has run 'pika upgrade finalize'");
    }
    if (changes.containsKey("maxmemory")) {
      throw failed("maxmemory",
          "it is the storage quota, which an operator sets with 'pika tenant set' or 'pika table limits'");
    }
    if (!isOperator(session)) {
      throw new RefusalException(
          "NOPERM node settings can be changed only from the node's own machine on table default, or in its"
              + " settings file");
    }
    for (String name : changes.keySet()) {
      @Nullable Setting<?> row = settings.spec().find(name);
      if (row == null) {
        throw new RefusalException(
            "ERR Unknown option or number of arguments for CONFIG SET - '" + name + "'");
      }
      if (!row.isChangeable()) {
        throw failed(name, "can't set immutable config");
      }
    }
    try {
      settings.change(changes);
    } catch (SettingsException refused) {
      throw failed(changes.keySet().iterator().next(), String.join("; ", refused.problems()));
    }
  }

  static RefusalException failed(String name, String why) {
    return new RefusalException(
        "ERR CONFIG SET failed (possibly related to argument '" + name + "') - " + why);
  }
}
