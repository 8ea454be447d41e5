package io.pika.tests.cluster;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * A Codis proxy and two servers with the strings {@code key0} and up, whose values are their names. The replies follow
 * {@code session.go} and {@code mapper.go} of Codis, and {@code pika_slot_command.cc}, {@code pika_kv.cc} and {@code pika_admin.cc} of Pika.
 */
final class FakeCodis implements AutoCloseable {
  static final int KEYS = 600;
  /** Pika's fork of Codis can have more than 1,024. */
  private static final int SLOTS = 1100;
  private static final Set<String> NOT_ALLOWED = Set.of("SCAN", "DBSIZE", "KEYS", "RANDOMKEY", "PSYNC",
      "REPLCONF", "CLUSTER");
  private static final String UNKNOWN = "-ERR unknown command\r\n";

  /** What runs behind the proxy. */
  enum Backend {
    CODIS_REDIS, PIKA,
    /** With {@code slotmigrate yes} since key100 was written. */
    PIKA_SLOTMIGRATE
  }

  /** Keys that SCAN and SLOTSSCAN omit. */
  final Set<String> unlisted = ConcurrentHashMap.newKeySet();
  /** Names under which Pika also has a hash. */
  final Set<String> alsoHashes = ConcurrentHashMap.newKeySet();
  volatile boolean serversNeedPassword;
  volatile boolean migrating;

  private final Backend backend;
  private final Set<String> keys = IntStream.range(0, KEYS).mapToObj(i -> "key" + i)
      .collect(Collectors.toSet());
  private final List<ServerSocket> servers = List.of(listen(), listen());
  private final ServerSocket proxy = listen();

  FakeCodis(Backend backend) throws IOException {
    this.backend = backend;
    accept(proxy, this::proxyReply);
    for (int i = 0; i < servers.size(); i++) {
      int server = i;
      accept(servers.get(i),
          words -> serversNeedPassword ? "-NOAUTH Authentication required.\r\n" : serverReply(server, words));
    }
  }

  String url() {
    return "redis://127.0.0.1:" + proxy.getLocalPort();
  }

  String server(int number) {
    return "127.0.0.1:" + servers.get(number).getLocalPort();
  }

  private String proxyReply(List<String> words) {
    String command = words.getFirst();
    if (NOT_ALLOWED.contains(command)) {
      return "-ERR handle request, command '" + command + "' is not allowed\r\n";
    }
    return switch (command) {
      case "SLOTSMAPPING" -> IntStream.range(0, SLOTS)
          .mapToObj(slot -> "*4\r\n+" + slot + "\r\n+" + server(owner(slot)) + "\r\n+"
              + (migrating && slot == 7 ? server(1) : "") + "\r\n*-1\r\n")
          .collect(Collectors.joining("", "*" + SLOTS + "\r\n", ""));
      case "INFO" -> serverReply(words.getLast().equals(server(1)) ? 1 : 0, words);
      case "SLOTSSCAN" -> serverReply(owner(Integer.parseInt(words.get(1))), words);
      default -> serverReply(owner(slot(words.getLast())), words);
    };
  }

  private String serverReply(int server, List<String> words) {
    String key = words.size() > 1 ? words.get(1) : "";
    boolean exists = keys.contains(key) && owner(slot(key)) == server;
    return switch (words.getFirst()) {
      case "INFO" -> bulk(backend == Backend.CODIS_REDIS
          ? "# Server\r\nredis_version:3.2.11\r\n# Keyspace\r\ndb0:keys=" + keysOf(server).count()
              + ",expires=0\r\n"
          : "# Server\r\npika_version:3.5.5\r\n# Keyspace\r\ndb0 Strings_keys=0, expires=0\r\n");
      // Pika counts only after INFO KEYSPACE 1, and sends a second reply with slotmigrate.
      case "DBSIZE" -> backend == Backend.PIKA_SLOTMIGRATE ? ":0\r\n:0\r\n" : ":0\r\n";
      case "SLOTSSCAN" -> page("0", slotIndex(Integer.parseInt(key)));
      case "SCAN" -> scan(server, Integer.parseInt(key), Integer.parseInt(words.getLast()));
      case "SCANX" -> scanx(server, key, words.get(2));
      case "TYPE" -> exists ? "+string\r\n" : key.startsWith("_internal:") ? "+set\r\n" : "+none\r\n";
      case "PTTL" -> exists ? ":-1\r\n" : ":-2\r\n";
      case "STRLEN" -> ":" + key.length() + "\r\n";
      case "GET" -> exists ? bulk(key) : "$-1\r\n";
      default -> UNKNOWN;
    };
  }

