package io.pika.cli.command.cluster;

import io.pika.cli.api.ApiException;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.local.Member;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Screen;
import io.pika.cli.show.TextTable;
import io.pika.cli.source.CodisDump;
import io.pika.cli.startup.ManagerRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

@Command(name = "meta", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", description = {
    "Export, import, migrate, restore or recover the cluster's metadata.",
    "Metadata covers tables, slots, nodes, tokens and jobs. Except for recover, these commands access the metadata store directly."
        + " See docs/manager.md."})
public final class MetaCommands implements Runnable {
  private static final int MAX_TIMEOUT_SECONDS = 86_400;

  private final Surroundings surroundings;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  public MetaCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  /** The settings of the manager whose store it is. */
  static final class StoreOptions {
    @Option(names = "--config", paramLabel = "FILE", description = "Manager configuration file. Default: the local cluster's.") private @Nullable Path config;

    @Option(names = "--set", paramLabel = "NAME=VALUE", description = "Override a setting, such as store=etcd. Repeatable.") private List<String> settings = List
        .of();

    @Option(names = "--dir", paramLabel = "DIR", description = "Local cluster directory. Default: PIKA_DIR, else .pika in the checkout, or ~/.pika for a package.") private @Nullable Path dir;

    private List<String> arguments(Surroundings surroundings) throws IOException {
      List<String> arguments = new ArrayList<>();
      Path file = config;
      if (file == null) {
        ClusterDir local = surroundings.dir(dir);
        Member manager = new Member.Manager();
        file = local.settings(manager);
        arguments.addAll(List.of("--set", "dir=" + local.data(manager)));
        local.description().map(ClusterDir.Description::etcd).ifPresent(etcd -> etcd.settings()
            .forEach((name, value) -> arguments.addAll(List.of("--set", name + "=" + value))));
      }
      if (Files.exists(file) || config != null) {
        arguments.addAll(List.of("--config", file.toString()));
      }
      settings.forEach(setting -> arguments.addAll(List.of("--set", setting)));
      return arguments;
    }
  }

  @Command(name = "export", mixinStandardHelpOptions = true, description = {
      "Export all metadata to a new file. Managers can keep running.",
      "The file contains password and token hashes, so store it securely."}, footer = {"", "Examples:",
          "  ./pika meta export backup.jsonl",
          "  ./pika meta export backup.jsonl --config /etc/pika/pika-manager.yaml"})
  int export(@Mixin StoreOptions store,
      @Parameters(paramLabel = "FILE", description = "Output file. An existing file is never overwritten.") Path file)
      throws IOException, InterruptedException {
    return run(List.of("export", file.toString()), store.arguments(surroundings));
  }

  @Command(name = "import", mixinStandardHelpOptions = true, description = {
      "Import a metadata file into an empty store. Stop its managers first.",
      "Managers reject a partly imported store. Run the import again to start over."}, footer = {"",
          "Example:",
          "  ./pika meta import backup.jsonl --set store=etcd --set etcd-endpoints=http://10.0.0.1:2379"})
  int read(@Mixin StoreOptions store,
      @Parameters(paramLabel = "FILE", description = "File written by meta export.") Path file)
      throws IOException, InterruptedException {
    return run(List.of("import", file.toString()), store.arguments(surroundings));
  }

  @Command(name = "migrate", mixinStandardHelpOptions = true, description = {
      "Move all metadata to another, empty store. Stop all managers first.",
      "Managers reject the old store afterwards. Nodes and clients need no change."}, footer = {
          "", "Examples:",
          "  ./pika meta migrate --to store=etcd --to etcd-endpoints=http://10.0.0.1:2379",
          "  ./pika meta migrate --config old.yaml --to-config new.yaml"})
  int migrate(@Mixin StoreOptions store,
      @Option(names = "--to-config", paramLabel = "FILE", description = "Manager configuration file for the target store.") @Nullable Path toConfig,
      @Option(names = "--to", paramLabel = "NAME=VALUE", description = "Override a setting of the target store. Repeatable.") @Nullable List<String> to)
      throws IOException, InterruptedException {
    if (toConfig == null && to == null) {
      throw new ParameterException(spec.commandLine().getSubcommands().get("migrate"),
          "give the target store with --to-config or --to");
    }
    List<String> arguments = new ArrayList<>(store.arguments(surroundings));
    arguments.add("--to");
    if (toConfig != null) {
      arguments.addAll(List.of("--config", toConfig.toString()));
    }
    if (to != null) {
      to.forEach(setting -> arguments.addAll(List.of("--set", setting)));
    }
    return run(List.of("migrate"), arguments);
  }

