package io.pika.cli.command.process;

import io.pika.cli.api.ApiException;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.Libraries;
import io.pika.cli.command.Surroundings;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.Endpoints;
import io.pika.cli.local.EtcdSetup;
import io.pika.cli.local.LocalCluster;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.local.Member;
import io.pika.cli.local.Ports;
import io.pika.cli.local.ServerlessSetup;
import io.pika.cli.local.StoreSetup;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Progress;
import io.pika.cli.show.Screen;
import io.pika.cli.standalone.StandaloneFile;
import io.pika.cli.standalone.StandaloneSettings;
import io.pika.cli.startup.Startup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(name = "up", mixinStandardHelpOptions = true, description = {
    "Start a local cluster and wait until it is ready.",
    "If the cluster exists, only its missing processes are started. They run in the background until ./pika down."}, footer = {
        "", "Examples:",
        "  ./pika up --standalone      # everything in one process",
        "  ./pika up                   # one manager and three nodes",
        "  ./pika up --serverless      # also a gateway and a compute pool",
        "  ./pika up --nodes 5         # also adds nodes to a running cluster",
        "  ./pika up --serverless --object-store s3://bucket/pika",
        "  ./pika up --standalone --recover --object-store s3://bucket/pika --master-key-file master.key",
        "  ./pika up --etcd http://127.0.0.1:2379 --managers 3",
        "  ./pika up --dir /tmp/second --base-port 9420"})
public final class UpCommand implements Callable<Integer> {
  private static final int DEFAULT_NODES = 3;
  private static final double NANOS = 1e9;

  private final Surroundings surroundings;

  @Option(names = "--nodes", paramLabel = "N", description = "Number of nodes. Default: the current number, or 3.") private @Nullable Integer nodes;

  @Option(names = "--dir", paramLabel = "DIR", description = "Local cluster directory. Default: PIKA_DIR, else .pika in the checkout, or ~/.pika for a package.") private @Nullable Path dir;

  @Option(names = "--base-port", paramLabel = "PORT", description = "All ports are derived from this one: node N listens on PORT + N, the console on PORT + 80. Default: the current value, or 9220.") private @Nullable Integer basePort;

