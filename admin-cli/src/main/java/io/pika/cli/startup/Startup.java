package io.pika.cli.startup;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.Bodies;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.local.Bringup;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.EtcdSetup;
import io.pika.cli.local.LocalCluster;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.local.Member;
import io.pika.cli.local.ServerlessSetup;
import io.pika.cli.local.StoreSetup;
import io.pika.cli.show.Progress;
import io.pika.core.model.FeatureLevel;
import io.pika.core.settings.Settings;
import io.pika.manager.rest.body.ClusterBody;
import io.pika.manager.rest.body.TableBody;
import io.pika.node.settings.NodeSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Brings a local cluster from whatever state it is in to a description. The caller holds the cluster's lock. */
public final class Startup {
  private final LocalCluster cluster;
  private final Progress progress;
  private final Duration timeout;

  public Startup(LocalCluster cluster, Progress progress, Duration timeout) {
    this.cluster = cluster;
    this.progress = progress;
    this.timeout = timeout;
  }

  /** Returns when the cluster serves, with warnings about what only the operator can decide. */
  public List<String> run(ClusterDir.Description wanted)
      throws IOException, LocalTrouble, ApiException, InterruptedException {
    return wanted.isStandalone() ? startStandalone(wanted) : startCluster(wanted);
  }

  private List<String> startCluster(ClusterDir.Description wanted)
      throws IOException, LocalTrouble, ApiException, InterruptedException {
    Optional<ClusterDir.Description> found = cluster.dir().description();
    boolean grows = found.filter(ClusterDir.Description::isStandalone).isPresent();
    if (grows) {
      stopStandalone(found.get(), wanted);
    }
    cluster.checkPorts(cluster.missing(wanted), wanted.ports());
    EtcdSetup etcd = wanted.etcd();
    if (etcd != null) {
      etcd.checkReachable();
    }
    ServerlessSetup setup = wanted.serverless();
    if (setup == null) {
      List<String> warnings = switchBackupStore(found, wanted);
      startClassic(wanted);
      acceptSwitchedStore(found, wanted);
      return Stream.concat(warnings.stream(), awaitClassicNodes(wanted).stream()).toList();
    }
    ServerlessSetup before = found.map(ClusterDir.Description::serverless).orElse(null);
    ObjectStoreCheck store = ObjectStoreCheck.of(cluster.dir(), wanted);
    if (before == null || !before.store().equals(setup.store())) {
      if (found.isPresent() && Files.exists(cluster.dir().adminToken())) {
        checkChange(found.get(), wanted);
      }
      progress.waiting("checking the object store");
      store.verifyForTables();
    }
    if (found.isPresent() && !grows) {
      cluster.markOutdated(found.get(), wanted);
    }
    cluster.dir().prepare(wanted, new SecureRandom());
    cluster.writeComputeCommand(Member.Compute.ANY, wanted);
    try (Bringup bringup = new Bringup(cluster, wanted, progress, timeout)) {
      bringup.start(wanted.members());
      // A failure from here on concerns serverless tables only. Stopping the processes would take classic tables down with them.
      bringup.keep();
      ManagerApi api = cluster.api(wanted);
      Readiness readiness = new Readiness(api, progress, timeout);
      ReplacedNodes.awaitExpiry(api, wanted, progress, timeout);
      // First the WAL: without a quorum, a former id has to stay so that its directory can be restored.
      readiness.awaitWal(setup.walMode() == null && grows ? ServerlessSetup.STORAGE_NODES : 1);
      List<String> warnings = ReplacedNodes.remove(api, wanted, progress);
      acceptSwitchedStore(found, wanted);
      restartFailingStorage(readiness, store, bringup, wanted);
      readiness.awaitStorage();
      readiness.awaitPool();
      if (warnings.isEmpty()) {
        bringup.awaitDefaultTable();
      }
      Stream<String> all = Stream.concat(warnings.stream(), readiness.awaitNodes(wanted).stream());
      return (grows ? Stream.concat(all, unusedSettings()) : all).toList();
    }
  }

