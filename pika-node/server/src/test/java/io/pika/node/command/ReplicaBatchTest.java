package io.pika.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.command.args.Limits;
import io.pika.node.command.registry.HandlerRegistry;
import io.pika.node.command.reply.LongReplies;
import io.pika.node.command.script.Scripts;
import io.pika.node.engine.EngineBench;
import io.pika.node.engine.executor.ReplicaBatch;
import io.pika.node.engine.executor.ReplicaBatch.Status;
import io.pika.node.log.LogException;
import io.pika.node.log.position.Position;
import io.pika.node.store.InternalKeys;
import io.pika.node.store.format.PackedRows;
import io.pika.node.store.transaction.TransactionKeys;
import io.pika.proxy.protocol.Reply;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replica reads on a remote engine whose cache keeps nothing. */
class ReplicaBatchTest implements ReplicaBatch.Owner {
  private final HandlerRegistry handlers = CommandHandlers.create(new Limits(() -> 1 << 20, 64 << 20),
      new Random(1),
      Scripts.ofDefaults(), new LongReplies(() -> Long.MAX_VALUE, Runnable::run));
  private final List<String> replies = new ArrayList<>();
  private RemoteSlot slot;
  private volatile boolean following = true;
  private int wakeUps;

  @BeforeEach
  void open(@TempDir Path directory) {
    slot = new RemoteSlot(directory);
    slot.load(
        "redis.call('MSET', 'a', 1, 'b', 2, 'c', 3) redis.call('HSET', 'h', 'f', 4, 'g', 5, 'pad', string.rep('x', "
            + PackedRows.MAX_BYTES + "))");
  }

  @AfterEach
  void close() {
    slot.close();
  }

  @Override
  public boolean follows(int number) {
    return following;
  }

  @Override
  public void answered(Position position, Reply reply) {
    replies.add(EngineBench.text(reply));
  }

  @Override
  public void advanced() {
    wakeUps++;
  }

  private ReplicaBatch batch(Position minimum, String... lines) {
    return new ReplicaBatch(slot.executor, RemoteSlot.TABLE, Stream.of(lines).map(RemoteSlot::request)
        .map(request -> new ReplicaBatch.Read(0, minimum, request,
            Objects.requireNonNull(handlers.find(request))))
        .toList(), this);
  }

  private List<String> read(String... lines) {
    replies.clear();
    assertThat(batch(Position.NONE, lines).runFetching(() -> true)).isEqualTo(Status.ENDED);
    return replies;
  }

  @Test
  void fetchesAllKeysAndThenAllFields() {
    assertThat(batch(Position.NONE, "GET a").run()).isEqualTo(Status.MISSED);
    assertThat(read("GET a", "HMGET h f g", "MGET b c", "EXISTS none")).containsExactly("1", "[4, 5]",
        "[2, 3]", ":0");
    assertThat(slot.engine.roundTrips).hasValue(2);
  }

  @Test
  void waitsForItsMinimumPosition() {
    ReplicaBatch batch = batch(new Position(1, 2), "GET a");
    assertThat(batch.run()).isEqualTo(Status.BEHIND);
    slot.store.slots().state(RemoteSlot.TABLE, 0).recordApplied(1, 0, 4);
    assertThat(wakeUps).isOne();
    assertThat(batch.runFetching(() -> true)).isEqualTo(Status.ENDED);
    assertThat(replies).containsExactly("1");
  }

  @Test
  void readerThatIsPromotedDuringAFetchAnswersNothing() {
    slot.duringFetch = () -> following = false;
    assertThat(batch(Position.NONE, "GET a").runFetching(() -> true)).isEqualTo(Status.UNAVAILABLE);
    assertThat(replies).isEmpty();
  }

  @Test
  void stopsAtKeysAndFieldsAroundTheirExpiry() {
    slot.load("redis.call('PEXPIRE', 'b', 1000) redis.call('HPEXPIRE', 'h', 1000, 'FIELDS', 1, 'f')");
    assertThat(read("GET b", "HGET h f")).containsExactly("2", "4");
    for (int step = 0; step < 2; step++) {
      slot.bench.bench.nowMs += 950;
      assertThat(read("GET a", "MGET c b", "GET c")).containsExactly("1");
      assertThat(read("HGET h f")).isEmpty();
    }
  }

  @Test
  void leavesASlotWithAPreparedTransactionToTheLeader() throws LogException {
    assertThat(read("GET a")).containsExactly("1");
    slot.bench.bench.runInBatch(RemoteSlot.TABLE, 0, (batch,
        _) -> new InternalKeys(batch, RemoteSlot.TABLE, 0).put(TransactionKeys.prepared(), new byte[]{1}));
    assertThat(read("GET a")).isEmpty();
    slot.store.flush();
    assertThat(read("GET a")).isEmpty();
  }

  @Test
  void stopsWhenTheRepliesAreLarge() {
    slot.load("redis.call('SET', 'a', string.rep('x', 600000))");
    assertThat(read("GET a", "GET a", "GET a").size()).isEqualTo(2);
  }
}
