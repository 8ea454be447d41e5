package io.pika.cli.command.access;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "audit", mixinStandardHelpOptions = true, description = {
    "Show the audit log of changes and failed logins, newest first."}, footer = {"", "Example:",
        "  ./pika audit --subject 'table shop'"})
public final class AuditCommand implements Callable<Integer> {
  private static final List<Column> COLUMNS = List.of(Column.number("id", "id"), Column.of("at", "at"),
      Column.of("by", "by"), Column.of("from", "from"), Column.of("action", "action"),
      Column.of("subject", "subject"), Column.of("outcome", "outcome"), Column.of("change", "change"));

  @Mixin private final ManagerOptions manager = new ManagerOptions();
  @Mixin private final OutputOptions output = new OutputOptions();

  @Option(names = "--limit", paramLabel = "N", description = "Maximum number of entries, up to 1000. Default: ${DEFAULT-VALUE}.") int limit = 50;

  @Option(names = "--before", paramLabel = "ID", description = "Show only entries older than this ID.")
  @Nullable Long before;

  @Option(names = "--account", paramLabel = "NAME", description = "Filter by account. For a token, use 'token NAME'.")
  @Nullable String account;

  @Option(names = "--subject", paramLabel = "WHAT", description = "Filter by subject, such as shop or 'table shop'.")
  @Nullable String subject;

  private final Surroundings surroundings;

  public AuditCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws Exception {
    String query = "?limit=" + limit + parameter("account", account) + parameter("subject", subject)
        + (before == null ? "" : "&before=" + before);
    JsonNode audit = manager.api(surroundings).get("/audit" + query);
    ArrayNode rows = JsonMapper.shared().createArrayNode();
    audit.path("entries").forEach(entry -> rows.add(row(entry)));
    output.screen(surroundings).list(audit, COLUMNS, rows);
    return ExitCode.OK;
  }

  private static String parameter(String name, @Nullable String value) {
    return value == null ? "" : "&" + name + "=" + ManagerApi.part(value);
  }

  private static ObjectNode row(JsonNode entry) {
    ObjectNode row = ((ObjectNode) entry).deepCopy();
    List<String> changes = new ArrayList<>();
    entry.path("before").properties().forEach(was -> {
      JsonNode is = entry.path("after").path(was.getKey());
      changes.add(was.getKey() + " " + was.getValue().asString() + " -> "
          + (is.isMissingNode() ? "gone" : is.asString()));
    });
    entry.path("after").properties().stream().filter(is -> !entry.path("before").has(is.getKey()))
        .forEach(is -> changes.add(is.getKey() + " " + is.getValue().asString()));
    return row.put("change", String.join(", ", changes));
  }
}
