package io.pika.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.node.command.args.Limits;
import io.pika.node.type.InMemoryKeySpace;
import io.pika.proxy.protocol.Reply;
import io.pika.testkit.differential.Call;
import io.pika.testkit.redis.CurrentServer;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** HSCAN, SSCAN and ZSCAN ignore COUNT for the same collections as Redis 8.8, on both sides of each threshold. */
class ScanPagesAgainstRedisTest {
  private static final int COUNT = 20;

  @TempDir private static Path directory;
  private static RedisServer redis;

  private final InMemoryKeySpace keys = new InMemoryKeySpace(1_700_000_000_000L);
  private final HandlersTarget node = new HandlersTarget(
      CommandHandlers.create(new Limits(() -> 1 << 20, 64 << 20), new Random(1)));

  @BeforeAll
  static void startRedis() {
    assumeTrue(CurrentServer.REDIS.program().isPresent(), "Redis 8.8 is not installed");
    redis = CurrentServer.REDIS.start(directory);
  }

  @AfterAll
  static void stopRedis() {
    if (redis != null) {
      redis.close();
    }
  }

  /** An element is a format of its number; {@code %065d} has 65 bytes. */
  @ParameterizedTest
  @CsvSource(textBlock = """
      HSET, HSCAN,  72, %1$064d %1$064d
      HSET, HSCAN,  72, %065d v
      HSET, HSCAN,  72, f%1$d %1$065d
      HSET, HSCAN, 129, f%d v
      HSET, HSCAN, 512, f%d v
      HSET, HSCAN, 513, f%d v
      SADD, SSCAN, 512, %d
      SADD, SSCAN, 513, %d
      SADD, SSCAN, 200, %04d
      SADD, SSCAN, 128, %064d
      SADD, SSCAN, 129, m%d
      SADD, SSCAN,  72, %065d
      ZADD, ZSCAN, 128, 1 %064d
      ZADD, ZSCAN, 129, 1 m%d
      ZADD, ZSCAN,  72, 1 %065d
      """)
  void theFirstPageIsWholeExactlyIfRedisReturnsItWhole(String add, String scan, int size, String element)
      throws IOException {
    List<String> words = new ArrayList<>(List.of(add, "k"));
    for (int i = 0; i < size; i++) {
      words.addAll(List.of(element.formatted(i).split(" ", -1)));
    }
    String[] fill = words.toArray(String[]::new);
    String[] firstPage = {scan, "k", "0", "COUNT", Integer.toString(COUNT)};
    int width = (fill.length - 2) / size;
    boolean isWhole;
    try (RespConnection client = redis.connect()) {
      client.call("DEL", "k");
      assertThat(client.call(fill).number()).isEqualTo(size);
      isWhole = client.call(firstPage).items().get(1).items().size() == size * width;
    }

    node.answer(Call.of(fill), keys);
    Reply.Array page = (Reply.Array) node.answer(Call.of(firstPage), keys);
    assertThat(((Reply.Array) page.items().get(1)).items()).hasSize((isWhole ? size : COUNT) * width);
  }
}
