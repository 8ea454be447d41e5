package io.pika.node.server.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.core.bytes.Bytes;
import io.pika.core.memory.Holder;
import io.pika.core.memory.TenantMemory;
import io.pika.core.model.LoginToken;
import io.pika.node.log.FsyncMode;
import io.pika.node.server.ServedNode;
import io.pika.testkit.wire.HttpSocket;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients that together want far more than the node's 16 MB for requests and replies. */
@Timeout(120)
class ClientMemoryTest {
  private static final int MB = 1 << 20;
  private static final String TOKEN = new LoginToken("shop", Bytes.of(ServedNode.SHOP_PASSWORD)).encode();

  private final ServedNode node;
  private final TenantMemory memory;

  ClientMemoryTest(@TempDir Path directory) throws IOException {
    node = new ServedNode(directory, FsyncMode.NO, "maxmemory-clients=16mb");
    memory = node.server.memory();
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
  }

  private static <T> List<T> together(List<Callable<T>> clients) throws Exception {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<T> results = new ArrayList<>();
      for (Future<T> result : threads.invokeAll(clients)) {
        results.add(result.get());
      }
      return results;
    }
  }

  /** Announces a value and sends its beginning. */
  private RespConnection beginSet(int bytes) throws IOException {
    RespConnection client = node.shopper();
    client.sendRaw(("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$" + bytes + "\r\n" + "x".repeat(20_000)).getBytes(UTF_8));
    client.flush();
    return client;
  }

  @Test
  void largeRequestsWaitForEachOtherInsteadOfBeingDisconnected() throws Exception {
    String value = "v".repeat(3 * MB);
    List<Callable<RespValue>> clients = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      RespConnection client = node.shopper();
      clients.add(() -> client.call("SET", "k", value));
    }
    assertThat(together(clients)).containsOnly(RespValue.OK);
    assertThat(memory.evictions()).isZero();
    await().until(() -> memory.usedBytes() == 0);
  }

  @Test
  void aTenantWithoutRoomWaitsWhileAnotherWritesUntilItsStalledClientsAreEvicted() throws Exception {
    List<RespConnection> stalled = List.of(beginSet(6 * MB), beginSet(6 * MB));
    await().until(() -> memory.usedBytes() > 12 * MB);
    RespConnection waiting = beginSet(6 * MB);
    await().until(() -> memory.waits() > 0);

    assertThat(node.connect().call("SET", "neighbour", "v".repeat(MB))).isEqualTo(RespValue.OK);

    waiting.sendRaw(("x".repeat(6 * MB - 20_000) + "\r\n").getBytes(UTF_8));
    waiting.flush();
    assertThat(waiting.read()).isEqualTo(RespValue.OK);
    assertThat(memory.evictions()).isBetween(1L, (long) stalled.size());
  }

  @Test
  void aRequestThatGetsNoMemoryIsRefusedAtItsDeadline() throws Exception {
    memory.open(ServedNode.SHOP, Holder.NOT_EVICTABLE).set(15 * MB);
    RespConnection waiting = beginSet(6 * MB);
    await().until(() -> memory.waits() > 0);

    node.skippedNanos = ClientMemory.MAX_WAIT_NANOS;

    assertThat(waiting.read().text()).contains("maxmemory-clients");
    assertThat(memory.evictions()).isZero();
  }

  @Test
  void concurrentHttpPipelinesAreParsedInTurnAndAllSucceed() throws Exception {
    int port = node.listenForHttp();
    String body = "[" + "[\"HSET\",\"h\",\"field\",\"a value of some length\"],".repeat(9_999)
        + "[\"HLEN\",\"h\"]]";
    Callable<String> client = () -> {
      try (HttpSocket http = new HttpSocket(port)) {
        return http.call(TOKEN, "/pipeline", body);
      }
    };
    assertThat(together(Collections.nCopies(16, client)))
        .allMatch(response -> response.startsWith("200 ") && response.endsWith("{'result':1}]"));
    assertThat(memory.evictions()).isZero();
    await().until(() -> memory.usedBytes() == 0);
  }

  @Test
  void aLargeMessageIsChargedOnceForAllItsSubscribersAndRepliesDoNotInterruptIt() throws Exception {
    List<RespConnection> subscribers = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      subscribers.add(node.shopper());
      subscribers.getLast().call("SUBSCRIBE", "news");
    }
    String message = "m".repeat(7 * MB);
    node.shopper().call("PUBLISH", "news", message);
    for (RespConnection subscriber : subscribers) {
      subscriber.send("PING");
      subscriber.flush();
      assertThat(new String(subscriber.readRaw(), UTF_8).endsWith("\n" + message + "\r\n")).isTrue();
      assertThat(new String(subscriber.readRaw(), UTF_8)).contains("pong");
    }
    assertThat(memory.evictions()).isZero();
    await().until(() -> memory.usedBytes() == 0);
  }
}
