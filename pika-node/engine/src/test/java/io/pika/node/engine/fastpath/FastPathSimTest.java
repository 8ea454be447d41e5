package io.pika.node.engine.fastpath;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.node.command.CommandHandlers;
import io.pika.node.command.args.Limits;
import io.pika.node.command.registry.HandlerRegistry;
import io.pika.node.engine.EngineBench;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.log.LogException;
import io.pika.node.log.LogSearch;
import io.pika.node.store.StoreBench;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.flush.FullWriteBuffer;
import io.pika.node.store.transfer.ReplicaApplier;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.StreakRequests;
import io.pika.proxy.routing.SlotHash;
import io.pika.testkit.Scale;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two stores with random tiny budgets get the same commands, flushes, full disks and crashes: one as streaks wherever they go, the other the general
 * way only. Replies must be the same, and so must every byte of every record. {@code -Dpika.seeds=N} runs more.
 */
class FastPathSimTest {
  private static final int SEEDS = Scale.count("pika.seeds", 40);
  private static final int SLOTS = 4;
  private static final Table TABLE = new Table(1, "t", SLOTS, TableState.READY, false, "",
      List.of(new SlotRange(0, SLOTS - 1, 1, 1, List.of(1))));
  private static final HandlerRegistry HANDLERS = CommandHandlers.create(new Limits(() -> 1 << 20, 1 << 20),
      new SplittableRandom(1));
  private static final String[] NUMBERS = {"0", "9", "-1", "99", "007", "", "1 ", "9223372036854775807",
      "-9223372036854775808", "9223372036854775806", "92233720368547758070000"};

  @TempDir Path directory;

  private static final class Node implements AutoCloseable {
    final EngineBench engine;
    SlotExecutor general;
    FastPathExecutor streaks;
    int inStreaks;

    /** With room for all writes: where one is refused for lack of it, the two ways need not agree. */
    Node(Path directory, long seed) {
      StoreOptions tiny = StoreBench.tiny(new SplittableRandom(seed));
      engine = new EngineBench(new StoreBench(directory,
          new StoreOptions(tiny.log(), 16 << 20, tiny.readBytes(), 0,
              tiny.blockCacheBytes(), tiny.memtableBytes(), tiny.openFiles(), Duration.ZERO, Duration.ZERO,
              1 << 20)));
      general = engine.executor();
      streaks = new FastPathExecutor(1, general);
    }

    void crash() {
      engine.bench.crash(engine.bench.disk.copy());
      general = engine.executor();
      streaks = new FastPathExecutor(1, general);
    }

    List<FastPathBatch> add(List<List<Request>> clients) {
      return clients.stream().map(requests -> {
        ByteBuf in = Unpooled.buffer();
        requests.forEach(request -> in.writeBytes(request.raw()));
        return streaks.add(TABLE, 2, in, StreakRequests.Filter.ALL, _ -> Unpooled.buffer(), null);
      }).toList();
    }

    String replies(FastPathBatch streak) throws LogException {
      StringBuilder told = new StringBuilder();
      inStreaks += streak.size();
      streaks.whenSafe(streak, instead -> told
          .append(instead == null ? streak.replies().toString(StandardCharsets.ISO_8859_1) : instead.text()));
      engine.bench.store().log().sync();
      return told.toString();
    }

    String run(List<Request> requests) throws LogException {
      StringBuilder told = new StringBuilder();
      for (Request request : requests) {
        if (request.command() == Command.MGET) {
          told.append("*" + (request.size() - 1) + "\r\n");
          for (int i = 1; i < request.size(); i++) {
            told.append(runInSlot(Request.of(request.arg(0), request.arg(i))).substring("*1\r\n".length()));
          }
        } else if (request.command() == Command.MSET) {
          told.append(runBySlots(request));
        } else {
          told.append(runInSlot(request));
        }
      }
      return told.toString();
    }

