package io.pika.cli.command;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.Ports;
import io.pika.core.text.SecretText;
import io.pika.core.tls.PemFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Which manager is asked, and with which token: what the options say, else the environment, else the local cluster's
 * directory.
 */
public final class ManagerOptions {
  @Option(names = "--manager", paramLabel = "URL", split = ",", description = "Manager URL, or a comma-separated list. Default: PIKA_MANAGER, then the local cluster, then http://127.0.0.1:9300.") List<URI> managers = List
      .of();

  @Option(names = "--token", paramLabel = "TOKEN", description = "API token. It is visible in the process list; prefer --token-file or PIKA_TOKEN.")
  @Nullable String token;

  @Option(names = "--token-file", paramLabel = "FILE", description = "File that contains the API token. Default: PIKA_TOKEN, then the local cluster's admin token.")
  @Nullable Path tokenFile;

  @Option(names = "--ca-file", paramLabel = "FILE", description = "PEM file of CA certificates for verifying TLS connections. Default: PIKA_CA_FILE, then Java's trust store.")
  @Nullable Path caFile;

  @Option(names = "--dir", paramLabel = "DIR", description = "Local cluster directory. Default: PIKA_DIR, else .pika in the checkout, or ~/.pika for a package.") public @Nullable Path dir;

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // picocli
  public CommandSpec command;

  public ManagerApi api(Surroundings surroundings) throws IOException {
    ClusterDir local = surroundings.dir(dir);
    String bearer = token(surroundings, local);
    // The HTTP client would refuse it with an exception that quotes the header.
    if (bearer != null && !bearer.chars().allMatch(each -> each > ' ' && each <= '~')) {
      throw new ParameterException(command.commandLine(), "the token must be one word of printable ASCII");
    }
    return new ManagerApi(addresses(surroundings, local), bearer, trust(surroundings));
  }

  /** Whether it is the manager of the local cluster's directory that is asked. */
  public boolean isLocal(Surroundings surroundings) {
    return managers.isEmpty() && surroundings.environment().getOrDefault("PIKA_MANAGER", "").isEmpty();
  }

  /** Whose certificates are believed; null: those that Java trusts. */
  public @Nullable SSLContext trust(Surroundings surroundings) throws IOException {
    String fromEnvironment = surroundings.environment().getOrDefault("PIKA_CA_FILE", "");
    Path file = caFile == null && !fromEnvironment.isEmpty() ? Path.of(fromEnvironment) : caFile;
    return file == null ? null : PemFiles.trusting(file);
  }

  private List<URI> addresses(Surroundings surroundings, ClusterDir local) throws IOException {
    List<URI> addresses = managers;
    String fromEnvironment = surroundings.environment().getOrDefault("PIKA_MANAGER", "");
    if (addresses.isEmpty() && !fromEnvironment.isEmpty()) {
      addresses = Stream.of(fromEnvironment.split(",")).map(each -> URI.create(each.strip())).toList();
    }
    if (addresses.isEmpty()) {
      return local.description().orElse(new ClusterDir.Description(1, Ports.DEFAULT_BASE)).managerUrls();
    }
    for (URI address : addresses) {
      boolean http = "http".equals(address.getScheme()) || "https".equals(address.getScheme());
      if (!http || address.getHost() == null) {
        throw new ParameterException(command.commandLine(),
            "the manager's address is " + address + "; it must be like http://127.0.0.1:9300");
      }
    }
    return addresses;
  }

  private @Nullable String token(Surroundings surroundings, ClusterDir local) throws IOException {
    if (token != null) {
      return SecretText.clean(token, "--token");
    }
    Path chosen = tokenFile;
    if (chosen != null) {
      if (!Files.isReadable(chosen)) {
        throw new ParameterException(command.commandLine(), "cannot read the token file " + chosen);
      }
      return SecretText.read(chosen);
    }
    String fromEnvironment = SecretText.clean(surroundings.environment().getOrDefault("PIKA_TOKEN", ""),
        "PIKA_TOKEN");
    if (!fromEnvironment.isEmpty()) {
      return fromEnvironment;
    }
    return Files.isReadable(local.adminToken()) ? SecretText.read(local.adminToken()) : null;
  }
}
