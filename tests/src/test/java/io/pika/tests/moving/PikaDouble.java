package io.pika.tests.moving;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Behaves as classic Pika where it differs from Redis, and keeps its data in a real Redis. The replies follow Pika 4.0's
 * {@code pika_client_conn.cc}, {@code pika_transaction.cc}, {@code pika_kv.cc}, {@code pika_admin.cc} and {@code pstd_string.cc}.
 */
final class PikaDouble implements AutoCloseable {
  /** A SET of this key is shown by MONITOR at once, and runs only after the next read of the key. */
  static final String SLOW_KEY = "slow";

  /** Those of Pika's commands that a transfer or a test could send. */
  private static final Set<String> COMMANDS = Set
      .of(("PING ECHO INFO MONITOR SELECT CLIENT MULTI EXEC FLUSHDB SCAN SCANX"
          + " TYPE PTTL PEXPIRE DEL SET MSET GET GETRANGE STRLEN INCR HMSET HGETALL HLEN HSCAN RPUSH LRANGE LLEN SADD"
          + " SMEMBERS SCARD SSCAN ZADD ZRANGE ZCARD ZSCAN XADD XRANGE XLEN XINFO").split(" ", -1));

  private final RedisServer store;
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<RespConnection> monitors = new ArrayList<>();
  private final Deque<String[]> slowWrites = new ArrayDeque<>();

  PikaDouble(Path directory) throws IOException {
    store = RedisServer.start(Files.createDirectories(directory));
    serve(listener, this::converse);
  }

  @FunctionalInterface
  interface Conversation {
    void hold(RespConnection client) throws IOException;
  }

  /** Holds a conversation with each client on its own thread, until the listener is closed. */
  static void serve(ServerSocket listener, Conversation conversation) {
    Thread.startVirtualThread(() -> {
      try {
        while (true) {
          Socket socket = listener.accept();
          Thread.startVirtualThread(() -> {
            try (socket) {
              socket.setTcpNoDelay(true);
              conversation.hold(new RespConnection(socket));
            } catch (IOException closed) {
              // The client has left.
            }
          });
        }
      } catch (IOException closed) {
        // The test is over.
      }
    });
  }

  int port() {
    return listener.getLocalPort();
  }

  /** As its clients see it. */
  Endpoint front() {
    return () -> RespConnection.open("127.0.0.1", port(), ServerlessCluster.TIMEOUT);
  }

  /** The data, unseen by MONITOR. */
  Endpoint store() {
    return store::connect;
  }

  static String[] words(RespValue request) {
    return request.items().stream().map(RespValue::text).toArray(String[]::new);
  }

  static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  private void converse(RespConnection client) throws IOException {
    try (RespConnection data = store.connect()) {
      boolean queues = false;
      while (true) {
        String[] words = words(client.read());
        synchronized (this) {
          queues = queues && !words[0].equals("EXEC");
          // A queued command returns before it would be shown, and EXEC does not show it either.
          if (!queues && COMMANDS.contains(words[0])) {
            show(words);
          }
          queues = queues || words[0].equals("MULTI");
          client.sendRaw(reply(words, data).getBytes(ISO_8859_1));
          client.flush();
          if (words[0].equals("MONITOR")) {
            monitors.add(client);
          }
        }
      }
    }
  }

  private void show(String[] words) {
    String line = Stream.of(words).map(word -> word.isEmpty() ? " " : " \"" + word + "\"")
        .collect(Collectors.joining("", "+1700000000.123456 [0 127.0.0.1:50000]", "\r\n"));
    for (RespConnection monitor : List.copyOf(monitors)) {
      try {
        monitor.sendRaw(line.getBytes(ISO_8859_1));
        monitor.flush();
      } catch (IOException gone) {
        monitors.remove(monitor);
      }
    }
  }

  private String reply(String[] words, RespConnection data) throws IOException {
    if (!COMMANDS.contains(words[0])) {
      return "-ERR unknown command \"" + words[0].toLowerCase(Locale.ROOT) + "\"\r\n";
    }
    return switch (words[0]) {
      case "INFO" -> bulk("# Server\r\npika_version:4.0.2\r\nprocess_id:7\r\n");
      case "MONITOR" -> "+OK\r\n";
      case "SCANX" -> scanx(words[1], data);
      case "TYPE" -> forward(words, data).replace("+stream", "+streams");
      case "XINFO" -> words[1].equals("STREAM") ? forward(words, data) : "";
      case "SET" -> set(words, data);
      case "GETRANGE" -> {
        String reply = forward(words, data);
        if (words[1].equals(SLOW_KEY) && !slowWrites.isEmpty()) {
          data.call(slowWrites.remove());
        }
        yield reply;
      }
      default -> forward(words, data);
    };
  }

  private String set(String[] words, RespConnection data) throws IOException {
    if (words.length > 3 && !Set.of("EX", "PX", "NX", "XX").contains(words[3])) {
      return "-ERR syntax error\r\n";
    }
    if (words[1].equals(SLOW_KEY)) {
      slowWrites.add(words);
      return "+OK\r\n";
    }
    return forward(words, data);
  }

  /** One page, so the next start key is empty. */
  private static String scanx(String type, RespConnection data) throws IOException {
    List<RespValue> keys = data.call("SCAN", "0", "COUNT", "100000", "TYPE", type).items().get(1).items();
    return keys.stream().map(key -> bulk(key.text()))
        .collect(Collectors.joining("", "*2\r\n" + bulk("") + "*" + keys.size() + "\r\n", ""));
  }

  private static String forward(String[] words, RespConnection data) throws IOException {
    data.send(words);
    data.flush();
    return new String(data.readRaw(), ISO_8859_1);
  }

  @Override
  public void close() throws IOException {
    listener.close();
    store.close();
  }
}
