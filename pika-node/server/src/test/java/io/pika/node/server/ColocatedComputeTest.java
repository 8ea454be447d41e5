package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.Acks;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.node.engine.spi.Followers;
import io.pika.node.server.spi.ColocatedCompute;
import io.pika.proxy.protocol.Reply;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The gateway of a standalone server runs string commands on the compute node's store, with the guarantees of a peer request. */
@Timeout(60)
class ColocatedComputeTest {
  private static final int TABLE = 0;

  @TempDir Path directory;
  private final BlockingQueue<Followers.Kept> commits = new LinkedBlockingQueue<>();
  private final AtomicInteger chargedReads = new AtomicInteger();
  private final AtomicInteger chargedWrites = new AtomicInteger();
  private volatile boolean holdsCommits;
  private volatile boolean exhausted;
  private ServedNode compute;
  private ServedNode gateway;
  private ColocatedCompute.Node published;
  private RespConnection client;

  @BeforeEach
  void start() throws IOException {
    compute = ServedNode.withFollowers(directory.resolve("compute"), new HeldCommits()).finalized();
    gateway = ServedNode.neighbour(directory.resolve("gateway"), compute).finalized();
    assign(1);
    published = compute.server.asColocated(new ColocatedCompute.Budgets() {
      @Override
      public boolean isExhausted(int table) {
        return exhausted;
      }

      @Override
      public void charge(int table, int reads, int writes, int requestBytes) {
        chargedReads.addAndGet(reads);
        chargedWrites.addAndGet(writes);
      }
    });
    gateway.colocated.publish(published);
    client = gateway.connect();
  }

  @AfterEach
  void stop() throws Exception {
    gateway.close();
    compute.close();
  }

  @Test
  void cachedCommandsNeedNoPeerRequestAndAreCharged() throws IOException {
    assertThat(call("SET", "k", "1")).isEqualTo("+OK");
    assertThat(call("INCR", "k")).isEqualTo(":2");
    assertThat(call("GET", "k")).isEqualTo("$1\r\n2");

    assertThat(gateway.peerRequests).hasValue(0);
    assertThat(chargedWrites).hasValue(2);
    assertThat(chargedReads).hasValue(1);
    assertThat(compute.server.activity(TABLE)).isEqualTo(3);
  }

  @Test
  void aTableWithoutCpuBudgetGoesToThePeerService() throws IOException {
    exhausted = true;
    assertThat(call("SET", "k", "1")).isEqualTo("+OK");
    assertThat(gateway.peerRequests).hasValue(1);
    assertThat(chargedWrites).hasValue(0);
  }

  @Test
  void aReplyAndLaterCommandsWaitForTheCommit() throws Exception {
    Followers.Kept commit = sendHeld(2);
    client.send("APPEND", "n", "0");
    client.flush();

    commit.settled(null);

    assertThat(List.of(read(), read(), read())).containsExactly(":1", ":2", ":2");
    assertThat(call("GET", "n")).isEqualTo("$2\r\n20");
  }

  @Test
  void aFailedCommitIsAnErrorWhileTheTableStays() throws Exception {
    sendHeld(1).settled(Reply.error("IOERR no answer in time; the outcome of a write is unknown"));
    assertThat(read()).startsWith("-IOERR no answer in time");
    assertThat(gateway.peerRequests).hasValue(0);
  }

  @Test
  void aBatchIsReplayedOnceAtTheTablesNextEpoch() throws Exception {
    Followers.Kept commit = sendHeld(3);
    assign(2);

    commit.settled(Reply.error("IOERR the table has left; the outcome of a write is unknown"));

    assertThat(List.of(read(), read(), read())).containsExactly(":1", ":2", ":3");
    assertThat(call("GET", "n")).isEqualTo("$1\r\n3");
  }

  @Test
  void aBatchIsReplayedOnceWhenTheNodeStopsWithoutAnswering() throws Exception {
    Followers.Kept late = sendHeld(3);

    published.close();

    assertThat(List.of(read(), read(), read())).containsExactly(":1", ":2", ":3");
    late.settled(null);
    assertThat(call("INCR", "n")).isEqualTo(":4");
  }

  /** Sends increments in one write, and returns their commit when they have run. */
  private Followers.Kept sendHeld(int increments) throws Exception {
    holdsCommits = true;
    for (int i = 0; i < increments; i++) {
      client.send("INCR", "n");
    }
    client.flush();
    Followers.Kept commit = commits.take();
    holdsCommits = false;
    return commit;
  }

  private void assign(long epoch) {
    Table table = new Table(TABLE, "default", 1, TableState.READY, false, "", CrossSlot.REFUSE, Acks.NONE,
        List.of(new SlotRange(0, 0, epoch, 1, List.of(1))), 0, new Serverless(1,
            new Serverless.Storage(2, 1, "default/"), 1,
            Serverless.Activation.of(Serverless.Phase.ACTIVE, 0)));
    compute.put(table);
    gateway.put(table);
  }

  private String call(String... command) throws IOException {
    client.send(command);
    client.flush();
    return read();
  }

  private String read() throws IOException {
    return new String(client.readRaw(), StandardCharsets.UTF_8).strip();
  }

  private final class HeldCommits implements Followers {
    @Override
    public boolean areAsked() {
      return true;
    }

    @Override
    public boolean isSharedLog() { return true; }

    @Override
    public boolean mustHave(int table, int slot, long position) {
      return holdsCommits;
    }

    @Override
    public Reply.@Nullable Err tooFew(int table, int slot) {
      return null;
    }

    @Override
    public void whenKept(int table, int from, int to, long position, Kept then) {
      if (holdsCommits) {
        commits.add(then);
      } else {
        then.settled(null);
      }
    }

    @Override
    public void whenFollowed(int table, int from, int to, long position, int followers, long timeoutMs,
        IntConsumer then) {
      then.accept(0);
    }
  }
}