    /** Cut as the router does it. */
    private String runBySlots(Request request) throws LogException {
      Map<Integer, List<byte[]>> parts = new TreeMap<>();
      for (int i = 1; i < request.size(); i += 2) {
        parts
            .computeIfAbsent(SlotHash.slot(request.arg(i), SLOTS),
                _ -> new ArrayList<>(List.of(request.arg(0))))
            .addAll(List.of(request.arg(i), request.arg(i + 1)));
      }
      String last = "";
      for (List<byte[]> part : parts.values()) {
        last = runInSlot(Request.of(part.toArray(byte[][]::new)));
      }
      return last;
    }

    private String runInSlot(Request request) throws LogException {
      StringBuilder told = new StringBuilder();
      general.run(List.of(new SlotTask(1, SlotHash.slot(request.arg(1), SLOTS), 1, request,
          Objects.requireNonNull(HANDLERS.find(request)), new Into(told))));
      engine.bench.store().log().sync();
      return told.toString();
    }

    List<Long> digests() {
      ReplicaApplier slots = new ReplicaApplier(engine.bench.store());
      return IntStream.range(0, SLOTS).mapToObj(slot -> slots.position(new LogSearch.Slot(1, slot)).digest())
          .toList();
    }

    @Override
    public void close() {
      engine.close();
    }
  }

  private record Into(StringBuilder told) implements TaskReply {
    @Override
    public void done(Reply reply) {
      ByteBuf out = Unpooled.buffer();
      ReplyEncoder.write(reply, 2, out);
      told.append(out.toString(StandardCharsets.ISO_8859_1));
    }

    @Override
    public void refused(Verdict why) {
      told.append(why);
    }
  }

