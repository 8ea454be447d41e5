package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.differential.Call;
import io.pika.testkit.differential.Compatibility;
import io.pika.testkit.differential.Differential;
import io.pika.testkit.differential.Grammar;
import io.pika.testkit.differential.Grammars;
import io.pika.testkit.differential.Payloads;
import io.pika.testkit.differential.RespTarget;
import io.pika.testkit.differential.ScriptTarget;
import io.pika.testkit.differential.Target;
import io.pika.testkit.differential.TransactionGrammar;
import io.pika.testkit.differential.Vocabulary;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import io.pika.tests.serverless.ApplicationSuite;
import io.pika.tests.serverless.ClusterPerClass;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A table of 64 slots behaves like one Redis for keys without hash tags, whether three data nodes or two serverless writers lead them. More
 * random programs: {@code -Dpika.differential.programs=20000}.
 */
class ShardedTableIT {
  private static final int PROGRAMS = Integer.getInteger("pika.differential.programs", Sizes.of(30, 600));
  private static final long SEED = Long.getLong("pika.differential.seed", System.nanoTime());
  private static final String PASSWORD = "shop-secret";
  private static ServerlessCluster cluster;

  @BeforeAll
  static void start() {
    // A table that suspends under load needs idle nodes to wake on.
    cluster = ServerlessCluster.prepare(ServerlessCluster.layout().node("compute-3", "compute"))
        .withDedicatedCompute().startAll();
    createClassic("single", 1);
    createClassic("classic", 64);
    cluster.createTable("serverless", Map.of("slots", 64, "password", PASSWORD));
    Map<String, Integer> size = Map.of("writers", 2);
    cluster.api().put("/tables/serverless/scaling", Map.of("min", size, "max", size)).good();
  }

  private static void createClassic(String table, int slots) {
    cluster.api().post("/tables", Map.of("name", table, "slots", slots, "password", PASSWORD)).good();
    cluster.processes().awaitTable(table, PASSWORD);
  }

  @AfterAll
  static void stop() throws IOException {
    try (ServerlessCluster stopping = cluster) {
      ClusterPerClass.copyLogs(stopping.processes(), "ShardedTableIT");
    }
  }

  @TestFactory
  @Soak
  Stream<DynamicTest> frameworksRunOnThreeDataNodes(@TempDir Path logs) {
    return frameworks("classic", cluster.processes().node("node-1"), logs);
  }

  @TestFactory
  @Soak
  Stream<DynamicTest> frameworksRunOnTwoWriters(@TempDir Path logs) {
    return frameworks("serverless", cluster.gateway(), logs);
  }

  private static Stream<DynamicTest> frameworks(String table, Member entry, Path logs) {
    return new ApplicationSuite(cluster, entry, table, PASSWORD, logs).frameworks()
        .map(test -> DynamicTest.dynamicTest(test.getDisplayName(), () -> {
          awaitSpread(table);
          test.getExecutable().execute();
        }));
  }

  static Stream<Arguments> routes() {
    return Stream.of(Arguments.of("classic", "node-2"), Arguments.of("classic", "gateway-1"),
        Arguments.of("serverless", "gateway-1"));
  }

  @ParameterizedTest
  @MethodSource("routes")
  void repliesToCommandsAndTransactionsAreThoseOfRedis(String table, String node, @TempDir Path directory)
      throws IOException {
    Assumptions.assumeTrue(RedisServer.program().isPresent(), "redis-server is not installed");
    awaitSpread(table);
    Vocabulary words = Vocabulary.scattered();
    try (RedisServer redis = RedisServer.start(directory, "proto-max-bulk-len", "64mb");
        Target judge = new RespTarget("127.0.0.1", redis.port());
        Target tested = connect(table, node)) {
      List<byte[]> payloads = Payloads.of(judge);
      assertAlike(judge, tested, Grammars.allTypes(words, payloads), PROGRAMS);
      Grammar transactions = TransactionGrammar.around(words,
          Grammars.strings(words).and(Grammars.keys(words, payloads)));
      // On a serverless table, WAIT counts the WAL's replicas.
      assertAlike(judge, tested, table.equals("serverless") ? transactions.without("WAIT") : transactions,
          PROGRAMS);
    }
  }

  @ParameterizedTest
  @MethodSource("routes")
  void repliesToScriptsWithUndeclaredKeysAreThoseOfOneSlot(String table, String node) throws IOException {
    awaitSpread(table);
    try (Target judge = new ScriptTarget(connect("single", node));
        Target tested = new ScriptTarget(connect(table, node))) {
      assertAlike(judge, tested, Grammars.allTypes(Vocabulary.scattered(), List.of(new byte[1])),
          PROGRAMS / 3);
    }
  }

  private static void assertAlike(Target judge, Target tested, Grammar grammar, int programs) {
    assertThat(new Differential(judge, tested, Compatibility.ONE_SERVER).search(grammar, SEED, programs))
        .as("-Dpika.differential.seed=%d", SEED).isEmpty();
  }

  private static Target connect(String table, String node) {
    return new RespTarget("127.0.0.1", cluster.processes().node(node).clientPort(),
        Call.of("AUTH", table, PASSWORD));
  }

  /** Wakes the table, and waits until all of its nodes lead slots. */
  private static void awaitSpread(String table) throws IOException {
    try (RespConnection client = TestCluster.connect(cluster.gateway(), table, PASSWORD)) {
      client.timeout(ServerlessCluster.TIMEOUT);
      client.call("GET", "wake");
    }
    int leaders = table.equals("classic") ? 3 : 2;
    ServerlessCluster.await(table + " has " + leaders + " leaders",
        () -> cluster.processes().table(table).get("ranges").valueStream()
            .map(range -> range.get("leader").asInt()).filter(leader -> leader > 0).distinct()
            .count() == leaders);
  }
}
