package io.pika.tests.bench.run;

import static io.pika.tests.bench.run.Activations.PASSWORD;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.Target;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Creates tenants and measures what they cost while they are idle. */
public final class Tenants {
  /** A creation waits for the next heartbeat of every node, so the rate follows from this. */
  private static final int CONCURRENT_REQUESTS = 256;
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(10);

  private final PikaServers pika;
  private final AdminApi api;
  private final Activations activations;

  public Tenants(PikaServers pika, AdminApi api) throws IOException {
    this.pika = pika;
    this.api = api;
    this.activations = new Activations(pika, api);
  }

  public void create(String name, Map<String, ?> limits) {
    api.post("/tenants", Map.of("name", name, "password", PASSWORD, "limits", limits)).good();
  }

  RespConnection login(String tenant) throws IOException {
    RespConnection client = activations.connect();
    Activations.expect(RespValue.OK, client.call("AUTH", tenant, PASSWORD));
    return client;
  }

  public void settle() throws IOException, InterruptedException {
    activations.settle();
  }

  /** Adds tenants with generated passwords. Their databases do not exist yet. */
  public void addUnused(int from, int to) {
    postEach("/tenants", from, to, name -> Map.of("name", name, "generatePassword", true));
  }

  private void postEach(String path, int from, int to, Function<String, Map<String, ?>> body) {
    IntStream.range(from, to).mapToObj(number -> "idle-" + number)
        .gather(Gatherers.mapConcurrent(CONCURRENT_REQUESTS, name -> api.post(path, body.apply(name))))
        .forEach(AdminApi.Answer::good);
  }

  /** Gives each of the first tenants an empty, suspended table, and waits until the cluster is idle. */
  public void addTables(int count) throws IOException, InterruptedException {
    postEach("/tables", 0, count, name -> Map.of("name", name + "/data", "serverless", true));
    long deadline = System.nanoTime() + READY_TIMEOUT.toNanos();
    while (api.get("/cluster").good().get("runningJobs").asInt() > 0
        || objectRequestsDuring(Duration.ofSeconds(2)) > 0) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException("the cluster is still busy " + READY_TIMEOUT.toMinutes()
            + " minutes after the last tenant was created");
      }
      Thread.sleep(100);
    }
  }

  public long objectRequestsDuring(Duration window) throws InterruptedException {
    long before = objectRequests();
    Thread.sleep(window);
    return objectRequests() - before;
  }

  private long objectRequests() {
    return Stream.of("get", "put", "list", "delete")
        .mapToLong(each -> pika.total("pika_object_store_requests_total{operation=\"" + each + "\"}")).sum();
  }

  /** Milliseconds from a GET to its reply, for a suspended database 0. */
  public List<Double> wakes(String tenant, int count) throws IOException, InterruptedException {
    List<Double> times = new ArrayList<>();
    try (RespConnection client = login(tenant)) {
      Activations.expect(RespValue.OK, client.call("SET", "key", "value"));
      for (int i = 0; i < count; i++) {
        activations.suspend(tenant + "%2Fdb0");
        long started = System.nanoTime();
        Activations.expect(RespValue.bulk("value"), client.call("GET", "key"));
        times.add(Activations.millisSince(started));
      }
    }
    activations.suspend(tenant + "%2Fdb0");
    return times;
  }

  /** The growth of the gateway's resident memory per connection that has logged in. It includes garbage. */
  public long bytesPerConnection(String tenant, int count) throws IOException {
    Target gateway = pika.gatewayAlone("");
    List<Socket> clients = new ArrayList<>();
    try {
      clients.add(idleLogin(gateway.port(), tenant));
      long before = gateway.figures().rssBytes();
      while (clients.size() < count) {
        clients.add(idleLogin(gateway.port(), tenant));
      }
      return (gateway.figures().rssBytes() - before) / count;
    } finally {
      for (Socket client : clients) {
        client.close();
      }
    }
  }

  /** A bare socket, because the buffers of thousands of clients would not fit in the benchmark's heap. */
  private static Socket idleLogin(int port, String tenant) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(30_000);
    socket.getOutputStream()
        .write(("AUTH " + tenant + " " + PASSWORD + "\r\n").getBytes(StandardCharsets.UTF_8));
    if (!new String(socket.getInputStream().readNBytes(5), StandardCharsets.UTF_8).equals("+OK\r\n")) {
      socket.close();
      throw new IOException("the gateway refused a login; try fewer --connections");
    }
    return socket;
  }
}