  private List<String> slotIndex(int slot) {
    Stream<String> listed = keys.stream().filter(key -> slot(key) == slot && !unlisted.contains(key));
    return switch (backend) {
      case CODIS_REDIS -> listed.toList();
      case PIKA -> List.of();
      case PIKA_SLOTMIGRATE -> listed.filter(key -> key.length() > 5).map(key -> "k" + key).toList();
    };
  }

  private String scan(int server, int cursor, int count) {
    List<String> all = Stream.concat(keysOf(server).filter(key -> !unlisted.contains(key)), indexSets())
        .toList();
    int end = Math.min(all.size(), cursor + count);
    return page(end == all.size() ? "0" : Integer.toString(end), all.subList(cursor, end));
  }

  private String scanx(int server, String type, String start) {
    Stream<String> ofType = switch (type) {
      case "string" -> keysOf(server);
      case "hash" -> keysOf(server).filter(alsoHashes::contains);
      case "set" -> indexSets();
      default -> Stream.empty();
    };
    List<String> rest = ofType.filter(key -> key.compareTo(start) >= 0).toList();
    return rest.size() > 100 ? page(rest.get(100), rest.subList(0, 100)) : page("", rest);
  }

  private Stream<String> indexSets() {
    return backend == Backend.PIKA_SLOTMIGRATE
        ? IntStream.range(0, 10).mapToObj(slot -> "_internal:slotkey:4migrate:" + slot)
        : Stream.empty();
  }

  private Stream<String> keysOf(int server) {
    return keys.stream().filter(key -> owner(slot(key)) == server).sorted();
  }

  private static int owner(int slot) {
    return slot / 100 % 2;
  }

  private static int slot(String key) {
    CRC32 crc = new CRC32();
    crc.update(key.getBytes(StandardCharsets.US_ASCII));
    return (int) (crc.getValue() % SLOTS);
  }

  private static String page(String cursor, List<String> names) {
    return "*2\r\n" + bulk(cursor) + "*" + names.size() + "\r\n"
        + names.stream().map(FakeCodis::bulk).collect(Collectors.joining());
  }

  private static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
  }

  private static void accept(ServerSocket listener, Function<List<String>, String> replies) {
    Thread.ofVirtual().start(() -> {
      try {
        while (true) {
          Socket client = listener.accept();
          Thread.ofVirtual().start(() -> serve(client, replies));
        }
      } catch (IOException closed) {
        // The test is over.
      }
    });
  }

  private static void serve(Socket client, Function<List<String>, String> replies) {
    try (client) {
      client.setTcpNoDelay(true);
      BufferedReader in = new BufferedReader(
          new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII));
      for (String head = in.readLine(); head != null; head = in.readLine()) {
        List<String> words = new ArrayList<>();
        for (int left = Integer.parseInt(head.substring(1)); left > 0; left--) {
          in.readLine();
          words.add(in.readLine());
        }
        String reply = replies.apply(words);
        client.getOutputStream().write(reply.getBytes(StandardCharsets.US_ASCII));
        // As with session_break_on_failure.
        if (reply.startsWith("-ERR handle request")) {
          return;
        }
      }
    } catch (IOException closed) {
      // The client has left.
    }
  }

  @Override
  public void close() throws IOException {
    proxy.close();
    for (ServerSocket server : servers) {
      server.close();
    }
  }
}
