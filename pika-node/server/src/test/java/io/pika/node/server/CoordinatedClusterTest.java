package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.MessageCodec;
import io.pika.node.transaction.protocol.Response;
import io.pika.node.transaction.protocol.TransactionId;
import io.pika.proxy.protocol.Reply;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Coordinators and recovery on two real nodes. Key b is in slot 0 on node 1, and key a in slot 3 on node 2. */
class CoordinatedClusterTest {
  private static final int TABLE = 7;
  private static final String TRANSFER = "redis.call('decr', KEYS[1]) redis.call('incr', ARGV[1]) return redis.call('get', 'a') + redis.call('get', 'b')";

  private ServedCluster cluster;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    cluster = new ServedCluster(directory, 2, "lua-time-limit=60000", "request-timeout=20s");
    cluster.finalizeUpgrade();
    setEpoch(1);
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  private void setEpoch(long epoch) {
    cluster.put(new Table(TABLE, "wide", 4, TableState.READY, false, "", CrossSlot.ATOMIC,
        List.of(new SlotRange(0, 1, epoch, 1, List.of(1)), new SlotRange(2, 3, epoch, 2, List.of(2)))));
  }

  private RespConnection client(int node) throws IOException {
    RespConnection client = cluster.connect(node);
    client.call("SELECT", "wide");
    return client;
  }

  @Test
  void moreClientsThanThreadsFinishInOppositeOrdersWhileEpochsChange() throws IOException {
    List<RespConnection> clients = new ArrayList<>();
    for (int i = 0; i < 160; i++) {
      clients.add(client(1 + i % 2));
    }
    for (int round = 1; round <= 3; round++) {
      for (int i = 0; i < clients.size(); i++) {
        clients.get(i).send("EVAL", TRANSFER, "1", i % 5 < 2 ? "a" : "b", i % 5 < 2 ? "b" : "a");
        clients.get(i).flush();
      }
      for (int i = 0; i < clients.size(); i++) {
        assertThat(clients.get(i).read()).isEqualTo(new RespValue.Int(0));
        if (i == 0) {
          setEpoch(round + 1);
        }
      }
    }
    assertThat(client(1).call("GET", "a").text()).isEqualTo(Integer.toString(3 * 160 / 5));
  }

  @Test
  void aLongScriptIsRestartedAndAppliedOnce() throws IOException {
    String script = "redis.call('incr', KEYS[1]) local text = string.rep('x', 1000000) return redis.call('append', KEYS[2], text)";
    assertThat(client(1).call("EVAL", script, "2", "b", "a")).isEqualTo(new RespValue.Int(1_000_000));
    assertThat(client(2).call("GET", "b").text()).isEqualTo("1");
  }

  @Test
  void aSlotThatADeadCoordinatorPreparedServesAgain() throws IOException {
    TransactionId id = new TransactionId(1, 1);
    Response.Locked lock = (Response.Locked) inSlotOfA(new Message.Lock(id, 0, 0, List.of(), Bytes.EMPTY));
    assertThat(inSlotOfA(new Message.Prepare(id, lock.token(), 0, lock.nowMs(), Bytes.EMPTY)))
        .isEqualTo(Response.DONE);
    setEpoch(2);
    assertThat(client(1).call("MSETNX", "a", "1", "b", "2")).isEqualTo(new RespValue.Int(1));
  }

  private Response inSlotOfA(Message message) {
    CompletableFuture<Reply> answer = new CompletableFuture<>();
    cluster.executor(2).run(List.of(new SlotTask(TABLE, 3, 1, MessageCodec.request(message),
        new TransactionStep(message), new TaskReply() {
          @Override
          public void done(Reply reply) {
            answer.complete(reply);
          }

          @Override
          public void refused(Verdict why) {
            answer.completeExceptionally(new AssertionError(why));
          }
        })));
    return MessageCodec.response(answer.join());
  }
}
