package io.pika.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.Acks;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.HandOverAnswer;
import io.pika.core.rpc.HandOverOrder;
import io.pika.core.rpc.ReplicaPosition;
import io.pika.core.rpc.SlotsAsked;
import io.pika.core.rpc.TwinsOrder;
import io.pika.node.control.SlotSplits;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.log.position.Position;
import io.pika.node.store.transfer.ReplicaApplier;
import io.pika.proxy.routing.SlotHash;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Slots go from node to node, and become more, while clients work at all of them: they notice a moment's wait, and nothing else. More of it with
 * {@code -Dpika.rounds=N}.
 */
@Timeout(300)
class HandOverTest {
  private static final int NODES = 3;
  private static final int SLOTS = 16;
  private static final int ROUNDS = Integer.getInteger("pika.rounds", 4);
  private static final int PATIENCE_MS = 500;
  private static final int FIXED = 200;

  @TempDir Path directory;
  private ReplicatedCluster cluster;
  private Acks acks = Acks.MAJORITY;
  private final int[] leaders = new int[2 * SLOTS];
  private final long[] epochs = new long[2 * SLOTS];
  private int slots = SLOTS;
  private int coming;
  private long handedOver;

  @BeforeEach
  void start() throws Exception {
    cluster = new ReplicatedCluster(directory, NODES, "notify-keyspace-events=KEA", "long-reply-bytes=4kb",
        "broadcast-timeout=1m");
    Arrays.fill(leaders, 1);
    Arrays.fill(epochs, 1);
    put();
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  /** What the manager would decide. */
  private void put() {
    List<SlotRange> ranges = new ArrayList<>();
    for (int slot = 0; slot < slots; slot++) {
      ranges.add(
          new SlotRange(slot, slot, epochs[slot], leaders[slot], List.of(1, 2, 3), List.of(), epochs[slot]));
    }
    cluster.put(
        new Table(0, "default", slots, TableState.READY, false, "", CrossSlot.SERVE, acks, ranges, coming));
  }

  private void awaitFollowersOf(int leader) {
    Awaitility.await().until(() -> cluster.replication(leader).stats().inStep() == SLOTS * (NODES - 1));
  }

  private HandOverAnswer order(int leader, int heir, int from, int to) throws InterruptedException {
    HandOverOrder.Builder order = HandOverOrder.newBuilder().setHeir(heir).setPatienceMs(PATIENCE_MS);
    for (int slot = from; slot <= to; slot++) {
      if (leaders[slot] == leader) {
        order.addSlots(SlotsAsked.newBuilder().setFrom(slot).setTo(slot).setEpoch(epochs[slot] + 1));
      }
    }
    return cluster.replication(leader).handOver().run(order.build());
  }

  /** Returns how many slots went. */
  private int handOver(int leader, int heir, int from, int to) throws InterruptedException {
    int count = 0;
    for (SlotsAsked gone : order(leader, heir, from, to).getLetGoList()) {
      for (int slot = gone.getFrom(); slot <= gone.getTo(); slot++) {
        leaders[slot] = heir;
        epochs[slot] = gone.getEpoch();
        count++;
      }
    }
    put();
    handedOver += count;
    return count;
  }

  /** One client of a node, again and again the same with a number that grows; whatever is not as it must be fails the test. */
  private interface Work {
    void run(Client client, int number) throws Exception;
  }

  private static final class Client {
    final RespConnection connection;
    private final LongAccumulator longestNanos;

    Client(RespConnection connection, LongAccumulator longestNanos) {
      this.connection = connection;
      this.longestNanos = longestNanos;
    }

    RespValue call(String... command) throws Exception {
      long before = System.nanoTime();
      RespValue reply = connection.call(command);
      longestNanos.accumulate(System.nanoTime() - before);
      return reply;
    }
  }

  private final class Load {
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);
    private final AtomicInteger done = new AtomicInteger();
    /**
     * Where the cluster stood when a message had not come. They come at most once: those of a node to which the connection is just being opened
     * may be lost.
     */
    private final Queue<String> notTold = new ConcurrentLinkedQueue<>();
    private volatile boolean over;

    void add(int node, Work work) throws Exception {
      Client client = new Client(cluster.connect(node), longestNanos);
      threads.add(Thread.ofPlatform().start(() -> {
        try {
          for (int number = 1; !over; number++) {
            work.run(client, number);
            done.incrementAndGet();
          }
        } catch (Throwable thrown) {
          failure.compareAndSet(null, thrown);
        }
      }));
    }

    void goOn(int more) {
      int until = done.get() + more;
      Awaitility.await().atMost(60, TimeUnit.SECONDS).pollInterval(1, TimeUnit.MILLISECONDS)
          .until(() -> done.get() >= until || failure.get() != null);
      check();
    }

    private void check() {
      Throwable thrown = failure.get();
      if (thrown != null) {
        throw new AssertionError("a client met what must not be", thrown);
      }
    }

    void end() throws InterruptedException {
      over = true;
      for (Thread thread : threads) {
        thread.join();
      }
      check();
    }
  }

