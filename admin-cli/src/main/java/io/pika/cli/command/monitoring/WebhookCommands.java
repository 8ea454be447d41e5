package io.pika.cli.command.monitoring;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Column;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(name = "webhook", mixinStandardHelpOptions = true, description = "Send alerts to Slack, or to a receiver of Alertmanager's webhooks.")
public final class WebhookCommands {
  private static final List<Column> COLUMNS = List.of(Column.of("name", "name"),
      Column.of("origin", "origin"),
      Column.of("format", "format"), Column.of("tenant", "tenant"), Column.of("delivered", "deliveredAt"),
      Column.of("error", "error"));
  /** Longer than the manager waits for the receiver. */
  private static final Duration TEST_TIMEOUT = Duration.ofSeconds(30);

  private final Surroundings surroundings;

  public WebhookCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Command(name = "list", mixinStandardHelpOptions = true, description = "List the webhooks and their last deliveries.")
  int list(@Mixin ManagerOptions manager, @Mixin OutputOptions output) throws Exception {
    JsonNode all = manager.api(surroundings).get("/webhooks");
    output.screen(surroundings).list(all, COLUMNS, all.path("webhooks"));
    return ExitCode.OK;
  }

  @Command(name = "set", mixinStandardHelpOptions = true, description = {"Add or replace a webhook.",
      "A new one gets a secret that signs its deliveries, which is printed only once."})
  int set(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(index = "0", paramLabel = "NAME", description = "Webhook name.") String name,
      @Parameters(index = "1", paramLabel = "URL", description = "Where the manager posts alerts.") String url,
      @Option(names = "--format", paramLabel = "FORMAT", defaultValue = "alertmanager", description = "alertmanager or slack. Default: alertmanager.") String format,
      @Option(names = "--tenant", paramLabel = "TENANT", defaultValue = "", description = "Send only this tenant's alerts. Default: all alerts.") String tenant)
      throws Exception {
    JsonNode saved = manager.api(surroundings).order("PUT", path(name),
        Map.of("url", url, "format", format, "tenant", tenant));
    output.screen(surroundings).done(saved,
        "saved webhook " + name
            + (saved.has("secret") ? "; its signing secret is " + saved.get("secret").asString() : ""));
    return ExitCode.OK;
  }

  @Command(name = "test", mixinStandardHelpOptions = true, description = "Send a test alert.")
  int test(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "NAME", description = "Webhook name.") String name) throws Exception {
    output.screen(surroundings).done(
        manager.api(surroundings).withTimeout(TEST_TIMEOUT).post(path(name) + "/test", Map.of()),
        "webhook " + name + " accepted the test alert");
    return ExitCode.OK;
  }

  @Command(name = "remove", mixinStandardHelpOptions = true, description = "Remove a webhook.")
  int remove(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "NAME", description = "Webhook name.") String name) throws Exception {
    output.screen(surroundings).done(manager.api(surroundings).delete(path(name)), "removed webhook " + name);
    return ExitCode.OK;
  }

  private static String path(String name) {
    return "/webhooks/" + ManagerApi.part(name);
  }
}
