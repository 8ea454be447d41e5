package io.pika.cli.command.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.command.ExitCode;
import io.pika.cli.command.InProcessCli;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.EtcdSetup;
import io.pika.cli.local.ServerlessSetup;
import io.pika.cli.local.StartCache;
import io.pika.core.process.LocalProcess;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What {@code server} and {@code up --etcd} decide before a process starts. */
class StartCommandsTest {
  private final Path home;
  private final StringWriter output = new StringWriter();

  StartCommandsTest(@TempDir Path home) throws IOException {
    this.home = home;
    for (String name : List.of("lib/pika-node-1.jar", "lib/pika-manager-1.jar", "etc/jvm/pika-node.options",
        "aot/pika-node.aot", "aot/pika-storage.aot", "aot/pika-compute.aot")) {
      Files.createDirectories(home.resolve(name).getParent());
      Files.createFile(home.resolve(name));
    }
  }

  @Test
  void jvmSizesFollowTheLastValueOfMemory() throws IOException {
    String config = "--config=" + Files.writeString(home.resolve("a node.yaml"), "memory: 800mb\n");
    assertThat(server("node")).contains("-Xmx688m", "-XX:MaxDirectMemorySize=344m");
    assertThat(server("node", config)).contains("-Xmx320m", "-XX:MaxDirectMemorySize=160m", config);
    assertThat(server("node", "--set", "memory=1gb", "--set=memory=560mb", config)).contains("-Xmx200m");
  }

  @Test
  void rolesSelectTheCache() {
    Map.of("gateway", "node", "data, WAL", "storage", "compute", "compute")
        .forEach((roles, cache) -> assertThat(server("node", "--set", "roles=" + roles))
            .contains("-XX:AOTCache=" + home.resolve("aot/pika-" + cache + ".aot")));
  }