  /** Each number comes once: nothing is lost, and nothing is done twice. */
  private void addAllKinds(Load load, int node) throws Exception {
    String own = "n" + node;
    load.add(node, (client, n) -> {
      String key = own + "string" + n % 50;
      assertThat(client.call("SET", key, "v" + n)).hasToString("OK");
      assertThat(client.call("GET", key)).hasToString("\"v" + n + "\"");
    });
    load.add(node, (client, n) -> {
      assertThat(client.call("INCR", own + "count").number()).isEqualTo(n);
      assertThat(client.call("RPUSH", own + "list", "v" + n).number()).isEqualTo(n);
    });
    load.add(node, (client, n) -> {
      String key = "{" + own + n % 20 + "}";
      assertThat(client.call("MULTI")).hasToString("OK");
      client.call("SET", key + "a", "" + n);
      client.call("INCR", own + "never{" + own + n % 20 + "}");
      client.call("GET", key + "a");
      assertThat(client.call("EXEC").items().getLast()).hasToString("\"" + n + "\"");
    });
    load.add(node, (client, n) -> {
      String[] mset = {"MSET", own + "x", "" + n, own + "y", "" + n, own + "z", "" + n};
      assertThat(client.call(mset)).hasToString("OK");
      assertThat(client.call("MGET", own + "x", own + "y", own + "z").items())
          .allMatch(each -> each.toString().equals("\"" + n + "\""));
    });
    load.add(node, (client, n) -> {
      String script = "redis.call('RPUSH', KEYS[2], ARGV[1]) return redis.call('INCR', KEYS[1])";
      assertThat(client.call("EVAL", script, "2", "{" + own + "}s", "{" + own + "}l", "x").number())
          .isEqualTo(n);
    });
    load.add(node, (client, n) -> {
      for (int i = 0; i < 20; i++) {
        client.connection.send("INCR", own + "behind" + i % 2);
      }
      client.connection.flush();
      for (int i = 0; i < 20; i++) {
        assertThat(client.connection.read().number()).isEqualTo(10L * (n - 1) + i / 2 + 1);
      }
    });
    // Whoever waits is at the slot's leader, and gets what comes at the next one.
    load.add(node, (client, n) -> client.connection.call("RPUSH", own + "queue", "" + n));
    load.add(node % NODES + 1, (client, n) -> {
      RespValue taken = client.connection.call("BLPOP", own + "queue", "1");
      while (taken.isNull() && !load.over) {
        taken = client.connection.call("BLPOP", own + "queue", "1");
      }
      assertThat(taken.isNull() || taken.items().getLast().toString().equals("\"" + n + "\"")).isTrue();
    });
  }

