package io.pika.cli.shell;

import io.pika.cli.redis.RedisAddress;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A node that answers what it was told to, byte for byte, and remembers what it was asked; OK to everything else. */
final class FakeNode implements AutoCloseable {
  private final ServerSocket server;
  private final Map<String, String> answers = new ConcurrentHashMap<>();
  private final List<Socket> clients = new CopyOnWriteArrayList<>();
  final List<String> asked = Collections.synchronizedList(new ArrayList<>());

  FakeNode() throws IOException {
    server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().start(this::accept);
  }

  RedisAddress address() {
    return new RedisAddress("127.0.0.1", server.getLocalPort(), false, null, null, null);
  }

  /** @param answer without it the connection is closed: empty */
  FakeNode answer(String command, String answer) {
    answers.put(command, answer);
    return this;
  }

  /** Ends all connections, as a node does that is started anew. */
  void drop() throws IOException {
    for (Socket client : clients) {
      client.close();
    }
    clients.clear();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = server.accept();
        clients.add(client);
        Thread.ofVirtual().start(() -> serve(client));
      }
    } catch (IOException closed) {
      return; // the test is over
    }
  }

  private void serve(Socket client) {
    try (client) {
      BufferedReader in = new BufferedReader(
          new InputStreamReader(client.getInputStream(), StandardCharsets.ISO_8859_1));
      for (String head = in.readLine(); head != null; head = in.readLine()) {
        List<String> words = new ArrayList<>();
        for (int left = Integer.parseInt(head.substring(1)); left > 0; left--) {
          char[] word = new char[Integer.parseInt(in.readLine().substring(1))];
          for (int read = 0; read < word.length; read += in.read(word, read, word.length - read)) {
            Thread.onSpinWait();
          }
          in.readLine();
          words.add(new String(word));
        }
        String command = String.join(" ", words);
        asked.add(command);
        String answer = answers.getOrDefault(command, "+OK\r\n");
        if (answer.isEmpty()) {
          return;
        }
        client.getOutputStream().write(answer.getBytes(StandardCharsets.ISO_8859_1));
      }
    } catch (IOException gone) {
      return; // the client has left
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    drop();
  }
}
