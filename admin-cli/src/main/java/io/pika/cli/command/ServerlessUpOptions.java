package io.pika.cli.command;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.ServerlessSetup;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of {@code up} that configure serverless tables. */
final class ServerlessUpOptions {
  private static final int MAX_POOL = 16;
  private static final Pattern ENDPOINT = Pattern.compile("https?://[^/?#@\\s]+(/[^?#@\\s]*)?");

  @Option(names = "--serverless", description = "Also run what serverless tables need: WAL and storage on the first three nodes, a gateway on the"
      + " base port, and a compute pool. Remembered, like --object-store, --s3-endpoint and --pool.") private boolean serverless;

  @Option(names = "--object-store", paramLabel = "DIR|s3://BUCKET/PREFIX", description = "Where serverless tables are stored. S3 credentials come"
      + " from the standard AWS chain, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Default: objects in the cluster's directory.") private @Nullable String objectStore;

  @Option(names = "--s3-endpoint", paramLabel = "URL", description = "An S3-compatible server, such as MinIO. Default: Amazon S3.") private @Nullable String s3Endpoint;

  @Option(names = "--pool", paramLabel = "N", description = "How many idle compute nodes to keep ready. Default: 2.") private @Nullable Integer pool;

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  /** The remembered setup with these options applied; null for a cluster without serverless tables. */
  @Nullable
  ServerlessSetup applyTo(@Nullable ServerlessSetup remembered, ClusterDir dir) {
    if (remembered == null && !serverless) {
      if (objectStore != null || s3Endpoint != null || pool != null) {
        throw usage("--object-store, --s3-endpoint and --pool need --serverless");
      }
      return null;
    }
    if (pool != null && (pool < 0 || pool > MAX_POOL)) {
      throw usage("--pool must be from 0 to " + MAX_POOL);
    }
    ServerlessSetup base = remembered == null ? ServerlessSetup.DEFAULT : remembered;
    String store = objectStore == null ? base.objectStore() : normalized(objectStore, dir);
    return new ServerlessSetup(store, endpoint(store, base), pool == null ? base.pool() : pool);
  }

  private String endpoint(String store, ServerlessSetup base) {
    boolean s3 = store.startsWith(ServerlessSetup.S3_SCHEME);
    if (s3Endpoint == null) {
      return s3 ? base.s3Endpoint() : "";
    }
    if (!s3) {
      throw usage("--s3-endpoint needs --object-store s3://BUCKET/PREFIX");
    }
    if (!s3Endpoint.isEmpty() && !ENDPOINT.matcher(s3Endpoint).matches()) {
      throw usage("--s3-endpoint must be a URL without credentials, such as http://127.0.0.1:9000");
    }
    return s3Endpoint.replaceFirst("/+$", "");
  }

  /** One spelling for each store. A directory inside the cluster's is kept relative, so that they can be moved together. */
  private String normalized(String store, ClusterDir dir) {
    if (store.matches("s3://[^/@:]+(/.*)?")) {
      return store.replaceFirst("/+$", "");
    }
    if (store.isBlank() || store.matches("\\w+:/.*")) {
      throw usage("--object-store must be a directory or s3://BUCKET/PREFIX, without credentials");
    }
    Path path = Path.of(store).toAbsolutePath().normalize();
    if (!path.startsWith(dir.root())) {
      return path.toString();
    }
    Path relative = dir.root().relativize(path);
    if (path.equals(dir.root()) || ClusterDir.isReserved(relative.getName(0).toString())) {
      throw usage(
          "--object-store needs a directory of its own; " + path + " is used by the cluster's processes");
    }
    return relative.toString();
  }

  private ParameterException usage(String problem) {
    return new ParameterException(spec.commandLine(), problem);
  }
}