  /** What is about many slots, about a moment, or comes later. */
  private void addTheOthers(Load load, int node) throws Exception {
    String own = "m" + node;
    RespConnection first = cluster.connect(node);
    for (int i = 0; i < FIXED; i++) {
      assertThat(first.call("SET", own + "fixed" + i, "x")).hasToString("OK");
      assertThat(first.call("HSET", own + "hash", "field" + i, "x".repeat(100)).number()).isEqualTo(1);
    }
    load.add(node, (client, n) -> {
      Set<String> found = new HashSet<>();
      String cursor = "0";
      do {
        List<RespValue> page = client.call("SCAN", cursor, "MATCH", own + "fixed*", "COUNT", "50").items();
        page.getLast().items().forEach(key -> found.add(key.text()));
        cursor = page.getFirst().text();
      } while (!cursor.equals("0"));
      assertThat(found).hasSize(FIXED);
      assertThat(client.call("DBSIZE").number()).isGreaterThan(FIXED);
    });
    load.add(node, (client, n) -> {
      assertThat(client.call("HGETALL", own + "hash").items()).hasSize(2 * FIXED);
      assertThat(client.call("SINTERSTORE", own + "there", own + "none", own + "hashes").number()).isZero();
    });
    load.add(node, (client, n) -> {
      assertThat(client.call("SET", own + "followed", "" + n)).hasToString("OK");
      assertThat(client.call("WAIT", "1", "0").number()).isPositive();
    });
    load.add(node, (client, n) -> {
      RespValue done;
      do {
        assertThat(client.call("WATCH", own + "watched")).hasToString("OK");
        RespValue now = client.call("GET", own + "watched");
        assertThat(now.isNull() ? 1 : Integer.parseInt(now.text()) + 1).isEqualTo(n);
        client.call("MULTI");
        client.call("SET", own + "watched", "" + n);
        done = client.call("EXEC");
      } while (done.isNull());
    });
    RespConnection subscriber = cluster.subscriber(node % NODES + 1, "SUBSCRIBE",
        "__keyspace@0__:" + own + "told");
    subscriber.timeout(Duration.ofSeconds(5));
    load.add(node, (client, n) -> {
      assertThat(client.call("SET", own + "told", "" + n)).hasToString("OK");
      try {
        assertThat(subscriber.read().items().getLast()).hasToString("\"set\"");
      } catch (SocketTimeoutException lost) {
        load.notTold.add("%n%d of client %d; nodes %s".formatted(n, node,
            IntStream.rangeClosed(1, NODES).mapToObj(cluster::state).toList()));
      }
    });
  }

  @Test
  void noClientSeesThatSlotsGoFromNodeToNode() throws Exception {
    moveSlotsUnderLoad();
  }

  @Test
  void nothingIsLostWhereNobodyWaitsForFollowers() throws Exception {
    acks = Acks.NONE;
    put();
    moveSlotsUnderLoad();
  }

  @Test
  void streaksLoseNothingAndDoNothingTwiceWhileSlotsMoveAndBecomeMore() throws Exception {
    acks = Acks.NONE;
    moveSlotsUnderFastPathLoad();
  }

  @Test
  void fastPathRepliesThatWaitForFollowersSurviveTransfersAndSplits() throws Exception {
    moveSlotsUnderFastPathLoad();
  }

  private void moveSlotsUnderFastPathLoad() throws Exception {
    put();
    Load load = new Load();
    for (int node = 1; node <= NODES; node++) {
      cluster.connect(node).call("CONFIG", "SET", "notify-keyspace-events", "");
      String own = "n" + node;
      load.add(node, (client, n) -> {
        for (int i = 0; i < 30; i++) {
          client.connection.send("INCR", own + i % 10);
        }
        client.connection.flush();
        for (int i = 0; i < 30; i++) {
          assertThat(client.connection.read().number()).isEqualTo(3L * (n - 1) + i / 10 + 1);
        }
      });
    }
    awaitFollowersOf(1);
    addSlots(SLOTS);
    for (int round = 0; round < ROUNDS; round++) {
      load.goOn(80);
      handOver(round % NODES + 1, (round + 1) % NODES + 1, round % 5, slots - 1 - round % 7);
    }
    load.end();
    assertThat(handedOver).isPositive();
    assertThat(cluster.server(2).statistics().commandsInStreaks.sum()).isPositive();
  }

