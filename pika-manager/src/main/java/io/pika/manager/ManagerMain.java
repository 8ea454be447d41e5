package io.pika.manager;

import io.pika.core.disk.DiskProbe;
import io.pika.core.disk.DiskReserve;
import io.pika.core.disk.LogOutput;
import io.pika.core.encryption.KeyException;
import io.pika.core.encryption.MasterKeys;
import io.pika.core.grpc.RpcTransport;
import io.pika.core.journal.DirectoryDisk;
import io.pika.core.journal.JournalException;
import io.pika.core.meta.MetadataException;
import io.pika.core.meta.MetadataStore;
import io.pika.core.net.NewAddresses;
import io.pika.core.settings.ProcessArguments;
import io.pika.core.settings.ProcessArguments.Outcome;
import io.pika.core.settings.Settings;
import io.pika.core.tls.ClusterTls;
import io.pika.core.tls.ServerIdentity;
import io.pika.manager.control.Leader;
import io.pika.manager.control.NodeReports;
import io.pika.manager.control.ServerlessControl;
import io.pika.manager.control.Term;
import io.pika.manager.control.encryption.Keyrings;
import io.pika.manager.control.provision.Provisioner;
import io.pika.manager.control.provision.ProvisionerSettings;
import io.pika.manager.control.usage.UsageSettings;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.kubernetes.KubernetesProvisioner;
import io.pika.manager.metadata.store.StateStore;
import io.pika.manager.monitoring.history.Recorder;
import io.pika.manager.monitoring.status.ServerlessAlerts;
import io.pika.manager.plan.Planner;
import io.pika.manager.plan.scaling.PoolDemand;
import io.pika.manager.plan.serverless.SharingOptions;
import io.pika.manager.rest.InProcessApi;
import io.pika.manager.rest.RestServer;
import io.pika.manager.rest.access.Standby;
import io.pika.manager.rest.cluster.ManagerProcess;
import io.pika.manager.rest.http.Entrance;
import io.pika.manager.rest.sso.IdentityProvider;
import io.pika.manager.rest.sso.OidcSettings;
import io.pika.manager.rpc.RpcServer;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** The manager's process: wires everything, waits for its end. */
public final class ManagerMain {
  /** The process ended by something that none of the others says. */
  static final int FAILED = 1;
  /** Settings or arguments are wrong; nothing was touched. */
  static final int WRONG_SETTINGS = 2;
  /** Another process works in the directory. */
  static final int DIRECTORY_IN_USE = 3;
  /** The directory is damaged, of a newer version, or of something else. */
  static final int DIRECTORY_REFUSED = 4;
  /** An address cannot be listened on. */
  static final int ADDRESS_IN_USE = 5;
  /** Somebody has asked for it: the process is to be started again. */
  static final int RESTART = 7;

  private static final ProcessArguments.Switch NEW_ADMIN_TOKEN = new ProcessArguments.Switch(
      "--new-admin-token",
      "Create a new admin token and write it to admin.token. Use this if the last one is lost.");
  private static final Duration FIRST_TERM = Duration.ofSeconds(60);

  private ManagerMain() {}

  public static void main(String[] arguments) {
    NewAddresses.shortenDnsCaches();
    if (System.getProperty("logback.configurationFile") == null) {
      System.setProperty("logback.configurationFile", "pika-manager-logback.xml");
    }
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
    Outcome outcome = ProcessArguments.parse(arguments, ManagerSettings.SPEC, version(), NEW_ADMIN_TOKEN);
    System.exit(switch (outcome) {
      case Outcome.Say say -> {
        (say.exitCode() == 0 ? System.out : System.err).println(say.text());
        yield say.exitCode();
      }
      case Outcome.Run run -> run(run.settings(), run.switches().contains(NEW_ADMIN_TOKEN)
          ? AdminToken.When.ALWAYS
          : AdminToken.When.NONE_EXISTS);
    });
  }

  /**
   * The process that the manager runs in.
   *
   * @param end stops the manager, which also counts it down when it has to stop
   * @param admitting called once the manager leads and admits nodes
   * @param serving called once it also serves the REST API, with a way to call that from this process
   * @param reserve lets it store changes, such as a wake or a drop, on a full disk
   */
  public record Host(RpcTransport transport, CountDownLatch end, Runnable admitting,
      Consumer<Supplier<InProcessApi>> serving,
      DiskReserve reserve) {}

