package io.pika.cli.dev;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.local.Member;
import io.pika.cli.local.Ports;
import io.pika.cli.standalone.StandaloneSettings;
import io.pika.core.settings.Setting;
import io.pika.core.settings.Settings;
import io.pika.core.settings.SettingsException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What {@code pika dev} was asked for, and the settings of the standalone server that follow from it.
 *
 * @param port 0: any free one
 * @param dir null: a temporary directory
 * @param password null: loopback clients need none
 * @param command empty: it serves until it is stopped
 */
record DevOptions(InetAddress bind, int port, @Nullable Path dir, @Nullable Path seed,
    @Nullable String password,
    List<String> assignments, List<String> command) {
  /** Owns the sixteen databases. */
  static final String TENANT = "dev";

  /** The options decide these, or the printed URLs depend on them. */
  private static final Pattern FIXED = Pattern
      .compile("dir|port|bind|implicit-tenant|require-password|https?-port|tls-.*");

  DevOptions {
    assignments = List.copyOf(assignments);
    command = List.copyOf(command);
  }

  /** Where this machine reaches the server. */
  String host() {
    return bind.isAnyLocalAddress() ? "127.0.0.1" : bind.getHostAddress();
  }

  /** Fails with every setting that is wrong. */
  Settings settings(ClusterDir directory, Ports ports) throws LocalTrouble {
    Path file = directory.settings(new Member.Standalone());
    Settings given = load(file, assignments);
    Map<String, String> defaults = Map.of("loglevel", "warning", "advertise-host", host(), "allowed-hosts",
        bind.isLoopbackAddress() ? "localhost" : "", "allow-plain-http", "yes");
    List<String> all = new ArrayList<>(assignments);
    for (Setting<?> row : StandaloneSettings.SPEC.rows()) {
      boolean isGiven = !given.origin(row).equals("default");
      if (isGiven && FIXED.matcher(row.name()).matches()) {
        throw new LocalTrouble(given.origin(row) + ": " + row.name() + " cannot be set for pika dev",
            List.of("Use its options, or run ./pika server standalone."));
      }
      if (!isGiven && defaults.containsKey(row.name())) {
        all.add(row.name() + "=" + defaults.get(row.name()));
      }
    }
    all.addAll(List.of("dir=" + directory.root(), "port=" + ports.base(), "bind=" + bind.getHostAddress(),
        "implicit-tenant=" + TENANT, "require-password=" + (password == null ? "no" : "yes")));
    return load(file, all);
  }

  private static Settings load(Path file, List<String> assignments) throws LocalTrouble {
    try {
      return Settings.load(StandaloneSettings.SPEC, Files.exists(file) ? file : null, assignments);
    } catch (SettingsException refused) {
      throw new LocalTrouble(refused.problems().getFirst(), refused.problems().stream().skip(1).toList());
    }
  }

  @Override
  public String toString() {
    return "options of pika dev"; // without the password
  }
}