  /** As the manager does it: see plan/NewSlots there. */
  private void addSlots(int count) throws Exception {
    TwinsOrder.Builder order = TwinsOrder.newBuilder().setFrom(slots).setTo(slots + count - 1)
        .setPatienceMs(PATIENCE_MS);
    for (int node = 1; node <= NODES; node++) {
      SlotSplits maker = cluster.twins(node);
      Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> maker.run(order.build()).getInStep());
    }
    coming = count;
    put();
    order.setClosedVersion(1);
    List<ReplicaPosition> whole = List.of();
    for (int node = 1; node <= NODES; node++) {
      SlotSplits maker = cluster.twins(node);
      List<ReplicaPosition> here = Awaitility.await().atMost(60, TimeUnit.SECONDS)
          .until(() -> maker.run(order.build()).getWholeList(), found -> found.size() == count);
      assertThat(node == 1 ? here : whole).isEqualTo(here);
      whole = here;
    }
    for (int slot = slots; slot < slots + count; slot++) {
      int origin = Table.origin(slot);
      epochs[origin]++;
      epochs[slot] = epochs[origin];
      leaders[slot] = leaders[origin];
    }
    slots += count;
    coming = 0;
    put();
  }

  @Test
  void noClientSeesThatATableGetsMoreSlots() throws Exception {
    awaitFollowersOf(1);
    Load load = new Load();
    for (int node = 1; node <= NODES; node++) {
      addAllKinds(load, node);
      addTheOthers(load, node);
      addKeysThatPart(load, node);
    }
    load.goOn(500);
    long before = load.longestNanos.getThenReset();
    while (slots < 2 * SLOTS) {
      addSlots(Math.min(5, 2 * SLOTS - slots));
      load.goOn(100);
    }
    load.end();
    System.out.printf("%d slots became %d, %d steps; longest wait of a command %d ms, before %d ms%n",
        SLOTS, slots, load.done.get(), TimeUnit.NANOSECONDS.toMillis(load.longestNanos.get()),
        TimeUnit.NANOSECONDS.toMillis(before));
  }

  /**
   * In one slot until there are more: then a command over them goes on its own way, and is still behind what was sent before it, and before
   * what was sent after it.
   */
  private static void addKeysThatPart(Load load, int node) throws Exception {
    List<String> names = IntStream.range(0, 10_000).mapToObj(i -> "p" + node + ":" + i)
        .filter(name -> slot(name, SLOTS) == node).toList();
    String left = names.stream().filter(name -> slot(name, 2 * SLOTS) == node).findFirst().orElseThrow();
    String right = names.stream().filter(name -> slot(name, 2 * SLOTS) != node).findFirst().orElseThrow();
    String both = names.getLast();
    load.add(node, (client, n) -> {
      client.connection.send("DEL", left, right);
      client.connection.send("SADD", left, "" + n);
      client.connection.send("SADD", right, "" + n);
      client.connection.send("SINTERSTORE", both, left, right);
      client.connection.send("SMEMBERS", both);
      client.connection.flush();
      assertThat(client.connection.read().number()).isEqualTo(n == 1 ? 0 : 2);
      assertThat(client.connection.read().number()).isEqualTo(1);
      assertThat(client.connection.read().number()).isEqualTo(1);
      assertThat(client.connection.read().number()).isEqualTo(1);
      assertThat(client.connection.read().items()).hasToString("[\"" + n + "\"]");
    });
  }

  private static int slot(String key, int slots) {
    return SlotHash.slot(key.getBytes(StandardCharsets.UTF_8), slots);
  }

  private void moveSlotsUnderLoad() throws Exception {
    Load load = new Load();
    for (int node = 1; node <= NODES; node++) {
      addAllKinds(load, node);
      addTheOthers(load, node);
    }
    load.goOn(500);
    long before = load.longestNanos.getThenReset();
    for (int round = 0; round < ROUNDS; round++) {
      int leader = round % NODES + 1;
      while (handOver(leader, leader % NODES + 1, 0, SLOTS - 1) == 0) {
        // Followers are not in step with the last one yet.
        load.goOn(1);
      }
      load.goOn(30);
    }
    load.end();
    assertThat(load.notTold).hasSizeLessThan(NODES * NODES);
    checkMetrics();
    System.out.printf("%d hand-overs of %d slots, %d steps; longest wait of a command %d ms, before %d ms%n",
        ROUNDS, SLOTS, load.done.get(), TimeUnit.NANOSECONDS.toMillis(load.longestNanos.get()),
        TimeUnit.NANOSECONDS.toMillis(before));
  }

  private void checkMetrics() {
    List<Replication> all = IntStream.rangeClosed(1, NODES).mapToObj(cluster::replication).toList();
    assertThat(all.stream().mapToLong(Replication::slotsHandedOver).sum()).isEqualTo(handedOver);
    assertThat(all.stream().flatMapToLong(each -> Arrays.stream(each.holdTimes().counts())).sum())
        .as("with those that were held and served on").isGreaterThanOrEqualTo(handedOver);
  }

  /** Says how long; on a machine with much else to do that is no matter of this node's. */
  @Test
  void aCommandWaitsForAMoment() throws Exception {
    awaitFollowersOf(1);
    Load load = new Load();
    for (int node = 1; node <= NODES; node++) {
      String own = "n" + node;
      load.add(node, (client, n) -> assertThat(client.call("SET", own + n % 100, "x")).hasToString("OK"));
    }
    load.goOn(1_000);
    List<Long> moved = new ArrayList<>();
    List<Long> quiet = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      int leader = round % NODES + 1;
      awaitFollowersOf(leader);
      load.longestNanos.reset();
      int gone = 0;
      while (gone < SLOTS) {
        gone += handOver(leader, leader % NODES + 1, 0, SLOTS - 1);
      }
      load.goOn(50);
      moved.add(load.longestNanos.getThenReset());
      load.goOn(50);
      quiet.add(load.longestNanos.getThenReset());
    }
    load.end();
    System.out.printf("longest wait of a command, of %d times: %s with a hand-over, %s without%n", ROUNDS,
        spread(moved), spread(quiet));
  }

  private static String spread(List<Long> nanos) {
    List<Long> sorted = nanos.stream().sorted().toList();
    return String.format("half %.1f ms, nine of ten %.1f ms, all %.1f ms",
        sorted.get(sorted.size() / 2) / 1e6,
        sorted.get(sorted.size() * 9 / 10) / 1e6, sorted.getLast() / 1e6);
  }

  @Test
  void theSameOrderGetsTheSameAnswerAndTheLeaderMayBeTheSameAgain() throws Exception {
    awaitFollowersOf(1);
    RespConnection client = cluster.connect(1);
    assertThat(client.call("SET", "key", "1")).hasToString("OK");
    HandOverAnswer answer = order(1, 2, 3, 9);
    assertThat(answer.getLetGoList())
        .containsExactly(SlotsAsked.newBuilder().setFrom(3).setTo(9).setEpoch(2).build());
    assertThat(order(1, 2, 3, 9)).isEqualTo(answer);
    assertThat(order(1, 3, 3, 9).getLetGoList()).as("node 3 may not have all").isEmpty();
    assertThat(order(2, 1, 0, 15).getLetGoList()).as("node 2 leads nothing").isEmpty();

    Arrays.fill(epochs, 2);
    put();
    for (int i = 0; i < 50; i++) {
      assertThat(client.call("SET", "key" + i, "2")).hasToString("OK");
    }
  }

  /** Else a replica with a record of epoch 2, which nobody else has, would win the next election, and what was read would be gone. */
  @Test
  void whatIsInheritedIsToldWhenAFollowerHasARecordOfThisEpoch() throws Exception {
    awaitFollowersOf(1);
    RespConnection client = cluster.connect(1);
    assertThat(client.call("SADD", "key", "x").number()).isEqualTo(1);
    Arrays.fill(epochs, 3);
    put();
    assertThat(client.call("SADD", "key", "x").number()).isZero();
    assertThat(List.of(newest(2, "key"), newest(3, "key"))).contains(new Position(3, 2));
    assertThat(client.call("SCARD", "key").number()).isEqualTo(1);
    Arrays.fill(epochs, 4);
    put();
    assertThat(client.call("SCARD", "key").number()).isEqualTo(1);
    assertThat(newest(1, "key")).as("nobody has led in between").isEqualTo(new Position(3, 2));
  }

  /** Else the leader of epoch 1 could win the next election with the unreplicated decision of a cross-slot transaction. */
  @Test
  void aReadAfterOneLeaderChangeOutranksTheOldLeaderOnceTransactionsExist() throws Exception {
    cluster.finalizeUpgrade();
    awaitFollowersOf(1);
    Arrays.fill(leaders, 2);
    Arrays.fill(epochs, 2);
    put();
    awaitFollowersOf(2);
    assertThat(cluster.connect(2).call("GET", "key").isNull()).isTrue();
    assertThat(List.of(newest(1, "key"), newest(3, "key"))).contains(new Position(2, 1));
  }

  private Position newest(int node, String key) {
    Slot slot = new Slot(0, SlotHash.slot(key.getBytes(StandardCharsets.US_ASCII), SLOTS));
    return new ReplicaApplier(cluster.store(node)).position(slot).newest();
  }

  @Test
  void aSlotIsServedOnWhenALongCommandHoldsIt() throws Exception {
    awaitFollowersOf(1);
    RespConnection client = cluster.connect(2);
    RespConnection other = cluster.connect(2);
    int slot = SlotHash.slot("a".getBytes(StandardCharsets.US_ASCII), SLOTS);
    other.send("EVAL", "while true do end", "1", "{a}");
    other.flush();
    Awaitility.await().until(() -> cluster.executor(1).isHeld(0, slot));
    HandOverAnswer answer = order(1, 2, 0, SLOTS - 1);
    assertThat(answer.getWhy()).contains("locked by a long command (slots: 1)");
    assertThat(answer.getLetGoList().stream().mapToInt(each -> each.getTo() - each.getFrom() + 1).sum())
        .isEqualTo(SLOTS - 1);
    assertThat(client.call("SCRIPT", "KILL")).hasToString("OK");
    assertThat(other.read().toString()).contains("Script killed by user");
    assertThat(client.call("INCR", "{a}").number()).isEqualTo(1);
  }
}
