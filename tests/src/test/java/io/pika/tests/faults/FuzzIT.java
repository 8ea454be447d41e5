package io.pika.tests.faults;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Garbage and greed on the wire: the node neither falls nor grows, words its errors as Redis does, and other
 * clients do not notice. Everyday 100,000 bent requests, full 1,200,000.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FuzzIT {
  private static final int REQUESTS = Sizes.of(40_000, 1_200_000);
  private static final int CHUNK = 100;
  private static final int THREADS = 4;
  private static final int HEAP_MB = 192;
  /** Heap, as much again outside of it, the JVM itself, RocksDB and its libraries. */
  private static final long RESIDENT_LIMIT_MB = 2 * HEAP_MB + 450;
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  /** Garbage knows no password: SELECT and FLUSHDB are in it, and must not reach the table that is watched. */
  private static final String HUSH = "garbage-does-not-know-this";

  private static final long SEED = Sizes.seed("FuzzIT");
  private static TestCluster cluster;
  private static Member node;

  @BeforeAll
  static void start() {
    cluster = TestCluster.of(1).nodeHeapMb(HEAP_MB).nodeJvm("-Dio.netty.leakDetection.level=advanced")
        .start();
    node = cluster.node(1);
    cluster.createTable("quiet", 16, HUSH);
  }

  @AfterAll
  static void end() {
    cluster.close();
  }

  @Test
  @Order(1)
  void garbageNeitherStopsNorFillsTheNodeAndOthersGoOn() throws Exception {
    try (ExecutorService pool = Executors.newFixedThreadPool(THREADS + 1);
        RespConnection quiet = TestCluster.connect(node, "quiet", HUSH)) {
      List<Future<Integer>> shouting = new ArrayList<>();
      for (int i = 0; i < THREADS; i++) {
        Garbage garbage = new Garbage(SEED + i);
        Random random = new Random(SEED - i);
        shouting.add(pool.submit(() -> shout(garbage, random, REQUESTS / THREADS)));
      }
      long round = 0;
      long highest = 0;
      while (!shouting.stream().allMatch(Future::isDone)) {
        round++;
        assertThat(quiet.call("SET", "round", Long.toString(round))).isEqualTo(RespValue.OK);
        assertThat(quiet.call("GET", "round")).isEqualTo(RespValue.bulk(Long.toString(round)));
        highest = Math.max(highest, node.process().residentBytes() >> 20);
      }
      int sent = 0;
      for (Future<Integer> each : shouting) {
        sent += each.get();
      }
      System.out
          .println("FuzzIT: " + sent + " requests, " + round + " calls of another client meanwhile, at most "
              + highest + " MB resident");
      assertThat(sent).isGreaterThanOrEqualTo(REQUESTS);
      assertThat(highest).isLessThan(RESIDENT_LIMIT_MB);
    }
    assertStillWell();
  }

  /** Sends in chunks, each on a connection of its own; the count of requests sent. */
  private static int shout(Garbage garbage, Random random, int requests) throws IOException {
    int sent = 0;
    while (sent < requests) {
      boolean ordered = random.nextInt(4) != 0;
      try (RespConnection client = RespConnection.open("127.0.0.1", node.clientPort(), PATIENCE)) {
        sent += ordered ? strange(client, garbage) : broken(client, garbage, random);
      } catch (SocketException reset) {
        // The node may close a connection with bytes unread; what counts is that it lives on.
      }
    }
    return sent;
  }

  /** Requests in order as far as the protocol goes: each gets a reply. */
  private static int strange(RespConnection client, Garbage garbage) throws IOException {
    String end = "the end of this chunk";
    List<byte[]> requests = new ArrayList<>();
    for (int i = 0; i < CHUNK; i++) {
      requests.add(garbage.request());
    }
    try {
      for (byte[] request : requests) {
        client.sendRaw(request);
      }
      client.send("ECHO", end);
      client.flush();
      for (int i = 0; i <= CHUNK; i++) {
        if (client.read().equals(RespValue.bulk(end))) {
          break;
        }
      }
    } catch (SocketTimeoutException silent) {
      throw new IllegalStateException("no reply to one of " + text(requests), silent);
    } catch (EOFException closed) {
      boolean asked = requests.stream().anyMatch(request -> text(List.of(request)).toLowerCase(Locale.ROOT)
          .contains("quit"));
      if (!asked) {
        throw new IllegalStateException("closed after one of " + text(requests), closed);
      }
    }
    return CHUNK;
  }

  /** Ends in bytes that are no request: the node says so and closes, or closes with this side. */
  private static int broken(RespConnection client, Garbage garbage, Random random) throws IOException {
    List<byte[]> all = new ArrayList<>();
    for (int i = 0; i < 1 + random.nextInt(10); i++) {
      all.add(random.nextBoolean() ? garbage.noise() : garbage.request());
    }
    try {
      for (byte[] each : all) {
        client.sendRaw(each);
      }
      client.shutdownOutput();
      client.readToEnd();
    } catch (SocketTimeoutException open) {
      throw new IllegalStateException("not closed after " + text(all), open);
    }
    return all.size();
  }

  @Test
  @Order(2)
  void protocolErrorsAreWordedAsRedisWordsThem(@TempDir Path directory) throws Exception {
    assumeThat(RedisServer.program()).as("redis-server is not installed").isPresent();
    Garbage garbage = new Garbage(SEED);
    List<String> different = new ArrayList<>();
    try (RedisServer redis = RedisServer.start(directory)) {
      for (int i = 0; i < Sizes.of(1_000, 10_000); i++) {
        byte[] noise = harmless(garbage.noise());
        if (isBeyondOurBound(noise)) {
          continue;
        }
        byte[] expected = answer(redis.port(), noise);
        byte[] actual = answer(node.clientPort(), noise);
        if (!Arrays.equals(expected, actual)) {
          different.add("sent " + text(List.of(noise)) + "\n  redis " + text(List.of(expected)) + "\n  we    "
              + text(List.of(actual)));
        }
      }
    }
    assertThat(different.stream().limit(20)).as("%d differ", different.size()).isEmpty();
  }

  /**
   * Redis lets a request promise two thousand million arguments; we stop at a million, as it did before 7.0. What it
   * says to a line of more than 64 KB depends on how much of it comes at once.
   */
  private static boolean isBeyondOurBound(byte[] noise) {
    return noise.length > 60_000 || new String(noise, ISO_8859_1).matches("(?s).*\\*-?\\d{7,}.*");
  }

  /** Without names of commands, so that only the protocol answers. */
  private static byte[] harmless(byte[] noise) {
    byte[] changed = noise.clone();
    for (int i = 0; i < changed.length; i++) {
      if (Character.isLetter(changed[i]) && changed[i] > 0 && changed[i] != 'x') {
        changed[i] = 'q';
      }
    }
    return changed;
  }

  private static byte[] answer(int port, byte[] request) throws IOException {
    try (RespConnection client = RespConnection.open("127.0.0.1", port, PATIENCE)) {
      client.sendRaw(request);
      client.shutdownOutput();
      return client.readToEnd();
    } catch (SocketException reset) {
      return "connection reset".getBytes(ISO_8859_1);
    }
  }

  @Test
  @Order(3)
  void promisesOfHugeRequestsCostNothing() throws Exception {
    List<RespConnection> clients = new ArrayList<>();
    try {
      for (int i = 0; i < 500; i++) {
        RespConnection client = node.connect();
        clients.add(client);
        client.sendRaw("*1048576\r\n$536870912\r\nonly this".getBytes(ISO_8859_1));
        client.flush();
      }
      assertThat(node.process().residentBytes() >> 20).isLessThan(RESIDENT_LIMIT_MB);
      assertServes();
    } finally {
      closeAll(clients);
    }
  }

  @Test
  @Order(4)
  void halfSentRequestsOfManyClientsAreBounded() throws Exception {
    byte[] megabyte = new byte[1 << 20];
    List<RespConnection> clients = new ArrayList<>();
    try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Integer>> sending = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        RespConnection client = node.connect();
        clients.add(client);
        sending.add(pool.submit(untilRefused(client, megabyte)));
      }
      TestCluster.await("bounded", Duration.ofSeconds(60), () -> {
        assertServes();
        return sending.stream().allMatch(Future::isDone);
      });
      assertThat(node.process().residentBytes() >> 20).isLessThan(RESIDENT_LIMIT_MB);
    } finally {
      closeAll(clients);
    }
    assertStillWell();
  }

  /** 100 MB of a request that never ends; how much of it was taken. */
  private static Callable<Integer> untilRefused(RespConnection client, byte[] megabyte) {
    return () -> {
      int taken = 0;
      try {
        client.sendRaw("*2\r\n$3\r\nGET\r\n$500000000\r\n".getBytes(ISO_8859_1));
        for (; taken < 100; taken++) {
          client.sendRaw(megabyte);
          client.flush();
        }
      } catch (IOException refused) {
        return taken;
      }
      return taken;
    };
  }

  @Test
  @Order(5)
  void clientThatDoesNotFetchItsRepliesIsDisconnectedOrHeldBack() throws Exception {
    List<RespConnection> clients = new ArrayList<>();
    try (RespConnection setup = node.connect();
        ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
      assertThat(setup.call("SET", "big", "b".repeat(1 << 20))).isEqualTo(RespValue.OK);
      List<Future<Integer>> asking = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        RespConnection client = node.connect();
        clients.add(client);
        asking.add(pool.submit(() -> ask(client)));
      }
      for (int i = 0; i < 50; i++) {
        assertServes();
        assertThat(node.process().residentBytes() >> 20).isLessThan(RESIDENT_LIMIT_MB);
      }
      closeAll(clients);
      for (Future<Integer> each : asking) {
        each.get(30, TimeUnit.SECONDS);
      }
    } finally {
      closeAll(clients);
    }
    assertStillWell();
  }

  private static int ask(RespConnection client) {
    int asked = 0;
    try {
      for (; asked < 2_000; asked++) {
        client.send("GET", "big");
        client.flush();
      }
    } catch (IOException refused) {
      return asked;
    }
    return asked;
  }

  @Test
  @Order(6)
  void thousandsOfConnectionsComeAndGo() throws Exception {
    int filesBefore = node.process().openFiles();
    for (int round = 0; round < 3; round++) {
      List<RespConnection> clients = new ArrayList<>();
      try {
        for (int i = 0; i < 1_500; i++) {
          clients.add(node.connect());
        }
        for (RespConnection client : clients) {
          client.send("PING");
          client.flush();
        }
        for (RespConnection client : clients) {
          assertThat(client.read().text()).isEqualTo("PONG");
        }
      } finally {
        closeAll(clients);
      }
    }
    TestCluster.await("files closed", PATIENCE, () -> node.process().openFiles() <= filesBefore + 20);
    assertStillWell();
  }

  /** Each is little enough for everybody to have, and all together are more than the node has outside its heap. */
  @Test
  @Order(7)
  void thousandsOfUnfinishedRequestsStopNobodyElse() throws Exception {
    byte[] unfinished = ("*6\r\n$4\r\nMSET\r\n" + ("$15000\r\n" + "x".repeat(15_000) + "\r\n").repeat(4))
        .getBytes(ISO_8859_1);
    int logged = node.process().log().length();
    List<RespConnection> clients = new ArrayList<>();
    try {
      for (int i = 0; i < 3_500; i++) {
        clients.add(node.connect());
      }
      for (RespConnection client : clients) {
        client.sendRaw(unfinished);
        client.flush();
      }
      TestCluster.await("many wait or are disconnected", PATIENCE, () -> {
        assertServes();
        return node.says("/metrics").lines()
            .filter(line -> line.matches("pika_tenant_memory_(waits|evictions)_total.*"))
            .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1))).sum() > 1_000;
      });
    } finally {
      closeAll(clients);
    }
    assertStillWell();
    assertThat(node.process().log().substring(logged)).doesNotContain("no memory", "OutOfDirectMemoryError");
  }

  private static void closeAll(List<RespConnection> clients) throws IOException {
    for (RespConnection client : clients) {
      client.close();
    }
  }

  private static void assertServes() {
    try (RespConnection client = TestCluster.connect(node, "quiet", HUSH)) {
      assertThat(client.call("SET", "here", "still")).isEqualTo(RespValue.OK);
    } catch (IOException broken) {
      throw new IllegalStateException(node.process().tail(), broken);
    }
  }

  private static void assertStillWell() {
    assertServes();
    assertThat(
        node.process().log().lines().filter(line -> line.contains("LEAK:") || line.contains("Exception")))
        .isEmpty();
  }

  private static String text(List<byte[]> requests) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    requests.forEach(all::writeBytes);
    String text = all.toString(ISO_8859_1).replace("\r", "\\r").replace("\n", "\\n").replace("\0", "\\0");
    return text.length() < 2_000 ? text : text.substring(0, 2_000) + "... (" + all.size() + " bytes)";
  }
}