  @Command(name = "restore", mixinStandardHelpOptions = true, description = {
      "Rebuild lost metadata from the automatic backup and the nodes.",
      "Run it in place of the manager, with an empty store, while the nodes run. A local cluster is started for you."}, footer = {
          "", "Examples:",
          "  ./pika meta restore",
          "  ./pika meta restore --config /etc/pika/pika-manager.yaml"})
  int restore(@Mixin StoreOptions store,
      @Option(names = "--from", paramLabel = "FILE", description = "Use a file written by meta export instead of the automatic backup.") @Nullable Path export,
      @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "60", description = "How long to wait for the nodes. Default: ${DEFAULT-VALUE}.") int timeoutSeconds,
      @Option(names = "--accept-loss", description = "Continue although a node or the backup cannot be reached.") boolean acceptLoss)
      throws IOException, LocalTrouble, ApiException, InterruptedException {
    if (timeoutSeconds < 1 || timeoutSeconds > MAX_TIMEOUT_SECONDS) {
      throw new ParameterException(spec.commandLine().getSubcommands().get("restore"),
          "--timeout takes 1 to " + MAX_TIMEOUT_SECONDS + " seconds");
    }
    List<String> what = List.of("restore", export == null ? "-" : export.toAbsolutePath().toString(),
        Integer.toString(timeoutSeconds), acceptLoss ? "ACCEPT" : "REFUSE");
    if (store.config != null || !store.settings.isEmpty()) {
      return run(what, store.arguments(surroundings));
    }
    return ManagerRestore.run(surroundings.cluster(surroundings.dir(store.dir)), surroundings.screen(),
        Duration.ofSeconds(timeoutSeconds), settings -> run(what, settings));
  }

  @Command(name = "recover", mixinStandardHelpOptions = true, description = {
      "Copy what ./pika recover leaves out from a lost cluster's metadata backup.",
      "That is its tenants without tables, tokens, accounts and backup schedules. Recover its tables first."
          + " Exits with 1 if something is missing."}, footer = {"", "Example:",
              "  ./pika meta recover 0c36a1f2-5d7e-4b0a-9c41-7e2f6d8b3a15"})
  int recover(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "CLUSTER", description = "ID of the lost cluster, with which its prefixes in ./pika recover --list begin.") String cluster)
      throws IOException, ApiException, InterruptedException {
    Screen screen = output.screen(surroundings);
    JsonNode result = manager.api(surroundings).order("POST", "/recovery/metadata",
        Map.of("cluster", cluster));
    screen.done(result, "this cluster has " + Cells.count(result.path("tenants").asInt(), "tenants") + ", "
        + Cells.count(result.path("tokens").asInt(), "tokens") + " and "
        + Cells.count(result.path("accounts").asInt(), "accounts") + " from the backup of "
        + result.path("backupAt").asString(""));
    result.path("problems").forEach(problem -> screen.hint(TextTable.clean(problem.asString())));
    return result.path("problems").isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }

  @Command(name = "codis", mixinStandardHelpOptions = true, description = {
      "Print the steps to migrate a Codis product.",
      "Reads the output of codis-admin --config-dump and changes nothing."}, footer = {"", "Example:",
          "  codis-admin --config-dump --product=shop --zookeeper=zk:2181 > shop.json",
          "  ./pika meta codis shop.json --table shop"})
  int codis(@Parameters(paramLabel = "FILE", description = "Codis 3 configuration dump.") Path file,
      @Option(names = "--table", required = true, paramLabel = "NAME", description = "Name of the target table.") String table)
      throws IOException {
    CodisDump dump = CodisDump.read(file);
    dump.steps(table).forEach(surroundings.screen()::say);
    dump.notes().forEach(surroundings.screen()::hint);
    return ExitCode.OK;
  }

  /** The manager's own program: only that knows the stores. */
  private int run(List<String> what, List<String> arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(surroundings.java().toString(), "-Xmx1g",
        "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow", "-cp",
        surroundings.programs().libraries() + "/*", "io.pika.manager.MetadataMain"));
    command.addAll(what);
    command.addAll(arguments);
    return new ProcessBuilder(command).inheritIO().start().waitFor();
  }
}
