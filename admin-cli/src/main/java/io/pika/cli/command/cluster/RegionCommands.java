package io.pika.cli.command.cluster;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Column;
import io.pika.cli.show.Screen;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(name = "region", mixinStandardHelpOptions = true, description = "Connect clusters as regions, and map tenants to them.")
public final class RegionCommands {
  private final Surroundings surroundings;

  public RegionCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Command(name = "list", mixinStandardHelpOptions = true, description = "List the other regions and their gateways.")
  int list(@Mixin ManagerOptions manager, @Mixin OutputOptions output) throws Exception {
    JsonNode status = manager.api(surroundings).get("/regions");
    Screen screen = output.screen(surroundings);
    screen.list(status,
        List.of(Column.of("region", "name"), Column.of("gateways", "gateways"), Column.of("tls", "tls")),
        status.path("regions"));
    String local = status.path("local").asString("");
    screen.hint(local.isEmpty()
        ? "this cluster has no region name; set one with ./pika region name"
        : "this cluster is region " + local);
    return ExitCode.OK;
  }

  @Command(name = "name", mixinStandardHelpOptions = true, description = "Set the region name of this cluster.")
  int name(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "REGION", description = "The name that the other regions use for it.") String region)
      throws Exception {
    output.screen(surroundings).done(
        manager.api(surroundings).order("PUT", "/regions", Map.of("local", region)),
        "this cluster is region " + region);
    return ExitCode.OK;
  }

  @Command(name = "add", mixinStandardHelpOptions = true, description = "Add another region, or replace its gateways.")
  int add(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "REGION", description = "Region name.") String region,
      @Option(names = "--gateway", paramLabel = "HOST:PORT", split = ",", required = true, description = "Client addresses of its gateways.") List<String> gateways,
      @Option(names = "--tls", description = "The addresses are TLS ports.") boolean tls) throws Exception {
    output.screen(surroundings).done(manager.api(surroundings).order("PUT",
        "/regions/" + ManagerApi.part(region), Map.of("gateways", gateways, "tls", tls)),
        "saved region " + region);
    return ExitCode.OK;
  }

  @Command(name = "remove", mixinStandardHelpOptions = true, description = "Remove a region that no tenant is mapped to.")
  int remove(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "REGION", description = "Region name.") String region) throws Exception {
    output.screen(surroundings).done(manager.api(surroundings).delete("/regions/" + ManagerApi.part(region)),
        "removed region " + region);
    return ExitCode.OK;
  }

  @Command(name = "tenants", mixinStandardHelpOptions = true, description = "Show the tenant-to-region map.")
  int tenants(@Mixin ManagerOptions manager, @Mixin OutputOptions output) throws Exception {
    JsonNode status = manager.api(surroundings).get("/regions");
    output.screen(surroundings).list(status,
        List.of(Column.of("tenant", "tenant"), Column.of("region", "region")), status.path("homes"));
    return ExitCode.OK;
  }

  @Command(name = "map", mixinStandardHelpOptions = true, description = "Set the home region of a tenant. No data is moved.")
  int map(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(index = "0", paramLabel = "TENANT", description = "Tenant name, or a prefix followed by *.") String tenant,
      @Parameters(index = "1", paramLabel = "REGION", description = "Its home region.") String region)
      throws Exception {
    output.screen(surroundings).done(manager.api(surroundings).order("PUT",
        "/region-homes/" + ManagerApi.part(tenant), Map.of("region", region)),
        "new logins of " + tenant + " go to region " + region);
    return ExitCode.OK;
  }

  @Command(name = "unmap", mixinStandardHelpOptions = true, description = "Remove an entry from the tenant-to-region map.")
  int unmap(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "TENANT", description = "The name or prefix of the entry.") String tenant)
      throws Exception {
    output.screen(surroundings).done(
        manager.api(surroundings).delete("/region-homes/" + ManagerApi.part(tenant)),
        "removed the map entry for " + tenant);
    return ExitCode.OK;
  }
}
