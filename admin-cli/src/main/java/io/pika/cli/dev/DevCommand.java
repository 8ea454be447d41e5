package io.pika.cli.dev;

import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.PasswordOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.show.Screen;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The launcher gives this command the JVM options of a server, because it becomes one. */
@Command(name = "dev", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Run a server for development and tests, in the foreground.",
    "It has 16 databases, needs no password, and prints the variables with which applications connect."}, footer = {
        "", "Examples:", "  ./pika dev", "  ./pika dev --dir .redis-data",
        "  ./pika dev --port 0 --seed dump.rdb -- npm test", "",
        "See docs/development.md for a database for each test."})
public final class DevCommand implements Callable<Integer> {
  private static final int MAX_PORT = 65_535;

  private final Surroundings surroundings;

  @Option(names = "--port", paramLabel = "PORT", description = "Port for Redis clients; 0 chooses a free one. Default: 6379.") private int port = 6379;

  @Option(names = "--dir", paramLabel = "DIR", description = "Keep the data in this directory. Default: a temporary one, which is deleted at exit.") private @Nullable Path dir;

  @Option(names = "--seed", paramLabel = "FILE", description = "RDB or append-only file to load into a new server, with all its databases.") private @Nullable Path seed;

  @Option(names = "--bind", paramLabel = "ADDRESS", description = "Listen address. Any but a loopback address needs a password. Default: 127.0.0.1.") private String bind = "127.0.0.1";

  @Mixin private final PasswordOptions password = new PasswordOptions();

  @Option(names = "--set", paramLabel = "NAME=VALUE", description = "Override a setting of the standalone server. Repeatable.") private List<String> assignments = List
      .of();

  @Mixin private final OutputOptions output = new OutputOptions();

  @Parameters(paramLabel = "COMMAND", description = "Run this command with the variables set, then stop, and exit with its code.") private List<String> command = List
      .of();

  public DevCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException, LocalTrouble, InterruptedException {
    Screen screen = output.screen(surroundings);
    if (port < 0 || port > MAX_PORT) {
      throw usage("--port must be from 0 to " + MAX_PORT);
    }
    if (seed != null && !Files.isReadable(seed)) {
      throw usage("--seed: cannot read " + seed);
    }
    DevOptions options = new DevOptions(address(), port, dir, seed, password.read(surroundings).orElse(null),
        assignments, command);
    if (!options.bind().isLoopbackAddress() && options.password() == null) {
      throw usage("--bind " + bind + " can be reached from other machines, so it needs --password");
    }
    return new DevRun(options, screen, surroundings.environment()).run();
  }

  private InetAddress address() {
    try {
      return InetAddress.getByName(bind);
    } catch (UnknownHostException unknown) {
      throw usage("--bind: cannot resolve " + bind);
    }
  }

  private ParameterException usage(String problem) {
    return new ParameterException(output.command.commandLine(), problem);
  }
}
