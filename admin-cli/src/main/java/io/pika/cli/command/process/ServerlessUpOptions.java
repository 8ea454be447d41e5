package io.pika.cli.command.process;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.local.ServerlessSetup;
import io.pika.cli.local.StoreSetup;
import io.pika.cli.standalone.StandaloneFile;
import io.pika.cli.standalone.StandaloneSettings;
import io.pika.core.settings.Setting;
import io.pika.manager.ManagerSettings;
import io.pika.manager.plan.serverless.WalMode;
import io.pika.node.settings.NodeSettings;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of {@code up} that configure serverless tables and the object store. */
final class ServerlessUpOptions {
  private static final int MAX_POOL = 16;
  private static final Pattern ENDPOINT = Pattern.compile("https?://[^/?#@\\s]+(/[^?#@\\s]*)?");

  @Option(names = "--serverless", description = "Also run what serverless tables need: WAL and storage on the first three nodes, a gateway on the"
      + " base port, and a compute pool. Remembered, like the options for the object store, caches, pool and WAL.") private boolean serverless;

  @Option(names = "--standalone", description = "Run everything for serverless tables in one process, with clients on the base port. Remembered, until"
      + " --serverless grows it into a cluster.") private boolean standalone;

  @Option(names = "--object-store", paramLabel = "DIR|s3://BUCKET/PREFIX", description = "Where backups and serverless tables are stored. S3 credentials come"
      + " from the standard AWS chain, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Default: objects in the cluster's directory.") private @Nullable String objectStore;

  @Option(names = "--s3-endpoint", paramLabel = "URL", description = "An S3-compatible server, such as MinIO. Default: Amazon S3.") private @Nullable String s3Endpoint;

  @Option(names = "--pool", paramLabel = "N", description = "How many idle compute nodes to keep ready. Default: 2.") private @Nullable Integer pool;

  @Option(names = "--storage-cache", paramLabel = "SIZE", description = "Local disk space of each storage server, such as 500mb. Default: the storage-cache setting.") private @Nullable String storageCache;

  @Option(names = "--compute-cache", paramLabel = "SIZE", description = "Read cache of each compute node, such as 64mb. Default: the compute-cache setting.") private @Nullable String computeCache;

  @Option(names = "--wal-mode", paramLabel = "raft|block", description = "raft: each WAL group has three members. block: it has one, and relies on a replicated"
      + " volume. Cannot be changed later. Default: raft.") private @Nullable WalMode walMode;

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  /** Whether the directory is to hold a standalone server. */
  boolean isStandalone(ClusterDir.@Nullable Description found) {
    if (standalone && serverless) {
      throw usage("give either --standalone or --serverless");
    }
    if (standalone && found != null && !found.isStandalone()) {
      throw usage(
          "this directory holds a cluster, which cannot become a standalone server; give another --dir and --base-port");
    }
    boolean chosen = standalone || (found != null && found.isStandalone() && !serverless);
    if (chosen && (pool != null || walMode != null)) {
      throw usage("--pool and --wal-mode need --serverless");
    }
    return chosen;
  }

  /** Takes the settings of a standalone server's file as if they were options, so that they replace remembered values. */
  void include(StandaloneFile file, ClusterDir dir) throws LocalTrouble {
    Setting<String> store = StandaloneSettings.OBJECT_STORE;
    objectStore = file.merge(store,
        file.get(store).map(String::strip).filter(text -> !text.isEmpty())
            .map(
                text -> location(text.matches("\\w+:/.*") ? text : dir.root().resolve(text).toString(), dir)),
        "--object-store", objectStore == null ? null : location(objectStore, dir));
    s3Endpoint = file.merge(NodeSettings.S3_ENDPOINT,
        file.get(NodeSettings.S3_ENDPOINT).map(ServerlessUpOptions::withoutSlash), "--s3-endpoint",
        s3Endpoint == null ? null : withoutSlash(s3Endpoint));
    storageCache = mergeSize(file, NodeSettings.STORAGE_CACHE, storageCache);
    computeCache = mergeSize(file, NodeSettings.COMPUTE_CACHE, computeCache);
  }

  private String location(String store, ClusterDir dir) {
    return new StoreSetup(normalized(store, dir), "").location(dir);
  }

  private static String withoutSlash(String url) {
    return url.replaceFirst("/+$", "");
  }

  private @Nullable String mergeSize(StandaloneFile file, Setting<Long> setting, @Nullable String given)
      throws LocalTrouble {
    return file.merge(setting, file.get(setting).map(setting::format), "--" + setting.name(),
        given == null ? null : size(setting, given));
  }

  /** The remembered setup with these options applied; null for a cluster without serverless tables. */
  @Nullable
  ServerlessSetup applyTo(@Nullable ServerlessSetup remembered, StoreSetup store) {
    if (remembered == null && !serverless && !standalone) {
      if (pool != null || storageCache != null || computeCache != null || walMode != null) {
        throw usage("--pool, --storage-cache, --compute-cache and --wal-mode need --serverless");
      }
      return null;
    }
    if (pool != null && (pool < 0 || pool > MAX_POOL)) {
      throw usage("--pool must be from 0 to " + MAX_POOL);
    }
    ServerlessSetup base = remembered == null ? ServerlessSetup.DEFAULT : remembered;
    String mode = walMode == null ? base.walMode() : ManagerSettings.WAL_MODE.format(walMode);
    String current = Objects.requireNonNullElse(base.walMode(), "raft");
    if (remembered != null && mode != null && !mode.equals(current)) {
      throw usage("this cluster's WAL uses --wal-mode " + current + ", which cannot be changed");
    }
    return new ServerlessSetup(store.objectStore(), store.s3Endpoint(), pool == null ? base.pool() : pool,
        storageCache == null ? base.storageCache() : size(NodeSettings.STORAGE_CACHE, storageCache),
        computeCache == null ? base.computeCache() : size(NodeSettings.COMPUTE_CACHE, computeCache), mode);
  }

  /** The remembered object store with these options applied. */
  StoreSetup store(StoreSetup remembered, ClusterDir dir) {
    String store = objectStore == null ? remembered.objectStore() : normalized(objectStore, dir);
    return new StoreSetup(store, endpoint(store, remembered));
  }

  private String size(Setting<Long> setting, String text) {
    try {
      return setting.format(setting.parse(text));
    } catch (IllegalArgumentException invalid) {
      throw usage("--" + setting.name() + " is " + text + "; it must be " + setting.allowed());
    }
  }

  private String endpoint(String store, StoreSetup base) {
    boolean s3 = store.startsWith(StoreSetup.S3_SCHEME);
    if (s3Endpoint == null) {
      return s3 ? base.s3Endpoint() : "";
    }
    if (!s3 && !s3Endpoint.isEmpty()) {
      throw usage("--s3-endpoint needs --object-store s3://BUCKET/PREFIX");
    }
    if (!s3Endpoint.isEmpty() && !ENDPOINT.matcher(s3Endpoint).matches()) {
      throw usage("--s3-endpoint must be a URL without credentials, such as http://127.0.0.1:9000");
    }
    return withoutSlash(s3Endpoint);
  }

  /** One spelling for each store. A directory inside the cluster's is kept relative, so that they can be moved together. */
  private String normalized(String store, ClusterDir dir) {
    if (store.matches("s3://[^/@:]+(/.*)?")) {
      return withoutSlash(store);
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
