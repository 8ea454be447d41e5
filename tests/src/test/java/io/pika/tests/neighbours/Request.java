package io.pika.tests.neighbours;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;

/**
 * What a client sends before it waits for the answer: a RESP pipeline or an HTTP request.
 *
 * @param head the part that differs between tenants
 * @param body shared by all clients
 * @param replies how many replies make up the answer
 * @param eventBytes the size of one event's data if the answer is an event stream, otherwise 0
 */
record Request(Function<Tenant, String> head, ByteBuffer body, int replies, int eventBytes) {
  static Request resp(List<List<String>> commands) {
    return new Request(_ -> "", Payloads.direct(Payloads.resp(commands)), commands.size(), 0);
  }

  static Request pipeline(List<List<String>> commands) {
    ByteBuffer body = Payloads.direct(Payloads.json(commands));
    return new Request(tenant -> post("/pipeline", tenant.httpToken(), body.limit()), body, 1, 0);
  }

  static Request events(String path, int eventBytes) {
    return new Request(tenant -> post(path, tenant.httpToken(), 0), Payloads.direct(""), 1, eventBytes);
  }

  /** A request to the data route {@code query} or {@code commands}. */
  static Request console(String route, List<List<String>> commands) {
    ByteBuffer body = Payloads.direct("{\"commands\":" + Payloads.json(commands) + "}");
    return new Request(
        tenant -> post("/api/v1" + tenant.tablePath() + "/" + route, tenant.consoleToken(), body.limit()),
        body,
        1, 0);
  }

  private static String post(String path, String token, int bodyBytes) {
    return "POST " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Bearer " + token
        + "\r\nContent-Type: application/json\r\nContent-Length: " + bodyBytes + "\r\n\r\n";
  }
}
