package io.pika.cli.local;

import io.pika.core.settings.NodeMemory;
import io.pika.core.settings.Settings;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * How the programs of this checkout or package are called.
 *
 * @param home the root of the checkout or of the unpacked package
 * @param java the {@code java} to run them with
 * @param path where to look for other programs, the environment's PATH
 * @param cache what makes starts fast
 */
public record Programs(Path home, Path java, String path, StartCache cache) {
  private static final String OWN_PROCESS_GROUP = "$SIG{HUP}=q(IGNORE);setpgrp;exec(@ARGV)||die($!)";

  public Programs(Path home, Path java, String path) {
    this(home, java, path, StartCache.NONE);
  }

  private static Path dist(Path home) {
    Path built = home.resolve("target/dist");
    return Files.isDirectory(built) ? built : home;
  }

  /** The directory with all jars. */
  public Path libraries() {
    return dist(home).resolve("lib");
  }

  /** The same, but processes leave behind what makes later ones start fast. */
  public Programs training(StartCache making) throws IOException {
    Member node = new Member.Node(1);
    making.join(node, jar(node));
    return new Programs(home, java, path, making);
  }

  /** The command line of a process of the cluster; it is on its own when the terminal goes away. */
  List<String> command(Member member, ClusterDir dir, ClusterDir.Description cluster) throws IOException {
    List<String> command = new ArrayList<>();
    List<String> properties = new ArrayList<>(List.of("-Dpika.process=" + member.name()));
    if (cache.use() == StartCache.Use.MAKE) {
      // The launcher ends a training run by killing its process group and deleting its directory.
      properties.add("-Djava.io.tmpdir=" + cache.output());
    } else {
      command.addAll(detach(member));
    }
    command.addAll(jvm(member, memoryBytes(member, dir), properties));
    command.addAll(MemberSettings.arguments(member, dir, cluster));
    return command;
  }

  /**
   * What keeps Ctrl-C and the end of the terminal from a process. A cluster's processes get a process group each and stay in one session:
   * Linux divides the CPU evenly among sessions, so with one each, a starting JVM would take as much as the gateway.
   */
  private List<String> detach(Member member) {
    return find("perl").filter(_ -> !(member instanceof Member.Standalone))
        .map(perl -> List.of(perl.toString(), "-e", OWN_PROCESS_GROUP))
        .or(() -> find("setsid").or(() -> find("nohup")).map(program -> List.of(program.toString())))
        .orElse(List.of());
  }

  /**
  * The command of a server outside a local cluster, up to its main class.
  *
  * @param kind selects the program, the JVM options and the AOT cache
  * @param inherited the caller's environment, whose values win
  */
  public List<String> foreground(Member kind, long memoryBytes, Map<String, String> inherited)
      throws IOException {
    List<String> command = new ArrayList<>(List.of("env"));
    variables(kind, memoryBytes)
        .forEach((name, value) -> command.add(name + "=" + inherited.getOrDefault(name, value)));
    command.addAll(jvm(kind, memoryBytes, List.of()));
    return command;
  }

  private List<String> jvm(Member member, long memoryBytes, List<String> properties) throws IOException {
    List<String> command = new ArrayList<>(List.of(java.toString(), "@" + options(member)));
    command.addAll(limits(member, memoryBytes));
    command.addAll(cache.arguments(member));
    command.addAll(properties);
    command.addAll(List.of("-cp", classPath(member), mainClass(member)));
    return command;
  }

  private String classPath(Member member) throws IOException {
    if (!(member instanceof Member.Standalone)) {
      return cache.jar(member, jar(member)).toString();
    }
    Path cli;
    try (DirectoryStream<Path> found = Files.newDirectoryStream(libraries(), "admin-cli-*.jar")) {
      cli = found.iterator().next();
    }
    return Stream.of(cli, jar(member), jar(new Member.Manager())).map(Path::toString)
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** Environment variables of a process. What the user's environment says goes first. */
  Map<String, String> variables(Member member, ClusterDir dir) {
    return variables(member, memoryBytes(member, dir));
  }

  private Map<String, String> variables(Member member, long memoryBytes) {
    Map<String, String> variables = new TreeMap<>(cache.environment(member));
    variables.putAll(member instanceof Member.Manager
        ? NodeMemory.THRIFTY_MALLOC
        : NodeMemory.planned(memoryBytes).environment());
    return variables;
  }

  /** It names its libraries, which lie beside it. With those of the other programs a start would take longer by a tenth. */
  private Path jar(Member member) throws IOException {
    Path libraries = libraries();
    try (DirectoryStream<Path> found = Files.newDirectoryStream(libraries, program(member) + "-*.jar")) {
      return StreamSupport.stream(found.spliterator(), false).findFirst().orElseThrow(
          () -> new NoSuchFileException(libraries + "/" + program(member) + "-*.jar", null,
              "run ./pika build"));
    }
  }

  private Path options(Member member) {
    return home.resolve("etc/jvm").resolve(program(member) + ".options");
  }

  /** The options that follow from a node's memory and roles, except those that the options file sets. */
  private List<String> limits(Member member, long memoryBytes) throws IOException {
    if (member instanceof Member.Manager) {
      return List.of();
    }
    String written = Files.readString(options(member));
    NodeMemory memory = NodeMemory.planned(memoryBytes);
    return Stream.concat(memory.jvmArguments().stream().filter(limit -> !isWritten(limit, written)),
        RoleOptions.of(member, memory, Runtime.getRuntime().availableProcessors(), written).stream())
        .toList();
  }

  private static boolean isWritten(String limit, String options) {
    String name = limit.startsWith(NodeMemory.HEAP_OPTION)
        ? NodeMemory.HEAP_OPTION
        : NodeMemory.DIRECT_OPTION;
    return options.lines().anyMatch(line -> line.startsWith(name));
  }

  /** What the settings of a node allow its process. */
  public static long memoryBytes(Member node, ClusterDir dir) {
    return Settings.peek(NodeMemory.SETTING, dir.settings(node));
  }

  static String program(Member member) {
    return member instanceof Member.Manager ? "pika-manager" : "pika-node";
  }

  private static String mainClass(Member member) {
    return switch (member) {
      case Member.Manager _ -> "io.pika.manager.ManagerMain";
      case Member.Standalone _ -> "io.pika.cli.standalone.StandaloneMain";
      case Member.Numbered _,Member.Compute _ -> "io.pika.node.NodeMain";
    };
  }

  public Optional<Path> find(String program) {
    return Stream.of(path.split(File.pathSeparator, -1)).filter(each -> !each.isEmpty())
        .map(each -> Path.of(each).resolve(program)).filter(Files::isExecutable).findFirst();
  }
}