  /** A classic cluster serves without the admin token, which its operator may have revoked or moved. */
  private List<String> awaitClassicNodes(ClusterDir.Description wanted)
      throws IOException, LocalTrouble, ApiException, InterruptedException {
    List<String> unchecked = List.of(
        "cannot ask the manager whether it accepts the nodes: no valid token in "
            + cluster.dir().adminToken());
    if (!Files.isReadable(cluster.dir().adminToken())) {
      return unchecked;
    }
    try {
      return new Readiness(cluster.api(wanted), progress, timeout).awaitNodes(wanted);
    } catch (ApiException refused) {
      if (refused.kind() != ApiException.Kind.NOT_PERMITTED) {
        throw refused;
      }
      return unchecked;
    }
  }

  private Stream<String> unusedSettings() throws IOException {
    Path file = cluster.dir().settings(new Member.Standalone());
    boolean hasSettings = Files.exists(file) && Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
        .anyMatch(line -> !line.isBlank() && !line.strip().startsWith("#"));
    return hasSettings
        ? Stream.of("the cluster does not read " + file
            + "; copy its settings to the files beside it, and run ./pika restart")
        : Stream.empty();
  }

  /** Only once the ports that the cluster needs besides the server's own are known to be free. */
  private void stopStandalone(ClusterDir.Description found, ClusterDir.Description wanted)
      throws IOException, LocalTrouble, InterruptedException {
    Member.Fixed standalone = new Member.Standalone();
    if (wanted.store().usesS3()) {
      ObjectStoreCheck.of(cluster.dir(), wanted).verifyReadable(ObjectStoreCheck.UNCHANGED
          + " A cluster reads s3-region and s3-ca-file from etc/node-1.yaml, node-2.yaml and node-3.yaml.");
      if (Settings.peek(NodeSettings.S3_SINGLE_WRITER, cluster.dir().settings(standalone))) {
        ObjectStoreCheck.of(cluster.dir(), wanted).verifyForTables();
      }
    }
    if (cluster.running(standalone).isPresent()) {
      LocalCluster.checkPorts(wanted.members(), wanted.ports(),
          Set.copyOf(found.ports().of(standalone).values()));
      progress.waiting("stopping the standalone server");
      cluster.stop(standalone, timeout);
    }
  }

  private List<String> startStandalone(ClusterDir.Description wanted)
      throws IOException, LocalTrouble, ApiException, InterruptedException {
    Optional<ClusterDir.Description> found = cluster.dir().description();
    Member.Fixed server = new Member.Standalone();
    boolean movesHttpApi = Settings.peek(NodeSettings.HTTP_PORT, cluster.dir().settings(server)) != 0;
    LocalCluster.checkPorts(cluster.missing(wanted), wanted.ports(),
        movesHttpApi ? Set.of(wanted.ports().httpApi()) : Set.of());
    ObjectStoreCheck store = ObjectStoreCheck.of(cluster.dir(), wanted);
    if (!wanted.store().equals(found.map(ClusterDir.Description::store).orElse(StoreSetup.DEFAULT))) {
      progress.waiting("checking the object store");
      store.verifyForTables();
    }
    if (found.isPresent()) {
      cluster.markOutdated(found.get(), wanted);
    }
    cluster.dir().prepare(wanted, new SecureRandom());
    try (Bringup bringup = new Bringup(cluster, wanted, progress, timeout)) {
      bringup.start(wanted.members());
      bringup.keep();
      Readiness readiness = new Readiness(cluster.api(wanted), progress, timeout);
      readiness.awaitWal(1);
      if (!readiness.storeError().isEmpty()) {
        store.verifyReadable("The server keeps running, and uses the store as soon as it works."
            + " Until then, tables cannot be uploaded or loaded.");
        // Only a restart gives it the credentials that have just worked here.
        if (!bringup.hasStarted(server) && readiness.storeRejectsCredentials()) {
          bringup.restart(server);
          readiness.awaitWal(1);
        }
      }
      readiness.awaitStorage();
      return readiness.awaitNodes(wanted);
    }
  }

  private List<String> switchBackupStore(Optional<ClusterDir.Description> found,
      ClusterDir.Description wanted) throws IOException, LocalTrouble {
    StoreSetup before = found.map(ClusterDir.Description::store).orElse(StoreSetup.DEFAULT);
    if (before.equals(wanted.store())) {
      return List.of();
    }
    progress.waiting("checking the object store");
    ObjectStoreCheck.of(cluster.dir(), wanted).verifyForBackups();
    if (found.isEmpty()) {
      return List.of();
    }
    cluster.markOutdated(found.get(), wanted);
    return List
        .of("any earlier backups remain in " + before.location(cluster.dir()) + " and are no longer listed");
  }

