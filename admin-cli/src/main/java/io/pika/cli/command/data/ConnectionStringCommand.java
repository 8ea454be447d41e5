package io.pika.cli.command.data;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.OutputForm;
import io.pika.cli.show.Screen;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(name = "connection-string", mixinStandardHelpOptions = true, description = {
    "Print the URL with which an application connects to a table or a tenant.",
    "With --new-token, it prints environment variables with new credentials, which are shown only once."}, footer = {
        "",
        "Examples:", "  ./pika connection-string acme/shop",
        "  ./pika connection-string acme/shop --new-token web >> .env", "",
        "A token is an ACL user of that name. Revoke it with user delete."})
public final class ConnectionStringCommand implements Callable<Integer> {
  private final Surroundings surroundings;

  @Mixin ManagerOptions manager = new ManagerOptions();
  @Mixin OutputOptions output = new OutputOptions();
  @Parameters(paramLabel = "TABLE", description = "A table, such as shop or acme/shop; a tenant, such as acme; or one of its databases, such as acme/3.") String table = "";
  @Option(names = "--http", description = "Print the URL of the HTTP API.") boolean http;
  @Option(names = "--new-token", paramLabel = "NAME", description = "Create credentials for Redis clients and the HTTP API.")
  @Nullable String token;
  @Option(names = "--read-only", description = "The new token can read keys, but neither list nor change them.") boolean readOnly;

  public ConnectionStringCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws Exception {
    if (readOnly && token == null) {
      throw new ParameterException(manager.command.commandLine(), "--read-only needs --new-token");
    }
    Screen screen = output.screen(surroundings);
    ManagerApi api = manager.api(surroundings);
    String path = "/tables/" + ManagerApi.part(table);
    if (token != null) {
      printToken(screen, api.post(path + "/access-tokens", Map.of("name", token, "readOnly", readOnly)));
      return ExitCode.OK;
    }
    JsonNode connection = api.get(path + "/connection");
    if (http && !connection.has("httpUrl")) {
      throw new ApiException(ApiException.Kind.FAILED,
          "the gateway has no HTTP API; set its http-port or https-port");
    }
    screen.done(connection, connection.path(http ? "httpUrl" : "url").asString(""));
    return ExitCode.OK;
  }

  private void printToken(Screen screen, JsonNode created) {
    if (screen.form() == OutputForm.JSON) {
      screen.json(created);
      return;
    }
    if (!http || !created.has("httpUrl")) {
      screen.say("REDIS_URL=" + created.path("url").asString(""));
    }
    if (created.has("httpUrl")) {
      screen.say("UPSTASH_REDIS_REST_URL=" + created.path("httpUrl").asString());
      screen.say("UPSTASH_REDIS_REST_TOKEN=" + created.path("token").asString(""));
    }
    screen.hint("save these now; they are not shown again");
  }
}
