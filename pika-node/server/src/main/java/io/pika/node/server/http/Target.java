package io.pika.node.server.http;

import io.pika.core.bytes.Bytes;
import io.pika.proxy.protocol.Request;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A request's path and query, decoded to bytes.
 *
 * @param query names and values in turn, without the token; a name without {@code =} has no value
 */
record Target(List<byte[]> path, List<byte[]> query, @Nullable Bytes token) {
  private static final Set<String> STREAMS = Set.of("subscribe", "psubscribe", "monitor");

  /** Each character of the URI stands for one byte. */
  static Target parse(String uri) throws HttpError {
    if (!uri.startsWith("/")) {
      throw HttpError.badRequest("the path must start with /");
    }
    int mark = uri.indexOf('?');
    List<byte[]> path = new ArrayList<>();
    // A base URL may end with a slash.
    int start = uri.startsWith("//") ? 2 : 1;
    for (int end = mark < 0 ? uri.length() : mark; start < end;) {
      int slash = uri.indexOf('/', start);
      int stop = slash < 0 || slash > end ? end : slash;
      path.add(decode(uri.substring(start, stop)));
      start = stop + 1;
    }
    List<byte[]> query = new ArrayList<>();
    Bytes token = null;
    for (String pair : mark < 0 ? new String[0] : uri.substring(mark + 1).replace('+', ' ').split("&", -1)) {
      String[] parts = pair.split("=", 2);
      if (parts[0].equals("_token")) {
        token = parts.length == 2 ? Bytes.of(decode(parts[1])) : null;
      } else if (!pair.isEmpty()) {
        for (String part : parts) {
          query.add(decode(part));
        }
      }
    }
    return new Target(path, query, token);
  }

  private static byte[] decode(String text) throws HttpError {
    if (text.indexOf('%') < 0) {
      return text.getBytes(StandardCharsets.ISO_8859_1);
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
    for (int at = 0; at < text.length(); at++) {
      if (text.charAt(at) != '%') {
        bytes.write(text.charAt(at));
      } else if (at + 2 < text.length() && HexFormat.isHexDigit(text.charAt(at + 1))
          && HexFormat.isHexDigit(text.charAt(at + 2))) {
        bytes.write(HexFormat.fromHexDigits(text, at + 1, at + 3));
        at += 2;
      } else {
        throw HttpError.badRequest("the URL has a % without two hexadecimal digits; write it as %25");
      }
    }
    return bytes.toByteArray();
  }

  private String first() {
    return path.isEmpty() ? "" : new String(path.getFirst(), StandardCharsets.UTF_8).toLowerCase(Locale.ROOT);
  }

  boolean isHealth() { return path.size() == 1 && first().equals("health"); }

  boolean isChangeStream() { return first().equals("changes"); }

  /** The command that starts an event stream; null for other paths. */
  @Nullable
  Request subscription() {
    return STREAMS.contains(first()) ? Request.of(path.toArray(byte[][]::new)) : null;
  }

  Batch batch(byte[] body) throws HttpError {
    if (path.isEmpty()) {
      return JsonCommands.parse(Batch.Kind.SINGLE, body);
    }
    if (path.size() == 1 && (first().equals("pipeline") || first().equals("multi-exec"))) {
      return JsonCommands.parse(first().equals("pipeline") ? Batch.Kind.PIPELINE : Batch.Kind.TRANSACTION,
          body);
    }
    List<byte[]> words = new ArrayList<>(path);
    if (body.length > 0) {
      words.add(body);
    }
    words.addAll(query);
    return new Batch(Batch.Kind.SINGLE, List.of(Request.of(words.toArray(byte[][]::new))));
  }
}