  /** A store that the user has just chosen lacks the cluster's marker, unless it is a copy. */
  private void acceptSwitchedStore(Optional<ClusterDir.Description> found, ClusterDir.Description wanted)
      throws IOException, LocalTrouble, ApiException, InterruptedException {
    if (found.isEmpty() || found.get().store().equals(wanted.store())) {
      return;
    }
    ManagerApi api = cluster.api(wanted);
    if (api.get("/cluster", ClusterBody.class).featureLevel() >= FeatureLevel.SAFEGUARDS) {
      api.order("POST", "/object-store/accept", null);
    }
  }

  private void startClassic(ClusterDir.Description description)
      throws IOException, LocalTrouble, InterruptedException {
    cluster.dir().prepare(description, new SecureRandom());
    try (Bringup bringup = new Bringup(cluster, description, progress, timeout)) {
      bringup.start(description.members());
      bringup.awaitDefaultTable();
      bringup.keep();
    }
  }

  /** If the store works from here but not from a running node, that node has outdated credentials in its environment. */
  private void restartFailingStorage(Readiness readiness, ObjectStoreCheck store, Bringup bringup,
      ClusterDir.Description description)
      throws IOException, LocalTrouble, ApiException, InterruptedException {
    store.verifyReadable("The cluster is running, but serverless tables cannot be uploaded or loaded.");
    for (Member.Fixed member : description.members()) {
      if (!bringup.hasStarted(member) && readiness.reportsStoreError(member.name())) {
        bringup.restart(member);
        readiness.awaitWal(1);
      }
    }
  }

  /** Only the manager knows whether the change is safe, so a stopped one is started for the question. */
  private void checkChange(ClusterDir.Description found, ClusterDir.Description wanted)
      throws IOException, LocalTrouble, ApiException, InterruptedException {
    ClusterDir.Description classic = new ClusterDir.Description(found.nodes(), wanted.basePort(), null,
        found.etcd()).withBackupStore(found.store());
    ServerlessSetup before = found.serverless();
    List<String> upgradeSteps;
    try (Bringup temporary = new Bringup(cluster, classic, progress, timeout)) {
      temporary.start(List.of(new Member.Manager()));
      ManagerApi api = cluster.api(classic);
      if (before != null) {
        checkStoreChange(api, before, ObjectStoreCheck.of(cluster.dir(), wanted));
        return;
      }
      upgradeSteps = upgradeSteps(api);
    }
    if (!upgradeSteps.isEmpty()) {
      startClassic(classic);
      throw new LocalTrouble(
          "this cluster was created by an earlier version and keeps running as it is. To enable serverless tables, run:",
          upgradeSteps);
    }
  }

  private static List<String> upgradeSteps(ManagerApi api) throws ApiException, InterruptedException {
    int level = api.get("/cluster", ClusterBody.class).featureLevel();
    List<String> steps = new ArrayList<>();
    if (level == 0) {
      steps.add("./pika restart --accept-pause    # its processes still run the earlier version");
    }
    if (level < FeatureLevel.SERVERLESS) {
      steps.add("./pika upgrade finalize          # after this, the earlier version cannot run the cluster");
      steps.add("./pika up --serverless");
    }
    return steps;
  }

  /** The same bucket may move to another endpoint, provided that the tables' objects are found there. */
  private void checkStoreChange(ManagerApi api, ServerlessSetup before, ObjectStoreCheck after)
      throws LocalTrouble, ApiException, InterruptedException {
    List<String> prefixes = Bodies.list(api.list("/tables", "tables").path("tables"), TableBody.class)
        .stream().flatMap(table -> Stream.ofNullable(table.serverless()))
        .map(TableBody.Serverless::objectPrefix).toList();
    if (prefixes.isEmpty() || (before.objectStore().equals(after.setup().objectStore())
        && after.hasObjectsUnderAny(prefixes))) {
      return;
    }
    throw new LocalTrouble(
        "cannot switch the object store: serverless tables keep their data in "
            + before.store().location(cluster.dir())
            + (before.s3Endpoint().isEmpty() ? "" : " at " + before.s3Endpoint()),
        List.of(
            "Nothing was changed. Drop those tables first, or start another cluster with --dir and --base-port."));
  }
}
