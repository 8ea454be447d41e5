package io.pika.proxy.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.Table;
import io.pika.proxy.protocol.PartForm;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Moves of one member whose requests interleave in a seeded order. Sets are named by one letter. */
class SetMoveTest {
  private static final int SEEDS = 300;

  /** The sets that hold the member. */
  private final Set<String> holders = new HashSet<>();
  private final Map<String, Long> touchedAt = new HashMap<>();
  private long clock;
  /** Older watches fail, as after a change of leader. */
  private long forgottenBefore;

  private Reply serve(byte[] key, Request request) {
    String set = new String(key, StandardCharsets.UTF_8);
    clock++;
    return switch (request.text(0)) {
      case "SCARD", "SISMEMBER" -> Reply.of(holders.contains(set) ? 1 : 0);
      case "SADD" -> Reply.of(holders.add(set) ? 1 : 0);
      case "WATCH" -> Reply.bulk(ByteBuffer.allocate(Long.BYTES).putLong(clock).array());
      case "EXEC" -> exec(set, request);
      default -> {
        touchedAt.put(request.text(2), clock);
        yield Reply.EMPTY_ARRAY;
      }
    };
  }

  private Reply exec(String set, Request request) {
    ByteBuffer watched = ByteBuffer.wrap(request.arg(1));
    long stamp = watched.getLong();
    byte[] key = new byte[watched.getInt()];
    watched.get(key);
    if (stamp < forgottenBefore
        || stamp < touchedAt.getOrDefault(new String(key, StandardCharsets.UTF_8), 0L)) {
      return Reply.NULL_ARRAY;
    }
    return Reply.array(Reply.of(request.text(2).contains("SREM") && holders.remove(set) ? 1 : 0));
  }

  /** Runs a move such as {@code ab}, from a to b. */
  private static Reply move(String sets, BiFunction<byte[], Request, Reply> leaders) {
    return new SetMove(leaders, _ -> {}, Request.of("SMOVE", sets.substring(0, 1), sets.substring(1), "m"))
        .run();
  }

  /** Lets one move at a time send a request. */
  private List<Reply> interleave(List<String> moves, Random random) {
    Semaphore paused = new Semaphore(0);
    List<Semaphore> turns = new ArrayList<>();
    List<CompletableFuture<Reply>> replies = new ArrayList<>();
    for (String sets : moves) {
      Semaphore turn = new Semaphore(0);
      turns.add(turn);
      replies.add(CompletableFuture.supplyAsync(() -> move(sets, (key, request) -> {
        paused.release();
        turn.acquireUninterruptibly();
        return serve(key, request);
      }), Thread::startVirtualThread));
      var _ = replies.getLast().whenComplete((_, _) -> paused.release());
      paused.acquireUninterruptibly();
    }
    while (!replies.stream().allMatch(CompletableFuture::isDone)) {
      int next = random.nextInt(moves.size());
      if (!replies.get(next).isDone()) {
        turns.get(next).release();
        paused.acquireUninterruptibly();
        assertThat(holders).as("the sets that hold the member").isNotEmpty();
      }
    }
    return replies.stream().map(CompletableFuture::join).toList();
  }

  @ParameterizedTest
  @CsvSource({"a, ab ba", "a b, ab ba", "a, ab ab ba", "a b c, ab bc ca"})
  void movesInACycleNeverLoseTheMember(String start, String cycle) {
    List<String> moves = List.of(cycle.split(" ", -1));
    for (int seed = 0; seed < SEEDS; seed++) {
      holders.clear();
      holders.addAll(List.of(start.split(" ", -1)));
      assertThat(interleave(moves, new Random(seed))).as("seed %d", seed).isSubsetOf(Reply.ZERO, Reply.ONE);
      assertThat(holders).as("seed %d", seed).hasSizeBetween(1, moves.size() - 1);
    }
  }

  /** Moves from a to b. The source's leader changes just after the member is added. */
  private Reply moveAcrossAFailover(Runnable meanwhile) {
    holders.add("a");
    return move("ab", (key, request) -> {
      Reply reply = serve(key, request);
      if (request.argIs(0, "SADD")) {
        forgottenBefore = clock;
        meanwhile.run();
      }
      return reply;
    });
  }

  @Test
  void aLostWatchIsRetried() {
    assertThat(moveAcrossAFailover(() -> {})).isEqualTo(Reply.ONE);
    assertThat(holders).containsExactly("b");
  }

  @Test
  void aMemberThatLeftTheDestinationDuringALostWatchStaysInTheSourceWithAnError() {
    assertThat(moveAcrossAFailover(() -> holders.remove("b"))).isEqualTo(SetMove.UNFINISHED);
    assertThat(holders).containsExactly("a");
  }

  @Test
  void aMarkerIsInTheSlotOfItsSet() {
    for (String set : List.of("", "plain", "{tag}set", "{}set", "a}b{")) {
      byte[] key = PartForm.bytes(set);
      for (int slots : new int[]{2, 24, Table.MAX_SLOTS}) {
        assertThat(SlotHash.slot(SetMove.marker(key, key), slots)).isEqualTo(SlotHash.slot(key, slots));
      }
    }
  }
}
