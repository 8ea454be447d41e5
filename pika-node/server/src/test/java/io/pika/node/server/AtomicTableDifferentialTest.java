package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.Scale;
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
import io.pika.testkit.redis.RedisServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random programs without hash tags on 64 slots on one node and on three. More programs: {@code -Dpika.differential.programs=20000}. */
class AtomicTableDifferentialTest {
  private static final int PROGRAMS = Scale.count("pika.differential.programs", 100);
  private static final long SEED = Long.getLong("pika.differential.seed", System.nanoTime());
  private static final Vocabulary WORDS = Vocabulary.scattered();

  private final RedisServer redis;
  private final AtomicNodes cluster;

  AtomicTableDifferentialTest(@TempDir Path directory) throws Exception {
    Assumptions.assumeTrue(RedisServer.program().isPresent(), "redis-server is not installed");
    redis = RedisServer.start(directory, "proto-max-bulk-len",
        Long.toString(SeveralSlotsDifferentialTest.longestValue()));
    cluster = new AtomicNodes(directory);
    cluster.nodes.put(ServedNode.table(8, "single", 1, ""));
  }

  @AfterEach
  void stop() throws Exception {
    try (redis) {
      cluster.close();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void commandsAreAnsweredAsByRedis(int leaders) {
    spreadOver(leaders);
    try (Target judge = new RespTarget("127.0.0.1", redis.port()); Target tested = connect("default")) {
      assertAlike(judge, tested, Grammars.allTypes(WORDS, Payloads.of(judge)));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void transactionsAreAnsweredAsByRedis(int leaders) {
    spreadOver(leaders);
    try (Target judge = new RespTarget("127.0.0.1", redis.port()); Target tested = connect("default")) {
      assertAlike(judge, tested, TransactionGrammar.around(WORDS,
          Grammars.strings(WORDS).and(Grammars.keys(WORDS, Payloads.of(judge)))));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void scriptsWithUndeclaredKeysAreAnsweredAsByOneSlot(int leaders) {
    spreadOver(leaders);
    try (Target judge = new ScriptTarget(connect("single"));
        Target tested = new ScriptTarget(connect("default"))) {
      assertAlike(judge, tested, Grammars.allTypes(WORDS, List.of(new byte[1])));
    }
  }

  private void spreadOver(int leaders) {
    if (leaders == 1) {
      cluster.placeOn(1);
    }
  }

  private Target connect(String table) {
    return new RespTarget("127.0.0.1", cluster.nodes.port(1), Call.of("SELECT", table));
  }

  private static void assertAlike(Target judge, Target tested, Grammar grammar) {
    assertThat(new Differential(judge, tested, Compatibility.ONE_SERVER).search(grammar, SEED, PROGRAMS))
        .as("-Dpika.differential.seed=%d", SEED).isEmpty();
  }
}
