package io.pika.cli.command.placement;

import io.pika.cli.api.ApiException;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Column;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;

@Command(name = "raft", mixinStandardHelpOptions = true, description = {
    "Show the groups of raft tables with their terms and lag.",
    "Lag is in raft entries, as of each member's last heartbeat."})
public final class RaftCommand implements Callable<Integer> {
  private static final List<Column> COLUMNS = List.of(Column.number("group", "id"),
      Column.of("state", "state"), Column.number("term", "term"), Column.number("commit", "commitIndex"),
      Column.number("tables", "tableCount"), Column.number("slots", "slots"),
      Column.computed("members", RaftCommand::members));

  private final Surroundings surroundings;
  @Mixin private final ManagerOptions manager = new ManagerOptions();
  @Mixin private final OutputOptions output = new OutputOptions();

  public RaftCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException, InterruptedException, ApiException {
    JsonNode found = manager.api(surroundings).get("/raft/groups");
    output.screen(surroundings).list(found, COLUMNS, found.path("groups"));
    return ExitCode.OK;
  }

  private static String members(JsonNode group) {
    return group.path("members").valueStream().map(RaftCommand::member).collect(Collectors.joining(", "));
  }

  private static String member(JsonNode member) {
    String role = member.path("role").asString();
    String error = member.path("error").asString("");
    return member.path("node").asInt() + " ("
        + (role.equals("follower") ? "lag " + member.path("lag").asLong() : role)
        + (error.isEmpty() ? "" : "; " + error) + ")";
  }
}
