package io.pika.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.testkit.differential.Call;
import io.pika.testkit.differential.Compatibility;
import io.pika.testkit.differential.Differential;
import io.pika.testkit.differential.Differential.Difference;
import io.pika.testkit.differential.Grammar;
import io.pika.testkit.differential.Grammars;
import io.pika.testkit.differential.Payloads;
import io.pika.testkit.differential.RespTarget;
import io.pika.testkit.differential.Target;
import io.pika.testkit.differential.TransactionGrammar;
import io.pika.testkit.differential.Vocabulary;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.redis.RedisServer;
import io.pika.tests.Soak;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The comparison with redis-server through a running cluster: the same programs as in the node's own test, but over
 * TCP, pipelined, through each node, so that most keys are led elsewhere. More of them:
 * {@code -Dpika.differential.programs=20000}.
 */
class DifferentialIT {
  private static final int NODES = 3;
  private static final int PROGRAMS = Integer.getInteger("pika.differential.programs",
      Boolean.getBoolean("pika.soak") ? 150 : 50);
  private static final long SEED = Long.getLong("pika.differential.seed", System.nanoTime());
  /** What is answered CROSSSLOT where keys do not lie together. */
  private static final String[] NOT_CUT = {"RENAME", "RENAMENX", "COPY", "MSETNX", "LCS",
      "ZMPOP", "ZRANGESTORE", "ZDIFF", "ZDIFFSTORE", "ZINTER", "ZINTERCARD", "ZINTERSTORE", "ZUNION",
      "ZUNIONSTORE",
      "GEOSEARCHSTORE",
      "BITOP", "PFCOUNT", "PFMERGE",
      "SDIFF", "SDIFFSTORE", "SINTER", "SINTERCARD", "SINTERSTORE", "SMOVE", "SUNION", "SUNIONSTORE",
      "LMOVE", "RPOPLPUSH", "LMPOP",
      "XREAD", "XREADGROUP", "SORT", "SORT_RO"};

  /** The same in a table that serves commands over several slots. */
  private static final String[] NEVER_CUT = {"RENAME", "RENAMENX", "MSETNX", "LMOVE", "RPOPLPUSH", "XREAD",
      "XREADGROUP", "SORT", "SORT_RO"};

  /** An eighth of a node's heap, but not less than 64 MiB, bounds what LCS and the like may take. */
  private static final String LONGEST_VALUE = Integer.toString(64 << 20);

  @Test
  void everyKindOfTableAnswersAsRedis(@TempDir Path directory) {
    compare(directory, 1);
  }

  @Test
  @Soak
  void everyNodeAnswersAsRedisWhereverTheKeysAre(@TempDir Path directory) {
    compare(directory, NODES);
  }

  /** @param entryNodes the number of nodes through which each hash table is compared */
  private static void compare(Path directory, int entryNodes) {
    assumeTrue(RedisServer.program().isPresent(), "redis-server is not installed");
    try (RedisServer redis = RedisServer.start(directory, "proto-max-bulk-len", LONGEST_VALUE);
        TestCluster cluster = TestCluster.of(NODES).nodeHeapMb(512).start()) {
      cluster.createTable("one", 1, "");
      cluster.createTable("many", 64, "");
      cluster.createCrossSlotTable("wide", 64);
      for (Member node : cluster.nodes().subList(0, entryNodes)) {
        assertAlike(redis, node, "one", Vocabulary.scattered());
        assertTransactionsAlike(redis, node);
        assertAlike(redis, node, "many", Vocabulary.together(), "SORT", "SORT_RO");
        assertAlike(redis, node, "many", Vocabulary.scattered(), NOT_CUT);
        assertAlike(redis, node, "wide", Vocabulary.scattered(), NEVER_CUT);
      }
      RangeTable.create(cluster, "ordered", Map.of("splitAt", List.of("a", "key", "{t}"))).split("b");
      assertAlike(redis, cluster.node(1), "ordered", Vocabulary.together(), "SORT", "SORT_RO");
      assertAlike(redis, cluster.node(2), "ordered", Vocabulary.scattered(), NOT_CUT);
      cluster.api().post("/tables", Map.of("name", "raft", "log", "raft", "slots", 4)).good();
      cluster.awaitTable("raft", "");
      assertAlike(redis, cluster.node(1), "raft", Vocabulary.together(), "SORT", "SORT_RO");
      assertAlike(redis, cluster.node(2), "raft", Vocabulary.scattered(), NOT_CUT);
    }
  }

  private static void assertTransactionsAlike(RedisServer redis, Member node) {
    Vocabulary words = Vocabulary.scattered();
    try (Target judge = new RespTarget("127.0.0.1", redis.port());
        Target tested = new RespTarget("127.0.0.1", node.clientPort(), Call.of("SELECT", "one"))) {
      Grammar grammar = TransactionGrammar.around(words,
          Grammars.strings(words).and(Grammars.keys(words, Payloads.of(judge))));
      Optional<Difference> difference = new Differential(judge, tested, Compatibility.JUDGEMENT)
          .search(grammar, SEED, PROGRAMS);
      assertThat(difference.map(Difference::toString))
          .as("transactions through %s, -Dpika.differential.seed=%d", node.name(), SEED).isEmpty();
    }
  }

  private static void assertAlike(RedisServer redis, Member node, String table, Vocabulary words,
      String... without) {
    try (Target judge = new RespTarget("127.0.0.1", redis.port());
        Target tested = new RespTarget("127.0.0.1", node.clientPort(), Call.of("SELECT", table))) {
      Grammar grammar = Grammars.allTypes(words, Payloads.of(judge)).without(without);
      Optional<Difference> difference = new Differential(judge, tested, Compatibility.OVER_SLOTS)
          .search(grammar, SEED, PROGRAMS);
      assertThat(difference.map(Difference::toString))
          .as("table %s through %s, -Dpika.differential.seed=%d", table, node.name(), SEED).isEmpty();
    }
  }
}
