package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A test suite in which every test has its own branch of a large seed. It prints the times of the branches. */
@EnabledOnOs(OS.LINUX) // reads /proc
class DevBranchesIT {
  private static final int KEYS = 100_000;
  private static final int TESTS = 200;
  private static final int AT_A_TIME = 8;
  private static final int ALONE = 30;
  private static final String BRANCHES = "/tables/dev%2Fdb0/test-branches";

  /** From the request, to its answer and to the first reply of the branch. */
  private record Timing(long urlNanos, long replyNanos) {}

  @Test
  void noTestSeesAnotherAndNothingIsLeft(@TempDir Path temporary) throws Exception {
    try (SeedFile seed = new SeedFile(temporary.resolve("dump.rdb"))) {
      for (int key = 0; key < KEYS; key++) {
        seed.set("key:" + key, value(key));
      }
    }
    assertThat(Files.size(temporary.resolve("dump.rdb"))).isGreaterThan(100_000_000);
    Launcher pika = DevServer.launcher(temporary);
    long began = System.nanoTime();
    try (DevServer dev = DevServer.start(pika, "--port", "0", "--seed", "dump.rdb");
        AdminApi api = dev.api();
        RespConnection seeded = dev.connect()) {
      System.out.printf("ready with the seed after %d ms%n", (System.nanoTime() - began) / 1_000_000);
      run(api, TESTS, AT_A_TIME);
      run(api, ALONE, 1);
      System.out.println(dev.residentMemory());

      assertThat(seeded.call("DBSIZE").number()).isEqualTo(KEYS);
      assertThat(seeded.call("GET", "key:0").text()).isEqualTo(value(0));
      // The tests' TTL has to outlast a slow machine, so it is shortened only now.
      List<String> names = names(api).stream().filter(name -> !name.equals("dev/db0")).toList();
      assertThat(names).hasSize(TESTS + ALONE);
      for (String name : names) {
        api.put("/tables/" + name.replace("/", "%2F") + "/ttl", Map.of("ttl", "1s")).good();
      }
      api.post(BRANCHES, Map.of("ttl", "1s")).good();
      await().pollInterval(Duration.ofMillis(500)).atMost(DevServer.TIMEOUT)
          .untilAsserted(() -> assertThat(names(api)).containsExactly("dev/db0"));
      assertThat(seeded.call("GET", "key:" + (KEYS - 1)).text()).isEqualTo(value(KEYS - 1));
      assertThat(dev.log()).content().doesNotContain("ERROR");
      System.out.println(Files.readString(dev.log()));

      assertThat(dev.interrupt()).isEqualTo(130);
      assertThat(DevServer.temporaryFiles(pika)).isEmpty();
    }
  }

  private static List<String> names(AdminApi api) {
    return api.get("/tables?limit=1000").good().path("tables").valueStream()
        .map(table -> table.path("name").asString()).toList();
  }

  private static void run(AdminApi api, int tests, int atATime) throws Exception {
    List<Timing> timings = new ArrayList<>();
    long began = System.nanoTime();
    try (ExecutorService threads = Executors.newFixedThreadPool(atATime)) {
      for (Future<Timing> test : threads.invokeAll(
          IntStream.range(0, tests).<Callable<Timing>>mapToObj(number -> () -> test(api, number)).toList())) {
        timings.add(test.get());
      }
    }
    System.out.printf("%d tests, %d at a time, in %d ms: URL %s; first reply %s%n", tests, atATime,
        (System.nanoTime() - began) / 1_000_000, summary(timings.stream().map(Timing::urlNanos).toList()),
        summary(timings.stream().map(Timing::replyNanos).toList()));
  }

  private static Timing test(AdminApi api, int number) throws IOException {
    long began = System.nanoTime();
    JsonNode branch = api.post(BRANCHES, Map.of()).good();
    long urlNanos = System.nanoTime() - began;
    try (RespConnection client = DevServer.connect(branch.path("url").asString())) {
      assertThat(client.call("SET", "key:0", "of " + number, "GET").text()).isEqualTo(value(0));
      long replyNanos = System.nanoTime() - began;
      assertThat(client.call("INCR", "tests").number()).isOne();
      assertThat(client.call("DEL", "key:1", "key:2").number()).isEqualTo(2);
      int far = 3 + number * (KEYS / TESTS - 1);
      assertThat(client.call("GET", "key:" + far).text()).isEqualTo(value(far));
      assertThat(client.call("DBSIZE").number()).isEqualTo(KEYS - 1);
      assertThat(client.call("GET", "key:0").text()).isEqualTo("of " + number);
      if (number % 10 == 0) {
        // A refused SELECT costs a slow password hash, and those run one at a time.
        assertThat(client.call("SELECT", "db0").isError()).isTrue();
        assertThat(client.call("FLUSHALL")).isEqualTo(RespValue.OK);
      }
      return new Timing(urlNanos, replyNanos);
    }
  }

  private static String summary(List<Long> nanos) {
    List<Long> ms = nanos.stream().map(each -> each / 1_000_000).sorted().toList();
    return "p50 %d ms, longest %d".formatted(ms.get(ms.size() / 2), ms.getLast());
  }

  /** 1,000 random characters. */
  private static String value(int key) {
    byte[] bytes = new byte[750];
    new SplittableRandom(key).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }
}
