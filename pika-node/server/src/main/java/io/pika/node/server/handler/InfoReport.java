package io.pika.node.server.handler;

import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.node.server.auth.TableAccess;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.PendingReply;
import io.pika.node.server.session.Session;
import io.pika.node.server.stats.InfoSection;
import io.pika.node.server.stats.KeyCounts;
import io.pika.node.store.api.KeySpace;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RedisVersion;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.RouteErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** INFO: sections with Redis's names and fields where they mean the same, about the session's own table. */
public final class InfoReport {

  private static final String KEYSPACE = "keyspace";
  private static final String STATS = "stats";

  private record Section(String title, boolean byDefault, InfoSection.Source source) {}

  private record Counted(Table table, KeyCounts.Figures figures) {}

  private final List<Section> sections = new ArrayList<>();
  private final Topology topology;
  private final TableAccess access;
  private final KeyCounts keys;
  /** Refreshes the size that the memory section shows. */
  private final IntFunction<CompletableFuture<?>> sizes;
  private final KeyCountsByType byType;

  InfoReport(KeyCounts keys, KeyCountsByType byType, Topology topology, TableAccess access,
      IntFunction<CompletableFuture<?>> sizes) {
    this.sizes = sizes;
    this.access = access;
    this.topology = topology;
    this.keys = keys;
    this.byType = byType;
  }

  /** Sections are shown in the order in which they were added. */
  InfoReport section(String title, InfoSection.Source source) {
    sections.add(new Section(title, true, source));
    return this;
  }

  /** A section that is shown only when asked for by its name, or by {@code all}. */
  InfoReport detail(String title, InfoSection.Source source) {
    sections.add(new Section(title, false, source));
    return this;
  }

  /** The constants that ready checks look for. */
  private List<Section> beforeLogin() {
    String version = RedisVersion.at(topology.config().featureLevel()).text();
    return List.of(
        new Section("Server", true,
            (_, lines) -> lines.put("redis_version", version).put("redis_mode", "standalone")),
        new Section("Persistence", true, (_, lines) -> lines.put("loading", 0)),
        new Section("Replication", true, (_, lines) -> lines.put("role", "master")));
  }

  private static Set<String> asked(Args args) {
    Set<String> asked = new TreeSet<>();
    while (args.hasNext()) {
      asked.add(args.takeText().toLowerCase(Locale.ROOT));
    }
    return asked;
  }

  /** INFO in a script, whose key space holds the whole table. */
  public Reply inScript(Args args, KeySpace slot) {
    Table table = topology.table(slot.table());
    return table == null
        ? RouteErrors.DROPPED
        : report(table.id(), table, asked(args),
            List.of(new Counted(table, keys.last(table.id(), slot.keys()))));
  }

  /** @param id of the table, or of its shared server if it does not exist yet */
  private Reply report(int id, @Nullable Table table, Set<String> asked, List<Counted> databases) {
    KeyCounts.Figures own = databases.stream().filter(each -> each.table.scope() == topology.scope(id))
        .map(Counted::figures)
        .reduce(KeyCounts.Figures.NONE, KeyCounts.Figures::plusCounters);
    return Reply.verbatim("txt", text(sections, id, asked, own)
        + (isShown(KEYSPACE, true, asked) ? keyspace(table, databases, asked) : ""));
  }

  public void run(ClientConnection connection, Request request, PendingReply reply) {
    Set<String> asked = asked(new Args(request, 1));
    if (connection.session().isUnproven()) {
      reply.complete(
          Reply.verbatim("txt", text(beforeLogin(), Session.FIRST_TABLE, asked, KeyCounts.Figures.NONE)));
      return;
    }
    Table table = connection.table();
    int id = table == null ? connection.session().holder() : table.id();
    CompletableFuture<?> sized = isShown("memory", true, asked)
        ? sizes.apply(id)
        : CompletableFuture.completedFuture(true);
    if (!isShown(KEYSPACE, true, asked) && !isShown(STATS, true, asked)) {
      var _ = sized.thenRun(() -> reply.complete(Reply.verbatim("txt", text(id, asked))));
      return;
    }
    if (request.size() == 3 && request.argIs(1, "KEYSPACE") && request.argIs(2, "1")) {
      if (table != null && !Activator.isInactive(table)) {
        byType.start(table);
      }
      asked.remove("1");
    }
    Session session = connection.session();
    List<CompletableFuture<Counted>> counts = (session.spansDatabases()
        ? access.databases(session.tenant()).stream()
        : Stream.ofNullable(table))
        .map(this::count).toList();
    var _ = CompletableFuture
        .allOf(sized, CompletableFuture.allOf(counts.toArray(CompletableFuture<?>[]::new)))
        .thenRun(() -> reply
            .complete(report(id, table, asked, counts.stream().map(CompletableFuture::join).toList())));
  }

  private CompletableFuture<Counted> count(Table table) {
    CompletableFuture<Counted> counted = new CompletableFuture<>();
    keys.get(table, figures -> counted.complete(new Counted(table, figures)));
    return counted;
  }

  /** The last section: counting keys takes a while. Counts of types are for who asks for this section alone. */
  private String keyspace(@Nullable Table table, List<Counted> databases, Set<String> asked) {
    String lines = databases.stream().filter(each -> each.figures.keys() > 0)
        .map(each -> "db" + each.table.database() + ":keys=" + each.figures.keys() + ",expires="
            + each.figures.expiring()
            + ",avg_ttl=" + each.figures.averageTtlMs() + "\r\n")
        .collect(Collectors.joining());
    boolean alone = asked.size() == 1 && asked.contains(KEYSPACE);
    return (alone ? "" : "\r\n") + "# Keyspace\r\n" + lines
        + (alone && table != null ? byType.lines(table) : "");
  }

  private static boolean isShown(String section, boolean byDefault, Set<String> asked) {
    return asked.contains("all") || asked.contains("everything") || asked.contains(section)
        || (byDefault && (asked.isEmpty() || asked.contains("default")));
  }

  String text(int table, Set<String> asked) {
    return text(sections, table, asked, KeyCounts.Figures.NONE);
  }

  private static String text(List<Section> sections, int table, Set<String> asked,
      KeyCounts.Figures figures) {
    StringBuilder out = new StringBuilder();
    for (Section section : sections) {
      if (isShown(section.title.toLowerCase(Locale.ROOT), section.byDefault, asked)) {
        if (!out.isEmpty()) {
          out.append("\r\n");
        }
        InfoSection lines = new InfoSection();
        section.source.write(table, lines);
        if (section.title.equalsIgnoreCase(STATS)) {
          lines.put("keyspace_hits", figures.hits()).put("keyspace_misses", figures.misses())
              .put("expired_keys", figures.expired()).put("evicted_keys", figures.evicted());
        }
        lines.writeTo(section.title, out);
      }
    }
    return out.toString();
  }
}
