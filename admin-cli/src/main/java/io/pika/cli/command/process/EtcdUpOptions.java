package io.pika.cli.command.process;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.EtcdSetup;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of {@code up} that configure elected managers. */
final class EtcdUpOptions {
  @Option(names = "--etcd", paramLabel = "URL", description = "Keep a new cluster's metadata in a running etcd. Separate several URLs with commas.") private @Nullable String endpoints;

  @Option(names = "--managers", paramLabel = "N", description = "Number of managers of a new cluster, 1 to "
      + EtcdSetup.MAX_MANAGERS
      + ". More than one needs --etcd. Default: 1.") private @Nullable Integer managers;

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  /** The setup of a new cluster; null for the embedded metadata store. */
  @Nullable
  EtcdSetup create() {
    if (endpoints == null) {
      if (managers != null && managers != 1) {
        throw usage("--managers needs --etcd URL: managers elect their leader through etcd");
      }
      return null;
    }
    try {
      return new EtcdSetup(normalized(endpoints), "/pika-local/" + UUID.randomUUID() + "/",
          managers == null ? 1 : managers);
    } catch (IllegalArgumentException invalid) {
      throw usage(String.valueOf(invalid.getMessage()));
    }
  }

  /** The setup of an existing cluster. It cannot change: on another store, the managers would create an empty cluster. */
  @Nullable
  EtcdSetup keep(ClusterDir.Description existing) {
    EtcdSetup setup = existing.etcd();
    boolean sameStore = endpoints == null
        || (setup != null && normalized(endpoints).equals(setup.endpoints()));
    if (sameStore && (managers == null || managers == existing.managers().size())) {
      return setup;
    }
    throw usage("this cluster was created "
        + (setup == null
            ? "without --etcd"
            : "with --etcd " + setup.endpoints() + " --managers " + setup.managers())
        + ", which cannot change. Start another cluster with --dir and --base-port");
  }

  private static String normalized(String endpoints) {
    return Stream.of(endpoints.split(",", -1)).map(url -> url.strip().replaceFirst("/$", ""))
        .collect(Collectors.joining(","));
  }

  private ParameterException usage(String problem) {
    return new ParameterException(spec.commandLine(), problem);
  }
}
