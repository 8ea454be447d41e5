package io.pika.tests.bench.beyond;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.load.ReplySkipper;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;

/** One client that scans the keys again and again. It decodes only the head of each reply, because the server waits meanwhile. */
final class KeyScan implements AutoCloseable {
  private static final int TIMEOUT_MS = 60_000;
  private static final int HEAD_BYTES = 200;
  /** The cursor and the number of keys. */
  private static final Pattern HEAD = Pattern.compile("\\*2\r\n\\$\\d+\r\n(\\S+)\r\n\\*(\\d+)\r\n");

  private final Socket socket;
  private final RespConnection client;
  private final ReplySkipper skipper = new ReplySkipper();
  private final byte[] reply = new byte[1 << 20];
  private String cursor = "0";

  KeyScan(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(TIMEOUT_MS);
    client = new RespConnection(socket);
  }

  void login(List<String> commands) throws IOException {
    for (String command : commands) {
      RespValue answer = client.call(command.split(" ", -1));
      if (answer.isError()) {
        throw new IOException("the login failed: " + answer);
      }
    }
  }

  /** Continues where the previous run ended. */
  Sample run(Duration time) throws IOException {
    Histogram latency = Sample.newLatency();
    long keys = 0;
    long started = System.nanoTime();
    long now = started;
    while (now - started < time.toNanos()) {
      long sent = now;
      keys += nextPage();
      now = System.nanoTime();
      latency.recordValue(now - sent);
    }
    return new Sample(keys, (now - started) / 1e9, latency);
  }

  private int nextPage() throws IOException {
    client.send("SCAN", cursor, "COUNT", "1000");
    client.flush();
    String head = readHead();
    Matcher page = HEAD.matcher(head);
    if (!page.lookingAt()) {
      throw new IOException("SCAN answers: " + head.strip());
    }
    cursor = page.group(1);
    return Integer.parseInt(page.group(2));
  }

  /** Reads a whole reply. What follows its head is overwritten by the next read. */
  private String readHead() throws IOException {
    int headBytes = 0;
    int replies = 0;
    while (replies == 0) {
      int read = socket.getInputStream().read(reply, headBytes, reply.length - headBytes);
      if (read < 0) {
        throw new EOFException("the server closed the connection");
      }
      replies = skipper.take(ByteBuffer.wrap(reply, headBytes, read));
      headBytes = Math.min(HEAD_BYTES, headBytes + read);
    }
    return new String(reply, 0, headBytes, StandardCharsets.ISO_8859_1);
  }

  @Override
  public void close() throws IOException {
    client.close();
  }
}
