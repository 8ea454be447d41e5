package io.pika.tests.bench.run;

import static io.pika.testkit.process.ServerlessCluster.await;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.Quiet;
import io.pika.tests.bench.server.Target;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import tools.jackson.databind.JsonNode;

/** Times the life cycle of serverless tables as a client of the gateway sees it. All results are in milliseconds. */
public final class Activations {
  public static final String PASSWORD = "bench-secret";
  private static final int KEYS = 1024;
  private static final int VALUE_BYTES = 1024;
  private static final Duration MAX_SETTLING = Duration.ofSeconds(2);
  private static final long RETRY_MS = 10;

  private final PikaServers pika;
  private final AdminApi api;
  private final int port;

  /**
   * Latencies of creating tables and logging in to them.
   *
   * @param firstAuth the gateway computes the password's slow hash
   * @param laterAuth of further new connections
   */
  public record Creations(List<Double> create, List<Double> firstAuth, List<Double> laterAuth) {}

  public Activations(PikaServers pika, AdminApi api) throws IOException {
    this.pika = pika;
    this.api = api;
    this.port = pika.gateway("").port();
  }

  /** Creates tables with passwords and logs in to each twice. */
  public Creations creations(int count) throws IOException, InterruptedException {
    Creations times = new Creations(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (int i = 0; i < count; i++) {
      String table = "created-" + i;
      long started = System.nanoTime();
      create(table, Map.of("password", PASSWORD));
      times.create().add(millisSince(started));
      times.firstAuth().add(login(table));
      times.laterAuth().add(login(table));
    }
    return times;
  }

  private double login(String table) throws IOException {
    long started = System.nanoTime();
    try (RespConnection client = connect()) {
      expect(RespValue.OK, client.call("AUTH", table, PASSWORD));
      return millisSince(started);
    }
  }

  /** From a GET on an open connection to its reply, for a tenant's suspended 1 MB database and a full, idle pool. */
  public List<Double> wakes(int count) throws IOException, InterruptedException {
    List<Double> times = new ArrayList<>();
    try (RespConnection client = connect()) {
      fill(client, "wake");
      for (int i = 0; i < count; i++) {
        expect(RespValue.OK, client.call("SET", "round", "r" + i));
        suspend("wake/db0");
        long started = System.nanoTime();
        expect(RespValue.bulk("r" + i), client.call("GET", "round"));
        times.add(millisSince(started));
      }
    }
    suspend("wake/db0");
    return times;
  }

  /** From SIGKILL of a 1 MB table's compute node to the next acknowledged write on the same connection. */
  public List<Double> failovers(int count) throws IOException, InterruptedException {
    List<Double> times = new ArrayList<>();
    try (RespConnection client = connect()) {
      fill(client, "failover");
      for (int i = 0; i < count; i++) {
        settle();
        compute("failover/db0").destroyForcibly();
        long started = System.nanoTime();
        RespValue reply = client.call("SET", "round", "r" + i);
        while (reply.isError() && millisSince(started) < ServerlessCluster.TIMEOUT.toMillis()) {
          Thread.sleep(RETRY_MS);
          reply = client.call("SET", "round", "r" + i);
        }
        times.add(millisSince(started));
        expect(RespValue.OK, reply);
        expect(new RespValue.Int(KEYS + 1), client.call("DBSIZE"));
      }
    }
    suspend("failover/db0");
    return times;
  }

  /** Creates and wakes a table that stays active. */
  public Target activeTable(String table) throws IOException, InterruptedException {
    create(table, Map.of("suspendAfter", "never"));
    api.post("/tables/" + table + "/wake?wait=15", Map.of()).good();
    settle();
    return pika.gateway(table);
  }

  /** Waits until the pool is at its target size and no process is busy. */
  public void settle() throws IOException, InterruptedException {
    settle(MAX_SETTLING);
  }

  /** Like {@link #settle()}, and waits this long for busy processes. The quiet must outlast the pauses of a rehearsal. */
  public void settle(Duration longest) throws IOException, InterruptedException {
    await("the pool is full", () -> {
      JsonNode pool = api.get("/serverless").good().get("pool");
      return pool.get("idle").asInt() >= pool.get("target").asInt() && pool.get("starting").asInt() == 0;
    });
    try {
      Quiet.await(pika.gateway(""), longest);
    } catch (UncheckedIOException | IllegalStateException surplusNodeExited) {
      Quiet.await(pika.gateway(""), longest);
    }
  }

  /** Creates a tenant with {@link #PASSWORD} and its first databases, which suspend only on request. */
  public void createTenant(String tenant, int databases) throws IOException, InterruptedException {
    api.post("/tenants", Map.of("name", tenant, "password", PASSWORD)).good();
    for (int number = 0; number < databases; number++) {
      create(tenant + "/db" + number, Map.of("suspendAfter", "never"));
    }
  }

  void create(String table, Map<String, ?> options) throws IOException, InterruptedException {
    Map<String, Object> body = new HashMap<>(options);
    body.put("name", table);
    body.put("serverless", true);
    pika.await(api, api.post("/tables?wait=15", body));
  }

  /** The values are random, so that compression does not shrink the table. */
  private void fill(RespConnection client, String tenant) throws IOException, InterruptedException {
    createTenant(tenant, 1);
    expect(RespValue.OK, client.call("AUTH", tenant, PASSWORD));
    Random random = new Random(1);
    byte[] value = new byte[VALUE_BYTES];
    for (int key = 0; key < KEYS; key++) {
      random.nextBytes(value);
      client.send("SET".getBytes(StandardCharsets.UTF_8), ("key:" + key).getBytes(StandardCharsets.UTF_8),
          value);
    }
    client.flush();
    for (int key = 0; key < KEYS; key++) {
      expect(RespValue.OK, client.read());
    }
  }

  /** Suspends all the active tables of one compute node. Waits until the pool has replaced it, unless it is shared. */
  public void suspend(String... tables) throws IOException, InterruptedException {
    ProcessHandle compute = compute(tables[0]);
    boolean shared = view(tables[0]).path("runsOn").asString("").equals("shared");
    for (String table : tables) {
      api.post(path(table) + "/suspend?wait=15", Map.of()).good();
    }
    if (shared) {
      Quiet.await(pika.gateway(""), MAX_SETTLING, 1);
    } else {
      await("the released compute node has exited", () -> !compute.isAlive());
      settle();
    }
  }

  private ProcessHandle compute(String table) throws IOException {
    return pika.process(view(table).get("computeName").asString());
  }

  /** The {@code serverless} object of the table's REST view. */
  public JsonNode view(String table) {
    return api.get(path(table)).good().get("serverless");
  }

  private static String path(String table) {
    return "/tables/" + table.replace("/", "%2F");
  }

  public RespConnection connect() throws IOException {
    return RespConnection.open("127.0.0.1", port, ServerlessCluster.TIMEOUT);
  }

  public static void expect(RespValue expected, RespValue reply) throws IOException {
    if (!reply.equals(expected)) {
      throw new IOException("the gateway replied " + reply + " instead of " + expected);
    }
  }

  public static double millisSince(long startedNanos) {
    return (System.nanoTime() - startedNanos) / 1e6;
  }
}