  /** Until the process is asked to end; gives its exit code. */
  private static int run(Settings settings, AdminToken.When newToken) {
    System.setOut(LogOutput.wrap(System.out));
    if (settings.get(ManagerSettings.LOG_FORMAT) == ManagerSettings.LogFormat.JSON) {
      JsonLog.begin();
    }
    CountDownLatch end = new CountDownLatch(1);
    CountDownLatch ended = new CountDownLatch(1);
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().name("shutdown").unstarted(() -> {
      end.countDown();
      awaitQuietly(ended);
    }));
    try {
      return run(settings, newToken, new Host(RpcTransport.TCP, end, () -> {}, _ -> {}, DiskReserve.NONE));
    } finally {
      ended.countDown();
    }
  }

  /** Runs the manager of a standalone server until it is stopped. Logs a failure, and returns an exit code. */
  public static int runColocated(Settings settings, Host host) {
    return run(settings, AdminToken.When.NONE_EXISTS, host);
  }

  private static int run(Settings settings, AdminToken.When newToken, Host host) {
    Logger log = LoggerFactory.getLogger(ManagerMain.class);
    try {
      return serve(settings, newToken, host, log);
    } catch (UnsafeSettings | KeyException unsafe) {
      return say(log, WRONG_SETTINGS, unsafe.getMessage());
    } catch (JournalException refused) {
      return say(log, refused.kind() == JournalException.Kind.LOCKED ? DIRECTORY_IN_USE : DIRECTORY_REFUSED,
          refused.getMessage());
    } catch (IOException | RuntimeException failure) {
      if (cause(failure, BindException.class) != null) {
        return say(log, ADDRESS_IN_USE,
            "cannot listen on bind " + settings.get(ManagerSettings.BIND) + ", port "
                + settings.get(ManagerSettings.PORT) + " and rpc-port "
                + settings.get(ManagerSettings.RPC_PORT) + ": "
                + failure.getMessage()
                + "; check whether another manager or program uses these ports");
      }
      log.error("the manager is exiting", failure);
      return FAILED;
    } catch (InterruptedException stopped) {
      return FAILED;
    }
  }

  private static int serve(Settings settings, AdminToken.When newToken, Host host, Logger log)
      throws IOException, UnsafeSettings, KeyException, InterruptedException {
    InetAddress address = Exposure.address(settings);
    String secret = Exposure.secret(settings);
    ServerIdentity identity = Exposure.identity(settings);
    ClusterTls cluster = Exposure.cluster(settings);
    Entrance entrance = Exposure.entrance(settings, address, identity);
    checkOrder(settings);
    SecureRandom random = new SecureRandom();
    AtomicReference<@Nullable String> fatal = new AtomicReference<>();
    AtomicInteger exitCode = new AtomicInteger();
    CountDownLatch end = host.end;
    DirectoryDisk disk = DirectoryDisk.at(settings.get(ManagerSettings.DIR));
    boolean alone = settings.get(ManagerSettings.STORE) == MetadataStores.Kind.EMBEDDED;
    try (MetadataStore store = store(settings, disk.using(host.reserve), log);
        Provisioner provisioner = provisioner(settings);
        Leader leader = leader(settings, store, provisioner, host, why -> {
          fatal.set(why);
          end.countDown();
        })) {
      leader.start();
      Thread token = adminTokenThread(disk, leader, fatal, newToken, log);
      if (alone) {
        AdminToken.ensure(disk, firstTerm(leader, fatal, FIRST_TERM), random, newToken);
      } else {
        token.start(); // leading may take years
      }
      try (RpcServer rpc = admitting(host, new RpcServer(
          new RpcServer.Options(new InetSocketAddress(address, settings.get(ManagerSettings.RPC_PORT)),
              identity, cluster, secret, settings.get(ManagerSettings.HEARTBEAT), silence(settings),
              host.transport),
          leader::term, leader::rival));
          Recorder recorder = new Recorder(disk, leader::term, System::currentTimeMillis);
          DiskProbe probe = DiskProbe.start(settings.get(ManagerSettings.DIR));
          NodeChannels channels = new NodeChannels(host.transport, secret,
              cluster == null ? null : cluster.rpcClient(null));
          BackgroundWork work = new BackgroundWork(leader::term, settings, channels, store);
          RestServer rest = new RestServer(options(settings, entrance, () -> {
            exitCode.set(RESTART);
            end.countDown();
          }), leader::term,
              new Standby(leader::rival, () -> StateStore.tokens(store), System::currentTimeMillis), recorder,
              channels, random, System::currentTimeMillis)) {
        rest.export(rpc.metrics());
        work.reportTo(recorder, rest);
        recorder.watchDisk(probe);
        if (!settings.get(ManagerSettings.WAL_ALLOW_SAME_MACHINE)) {
          recorder.watch(term -> ServerlessAlerts.ofSharedMachines(term.state()));
        }
        recorder.start();
        if (provisioner instanceof KubernetesProvisioner kubernetes) {
          kubernetes.start(leader::term, rest);
          recorder.watch(_ -> kubernetes.alerts());
        }
        log.info("pika-manager {} serves the REST API on {}:{} and nodes on port {}", version(),
            address.getHostAddress(), rest.port(), host.transport.isInProcess() ? "none" : rpc.port());
        host.serving.accept(() -> new InProcessApi(rest, Objects.requireNonNull(leader.term()), "manager"));
        end.await();
      } finally {
        token.interrupt();
      }
    }
    String why = fatal.get();
    if (why != null) {
      throw new IOException(why);
    }
    log.info(exitCode.get() == RESTART ? "stopped for a restart" : "stopped");
    return exitCode.get();
  }

  private static RpcServer admitting(Host host, RpcServer started) {
    host.admitting.run();
    return started;
  }

  private static Thread adminTokenThread(DirectoryDisk disk, Leader leader,
      AtomicReference<@Nullable String> fatal, AdminToken.When newToken, Logger log) {
    return Thread.ofVirtual().name("admin-token").unstarted(() -> {
      try {
        AdminToken.ensure(disk, firstTerm(leader, fatal, Duration.ofDays(36_500)), new SecureRandom(),
            newToken);
      } catch (IOException | RuntimeException trouble) {
        log.error("cannot create the admin token: {}", trouble.getMessage());
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
      }
    });
  }

  private static MetadataStore store(Settings settings, DirectoryDisk disk, Logger log)
      throws IOException, UnsafeSettings {
    if (settings.get(ManagerSettings.STORE) != MetadataStores.Kind.EMBEDDED) {
      warnOfUnusedMetadata(disk, log);
    }
    return MetadataStores.open(settings, disk, settings.get(ManagerSettings.ETCD_TIMEOUT));
  }

  private static void warnOfUnusedMetadata(DirectoryDisk disk, Logger log) throws IOException {
    if (disk.files().contains("journal")) {
      log.warn(
          "{} contains an embedded metadata store that is not in use; to move it to an empty etcd, stop "
              + "all managers"
              + " and run: ./pika meta migrate --set dir={} --to-config FILE",
          disk.name(), disk.name());
    }
  }

  private static RestServer.Options options(Settings settings, Entrance entrance, Runnable restart)
      throws UnsafeSettings {
    return new RestServer.Options(entrance, version(),
        Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
        new ManagerProcess(url(settings), System.currentTimeMillis(), restart))
        .withGrafana(settings.get(ManagerSettings.GRAFANA_URL)).withSignOn(signOn(settings));
  }

  private static @Nullable IdentityProvider signOn(Settings settings) throws UnsafeSettings {
    try {
      return OidcSettings.provider(settings, url(settings)).orElse(null);
    } catch (IllegalArgumentException incomplete) {
      throw new UnsafeSettings(String.valueOf(incomplete.getMessage()));
    } catch (IOException unreadable) {
      throw new UnsafeSettings("cannot read oidc-client-secret-file: " + unreadable.getMessage());
    }
  }

  private static Provisioner provisioner(Settings settings) throws UnsafeSettings {
    try {
      String secret = Exposure.secret(settings);
      return ProvisionerSettings.open(settings, settings.get(ManagerSettings.POOL_SIZE),
          secret, () -> new KubernetesProvisioner(settings, secret));
    } catch (IllegalArgumentException incomplete) {
      throw new UnsafeSettings(String.valueOf(incomplete.getMessage()));
    }
  }

  private static Leader leader(Settings settings, MetadataStore store, Provisioner provisioner,
      Host host, Consumer<String> fatal) throws KeyException {
    checkMasterKey(settings, store);
    Planner.Rules rules = new Planner.Rules(settings.get(ManagerSettings.MIN_NODES),
        settings.get(ManagerSettings.DEFAULT_TABLE)
            ? Planner.DefaultTable.WANTED
            : Planner.DefaultTable.UNWANTED);
    ServerlessControl.Options serverless = new ServerlessControl.Options(
        new PoolDemand.Bounds(settings.get(ManagerSettings.POOL_SIZE),
            settings.get(ManagerSettings.MAX_POOL_SIZE), settings.get(ManagerSettings.AUTOSCALE_WINDOW)),
        settings.get(ManagerSettings.MAX_COMPUTE_NODES), settings.get(ManagerSettings.WAL_GROUPS),
        settings.get(ManagerSettings.WAL_MODE),
        settings.get(ManagerSettings.COMPUTE_TIMEOUT), settings.get(ManagerSettings.HEARTBEAT), provisioner,
        new SharingOptions(settings.get(ManagerSettings.DEFAULT_COMPUTE),
            settings.get(ManagerSettings.SHARED_NODE_TENANTS),
            settings.get(ManagerSettings.PROMOTE_UNITS), settings.get(ManagerSettings.PROMOTE_AFTER),
            settings.get(ManagerSettings.DEMOTE_AFTER),
            host.transport.isInProcess()
                ? SharingOptions.Deployment.STANDALONE
                : SharingOptions.Deployment.CLUSTER));
    Leader.Options options = new Leader.Options(url(settings), settings.get(ManagerSettings.ELECTION_LEASE),
        silence(settings), rules, serverless, UsageSettings.read(settings),
        settings.get(ManagerSettings.MASTER_KEY_FILE));
    return new Leader(store, options,
        new Leader.Sources(System::currentTimeMillis, System::nanoTime, () -> UUID.randomUUID().toString()),
        fatal);
  }

  private static void checkMasterKey(Settings settings, MetadataStore store) throws KeyException {
    MasterKeys masters = MasterKeys.read(settings.get(ManagerSettings.MASTER_KEY_FILE));
    try {
      Keyrings.checkSample(store, masters);
    } catch (MetadataException unreachable) {
      LoggerFactory.getLogger(ManagerMain.class).debug(
          "the master key will be checked when this manager becomes the leader",
          unreachable);
    }
  }

  private static NodeReports.Silence silence(Settings settings) {
    return new NodeReports.Silence(settings.get(ManagerSettings.FAILOVER_AFTER),
        settings.get(ManagerSettings.NODE_LEASE), settings.get(ManagerSettings.NODE_DEAD));
  }

  /** Where others send who wants this manager. */
  private static String url(Settings settings) {
    String advertised = settings.get(ManagerSettings.ADVERTISE_URL);
    return advertised.isEmpty()
        ? (Exposure.hasTls(settings) ? "https://" : "http://") + settings.get(ManagerSettings.BIND) + ":"
            + settings.get(ManagerSettings.PORT)
        : advertised;
  }

  private static void checkOrder(Settings settings) throws UnsafeSettings {
    if (settings.get(ManagerSettings.NODE_LEASE)
        .compareTo(settings.get(ManagerSettings.HEARTBEAT).multipliedBy(2)) < 0) {
      throw new UnsafeSettings("node-lease must be at least twice heartbeat-interval");
    }
    if (settings.get(ManagerSettings.FAILOVER_AFTER)
        .compareTo(settings.get(ManagerSettings.HEARTBEAT).multipliedBy(2)) < 0) {
      throw new UnsafeSettings("failover-after must be at least twice heartbeat-interval");
    }
    if (settings.get(ManagerSettings.NODE_DEAD).compareTo(settings.get(ManagerSettings.NODE_LEASE)) < 0) {
      throw new UnsafeSettings("node-dead-after must be at least node-lease");
    }
    if (settings.get(ManagerSettings.STORE) == MetadataStores.Kind.ETCD && settings.get(
        ManagerSettings.ELECTION_LEASE)
        .compareTo(settings.get(ManagerSettings.ETCD_TIMEOUT).multipliedBy(2)) < 0) {
      throw new UnsafeSettings("election-lease must be at least twice etcd-timeout");
    }
  }

  private static Term firstTerm(Leader leader, AtomicReference<@Nullable String> fatal, Duration patience)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + patience.toNanos();
    while (System.nanoTime() - deadline < 0) {
      Term term = leader.term();
      if (term != null) {
        return term;
      }
      String why = fatal.get();
      if (why != null) {
        throw new IOException(why);
      }
      Thread.sleep(Duration.ofMillis(10));
    }
    throw new IOException("this manager did not become the leader within " + patience.toSeconds() + " s");
  }

  private static int say(Logger log, int code, @Nullable String message) {
    log.error("{}", message);
    return code;
  }

  private static @Nullable Throwable cause(Throwable failure, Class<? extends Throwable> kind) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (kind.isInstance(each)) {
        return each;
      }
    }
    return null;
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException impatient) {
      Thread.currentThread().interrupt();
    }
  }

  private static String version() {
    String version = ManagerMain.class.getPackage().getImplementationVersion();
    return version == null ? "development" : version;
  }
}
