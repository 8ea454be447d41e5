package io.pika.node.engine.fastpath;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.node.engine.EngineBench;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.spi.Followers;
import io.pika.node.log.LogException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.StreakRequests;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fast path on a table whose replies wait for other nodes. Key b is in slot 0, and key a in slot 1. */
class FastPathCommitTest {
  private static final Reply.Err LOST = Reply.error("NOREPLICAS lost");

  private final ManualFollowers followers = new ManualFollowers();
  private final EngineBench engine;
  private final FastPathExecutor fastPath;

  private record Wait(int slot, long epoch, long position, Followers.Kept then) {}

  private static final class ManualFollowers implements Followers {
    final List<Wait> waits = new ArrayList<>();
    final long[] committed = new long[2];
    boolean oneGroup;
    Reply.@Nullable Err shortage;

    void settle(int slot, Reply.@Nullable Err error) {
      for (Wait wait : List.copyOf(waits)) {
        if (wait.slot == slot) {
          waits.remove(wait);
          committed[slot] = error == null ? wait.position : committed[slot];
          wait.then.settled(error);
        }
      }
    }

    @Override
    public boolean areAsked() {
      return true;
    }

    @Override
    public int commitGroup(int table, int slot) {
      return oneGroup ? 0 : slot;
    }

    @Override
    public boolean mustHave(int table, int slot, long position) {
      return position > committed[slot];
    }

    @Override
    public Reply.@Nullable Err tooFew(int table, int slot) {
      return shortage;
    }

    @Override
    public void whenKept(int table, int from, int to, long position, Kept then) {
      whenKept(table, from, to, 0, position, then);
    }

    @Override
    public void whenKept(int table, int from, int to, long epoch, long position, Kept then) {
      waits.add(new Wait(from, epoch, position, then));
    }

    @Override
    public void whenFollowed(int table, int from, int to, long position, int count, long timeoutMs,
        IntConsumer then) {
      throw new UnsupportedOperationException();
    }
  }

  FastPathCommitTest(@TempDir Path directory) {
    engine = new EngineBench(directory);
    engine.followers = followers;
    engine.replicated = true;
    fastPath = new FastPathExecutor(1, engine.executor());
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private FastPathBatch run(String... commands) {
    Table table = new Table(1, "t", 2, TableState.READY, false, "",
        List.of(new SlotRange(0, 1, engine.epoch, 1, List.of(1))));
    ByteBuf in = Unpooled.buffer();
    for (String command : commands) {
      in.writeBytes(Request.of(command.split(" ", -1)).raw());
    }
    FastPathBatch batch = Objects
        .requireNonNull(fastPath.add(table, 2, in, StreakRequests.Filter.ALL, _ -> Unpooled.buffer(), null));
    fastPath.run();
    return batch;
  }

  /** The lines that the client has received so far. */
  private List<String> send(String... commands) throws LogException {
    FastPathBatch batch = run(commands);
    assertThat(batch.size()).isEqualTo(commands.length);
    List<String> lines = new ArrayList<>();
    Runnable deliver = () -> batch.replies().toString(StandardCharsets.UTF_8).lines().forEach(lines::add);
    if (batch.isSafe()) {
      deliver.run();
    } else {
      fastPath.whenSafe(batch, _ -> deliver.run());
    }
    engine.bench.store().log().sync();
    return lines;
  }

  @Test
  void writesAndTheReadsThatSawThemWaitForEverySlot() throws LogException {
    List<String> writer = send("SET a 1", "SET b 2");
    List<String> reader = send("GET a");

    followers.settle(0, null);
    assertThat(writer).isEmpty();
    assertThat(reader).isEmpty();
    assertThat(send("GET b")).containsExactly("$1", "2");

    followers.settle(1, null);
    assertThat(writer).containsExactly("+OK", "+OK");
    assertThat(reader).containsExactly("$1", "1");
  }

  @Test
  void aFailedCommitReplacesOnlyTheRepliesThatSawItsSlot() throws LogException {
    List<String> replies = send("MSET b 1 a 1", "INCR b", "GET a", "MGET b a", "GET b");
    followers.settle(1, LOST);
    followers.settle(0, null);

    String lost = "-" + LOST.text();
    assertThat(replies).containsExactly(lost, ":2", lost, lost, "$1", "2");
    assertThat(send("GET a")).isEmpty();
  }

  @Test
  void aGroupWaitsOnceForItsNewestRecordAtTheEpochOfTheCommands() throws LogException {
    followers.oneGroup = true;
    engine.epoch = 7;

    assertThat(send("GET b", "SET a 1", "GET b")).isEmpty();

    assertThat(followers.waits).singleElement().extracting(Wait::epoch, Wait::position)
        .containsExactly(7L, engine.bench.store().log().endPosition());
  }

  @Test
  void theLeaseMustOutlastTheWait() throws LogException {
    List<String> replies = send("SET a 1", "GET a");
    engine.lease++;
    followers.settle(1, null);

    assertThat(replies).containsExactly("-" + SlotExecutor.NO_LEASE.text(),
        "-IOERR the node's lease expired while this command ran");
  }

  @Test
  void nothingIsWrittenWithTooFewFollowers() {
    followers.shortage = LOST;
    long end = engine.bench.store().log().endPosition();

    assertThat(run("SET a 1").size()).isZero();
    assertThat(engine.bench.store().log().endPosition()).isEqualTo(end);
  }

  @Test
  void inheritedRecordsAreNotReadUntilTheGeneralPathHasConfirmedThem() throws LogException {
    send("SET a 1");
    followers.settle(1, null);
    engine.epoch = 3;
    assertThat(run("GET b", "GET a").size()).isOne();

    engine.run(engine.get(1, "a"));
    List<String> replies = send("GET a");
    assertThat(replies).isEmpty();
    followers.settle(1, null);
    assertThat(replies).containsExactly("$1", "1");
  }
}
