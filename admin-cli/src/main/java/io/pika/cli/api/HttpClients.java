package io.pika.cli.api;

import java.net.http.HttpClient;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/** The HTTP clients of this process. The JVM delays its exit by 300 ms while one of their threads waits in native code. Thread-safe. */
public final class HttpClients {
  private static final Set<HttpClient> OPEN = Collections.newSetFromMap(new WeakHashMap<>());

  private HttpClients() {}

  public static synchronized HttpClient build(HttpClient.Builder builder) {
    HttpClient client = builder.version(HttpClient.Version.HTTP_1_1).build();
    OPEN.add(client);
    return client;
  }

  /** Call it before the process exits. */
  public static synchronized void shutDownAll() {
    OPEN.forEach(HttpClient::shutdownNow);
  }
}