  @Test
  void streaksAnswerAndLogWhatTheGeneralWayDoes() throws Exception {
    int inStreaks = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      try (Node fast = new Node(directory.resolve("fast" + seed), seed);
          Node judge = new Node(directory.resolve("judge" + seed), seed)) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int step = 0; step < 60; step++) {
          disturb(List.of(fast, judge), random);
          compare(fast, judge, Stream.generate(() -> requests(random)).limit(random.nextInt(1, 4)).toList(),
              "seed " + seed + ", step " + step);
        }
        inStreaks += fast.inStreaks;
      }
    }
    assertThat(inStreaks).isGreaterThan(SEEDS * 100);
  }

  private static void compare(Node fast, Node judge, List<List<Request>> clients, String where)
      throws LogException {
    List<FastPathBatch> streaks = fast.add(clients);
    fast.streaks.run();
    List<Request> rest = new ArrayList<>();
    for (int i = 0; i < clients.size(); i++) {
      int ran = streaks.get(i) == null ? 0 : streaks.get(i).size();
      if (ran > 0) {
        assertThat(fast.replies(streaks.get(i))).as(where)
            .isEqualTo(judge.run(clients.get(i).subList(0, ran)));
      }
      rest.addAll(clients.get(i).subList(ran, clients.get(i).size()));
    }
    assertThat(fast.run(rest)).as(where).isEqualTo(judge.run(rest));
    assertThat(fast.digests()).as(where).isEqualTo(judge.digests());
  }

  private static void disturb(List<Node> nodes, SplittableRandom random) throws LogException {
    int what = random.nextInt(20);
    List<Request> others = List.of(Request.of("PEXPIRE", key(random), "15"), Request.of("DEL", key(random)),
        Request.of("DEL", key(random)), Request.of("DEL", key(random)), Request.of("SADD", key(random), "m"),
        Request.of("SET", key(random), "v".repeat(random.nextInt(40_000))));
    for (Node node : nodes) {
      StoreBench bench = node.engine.bench;
      bench.nowMs += 5;
      bench.disk.room(Long.MAX_VALUE);
      if (what == 0) {
        node.crash();
      } else if (what < 3) {
        bench.store().flush();
      }
      if (what >= 3 && what < 3 + others.size()) {
        node.run(List.of(others.get(what - 3)));
      }
    }
    if (what == 10 || what == 11) {
      nodes.forEach(node -> node.engine.bench.disk.room(0));
    }
  }

  private static List<Request> requests(SplittableRandom random) {
    return Stream.generate(() -> request(random)).limit(random.nextInt(1, 16)).toList();
  }

  private static Request request(SplittableRandom random) {
    String number = random.nextInt(4) == 0
        ? NUMBERS[random.nextInt(NUMBERS.length)]
        : "" + random.nextInt(-20, 120);
    String counter = random.nextInt(20) == 0 ? key(random) : "n" + random.nextInt(4);
    return switch (random.nextInt(19)) {
      case 0 -> Request.of("INCR", counter);
      case 1 -> Request.of("DECR", counter);
      case 2 -> Request.of("INCRBY", counter, number);
      case 3 -> Request.of("DECRBY", counter, number);
      case 4 -> Request.of("SET", counter, number);
      case 5, 6, 7 -> Request.of("SET", key(random),
          Character.toString(random.nextInt('a', 'z')).repeat(random.nextInt(1 << random.nextInt(1, 8))));
      case 8 -> Request.of("MGET", key(random), key(random), key(random));
      case 9 -> Request.of("MSET", key(random), number, counter, "1", key(random), number + number);
      case 10, 11 -> Request.of("SET", key(random), number, random.nextBoolean() ? "px" : "EX", life(random));
      case 12 -> Request.of(random.nextBoolean() ? "SETEX" : "psetex", key(random), life(random), number);
      case 13, 14 -> Request.of("EXPIRE", key(random), life(random));
      default -> Request.of("GET", key(random));
    };
  }

  private static String life(SplittableRandom random) {
    return random.nextInt(20) == 0 ? NUMBERS[random.nextInt(NUMBERS.length)] : "" + random.nextInt(20, 23);
  }

  private static String key(SplittableRandom random) {
    return (random.nextInt(3) == 0 ? "n" : "key:") + random.nextInt(4);
  }

  private static FastPathBatch ran(Node node, Request... requests) {
    FastPathBatch streak = node.add(List.of(List.of(requests))).getFirst();
    node.streaks.run();
    return streak;
  }

  @Test
  void nothingRunsWhereThisNodeDoesNotLeadAtThatEpoch() {
    try (Node node = new Node(directory, 1)) {
      node.engine.epoch = 2;
      assertThat(ran(node, Request.of("SET", "k", "v")).size()).isZero();
      node.engine.epoch = 1;
      node.engine.verdict = Verdict.NOT_LEADER;
      assertThat(ran(node, Request.of("GET", "k")).size()).isZero();
    }
  }

  @Test
  void withoutRoomReadsRunUpToTheFirstWrite() {
    try (Node node = new Node(directory, 1);
        FullWriteBuffer _ = new FullWriteBuffer(node.engine.bench.store())) {
      assertThat(ran(node, Request.of("GET", "k"), Request.of("INCR", "k"), Request.of("GET", "k")).size())
          .isOne();
    }
  }

  @Test
  void repliesWaitForTheLogAndAreGivenUnderOneLease() throws LogException {
    try (Node node = new Node(directory, 1)) {
      node.engine.replicated = true;
      List<String> told = new ArrayList<>();
      node.streaks.whenSafe(ran(node, Request.of("SET", "k", "v")), instead -> told.add("" + instead));
      FastPathBatch read = ran(node, Request.of("GET", "k"));
      node.streaks.whenSafe(read, instead -> told.add("" + instead));
      assertThat(told).isEmpty();
      assertThat(node.replies(read)).isEqualTo("$1\r\nv\r\n");
      assertThat(told).containsExactly("null", "null");
      FastPathBatch late = ran(node, Request.of("GET", "k"));
      node.engine.lease++;
      assertThat(node.replies(late)).isEqualTo(SlotExecutor.NO_LEASE.text());
    }
  }
}
