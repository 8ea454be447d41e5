package io.pika.cli.startup;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.show.Progress;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Waits until the manager reports that a part of the serverless stack is usable. */
final class ServerlessReadiness {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(150);
  /** Longer than the retry intervals of the provisioner and the storage servers, so that the error is not a stale one. */
  private static final Duration LASTING_ERROR = Duration.ofSeconds(30);

  /** @param error the cause that the manager names; empty if there is none */
  private record State(boolean ready, String error) {}

  private final ManagerApi api;
  private final Progress progress;
  private final long deadline;

  ServerlessReadiness(ManagerApi api, Progress progress, Duration timeout) {
    this.api = api;
    this.progress = progress;
    this.deadline = System.nanoTime() + timeout.toNanos();
  }

  /** Also waits until a wiped node has taken its predecessor's place in every group. */
  void awaitWal() throws LocalTrouble, ApiException, InterruptedException {
    await("the WAL", view -> {
      JsonNode groups = view.path("walGroups");
      return new State(
          !groups.isEmpty() && groups.valueStream().allMatch(group -> hasState(group, "healthy")),
          firstError(groups.valueStream()));
    });
  }

  void awaitStorage() throws LocalTrouble, ApiException, InterruptedException {
    await("storage", view -> {
      String error = firstError(liveStorage(view));
      return new State(error.isEmpty() && liveStorage(view).findAny().isPresent(), error);
    });
  }

  void awaitPool() throws LocalTrouble, ApiException, InterruptedException {
    await("the compute pool", view -> {
      JsonNode pool = view.path("pool");
      int possible = Math.min(pool.path("target").asInt(),
          pool.path("max").asInt() - pool.path("assigned").asInt());
      return new State(pool.path("idle").asInt() >= possible, firstError(Stream.of(pool)));
    });
  }

  boolean reportsStoreError(String nodeName) throws ApiException, InterruptedException {
    return !firstError(liveStorage(api.get("/serverless"))
        .filter(server -> server.path("name").asString("").equals(nodeName))).isEmpty();
  }

  private void await(String part, Function<JsonNode, State> check)
      throws LocalTrouble, ApiException, InterruptedException {
    long lastWithoutError = System.nanoTime();
    for (State state = check.apply(api.get("/serverless")); !state.ready(); state = check
        .apply(api.get("/serverless"))) {
      long now = System.nanoTime();
      if (state.error().isEmpty()) {
        lastWithoutError = now;
      }
      String cause = state.error().isEmpty() ? "" : ": " + state.error();
      if (now - deadline > 0 || now - lastWithoutError > LASTING_ERROR.toNanos()) {
        throw new LocalTrouble(part + " is not ready" + cause,
            List.of(
                "The cluster keeps running. See ./pika serverless and ./pika logs, then run ./pika up again."));
      }
      progress.waiting("waiting for " + part);
      Thread.sleep(POLL_INTERVAL);
    }
    progress.done(part + " is ready");
  }

  private static Stream<JsonNode> liveStorage(JsonNode view) {
    return view.path("storage").valueStream().filter(server -> hasState(server, "alive"));
  }

  private static boolean hasState(JsonNode item, String state) {
    return item.path("state").asString("").equals(state);
  }

  private static String firstError(Stream<JsonNode> items) {
    return items.map(item -> item.path("error").asString("")).filter(error -> !error.isEmpty()).findFirst()
        .orElse("");
  }
}
