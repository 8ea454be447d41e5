package io.pika.tests.house;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeRole;
import io.pika.core.settings.ProcessArguments;
import io.pika.core.settings.Settings;
import io.pika.core.settings.SettingsSpec;
import io.pika.manager.ManagerSettings;
import io.pika.manager.control.provision.ProvisionerSettings;
import io.pika.node.settings.NodeSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The files for systemd, Docker Compose and Kubernetes start programs that there are, with settings that these take. */
class DeploymentTest {
  private static final Map<String, SettingsSpec> PROGRAMS = Map.of("manager",
      ManagerSettings.SPEC, "node", NodeSettings.SPEC);
  private static final String COMPOSE = "etc/docker/compose.yaml";
  private static final String KUBERNETES = "etc/kubernetes/pika.yaml";

  /** The JVM passes over a name that it does not find. */
  @Test
  void whatTheCompilerIsToldOfIsThere() throws Exception {
    Matcher named = Pattern.compile("dontinline,([\\w.$]+)::(\\S+)")
        .matcher(text("etc/jvm/pika-node.options"));
    assertThat(named.find()).isTrue();
    do {
      Class<?> type = Class.forName(named.group(1), false, getClass().getClassLoader());
      String pattern = named.group(2).replace("*", ".*");
      assertThat(type.getDeclaredMethods()).as(named.group())
          .anyMatch(method -> method.getName().matches(pattern));
    } while (named.find());
  }

  @Test
  void servicesOfSystemdStartWhatThereIs() {
    for (String program : List.of("pika-manager", "pika-node", "pika-compute@")) {
      String unit = text("etc/systemd/" + program + ".service").replace("\\\n", " ");
      String start = unit.lines().filter(line -> line.startsWith("ExecStart=")).findFirst().orElseThrow();
      assertThat(start).startsWith("ExecStart=/opt/pika/bin/pika server ");
      check(Stream.of(start.replace("/etc/pika/", "../etc/").split("\\s+")).skip(1).toList());
      assertThat(unit).contains("[Unit]\n", "[Service]\n", "[Install]\n");
    }
  }

  @Test
  void sampleOfEachRoleLoadsAlsoWithItsCommentedSettings(@TempDir Path directory) throws Exception {
    for (NodeRole role : NodeRole.values()) {
      String sample = text("etc/pika-" + (role == NodeRole.DATA ? "node" : role.word()) + ".yaml");
      for (String variant : List.of(sample, sample.replaceAll("(?m)^#(?=[a-z0-9-]+: )", ""))) {
        Path file = Files.writeString(directory.resolve(role.word() + ".yaml"), variant);
        assertThat(Settings.load(NodeSettings.SPEC, file, List.of()).get(NodeSettings.ROLES))
            .isEqualTo(role.word());
      }
    }
  }

  @Test
  void aotCachesHoldNoMachineCode() {
    for (String program : PROGRAMS.keySet()) {
      assertThat(text("etc/jvm/pika-" + program + ".options").lines())
          .containsSubsequence("-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTAdapterCaching");
    }
  }

  @Test
  @Tag("jars")
  void nodeHasNativeTransportsForBothArchitectures() throws IOException {
    try (
        DirectoryStream<Path> jars = Files.newDirectoryStream(Sources.root().resolve("target/dist/lib"),
            "pika-node-*.jar");
        URLClassLoader node = new URLClassLoader(new URL[]{jars.iterator().next().toUri().toURL()}, null)) {
      for (String library : List.of("epoll_x86_64", "epoll_aarch_64", "io_uring42_x86_64",
          "io_uring42_aarch_64")) {
        assertThat(node.findResource("META-INF/native/libnetty_transport_native_" + library + ".so"))
            .as(library).isNotNull();
      }
    }
  }

  @Test
  void composePublishesRedirectTargetsAndMetricsOnTheHost() {
    JsonNode services = JsonMapper.shared()
        .valueToTree(new Load(LoadSettings.builder().build()).loadFromString(text(COMPOSE))).path("services");
    for (String name : List.of("manager-1", "manager-2")) {
      Settings settings = check(
          services.path(name).path("command").valueStream().map(JsonNode::asString).toList());
      assertThat(services.path(name).path("ports").valueStream().map(JsonNode::asString))
          .contains(URI.create(settings.get(ManagerSettings.ADVERTISE_URL)).getAuthority() + ":"
              + settings.get(ManagerSettings.PORT));
    }
    for (String name : List.of("node-1", "node-2", "node-3")) {
      assertThat(services.path(name).path("ports"))
          .anyMatch(port -> port.asString().endsWith(":" + NodeSettings.ADMIN_PORT.defaultValue()));
    }
  }