  @Test
  void serverlessRolesCompileEarlyAndDataNodesOnlyTheirRaftCode() {
    String raft = "-XX:CompileCommand=CompileThresholdScaling,org.apache.ratis.*::*,0.0625";
    for (String roles : List.of("gateway", "compute", "wal", "storage", "data,gateway", "data,wal,storage")) {
      assertThat(server("node", "--set", "roles=" + roles)).contains("-XX:Tier4InvocationThreshold=2500")
          .doesNotContain(raft).noneMatch(argument -> argument.startsWith("-XX:CompileThresholdScaling"));
    }
    assertThat(server("node")).contains("-XX:CompileThresholdScaling=4.0", raft);
    assertThat(server("manager")).noneMatch(argument -> argument.contains("Threshold"));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void serverlessRolesGetHugePagesWithASmallHeap() {
    assertThat(server("node", "--set", "roles=gateway", "--set", "memory=400mb"))
        .contains("-XX:+UseTransparentHugePages");
  }

  @Test
  void optionsFileWinsOverTheOptionsOfARole() throws IOException {
    Files.write(home.resolve("etc/jvm/pika-node.options"),
        List.of("-XX:CompileThresholdScaling=2", "-XX:-UseTransparentHugePages"));
    for (String roles : List.of("data", "compute")) {
      assertThat(server("node", "--set", "roles=" + roles))
          .noneMatch(argument -> argument.matches(".*(Threshold|UseTransparentHugePages).*"));
    }
  }

  @Test
  void switchesAndTheCallersEnvironmentReachTheServer() {
    assertThat(server("manager", "--new-admin-token")).startsWith("env", "MALLOC_ARENA_MAX=7")
        .endsWith("io.pika.manager.ManagerMain", "--new-admin-token");
  }

  @Test
  void invalidServerArgumentsAreRefused() {
    assertMisuse("node, manager or standalone", "server --print-command gateway");
    assertMisuse("absent.yaml is missing", "server --print-command node --config absent.yaml");
    assertMisuse("line break", "server --print-command node --set name=a\nb");
  }

  @Test
  void invalidEtcdOptionsCreateNoCluster() {
    assertMisuse("needs --etcd", "up --managers 3");
    for (String url : List.of("127.0.0.1:1", "http://127.0.0.1", "http://127.0.0.1:99999",
        "http://me:secret@127.0.0.1:1")) {
      assertMisuse("--etcd takes URLs", "up --etcd " + url);
    }
    assertMisuse("from 1 to 5", "up --etcd http://127.0.0.1:1 --managers 0");
    assertMisuse("single manager", "up --etcd http://127.0.0.1:1 --managers 3 --serverless");
    assertThat(home.resolve(".pika/cluster.json")).doesNotExist();
  }

  @Test
  void existingClusterKeepsItsMetadataStore() throws IOException {
    ClusterDir dir = new ClusterDir(home.resolve(".pika"));
    dir.prepare(new ClusterDir.Description(1, 9420), new SecureRandom());
    assertMisuse("created without --etcd", "up --etcd http://127.0.0.1:1");
    dir.prepare(new ClusterDir.Description(1, 9420, null, new EtcdSetup("http://127.0.0.1:1", "/p/", 3)),
        new SecureRandom());
    assertMisuse("cannot change", "up --etcd http://127.0.0.1:2");
    assertMisuse("cannot change", "up --managers 2");
  }

  @Test
  void standaloneSettingsAreNeverOverriddenSilently() throws IOException {
    Path file = Files.createDirectories(home.resolve(".pika/etc")).resolve("standalone.yaml");
    for (List<String> row : List.of(List.of("port: 9620", "--base-port=9420", "contradicts port"),
        List.of("object-store: mine", "--object-store=other", "contradicts object-store"),
        List.of("s3-endpoint: http://127.0.0.1:1", "--s3-endpoint=http://127.0.0.1:2",
            "contradicts s3-endpoint"),
        List.of("storage-cache: 1gb", "--storage-cache=2gb", "contradicts storage-cache"),
        List.of("compute-cache: 1gb", "--compute-cache=2gb", "contradicts compute-cache"),
        List.of("dir: elsewhere", "--timeout=1", "dir names another directory"),
        List.of("memory: lots", "--timeout=1", "standalone.yaml:1: memory"))) {
      Files.writeString(file, row.get(0) + "\n");
      assertThat(run("up", "--standalone", row.get(1))).as(row.get(0)).isEqualTo(ExitCode.FAILED);
      assertThat(output.toString()).contains(row.get(2));
    }
    assertThat(home.resolve(".pika/cluster.json")).doesNotExist();
  }

  @Test
  void recoveryFromAnEmptyStoreStartsNothing() throws IOException {
    assertMisuse("--recover needs --standalone", "up --recover");
    Path store = Files.createDirectories(home.resolve("store"));
    assertThat(run("up", "--standalone", "--recover", "--object-store=" + store)).isEqualTo(ExitCode.FAILED);
    assertThat(output.toString()).contains("has no data of an earlier server");
    assertThat(home.resolve(".pika/cluster.json")).doesNotExist();
  }

  @Test
  void foregroundServerIsNeitherPurgedNorReportedAsStopped() throws IOException {
    ClusterDir dir = new ClusterDir(home.resolve(".pika"));
    dir.prepare(ClusterDir.Description.standalone(9420, ServerlessSetup.DEFAULT), new SecureRandom());
    LocalProcess.of(ProcessHandle.current()).write(dir.serverProcessFile());
    assertThat(run("down", "--purge", "--yes")).isEqualTo(ExitCode.FAILED);
    assertThat(output.toString()).contains("runs in the foreground");
    assertThat(run("up")).isEqualTo(ExitCode.FAILED);
    assertThat(output.toString()).contains("runs in the foreground");
    assertThat(dir.secret()).exists();
  }

  private List<String> server(String... arguments) {
    int exitCode = run(
        Stream.concat(Stream.of("server", "--print-command"), Stream.of(arguments)).toArray(String[]::new));
    assertThat(exitCode).as("%s", output).isZero();
    return output.toString().lines().toList();
  }

  private void assertMisuse(String message, String command) {
    assertThat(run(command.split(" "))).as(command).isEqualTo(ExitCode.USAGE);
    assertThat(output.toString()).contains(message);
  }

  private int run(String... arguments) {
    output.getBuffer().setLength(0);
    return new InProcessCli(Map.of("MALLOC_ARENA_MAX", "7", StartCache.VARIABLE, home.toString()), home,
        output, output).run(arguments);
  }
}
