package io.pika.cli.serverless;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.Bodies;
import io.pika.cli.api.ManagerApi;
import io.pika.manager.rest.body.TableBody;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Creates, suspends, wakes and moves one serverless table through the manager. */
public final class ServerlessTable {
  /** The longest wait inside one request; below the response timeout of {@link ManagerApi}. */
  private static final long MAX_REQUEST_WAIT_SECONDS = 10;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final ManagerApi api;
  private final String name;
  private final String path;

  public ServerlessTable(ManagerApi api, String name) {
    this.api = api;
    this.name = name;
    this.path = "/tables/" + ManagerApi.part(name);
  }

  /** Returns the job that creates it. A manager from before serverless tables rejects the unknown field and creates nothing. */
  public JsonNode create(Map<String, ?> body) throws ApiException, InterruptedException {
    try {
      return api.order("POST", "/tables", body);
    } catch (ApiException error) {
      if (String.valueOf(error.getMessage()).startsWith("there is no field serverless")) {
        throw new ApiException(error.kind(),
            "this manager is too old for serverless tables; upgrade the managers"
                + " and nodes, then run ./pika upgrade finalize");
      }
      throw error;
    }
  }

  /** Empty while no node accepts clients. */
  public String url() throws ApiException, InterruptedException {
    return Objects.requireNonNullElse(serverless(api.get(path)).url(), "");
  }

  /** The earliest and latest time that can be branched, or the error: a table must be shown while its storage is down. */
  public JsonNode restoreWindow() throws InterruptedException {
    try {
      return api.get(path + "/timeline").asObject().retain("earliest", "latest", "uploadedUntil",
          "storedBytes", "liveBytes", "garbageBytes", "historyBytes", "shortenedBy");
    } catch (ApiException unavailable) {
      return JsonMapper.shared().createObjectNode().put("error", unavailable.getMessage());
    }
  }

  /** Returns the table once its current activation has ended. A client may have woken it again by then. */
  public JsonNode suspend(Duration timeout) throws ApiException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    JsonNode table = post("/suspend", deadline);
    long epoch = serverless(table).epoch();
    boolean done = table.path("done").asBoolean(false);
    while (!done) {
      pause(table, deadline);
      table = api.get(path); // another POST could suspend the next activation too
      done = serverless(table).state().equals("suspended") || serverless(table).epoch() > epoch;
    }
    return table;
  }

  /** Returns the table once it is active. */
  public JsonNode wake(Duration timeout) throws ApiException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    JsonNode table = post("/wake", deadline);
    while (!table.path("done").asBoolean(false)) {
      pause(table, deadline);
      table = post("/wake", deadline);
    }
    return table;
  }

  /** Returns the table once it has left the node, or all its writers for 0, and is active or suspended. */
  public JsonNode relocate(int from, int to, Duration timeout) throws ApiException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    JsonNode before = api.get(path);
    JsonNode table = api.order("POST", path + "/relocate", Map.of("from", from, "to", to));
    while (true) {
      if (table.path("state").asString("").equals("dropping")
          || table.path("id").asInt(0) != before.path("id").asInt(0)) {
        throw failed("was dropped or replaced during the move");
      }
      TableBody.Serverless now = serverless(table);
      // A suspension or a lost writer also ends a move, before the table has left or serves again.
      if (!now.relocating() && !now.state().equals("waking") && !now.state().equals("suspending")) {
        checkMoved(serverless(before), now, from);
        return table;
      }
      if (System.nanoTime() - deadline >= 0) {
        throw new ApiException(ApiException.Kind.FAILED, "timed out: the move of table " + name
            + " continues: " + (now.relocating() ? ServerlessOutput.change(now) : "it is " + now.state()));
      }
      Thread.sleep(POLL_INTERVAL);
      table = api.get(path);
    }
  }

  /** One of several writers may rightly get the range of another, so only a single source is checked. */
  private void checkMoved(TableBody.Serverless before, TableBody.Serverless after, int from)
      throws ApiException {
    if (!after.error().isEmpty()) {
      throw failed("did not open on its new node: " + after.error());
    }
    List<Integer> writers = nodes(before, "writer");
    int source = from == 0 && writers.size() == 1 ? writers.getFirst() : from;
    if (nodes(after, "writer").contains(source) || nodes(after, "reader").contains(source)) {
      throw failed("is on node " + source + " again");
    }
  }

  /** The compute nodes that have a role. */
  public static List<Integer> nodes(TableBody.Serverless table, String role) {
    return table.compute().stream().filter(each -> each.role().equals(role)).map(TableBody.Compute::node)
        .toList();
  }

  private ApiException failed(String what) {
    return new ApiException(ApiException.Kind.FAILED, "table " + name + " " + what);
  }

  /** All fields are empty for a classic table. */
  public static TableBody.Serverless serverless(JsonNode table) {
    return Bodies.read(table.path("serverless"), TableBody.Serverless.class);
  }

  private JsonNode post(String action, long deadline) throws ApiException, InterruptedException {
    long seconds = Math.ceilDiv(deadline - System.nanoTime(), Duration.ofSeconds(1).toNanos());
    return api.order("POST", path + action + "?wait=" + Math.clamp(seconds, 0, MAX_REQUEST_WAIT_SECONDS),
        null);
  }

  private void pause(JsonNode table, long deadline) throws ApiException, InterruptedException {
    if (System.nanoTime() - deadline >= 0) {
      String cause = table.path("waiting").asString("");
      throw new ApiException(ApiException.Kind.FAILED,
          "timed out: table " + name + " is still " + serverless(table).state()
              + (cause.isEmpty() ? "" : ": " + cause)
              + "; ./pika serverless shows the pool, the WAL and storage");
    }
    Thread.sleep(POLL_INTERVAL);
  }
}