  @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "180", description = "Maximum time to wait for the cluster. Default: ${DEFAULT-VALUE}.") private int timeoutSeconds;

  @Option(names = "--master-key-file", paramLabel = "FILE", description = "Use this master key, such as that of a cluster to recover. Remembered. Default: a new cluster generates master.key in its directory.") private @Nullable Path masterKeyFile;

  @Option(names = "--recover", arity = "0..1", fallbackValue = "", paramLabel = "ID", description = "Bring back a standalone server that has lost its disk, from its object store and master key, and read every table."
      + " The lost server must not be running. Give its ID if the store holds several.") private @Nullable String recover;

  @Mixin private final ServerlessUpOptions serverless = new ServerlessUpOptions();

  @Mixin private final EtcdUpOptions etcd = new EtcdUpOptions();

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  public UpCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException, ApiException, LocalTrouble, InterruptedException {
    long began = System.nanoTime();
    LocalCluster cluster = surroundings.cluster(surroundings.dir(dir));
    Screen screen = surroundings.screen();
    try (LocalCluster.Hold _ = cluster.hold()) {
      ClusterDir.Description description = describe(cluster);
      if (description.serverless() != null || !description.store().equals(StoreSetup.DEFAULT)) {
        Libraries.quiet();
      }
      cluster.refuseForeground();
      if (masterKeyFile != null) {
        cluster.useMasterKey(masterKeyFile, description);
      }
      DiskRecovery recovery = new DiskRecovery(cluster, description, screen);
      if (recover != null) {
        recovery.prepare(recover);
      }
      List<Member.Fixed> missing = cluster.missing(description);
      if (missing.isEmpty()) {
        screen.hint("the cluster is already running; checking that it is ready");
      } else if (missing.size() < description.members().size()) {
        screen.hint("the cluster is already running; starting "
            + missing.stream().map(Member::name).collect(Collectors.joining(", ")));
      }
      for (Member member : description.members()) {
        cluster.staleSettings(member).ifPresent(warning -> screen.hint("warning: " + warning));
      }
      try (Progress progress = new Progress(screen)) {
        new Startup(cluster, progress, Duration.ofSeconds(timeoutSeconds)).run(description)
            .forEach(warning -> screen.hint("warning: " + warning));
      }
      if (recover != null) {
        recovery.run(recover, Duration.ofSeconds(timeoutSeconds));
      } else {
        recovery.advice().ifPresent(warning -> screen.hint("warning: " + warning));
      }
      screen.hint(String.format("up in %.1f s; data, logs and settings are in %s",
          (System.nanoTime() - began) / NANOS,
          cluster.dir().root()));
      whatNext(cluster, description);
    }
    return ExitCode.OK;
  }

  /** What the cluster shall be: what it is, changed by the options as far as that can be done. */
  private ClusterDir.Description describe(LocalCluster cluster) throws IOException, LocalTrouble {
    Optional<ClusterDir.Description> found = cluster.dir().description();
    boolean standalone = serverless.isStandalone(found.orElse(null));
    if (standalone) {
      StandaloneFile file = StandaloneFile.read(cluster.dir());
      basePort = file.merge(StandaloneSettings.PORT, file.get(StandaloneSettings.PORT), "--base-port",
          basePort);
      serverless.include(file, cluster.dir());
    } else if (recover != null) {
      throw usage("--recover needs --standalone; for a cluster, run ./pika recover and ./pika meta recover");
    }
    int wantedNodes = nodes != null
        ? nodes
        : found.map(ClusterDir.Description::nodes).filter(count -> count > 0).orElse(DEFAULT_NODES);
    int wantedBase = basePort != null
        ? basePort
        : found.map(ClusterDir.Description::basePort).orElse(Ports.DEFAULT_BASE);
    if (wantedNodes < 1 || wantedNodes > Ports.MAX_NODES) {
      throw usage("--nodes must be from 1 to " + Ports.MAX_NODES);
    }
    if (wantedBase < Ports.LEAST || wantedBase > Ports.MOST) {
      throw usage("--base-port must be from " + Ports.LEAST + " to " + Ports.MOST);
    }
    StoreSetup objects = serverless.store(found.map(ClusterDir.Description::store).orElse(StoreSetup.DEFAULT),
        cluster.dir());
    ServerlessSetup setup = serverless.applyTo(found.map(ClusterDir.Description::serverless).orElse(null),
        objects);
    if (setup != null && wantedNodes < ServerlessSetup.STORAGE_NODES) {
      if (nodes != null) {
        throw usage("--serverless needs at least " + ServerlessSetup.STORAGE_NODES + " nodes for the WAL");
      }
      wantedNodes = ServerlessSetup.STORAGE_NODES;
    }
    if (found.isPresent()) {
      checkChange(cluster, found.get(), wantedNodes, wantedBase);
    }
    EtcdSetup store = found.isPresent() ? etcd.keep(found.get()) : etcd.create();
    if (found
        .filter(
            before -> before.isStandalone() && !before.store().objectStore().equals(objects.objectStore()))
        .isPresent()) {
      throw usage("the object store of a standalone server cannot be changed; its tables are in "
          + found.get().store().location(cluster.dir()));
    }
    if (standalone) {
      if (nodes != null || store != null) {
        throw usage("a standalone server has no --nodes or --etcd; --serverless makes a cluster");
      }
      return ClusterDir.Description.standalone(wantedBase, Objects.requireNonNull(setup));
    }
    if (setup != null && store != null && store.managers() > 1) {
      throw usage(
          "--serverless needs a single manager: several managers cannot share the local compute pool");
    }
    return new ClusterDir.Description(wantedNodes, wantedBase, setup, store).withBackupStore(objects);
  }

  private void checkChange(LocalCluster cluster, ClusterDir.Description found, int wantedNodes,
      int wantedBase)
      throws IOException {
    if (wantedNodes < found.nodes()) {
      throw usage("the cluster in " + cluster.dir().root() + " has " + Cells.count(found.nodes(), "nodes")
          + ", and up cannot remove nodes; to start another cluster, give --dir");
    }
    if (wantedBase != found.basePort() && cluster.missing(found).size() < cluster.members(found).size()) {
      throw usage("the cluster in " + cluster.dir().root() + " runs with --base-port " + found.basePort()
          + "; stop it to change its ports, or use another --dir");
    }
  }

  private void suggestServerless(Ports ports, String where) {
    Screen screen = surroundings.screen();
    int port = ports.main(new Member.Gateway());
    String client = "  redis-cli -u redis://shop:shop-secret@127.0.0.1:" + port;
    screen.say("Try next (the gateway on port " + port + " serves every table):");
    screen.say("  ./pika table create shop --serverless --password shop-secret" + where);
    screen.say(client + " set greeting hello");
    screen.say("  ./pika table suspend shop" + where);
    screen.say(client + " get greeting");
  }

  private void suggestClassic(ClusterDir.Description description, String where) {
    Screen screen = surroundings.screen();
    Ports ports = description.ports();
    String all = IntStream.rangeClosed(1, description.nodes())
        .mapToObj(each -> String.valueOf(ports.client(each)))
        .collect(Collectors.joining(", "));
    int last = ports.client(description.nodes());
    screen.say("Try next (every node serves all keys, on port " + all + "):");
    screen.say("  redis-cli -p " + ports.client(1) + " set greeting hello");
    screen.say("  redis-cli -p " + last + " get greeting");
    screen.say("  ./pika table create shop --slots 64 --password shop-secret" + where);
    screen.say("  redis-cli -p " + last + "        then: AUTH shop-secret, SELECT shop, SET user:1 ann");
  }

  private void whatNext(LocalCluster cluster, ClusterDir.Description description) {
    Screen screen = surroundings.screen();
    Ports ports = description.ports();
    String where = dir == null ? "" : " --dir " + dir;
    screen.say("");
    screen.say("Console: " + new Endpoints(cluster.dir(), description).managers().getFirst()
        + " (log in with the token in "
        + cluster.dir().adminToken() + ")");
    if (cluster.dir().masterKey().exists()) {
      screen.say("Master key: " + cluster.dir().masterKey().path()
          + " (keep a copy: encrypted data cannot be recovered without it)");
    }
    if (description.isStandalone()) {
      screen.say("Try next:");
      screen.say("  ./pika tenant create acme --generate-password" + where + "        prints a URL");
      screen.say("  redis-cli -u URL set greeting hello");
    } else if (description.serverless() == null) {
      suggestClassic(description, where);
    } else {
      suggestServerless(ports, where);
    }
    screen.say("  ./pika status" + where + "        ./pika doctor" + where + "        ./pika down" + where);
    if (cluster.programs().find("redis-cli").isEmpty() && !description.isStandalone()) {
      screen.say("");
      screen.say(
          "redis-cli is not installed here: apt-get install redis-tools, or brew install redis. Without it:");
      screen.say("  printf 'SET greeting hello\\r\\nGET greeting\\r\\nQUIT\\r\\n' | nc 127.0.0.1 "
          + ports.client(1));
    }
  }

  private ParameterException usage(String problem) {
    return new ParameterException(spec.commandLine(), problem);
  }
}
