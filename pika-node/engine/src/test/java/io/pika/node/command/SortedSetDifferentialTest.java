package io.pika.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.node.command.args.Limits;
import io.pika.node.command.registry.HandlerRegistry;
import io.pika.testkit.Scale;
import io.pika.testkit.differential.Call;
import io.pika.testkit.differential.Compatibility;
import io.pika.testkit.differential.Differential;
import io.pika.testkit.differential.Differential.Difference;
import io.pika.testkit.differential.GeoGrammar;
import io.pika.testkit.differential.Grammar;
import io.pika.testkit.differential.RespTarget;
import io.pika.testkit.differential.SortedSetGrammar;
import io.pika.testkit.differential.Target;
import io.pika.testkit.differential.Vocabulary;
import io.pika.testkit.redis.RedisServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sorted sets against a redis-server, as {@link DifferentialTest} does it for all commands together. */
class SortedSetDifferentialTest {
  private static final int PROGRAMS = Scale.count("pika.differential.programs", 2_000);
  private static final long SEED = Long.getLong("pika.differential.seed", System.nanoTime());

  @TempDir private static Path directory;
  private static RedisServer redis;

  private final HandlerRegistry handlers = CommandHandlers.create(new Limits(() -> 1 << 20, 64 << 20),
      new Random(1));
  private final Vocabulary words = Vocabulary.scattered();

  @BeforeAll
  static void startRedis() {
    assumeTrue(RedisServer.program().isPresent(), "redis-server is not installed");
    redis = RedisServer.start(directory);
  }

  @AfterAll
  static void stopRedis() {
    if (redis != null) {
      redis.close();
    }
  }

  @Test
  void everyReplyOnSortedSetsIsRedisReply() {
    try (Target tested = new HandlersTarget(handlers)) {
      assertNoDifference(tested, SortedSetGrammar.of(words), PROGRAMS);
    }
  }

  @Test
  void everyReplyOnPlacesIsRedisReply() {
    try (Target tested = new HandlersTarget(handlers)) {
      assertNoDifference(tested, GeoGrammar.of(words), PROGRAMS);
    }
  }

  @Test
  void rangesByNameAreRedisRanges(@TempDir Path data) {
    try (Target memory = new HandlersTarget(handlers); Target disk = new StoreTarget(handlers, data)) {
      assertNoDifference(memory, SortedSetGrammar.byName(words), PROGRAMS);
      assertNoDifference(disk, SortedSetGrammar.byName(words), PROGRAMS / 4);
    }
  }

  /** Two members share each score. The larger set has a rank index, and is a skip list in Redis. */
  @ParameterizedTest
  @ValueSource(ints = {4, 700})
  void rangesByNameSpanScoresThatGrowWithTheNames(int members, @TempDir Path data) {
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < members; i++) {
      calls.add(Call.of("ZADD", "z", Integer.toString(i / 2 - 1), "m%03d".formatted(i)));
    }
    List<String> bounds = List.of("-", "+", "[", "[m000", "(m001", "[m0015", "[m002", "(m003", "[m650", "(n");
    for (String min : bounds) {
      for (String max : bounds) {
        calls.addAll(List.of(Call.of("ZRANGE", "z", min, max, "BYLEX"), Call.of("ZLEXCOUNT", "z", min, max),
            Call.of("ZREVRANGEBYLEX", "z", max, min, "LIMIT", "1", "2")));
      }
    }
    calls.addAll(List.of(Call.of("ZREMRANGEBYLEX", "z", "[m001", "[m002"),
        Call.of("ZREMRANGEBYLEX", "z", "(m100", "(m600"), Call.of("ZRANGE", "z", "0", "-1")));
    try (Target judge = new RespTarget("127.0.0.1", redis.port());
        Target disk = new StoreTarget(handlers, data)) {
      assertThat(disk.run(2, calls)).containsExactlyElementsOf(judge.run(2, calls));
    }
  }

  private static void assertNoDifference(Target tested, Grammar grammar, int programs) {
    try (Target judge = new RespTarget("127.0.0.1", redis.port())) {
      Optional<Difference> difference = new Differential(judge, tested, Compatibility.JUDGEMENT)
          .search(grammar, SEED, programs);
      assertThat(difference.map(Difference::toString)).as("-Dpika.differential.seed=" + SEED).isEmpty();
    }
  }
}
