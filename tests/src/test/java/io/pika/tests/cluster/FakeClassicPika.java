package io.pika.tests.cluster;

import io.pika.proxy.protocol.Request;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Answers as classic Pika does, for the HyperLogLog {@code visitors} and the stream {@code events}. It drops the connection at the
 * first XRANGE.
 */
final class FakeClassicPika implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
  private final List<String> received = new CopyOnWriteArrayList<>();
  private boolean dropped;

  FakeClassicPika() throws IOException {
    Thread.ofVirtual().start(this::accept);
  }

  String url() {
    return "redis://127.0.0.1:" + server.getLocalPort();
  }

  List<String> received() {
    return List.copyOf(received);
  }

  private void accept() {
    while (!server.isClosed()) {
      try (Socket client = server.accept()) {
        serve(client);
      } catch (IOException closed) {
        // The client has left, or the test is over.
      }
    }
  }

  private void serve(Socket client) throws IOException {
    BufferedReader in = new BufferedReader(
        new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII));
    for (String head = in.readLine(); head != null; head = in.readLine()) {
      StringJoiner words = new StringJoiner(" ");
      for (int left = Integer.parseInt(head.substring(1)); left > 0; left--) {
        in.readLine();
        words.add(in.readLine());
      }
      String command = words.toString();
      received.add(command);
      if (command.startsWith("XRANGE") && !dropped) {
        dropped = true;
        return;
      }
      client.getOutputStream().write(reply(command).getBytes(StandardCharsets.US_ASCII));
    }
  }

  private static String reply(String command) {
    return switch (command.split(" ", 2)[0]) {
      case "INFO" -> bulk("# Server\r\npika_version:3.5.5\r\n");
      case "SCAN" -> "*2\r\n" + bulk("0") + array("visitors", "events");
      case "TYPE" -> command.endsWith("events") ? "+streams\r\n" : "+string\r\n";
      case "PTTL" -> ":-1\r\n";
      case "STRLEN" -> ":131072\r\n";
      case "GET" -> bulk("\3" + "\0".repeat(131_071));
      case "XLEN" -> ":1\r\n";
      case "XRANGE" -> "*1\r\n*2\r\n" + bulk("5-1") + array("a", "b");
      case "XINFO" -> command.contains("STREAM")
          ? array("length", "1", "last-generated-id", "5-1", "entries-added", "1")
          : "";
      default -> "-ERR unknown command\r\n";
    };
  }

  private static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  private static String array(String... items) {
    return Request.of(items).raw().toString(StandardCharsets.US_ASCII);
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
