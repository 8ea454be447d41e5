package io.pika.testkit.wire;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** One HTTP/1.1 connection that sends exactly what a test writes, so that it can be reused, pipelined or fed nonsense. */
public final class HttpSocket implements AutoCloseable {
  private static final int TIMEOUT_MS = 120_000;

  private final Socket socket;
  private final InputStream in;

  /** The names of the headers are in lower case. */
  public record Response(int status, Map<String, String> headers, String body) {
    @Override
    public String toString() {
      return status + " " + body;
    }
  }

  public HttpSocket(int port) throws IOException {
    this(new Socket(InetAddress.getLoopbackAddress(), port));
  }

  public HttpSocket(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(TIMEOUT_MS);
    socket.setTcpNoDelay(true);
    this.in = new BufferedInputStream(socket.getInputStream());
  }

  /** A POST whose body is JSON with single quotes. */
  public static String post(String token, String path, String body, String... headers) {
    StringBuilder request = new StringBuilder(
        "POST " + path + " HTTP/1.1\r\nHost: pika\r\nAuthorization: Bearer " + token
            + "\r\nContent-Length: " + body.getBytes(StandardCharsets.UTF_8).length + "\r\n");
    for (String header : headers) {
      request.append(header).append("\r\n");
    }
    return request + "\r\n" + body.replace('\'', '"');
  }

  /** The status and the body, with single quotes for double ones. */
  public String call(String token, String path, String body, String... headers) throws IOException {
    return send(post(token, path, body, headers)).read().toString().replace('"', '\'');
  }

  public HttpSocket send(String text) throws IOException {
    return send(text.getBytes(StandardCharsets.UTF_8));
  }

  public HttpSocket send(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
    return this;
  }

  public void shutdownOutput() throws IOException {
    socket.shutdownOutput();
  }

  public Response read() throws IOException {
    Response head = readHead();
    byte[] body = in.readNBytes(Integer.parseInt(head.headers.getOrDefault("content-length", "0")));
    return new Response(head.status, head.headers, new String(body, StandardCharsets.UTF_8));
  }

  public Response readHead() throws IOException {
    int status = Integer.parseInt(readLine().split(" ", 3)[1]);
    Map<String, String> headers = new HashMap<>();
    for (String line = readLine(); !line.isEmpty(); line = readLine()) {
      String[] parts = line.split(": ", 2);
      headers.put(parts[0].toLowerCase(Locale.ROOT), parts[1]);
    }
    return new Response(status, headers, "");
  }

  /** The next line of an event stream that is neither empty nor a comment. */
  public String readEvent() throws IOException {
    String line = readLine();
    while (line.isEmpty() || line.startsWith(":")) {
      line = readLine();
    }
    return line;
  }

  public String readToEnd() throws IOException {
    return new String(in.readAllBytes(), StandardCharsets.UTF_8);
  }

  private String readLine() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the server closed the connection");
      }
      line.write(next);
    }
    String text = line.toString(StandardCharsets.UTF_8);
    return text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