  @Test
  void composeRunsEveryServerlessRoleOnMinio() {
    for (List<String> command : commands(COMPOSE)) {
      Settings settings = check(command);
      if (command.contains("node")) {
        assertThat(settings.get(NodeSettings.ROLES)).isEqualTo("data,wal,storage");
        assertThat(settings.get(NodeSettings.S3_ENDPOINT)).isEqualTo("http://minio:9000");
      } else {
        String file = settings.get(ProvisionerSettings.COMMAND_FILE).toString().replace("/opt/pika/", "");
        check(Stream
            .concat(Stream.of("server", "node"), text(file).lines().filter(line -> line.startsWith("--set")))
            .toList());
      }
    }
  }

  @Test
  void imagesHaveTheProjectVersionAndAPullPolicy() {
    String image = "pika:" + text("pom.xml").split("</?version>", -1)[1];
    assertThat(text("etc/docker/Dockerfile")).contains("-t " + image);
    for (String file : List.of(COMPOSE, KUBERNETES)) {
      assertThat(
          Pattern.compile("image: (pika\\S*)\\s+(\\w+)").matcher(text(file).replaceAll("#.*", "")).results())
          .isNotEmpty().allSatisfy(match -> {
            assertThat(match.group(1)).isEqualTo(image);
            assertThat(match.group(2)).isIn("pull_policy", "imagePullPolicy");
          });
    }
  }

  @Test
  void containerNodesExposeMetricsWithTheTokenThatTheirProbeSends() {
    for (String file : List.of(COMPOSE, KUBERNETES)) {
      assertThat(commands(file)).filteredOn(command -> command.contains("node")).isNotEmpty()
          .allSatisfy(command -> {
            Settings settings = check(command);
            assertThat(settings.get(NodeSettings.ADMIN_BIND)).isEqualTo("0.0.0.0");
            assertThat(text(file)).contains("ready.sh, \"" + settings.get(NodeSettings.ADMIN_PORT) + "\", "
                + settings.get(NodeSettings.ADMIN_TOKEN_FILE) + "]");
          });
    }
  }

  /** Each is resolved with its own module's versions, and all share one directory. */
  @Test
  @Tag("jars")
  void programsNameLibrariesThatAreBuiltWithThem() throws IOException {
    Path libraries = Sources.root().resolve("target/dist/lib");
    for (String program : List.of("pika-manager", "pika-node")) {
      try (DirectoryStream<Path> jars = Files.newDirectoryStream(libraries, program + "-*.jar");
          JarFile jar = new JarFile(jars.iterator().next().toFile())) {
        String named = jar.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
        assertThat(named.split(" ")).as(program).hasSizeGreaterThan(50)
            .allSatisfy(name -> assertThat(libraries.resolve(name)).exists());
      }
    }
  }

  @Test
  void containersStartWhatThereIs() {
    assertThat(commands(COMPOSE)).hasSize(5).allSatisfy(DeploymentTest::check);
    assertThat(commands(KUBERNETES)).hasSize(2).allSatisfy(DeploymentTest::check);
  }

  private static List<List<String>> commands(String file) {
    List<List<String>> commands = new ArrayList<>();
    new Load(LoadSettings.builder().build()).loadAllFromString(text(file))
        .forEach(document -> collect(document, commands));
    return commands;
  }

  private static String text(String file) {
    try {
      return Files.readString(Sources.root().resolve(file));
    } catch (IOException missing) {
      throw new UncheckedIOException(missing);
    }
  }

  /** Every list that names one of the programs. */
  private static void collect(Object part, List<List<String>> commands) {
    switch (part) {
      case Map<?, ?> map -> map.values().stream().filter(value -> value != null)
          .forEach(value -> collect(value, commands));
      case List<?> list when list.stream().anyMatch(PROGRAMS::containsKey) ->
        commands.add(list.stream().map(String::valueOf).toList());
      case List<?> list -> list.forEach(value -> collect(value, commands));
      default -> {
      }
    }
  }

  private static Settings check(List<String> command) {
    assertThat(command).startsWith("server");
    String[] arguments = command.stream().skip(2)
        .map(word -> word.replace("$(POD)", "pod-0").replaceAll("%[il]", "1")).toArray(String[]::new);
    ProcessArguments.Outcome outcome = ProcessArguments.parse(arguments,
        Objects.requireNonNull(PROGRAMS.get(command.get(1))), "");
    assertThat(outcome).as("%s", command).isInstanceOf(ProcessArguments.Outcome.Run.class);
    return ((ProcessArguments.Outcome.Run) outcome).settings();
  }
}
