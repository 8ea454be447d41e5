package io.pika.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.process.LocalProcess;
import io.pika.core.process.LogTail;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class LocalClusterTest {
  @TempDir
  @SuppressWarnings("NullAway.Init") // JUnit
  Path temporary;

  private ClusterDir dir = new ClusterDir(Path.of("unset"));

  @BeforeEach
  void setUp() {
    dir = new ClusterDir(temporary.resolve("a cluster"));
  }

  private LocalCluster cluster() {
    return new LocalCluster(dir, new Programs(Path.of("/home of pika"), Path.of("/java"), "/bin"));
  }

  private void prepare() throws IOException {
    dir.prepare(new ClusterDir.Description(3, 9420), new SecureRandom());
  }

  @Test
  void secretIsReadableByItsOwnerOnlyAndStays() throws Exception {
    prepare();
    String secret = Files.readString(dir.secret());
    prepare();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(dir.secret())))
        .isEqualTo("rw-------");
    assertThat(Files.readString(dir.secret())).isEqualTo(secret).hasSizeGreaterThan(32);
  }

  @Test
  void descriptionAndEditedSettingsSurviveTheNextUp() throws Exception {
    assertThat(dir.description()).isEmpty();
    prepare();
    Path settings = dir.settings(new Member.Node(2));
    Files.writeString(settings, "loglevel: debug\n", StandardOpenOption.APPEND);
    prepare();
    assertThat(dir.description()).contains(new ClusterDir.Description(3, 9420));
    assertThat(Files.readString(settings)).contains("loglevel: debug");
  }

  @Test
  void managerThatHasLostItsMetadataIsNotStarted() throws Exception {
    prepare();
    ClusterDir.Description description = dir.description().orElseThrow();
    Path identity = Files.createDirectories(dir.data(new Member.Node(2))).resolve("store.json");
    Files.writeString(identity, "{\"clusterId\" : \"\"}");
    assertThatThrownBy(() -> cluster().start(new Member.Manager(), description))
        .as("a node that never registered is no obstacle").hasMessageContaining("/home of pika");

    Files.writeString(identity, "{\"clusterId\" : \"0c36\"}");
    assertThatThrownBy(() -> cluster().start(new Member.Manager(), description))
        .hasMessageContaining("metadata is missing").hasMessageContaining("./pika meta restore");
    assertThat(dir.data(new Member.Manager())).doesNotExist();
  }

  @Test
  void descriptionOfANewerVersionIsRefused() throws Exception {
    prepare();
    Files.writeString(dir.root().resolve("cluster.json"),
        "{\"formatVersion\": 5, \"nodes\": 3, \"basePort\": 9220}");
    assertThatThrownBy(dir::description).hasMessageContaining("newer version");
    Files.writeString(dir.root().resolve("cluster.json"), "{");
    assertThatThrownBy(dir::description).hasMessageContaining("is damaged");
  }

  @Test
  void allVersionsOfTheDescriptionKeepTheirFormat() throws Exception {
    assertFormat(new ClusterDir.Description(3, 9420), """
        {"formatVersion": 1, "nodes": 3, "basePort": 9420}""");
    assertFormat(
        new ClusterDir.Description(3, 9420, new ServerlessSetup("s3://b/p", "http://127.0.0.1:9000", 4)), """
            {"formatVersion": 2, "nodes": 3, "basePort": 9420,
             "serverless": {"objectStore": "s3://b/p", "s3Endpoint": "http://127.0.0.1:9000", "pool": 4}}""");
    assertFormat(new ClusterDir.Description(3, 9420, null, new EtcdSetup("http://127.0.0.1:2379", "/p/", 3)),
        """
            {"formatVersion": 3, "nodes": 3, "basePort": 9420,
             "etcd": {"endpoints": "http://127.0.0.1:2379", "prefix": "/p/", "managers": 3}}""");
  }

  @Test
  void optionsAreRememberedAndReachTheirProcesses() throws Exception {
    ClusterDir.Description classic = new ClusterDir.Description(3, 9420)
        .withBackupStore(new StoreSetup("s3://b", ""));
    assertFormat(classic,
        """
            {"formatVersion": 3, "nodes": 3, "basePort": 9420, "backups": {"objectStore": "s3://b", "s3Endpoint": ""}}""");
    assertThat(MemberSettings.of(new Member.Node(2), dir, classic)).containsEntry("object-store", "s3://b");

    ClusterDir.Description serverless = new ClusterDir.Description(4, 9420,
        new ServerlessSetup("/o", "", 2, "5mb", "1mb", "block"));
    assertFormat(serverless,
        """
            {"formatVersion": 2, "nodes": 4, "basePort": 9420, "serverless": {"objectStore": "/o", "s3Endpoint": "", "pool": 2,
             "storageCache": "5mb", "computeCache": "1mb", "walMode": "block"}}""");
    assertThat(MemberSettings.of(new Member.Node(4), dir, serverless)).containsEntry("object-store", "/o");
    assertThat(MemberSettings.of(new Member.StorageNode(1), dir, serverless)).containsEntry("storage-cache",
        "5mb");
    assertThat(MemberSettings.of(Member.Compute.ANY, dir, serverless)).containsEntry("compute-cache", "1mb");
    assertThat(MemberSettings.of(new Member.Manager(), dir, serverless)).containsEntry("wal-mode", "block");
  }

  private void assertFormat(ClusterDir.Description description, String json) throws IOException {
    dir.prepare(description, new SecureRandom());
    assertThat(dir.root().resolve("cluster.json")).content().isEqualToIgnoringWhitespace(json);
    assertThat(dir.description()).contains(description);
  }

  @Test
  void purgeDeletesOnlyWhatACluster() throws Exception {
    prepare();
    Files.createDirectories(dir.data(new Member.Node(3)).resolve("log"));
    Path foreign = Files.writeString(dir.root().resolve("notes.txt"), "mine");
    dir.purge();
    assertThat(dir.root().toFile().list()).containsExactly("notes.txt");
    Files.delete(foreign);
    prepare();
    dir.purge();
    assertThat(dir.root()).doesNotExist();
  }

  @Test
  void processIsOursOnlyIfItAlsoStartedThen() throws Exception {
    prepare();
    Path file = dir.processFile(new Member.Node(1));
    ProcessHandle self = ProcessHandle.current();
    LocalProcess.of(self).write(file);
    assertThat(cluster().running(new Member.Node(1))).contains(self);
    new LocalProcess(self.pid(), LocalProcess.of(self).startedAtMs() - 60_000).write(file);
    assertThat(cluster().running(new Member.Node(1))).as("the process id was given to somebody else")
        .isEmpty();
    assertThat(cluster().missing(new ClusterDir.Description(1, 9420))).hasSize(2);
  }

  /** The shell becomes a program that never collects its child, like the first process of many containers. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void zombieCountsAsStopped() throws Exception {
    prepare();
    Member member = new Member.Node(1);
    Process parent = new ProcessBuilder("sh", "-c", "sleep 600 & echo $!; exec sleep 600").start();
    try (BufferedReader out = parent.inputReader(StandardCharsets.UTF_8)) {
      ProcessHandle child = ProcessHandle.of(Long.parseLong(out.readLine())).orElseThrow();
      LocalProcess.of(child).write(dir.processFile(member));
      assertThat(cluster().stop(member, Duration.ofMinutes(1))).isEqualTo(LocalCluster.Ending.STOPPED);

      LocalProcess.of(child).write(dir.processFile(member));
      assertThat(cluster().running(member)).isEmpty();
    } finally {
      parent.destroyForcibly();
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void processIsRecognizedAfterAClockChangeButNotAfterAReboot() throws Exception {
    prepare();
    Member member = new Member.Node(1);
    LocalProcess self = LocalProcess.of(ProcessHandle.current());
    new LocalProcess(self.pid(), self.startedAtMs() - 60_000, self.start()).write(dir.processFile(member));
    assertThat(cluster().running(member)).isPresent();
    new LocalProcess(self.pid(), self.startedAtMs(), "another-boot:1").write(dir.processFile(member));
    assertThat(cluster().running(member)).isEmpty();
    Files.write(dir.processFile(member), new byte[40]);
    assertThat(cluster().running(member)).as("after a power failure").isEmpty();
  }

  @Test
  void editedSettingsOfARunningProcessAreReported() throws Exception {
    prepare();
    Member member = new Member.Node(1);
    LocalProcess.of(ProcessHandle.current()).write(dir.processFile(member));
    assertThat(cluster().staleSettings(member)).isEmpty();
    Files.setLastModifiedTime(dir.processFile(member), FileTime.fromMillis(0));
    assertThat(cluster().staleSettings(member).orElseThrow()).contains("node-1.yaml has changed");
  }

  @Test
  void stoppingNodeDoesNotCountAsServing() {
    assertThat(new Probe.Answer(503, "{\"serving\":true,\"reason\":\"waiting for replicas\"}").isServing())
        .isTrue();
    assertThat(new Probe.Answer(503, "{\"serving\":true,\"reason\":\"stopping\"}").isServing()).isFalse();
  }

  @Test
  void endpointsFollowTheSettingsFile() throws Exception {
    ClusterDir.Description description = ClusterDir.Description.standalone(9420, ServerlessSetup.DEFAULT);
    dir.prepare(description, new SecureRandom());
    Member.Fixed server = new Member.Standalone();
    Files.writeString(dir.root().resolve("token"), "secret\n");
    Files.write(dir.settings(server), List.of("bind: 127.0.0.2, 127.0.0.3", "tls-cert-file: cert.pem",
        "admin-bind: \"::1\"", "admin-token-file: token"));
    Endpoints endpoints = new Endpoints(dir, description);
    assertThat(endpoints.managers()).containsExactly(URI.create("https://127.0.0.2:9500"));
    assertThat(endpoints.ready(server))
        .isEqualTo(new Probe.Target(URI.create("http://[::1]:8421/ready"), "secret"));
  }

  @Test
  void anotherS3EndpointRestartsAStandaloneServer() throws Exception {
    ClusterDir.Description before = ClusterDir.Description.standalone(9420,
        new ServerlessSetup("s3://b", "http://127.0.0.1:1", 2));
    dir.prepare(before, new SecureRandom());
    LocalProcess.of(ProcessHandle.current()).write(dir.processFile(new Member.Standalone()));
    cluster().markOutdated(before,
        ClusterDir.Description.standalone(9420, new ServerlessSetup("s3://b", "http://127.0.0.1:2", 2)));
    assertThat(dir.outdatedMarker(new Member.Standalone())).exists();
  }

  @Test
  void takenPortIsNamedWithItsProcess() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Ports ports = new Ports(taken.getLocalPort() - 1 > Ports.MOST ? Ports.MOST : taken.getLocalPort() - 1);
      assertThat(PortOwner.isFree(taken.getLocalPort())).isFalse();
      assertThat(PortOwner.find(taken.getLocalPort())).hasValueSatisfying(
          owner -> assertThat(owner).contains("process " + ProcessHandle.current().pid()));
      if (ports.client(1) == taken.getLocalPort()) {
        assertThatThrownBy(() -> cluster().checkPorts(List.of(new Member.Node(1)), ports))
            .isInstanceOfSatisfying(LocalTrouble.class, trouble -> assertThat(trouble.details())
                .anyMatch(line -> line.contains("port " + taken.getLocalPort() + " (node-1, clients)"))
                .anyMatch(line -> line.contains("--base-port")));
      }
    }
  }

  @Test
  void twoCannotHoldTheDirectoryAtOnce() throws Exception {
    try (LocalCluster.Hold _ = cluster().hold()) {
      assertThatThrownBy(() -> cluster().hold()).isInstanceOf(LocalTrouble.class)
          .hasMessageContaining("another pika");
    }
    cluster().hold().close();
  }

  @Test
  void everyProcessHasItsOwnPorts() {
    ClusterDir.Description largest = new ClusterDir.Description(Ports.MAX_NODES, Ports.DEFAULT_BASE,
        ServerlessSetup.DEFAULT, new EtcdSetup("http://127.0.0.1:2379", "/p/", EtcdSetup.MAX_MANAGERS));
    List<Integer> all = largest.members().stream().flatMap(each -> largest.ports().of(each).values().stream())
        .toList();
    assertThat(all).doesNotHaveDuplicates().allMatch(port -> port > 1023 && port < 65536);
    assertThat(largest.ports().client(1)).isEqualTo(9221);
    assertThat(largest.ports().peer(3)).isEqualTo(19223);
    assertThat(largest.ports().admin(1)).isEqualTo(8221);
    assertThat(largest.ports().managerRest()).isEqualTo(9300);
    assertThat(largest.ports().managerRpc()).isEqualTo(9301);
  }

  @Test
  void commandLineSurvivesBlanksInPaths() throws Exception {
    Path home = home("-XX:+UseG1GC");
    assertThat(nodeCommand(home)).contains("@" + home + "/etc/jvm/pika-node.options",
        home + "/target/dist/lib/pika-node-1.2.jar",
        "io.pika.node.NodeMain", "port=9422", "dir=" + dir.root().resolve("node-2"));
  }

  /** A checkout with these options of a node's JVM. */
  private Path home(String... options) throws IOException {
    Path home = temporary.resolve("home of pika");
    Path file = home.resolve("etc/jvm/pika-node.options");
    Files.createDirectories(file.getParent());
    Files.write(file, List.of(options));
    Path libraries = Files.createDirectories(home.resolve("target/dist/lib"));
    for (String name : List.of("netty-1.jar", "pika-manager-1.2.jar", "pika-node-1.2.jar")) {
      Files.write(libraries.resolve(name), new byte[0]);
    }
    return home;
  }

  private List<String> nodeCommand(Path home) throws IOException {
    return new Programs(home, Path.of("/java"), "/bin").command(new Member.Node(2), dir,
        new ClusterDir.Description(3, 9420));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void clusterProcessLeadsItsOwnGroupInOurSessionAndSurvivesAHangUp() throws Exception {
    prepare();
    Path java = Files.writeString(temporary.resolve("java"),
        "#!/bin/sh\nkill -HUP $$\ncut -d' ' -f1,5,6 /proc/$$/stat\n");
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
    String stat = Files.readString(Path.of("/proc/self/stat"));
    String session = stat.substring(stat.lastIndexOf(')')).split(" ", -1)[4];
    Process process = new ProcessBuilder(
        new Programs(home(), java, "/usr/bin").command(new Member.Node(2), dir,
            new ClusterDir.Description(3, 9420)))
        .start();
    assertThat(process.inputReader().readLine())
        .isEqualTo(process.pid() + " " + process.pid() + " " + session);
  }

  @Test
  void limitsOfTheJvmFollowFromTheMemoryOfTheNode() throws Exception {
    prepare();
    Path home = home("-XX:+UseG1GC");
    assertThat(nodeCommand(home)).contains("-Xmx688m", "-XX:MaxDirectMemorySize=344m");
    Files.writeString(dir.settings(new Member.Node(2)), "memory: 800mb\n");
    assertThat(nodeCommand(home)).contains("-Xmx320m", "-XX:MaxDirectMemorySize=160m");
    assertThat(nodeCommand(home("-Xmx300m"))).contains("-XX:MaxDirectMemorySize=160m")
        .noneMatch(argument -> argument.startsWith("-Xmx"));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void largeHeapGetsHugePagesUnlessTheOptionsSayOtherwise() throws Exception {
    prepare();
    String huge = "-XX:+UseTransparentHugePages";
    assertThat(nodeCommand(home("-XX:+UseG1GC"))).doesNotContain(huge);
    Files.writeString(dir.settings(new Member.Node(2)), "memory: 4gb\n");
    assertThat(nodeCommand(home("# " + huge))).contains(huge);
    assertThat(nodeCommand(home("-XX:-UseTransparentHugePages"))).doesNotContain(huge);
  }

  @Test
  void nativeMemoryHasHugePagesUnlessTheNodeIsSmall() throws Exception {
    prepare();
    Member.Node node = new Member.Node(2);
    assertThat(cluster().programs().variables(node, dir)).containsOnlyKeys("MALLOC_ARENA_MAX",
        "MALLOC_MMAP_THRESHOLD_",
        "GLIBC_TUNABLES");
    Files.writeString(dir.settings(node), "memory: 1023mb\n");
    assertThat(cluster().programs().variables(node, dir)).containsOnlyKeys("MALLOC_ARENA_MAX",
        "MALLOC_MMAP_THRESHOLD_");
    assertThat(cluster().programs().variables(new Member.Manager(), dir)).containsOnlyKeys("MALLOC_ARENA_MAX",
        "MALLOC_MMAP_THRESHOLD_");
  }

  @Test
  void tailAndFollowerSeeWholeLinesOnly() throws Exception {
    Path log = temporary.resolve("x.log");
    assertThat(LogTail.read(log, 5)).isEmpty();
    LogFollower follower = LogFollower.atEnd(log);
    Files.writeString(log, "one\ntwo\nthr");
    assertThat(LogTail.read(log, 2)).containsExactly("two", "thr");
    assertThat(follower.next()).containsExactly("one", "two");
    Files.writeString(log, "ee\n", StandardOpenOption.APPEND);
    assertThat(follower.next()).containsExactly("three");
    Files.writeString(log, "new\n");
    assertThat(follower.next()).containsExactly("new");
  }

  @Test
  void descriptionOfAStandaloneServerIsRead() throws Exception {
    prepare();
    Files.writeString(dir.root().resolve("cluster.json"),
        """
            {"formatVersion": 4, "nodes": 0, "basePort": 9220, "serverless": {"objectStore": "objects", "s3Endpoint": "", "pool": 2}}""");
    assertThat(dir.description()).contains(ClusterDir.Description.standalone(9220, ServerlessSetup.DEFAULT));
  }
}
