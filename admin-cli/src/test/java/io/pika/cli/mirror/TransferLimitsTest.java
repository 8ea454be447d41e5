package io.pika.cli.mirror;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.source.KeyListing;
import io.pika.cli.source.ServerInfo;
import io.pika.cli.source.Shard;
import io.pika.proxy.rdb.FieldTtls;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Limits of memory, time and rate, against a server on which every key is a list with one element of 256 KB. */
class TransferLimitsTest {
  private static final String ELEMENT = "x".repeat(256 << 10);

  private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
  private final AtomicInteger sentValues = new AtomicInteger();
  private final AtomicInteger scans = new AtomicInteger();
  private final CountDownLatch ended = new CountDownLatch(1);
  private final Links links = new Links(new Backlog(System::nanoTime, 1 << 20));
  private final Server server;

  TransferLimitsTest() throws IOException {
    Thread.startVirtualThread(this::serve);
    RedisAddress address = new RedisAddress(listener.getInetAddress().getHostAddress(),
        listener.getLocalPort(), false, null, null, null);
    server = new Server(new Shard(address, "", new ServerInfo(""), null),
        () -> RedisConnection.open(address, Duration.ofMinutes(1)));
  }

  @AfterEach
  void stop() throws IOException {
    ended.countDown();
    links.close();
    listener.close();
  }

  @Test
  void aBatchOfShortListsWithLargeElementsIsReadOnlyUpToALimit() throws IOException {
    List<byte[]> keys = IntStream.range(0, Backlog.BATCH_KEYS).mapToObj(i -> ("k" + i).getBytes(US_ASCII))
        .toList();

    List<Content> contents = new KeyReader(server, links.to(server), FieldTtls.KEEP).read(keys);

    assertThat(contents.subList(0, 32)).hasOnlyElementsOfType(Content.Small.class);
    assertThat(contents.subList(32, keys.size())).hasOnlyElementsOfType(Content.Large.class);
    assertThat(sentValues).hasValueLessThan(100);
  }

  @Test
  void aWriteToAServerThatHasStoppedReadingTimesOut() throws IOException {
    try (RedisConnection connection = server.connector().open()) {
      connection.demand("HANG");
      connection.replyTimeout(Duration.ofMillis(100));
      byte[][] push = {"RPUSH".getBytes(US_ASCII), {'k'}, ELEMENT.getBytes(US_ASCII)};

      assertThatThrownBy(
          () -> new KeyWriter(server, connection).write(List.of(Collections.nCopies(1000, push))))
          .isInstanceOf(SocketTimeoutException.class).hasMessageContaining("has read nothing");
    }
  }

  @Test
  void aThrottledScanIsRepeated() throws Exception {
    KeyListing.Page page = links
        .retrying(() -> server.listing().read(links.to(server), KeyListing.START, 10));

    assertThat(page.keys()).containsExactly(new byte[]{'k'});
    assertThat(scans).hasValue(2);
  }

  /** One connection at a time. Arguments have no line breaks. */
  private void serve() {
    try {
      while (true) {
        try (Socket client = listener.accept()) {
          answer(client);
        }
      }
    } catch (IOException | InterruptedException _) {
      // The test has closed the listener.
    }
  }

  private void answer(Socket client) throws IOException, InterruptedException {
    BufferedReader in = new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
    for (String head = in.readLine(); head != null; head = in.readLine()) {
      String command = in.lines().limit(2L * Integer.parseInt(head.substring(1))).toList().get(1);
      client.getOutputStream().write((reply(command) + "\r\n").getBytes(US_ASCII));
      if (command.equals("HANG")) {
        ended.await();
        return;
      }
    }
  }

  private String reply(String command) {
    return switch (command) {
      case "GETRANGE" -> "-WRONGTYPE";
      case "PEXPIRETIME" -> ":-1";
      case "SCAN" -> scans.incrementAndGet() == 1 ? "-THROTTLED slow down" : "*2\r\n+0\r\n*1\r\n$1\r\nk";
      case "TYPE" -> "+list";
      case "LLEN" -> ":1";
      case "LRANGE" -> {
        sentValues.incrementAndGet();
        yield "*1\r\n$" + ELEMENT.length() + "\r\n" + ELEMENT;
      }
      default -> "+OK";
    };
  }
}
