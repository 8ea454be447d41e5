package io.pika.node.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.proxy.protocol.Request;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Turns repeated calls of PKCHANGES into server-sent events, whose ids are cursors. */
final class ChangeStream {
  /** Each reply advances the event id, so a filter that matches rarely does not let it expire. */
  private static final String BLOCK_MS = "15000";

  private final List<byte[]> options;
  private final boolean base64;
  private byte[] cursor;

  /** For {@code /changes[/CURSOR][?match=PATTERN]}. */
  ChangeStream(Exchange exchange) throws HttpError {
    List<byte[]> path = exchange.target().path();
    options = exchange.target().query();
    boolean onlyMatch = options.isEmpty()
        || (options.size() == 2 && new String(options.getFirst(), UTF_8).equalsIgnoreCase("match"));
    if (path.size() > 2 || !onlyMatch) {
      throw HttpError.badRequest("use /changes/CURSOR?match=PATTERN; both are optional");
    }
    String resumed = exchange.head().headers().get("last-event-id", "");
    byte[] given = path.size() == 2 ? path.getLast() : new byte[]{'$'};
    cursor = resumed.isEmpty() ? given : resumed.getBytes(UTF_8);
    base64 = exchange.isBase64();
  }

  /** Does not block, so that a refusal can still be the response's status. */
  Request firstCall() {
    return call("COUNT", "1000");
  }

  Request nextCall() {
    return call("COUNT", "1000", "BLOCK", BLOCK_MS);
  }

  private Request call(String... more) {
    List<byte[]> words = new ArrayList<>(List.of("PKCHANGES".getBytes(UTF_8), cursor));
    words.addAll(options);
    Stream.of(more).forEach(word -> words.add(word.getBytes(UTF_8)));
    return Request.of(words.toArray(byte[][]::new));
  }

  /** JSON escapes line breaks, so no key or value can forge an event. */
  byte[] events(byte[] reply) {
    if (Resp.isError(reply)) {
      return ("event: error\ndata: " + new String(JsonReplies.error(Resp.text(reply)).array(), UTF_8)
          + "\n\n").getBytes(UTF_8);
    }
    List<byte[]> parts = Resp.items(reply);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (byte[] change : Resp.items(parts.get(1))) {
      List<byte[]> fields = Resp.items(change);
      out.writeBytes(("id: " + Resp.text(fields.getFirst()) + "\ndata: ").getBytes(UTF_8));
      JsonReplies.change(fields, base64, out);
      out.writeBytes("\n\n".getBytes(UTF_8));
    }
    String next = Resp.text(parts.getFirst());
    cursor = next.getBytes(UTF_8);
    out.writeBytes(("id: " + next + "\n\n").getBytes(UTF_8));
    return out.toByteArray();
  }
}
