package io.pika.cli.command;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.Profiles.Profile;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.Endpoints;
import io.pika.cli.local.Ports;
import io.pika.core.text.SecretText;
import io.pika.core.tls.PemFiles;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Which manager is asked, and with which token: what the options say, else the environment, else the current profile, else the local cluster's
 * directory.
 */
public final class ManagerOptions {
  @Option(names = "--manager", paramLabel = "URL", split = ",", description = "Manager URL, or a comma-separated list. Default: PIKA_MANAGER, then the current profile, then the local cluster, then http://127.0.0.1:9300.") List<URI> managers = List
      .of();

  @Option(names = "--token", paramLabel = "TOKEN", description = "API token. It is visible in the process list; prefer --token-file or PIKA_TOKEN.")
  @Nullable String token;

  @Option(names = "--token-file", paramLabel = "FILE", description = "File that contains the API token. Default: PIKA_TOKEN, then the local cluster's admin token.")
  @Nullable Path tokenFile;

  @Option(names = "--ca-file", paramLabel = "FILE", description = "PEM file of CA certificates for verifying TLS connections. Default: PIKA_CA_FILE, then Java's trust store.")
  @Nullable Path caFile;

  @Option(names = "--profile", paramLabel = "NAME", description = "A profile that login has saved, or local. Default: PIKA_PROFILE, then the current one.")
  @Nullable String profile;

  @Option(names = "--dir", paramLabel = "DIR", description = "Local cluster directory. Default: PIKA_DIR, else .pika in the checkout, or ~/.pika for a package.") public @Nullable Path dir;

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // picocli
  public CommandSpec command;

  public ManagerApi api(Surroundings surroundings) throws IOException {
    Optional<Profile> saved = profile(surroundings);
    if (saved.isPresent()) {
      return api(surroundings, saved.get());
    }
    ClusterDir local = surroundings.dir(dir);
    String bearer = givenToken();
    bearer = bearer == null ? environmentToken(surroundings) : bearer;
    if (bearer == null && Files.isReadable(local.adminToken())) {
      bearer = SecretText.read(local.adminToken());
    }
    List<URI> named = namedManagers(surroundings);
    SSLContext trust = trust(surroundings);
    if (!named.isEmpty()) {
      return api(named, bearer, trust);
    }
    Endpoints endpoints = new Endpoints(local,
        local.description().orElse(new ClusterDir.Description(1, Ports.DEFAULT_BASE)));
    SSLContext pinned = endpoints.managerTrust();
    return api(endpoints.managers(), bearer, pinned == null ? trust : pinned);
  }

  /** Options override the profile. PIKA_TOKEN does not, because it may be another cluster's. */
  public ManagerApi api(Surroundings surroundings, Profile saved) throws IOException {
    return api(checked(saved.managers().stream()), Objects.requireNonNullElse(givenToken(), saved.token()),
        trust(surroundings, saved.caFile()));
  }

  private ManagerApi api(List<URI> addresses, @Nullable String bearer, @Nullable SSLContext trust) {
    // The HTTP client would refuse it with an exception that quotes the header.
    if (bearer != null && !bearer.chars().allMatch(each -> each > ' ' && each <= '~')) {
      throw usage("the token must be one word of printable ASCII");
    }
    return new ManagerApi(addresses, bearer, trust);
  }

  /** Empty if a manager or a directory is named instead. The launcher of a package always sets PIKA_DIR, to ~/.pika by default. */
  private Optional<Profile> profile(Surroundings surroundings) throws IOException {
    Map<String, String> environment = surroundings.environment();
    if (profile != null && !managers.isEmpty()) {
      throw usage("give either --profile or --manager");
    }
    if (profile == null && (dir != null || !namedManagers(surroundings).isEmpty())) {
      return Optional.empty();
    }
    String name = Objects.requireNonNullElse(profile, environment.getOrDefault("PIKA_PROFILE", ""));
    String directory = environment.getOrDefault("PIKA_DIR", "");
    if (name.isEmpty() && !directory.isEmpty() && !directory.equals(environment.get("HOME") + "/.pika")) {
      return Optional.empty();
    }
    Profiles saved = Profiles.read(environment);
    return saved.find(name.isEmpty() ? saved.current() : name);
  }

  /** From the options and the environment, with a prompt for the token. */
  public Profile newProfile(Surroundings surroundings) throws IOException {
    List<URI> named = namedManagers(surroundings);
    if (named.isEmpty() || profile != null) {
      throw usage(
          "name the profile and its manager like this: ./pika login NAME --manager https://pika.example.com");
    }
    String bearer = givenToken();
    bearer = bearer == null ? environmentToken(surroundings) : bearer;
    if (bearer == null) {
      bearer = SecretText.clean(Objects.requireNonNullElse(surroundings.prompt().ask("API token: "), ""),
          "the token");
    }
    if (bearer.isEmpty()) {
      throw usage("no token was given; without a terminal, use --token-file or PIKA_TOKEN");
    }
    Path trusted = caFile(surroundings, "");
    return new Profile(named.stream().map(URI::toString).toList(), bearer,
        trusted == null ? "" : trusted.toAbsolutePath().toString());
  }

  /** Whether it is the manager of the local cluster's directory that is asked. */
  public boolean isLocal(Surroundings surroundings) throws IOException {
    return profile(surroundings).isEmpty() && namedManagers(surroundings).isEmpty();
  }

  /** Whose certificates are believed; null: those that Java trusts. */
  public @Nullable SSLContext trust(Surroundings surroundings) throws IOException {
    return trust(surroundings, profile(surroundings).map(Profile::caFile).orElse(""));
  }

  private @Nullable SSLContext trust(Surroundings surroundings, String ofProfile) throws IOException {
    Path file = caFile(surroundings, ofProfile);
    return file == null ? null : PemFiles.trusting(file);
  }

  private @Nullable Path caFile(Surroundings surroundings, String ofProfile) {
    String otherwise = ofProfile.isEmpty()
        ? surroundings.environment().getOrDefault("PIKA_CA_FILE", "")
        : ofProfile;
    return caFile == null && !otherwise.isEmpty() ? Path.of(otherwise) : caFile;
  }

  private List<URI> namedManagers(Surroundings surroundings) {
    String fromEnvironment = surroundings.environment().getOrDefault("PIKA_MANAGER", "");
    return checked(managers.isEmpty() && !fromEnvironment.isEmpty() && profile == null
        ? Stream.of(fromEnvironment.split(","))
        : managers.stream().map(URI::toString));
  }

  private List<URI> checked(Stream<String> addresses) {
    return addresses.map(String::strip).map(text -> {
      try {
        URI address = new URI(text);
        if (text.matches("https?://.*") && address.getHost() != null) {
          return address;
        }
      } catch (URISyntaxException invalid) {
        // It is refused below.
      }
      throw usage("the manager's address is " + text + "; it must be like http://127.0.0.1:9300");
    }).toList();
  }

  private ParameterException usage(String problem) {
    return new ParameterException(command.commandLine(), problem);
  }

  private @Nullable String givenToken() throws IOException {
    if (token != null) {
      return SecretText.clean(token, "--token");
    }
    Path chosen = tokenFile;
    if (chosen != null && !Files.isReadable(chosen)) {
      throw usage("cannot read the token file " + chosen);
    }
    return chosen == null ? null : SecretText.read(chosen);
  }

  private static @Nullable String environmentToken(Surroundings surroundings) throws IOException {
    String found = SecretText.clean(surroundings.environment().getOrDefault("PIKA_TOKEN", ""), "PIKA_TOKEN");
    return found.isEmpty() ? null : found;
  }
}
