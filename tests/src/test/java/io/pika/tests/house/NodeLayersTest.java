package io.pika.tests.house;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static io.pika.tests.house.ArchitectureTest.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The layers of the node's request path, and what other packages may use of them. Names are relative to {@code io.pika.node}. */
class NodeLayersTest {
  private static final String NODE = "io.pika.node.";
  private static final int MAX_CLASSES_PER_PACKAGE = 32;

  /** Bottom-up. A package may use only earlier entries, so the packages of one entry are independent. */
  private static final List<String> LAYERS = """
      type type.rank
      type.string type.hash type.list type.set type.stream
      type.hll type.zset
      type.generic
      engine.spi
      engine.task
      engine.replay
      engine.executor
      engine.scan engine.fastpath engine.background engine.eviction
      engine
      command.args command.registry
      command.reply
      command.string command.hash command.list command.set command.zset command.stream command.script
      command.generic
      command
      server.spi server.stats server.session server.socket
      server.auth server.local
      server.connection server.replica
      server.drain server.sentinel
      server.handler server.http
      server.peer server.routing
      server
      server.admin
      """.lines().toList();

  @Test
  void packagesUseOnlyLowerLayers() {
    Map<String, Integer> layers = new HashMap<>();
    for (int layer = 0; layer < LAYERS.size(); layer++) {
      for (String name : LAYERS.get(layer).split(" ", -1)) {
        layers.put(NODE + name, layer);
      }
    }
    assertThat(ALL.stream().filter(type -> isIn(type, "type", "engine", "command", "server"))
        .map(JavaClass::getPackageName)).as("every package has a layer").hasSameElementsAs(layers.keySet());
    assertNoDependency((from, to) -> layers.getOrDefault(to.getPackageName(), -1) >= layers
        .getOrDefault(from.getPackageName(), LAYERS.size()));
  }

  @Test
  void onlyTheProcessWiringUsesTheServer() {
    assertNoDependency((from, to) -> isIn(to, "server") && !isIn(from, "server")
        && !from.getPackageName().equals("io.pika.node"));
    assertApi("server", "server.NodeServer", "server.spi", "server.admin", "server.connection.ClientTls",
        "server.drain.ClientDrain", "server.sentinel.SentinelServer", "server.stats.NodeVersion",
        "server.stats.ProcessMemory");
  }

  @Test
  void engineIsUsedThroughItsApi() {
    assertApi("engine", "engine.Engine", "engine.spi", "engine.task", "engine.scan", "engine.fastpath",
        "engine.background", "engine.eviction.Evictor", "engine.eviction.EvictionRule",
        "engine.executor.SlotExecutor", "engine.executor.Workers",
        "engine.executor.SlotLocks",
        "engine.executor.DiskReaders", "engine.executor.HotKeys", "engine.executor.ReplicaBatch");
  }

  @Test
  void connectionsNeedNoStore() {
    assertNoDependency((from,
        to) -> isIn(from, "server.session", "server.auth", "server.local", "server.connection", "server.peer",
            "gateway")
            && isIn(to, "store.Store", "engine.executor.SlotExecutor", "engine.fastpath.FastPathExecutor"));
  }

  @Test
  void commandsAreReachedThroughTheRegistry() {
    assertApi("command", "command.CommandHandlers", "command.registry", "command.args", "command.script",
        "command.reply.LongReplies", "command.generic.OneSlotTableCommands");
  }

  @Test
  void commandsAndTypesSeeOnlyTheKeySpace() {
    assertNoDependency((from, to) -> isIn(from, "command", "type")
        && isIn(to, "store", "log", "engine.executor") && !isIn(to, "store.api", "store.collection"));
  }

  @Test
  void onlyCommandsAndTheEngineUseDataTypes() {
    assertNoDependency((from, to) -> isIn(to, "type") && !isIn(from, "type", "command", "engine")
        && !isIn(to, "type.generic.AnyKey"));
  }

  @Test
  void publicFieldsAreFinal() {
    fields().that().arePublic().and().areDeclaredInClassesThat().resideInAnyPackage(requestPath()).should()
        .beFinal().check(ALL);
  }

  @Test
  void packagesStaySmall() {
    Map<String, Long> sizes = ALL.stream()
        .filter(type -> type.getName().startsWith(NODE) && !isIn(type, "lua"))
        .filter(type -> type.isTopLevelClass() && !type.getName().endsWith("package-info"))
        .collect(Collectors.groupingBy(JavaClass::getPackageName, Collectors.counting()));
    assertThat(sizes)
        .allSatisfy((name, size) -> assertThat(size).as(name).isLessThanOrEqualTo(MAX_CLASSES_PER_PACKAGE));
  }

  private static String[] requestPath() {
    return new String[]{NODE + "type..", NODE + "engine..", NODE + "command..", NODE + "server.."};
  }

  private static void assertApi(String subsystem, String... exported) {
    assertNoDependency((from, to) -> isIn(to, subsystem) && !isIn(from, subsystem) && !isIn(to, exported));
  }

  /** Looks only at dependencies between different packages of the node. */
  private static void assertNoDependency(BiPredicate<JavaClass, JavaClass> forbidden) {
    assertThat(ALL.stream().filter(from -> from.getName().startsWith(NODE))
        .flatMap(from -> from.getDirectDependenciesFromSelf().stream()
            .map(dependency -> dependency.getTargetClass().getBaseComponentType()).distinct()
            .filter(to -> !to.getPackageName().equals(from.getPackageName()) && forbidden.test(from, to))
            .map(to -> from.getName() + " uses " + to.getName())))
        .isEmpty();
  }

  /** @param names packages with their sub-packages, or classes with their nested classes */
  private static boolean isIn(JavaClass type, String... names) {
    String path = type.getName().replace('$', '.') + ".";
    return Stream.of(names).anyMatch(name -> path.startsWith(NODE + name + "."));
  }
}
