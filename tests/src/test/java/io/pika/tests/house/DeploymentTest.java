package io.pika.tests.house;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeRole;
import io.pika.core.settings.NodeMemory;
import io.pika.core.settings.ProcessArguments;
import io.pika.core.settings.Settings;
import io.pika.core.settings.SettingsSpec;
import io.pika.manager.ManagerSettings;
import io.pika.node.settings.NodeSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The files for systemd, Docker Compose and Kubernetes start programs that there are, with settings that these take. */
class DeploymentTest {
  private static final Map<String, SettingsSpec> PROGRAMS = Map.of("io.pika.manager.ManagerMain",
      ManagerSettings.SPEC, "io.pika.node.NodeMain", NodeSettings.SPEC);
  private static final String OPTIONS = "@/opt/pika/jvm/";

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
      String limits = unit.lines().filter(line -> line.startsWith("Environment=")).findFirst().orElse("");
      check(Arrays.asList((start + " " + limits.replaceAll("(Environment|PIKA_\\w+)=", "")).split("\\s+")));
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
  void deployedNodesGetTheEnvironmentOfLocalOnes() {
    List<String> variables = NodeMemory.planned(NodeMemory.SETTING.defaultValue()).environment().entrySet()
        .stream().map(Object::toString).toList();
    assertThat(words("etc/systemd/pika-node.service", "Environment=")).containsAll(variables);
    assertThat(words("etc/docker/Dockerfile", "ENV ")).containsAll(variables);
  }

  /** Of all lines that begin so. */
  private static List<String> words(String file, String begin) {
    return text(file).lines().filter(line -> line.startsWith(begin))
        .flatMap(line -> Stream.of(line.substring(begin.length()).split(" "))).toList();
  }

  /** Each is resolved with its own module's versions, and all share one directory. */
  @Test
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
    List<List<String>> commands = new ArrayList<>();
    for (String file : List.of("etc/docker/compose.yaml", "etc/kubernetes/pika.yaml")) {
      new Load(LoadSettings.builder().build()).loadAllFromString(text(file))
          .forEach(document -> collect(document, commands));
    }
    assertThat(commands).hasSize(5 + 2);
    commands.forEach(DeploymentTest::check);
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

  private static void check(List<String> command) {
    String program = command.stream().filter(PROGRAMS::containsKey).findFirst().orElseThrow();
    assertThat(command).filteredOn(word -> word.startsWith(OPTIONS)).isNotEmpty()
        .allSatisfy(word -> assertThat(text("etc/jvm/" + word.substring(OPTIONS.length()))).isNotEmpty());
    if (program.contains("Node")) {
      assertThat(command).contains(OPTIONS + "installed-node.options");
      assertThat(command).containsAll(NodeMemory.planned(NodeMemory.SETTING.defaultValue()).jvmArguments());
    }
    String[] arguments = command.stream().skip(command.indexOf(program) + 1L)
        .filter(word -> word.startsWith("--set=") || word.contains("=") && !word.startsWith("-"))
        .map(word -> (word.startsWith("--set=") ? word : "--set=" + word).replace("$(POD)", "pod-0")
            .replaceAll("%[il]", "1"))
        .toArray(String[]::new);
    assertThat(ProcessArguments.parse(arguments, Objects.requireNonNull(PROGRAMS.get(program)), ""))
        .as("%s %s", program, List.of(arguments)).isInstanceOf(ProcessArguments.Outcome.Run.class);
  }
}
